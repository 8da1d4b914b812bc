"""Keep a restored swarm from scheduling, then return stateful tasks to the nodes that have their data.

All services are scaled to zero, and the stateful ones start first, constrained to their nodes. The
constraints stay until the tasks have run steadily, because a task that fails while its dependencies start
would otherwise move to an empty volume. Removing them restarts nothing (see `IsTaskDirty` in SwarmKit's
orchestrator/task.go).

An update strands a service's pending tasks, because the scheduler stops retrying the tasks of earlier
versions (see `noSuitableNode` in SwarmKit's scheduler.go). After the last update, any such task is deleted,
and Swarm creates it again.

The original values are kept in memory only, because an interrupted restore starts again from the backup.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import replace

from quorate.agent.restore.held_swarm import HeldSwarm
from quorate.agent.restore.homes import (
    are_home,
    can_start_empty,
    choose_nodes,
    is_pinned,
    is_stateful,
    needs_its_node,
    own_placement,
    renumbered_slots,
)
from quorate.agent.restore.jobs import reset_jobs
from quorate.agent.restore.steadiness import Steadiness
from quorate.agent.restore.task_placer import TaskPlacer
from quorate.errors import QuorateError
from quorate.swarm.docker.recovery_client import RecoveryEngine
from quorate.swarm.retry import Deadline
from quorate.swarm.state.held_services import release_command
from quorate.swarm.state.job_runs import schedule_of
from quorate.swarm.state.pins import pinned_instance
from quorate.swarm.state.service_state import Phase, service_state
from quorate.swarm.state.services import ServiceTask, SwarmService

ASSIGN_SECONDS = 30.0  # how long a task may wait for its node
RELEASE_SECONDS = 10.0  # how long all released tasks together may wait for their nodes
WATCH_SECONDS = 1.0  # poll interval while tasks are held on their nodes


def _needs_hold(service: SwarmService, tasks: Iterable[ServiceTask]) -> bool:
    """Return whether to scale the service down and up, which would run finished work again.

    A periodic service with local data runs early, because its next run could start on another node.
    """
    state = service_state(service, tasks)
    unfinished = any(not slot.ended for slot in state.slots)
    return unfinished or (state.count(Phase.WAITING) > 0 and is_stateful(service))


def _has_finished(service: SwarmService, tasks: Iterable[ServiceTask]) -> bool:
    """A global service would still run on each new node."""
    if service.is_global or schedule_of(service):
        return False
    return service_state(service, tasks).phase is Phase.FINISHED


class SchedulingHold:
    """Create it as soon as the swarm has started. Every method is safe to repeat after an error."""

    def __init__(
        self,
        engine: RecoveryEngine,
        own_node: str,
        heartbeat: Callable[[], None],
        remove_task: Callable[[str], None],
        *,
        clock: Callable[[], float] = time.monotonic,
        sleep: Callable[[float], None] = time.sleep,
    ) -> None:
        self._engine = engine
        self._own_node = own_node
        self._remove_task = remove_task
        self._swarm = HeldSwarm(engine, heartbeat, clock, sleep, ASSIGN_SECONDS)
        self._nodes = {node.id: node for node in engine.nodes() if node.id != own_node}
        self._tasks = engine.tasks(wanted="running ready")
        self._services = [
            service
            for service in engine.services()
            if service.replicas and not service.run_of and _needs_hold(service, self._tasks)
        ]
        self._held: list[SwarmService] = []
        self._availability: dict[str, str] = {}  # the final availability, by node ID
        self._rejoined: dict[str, str] = {}  # the current node ID, by instance
        self._reported: dict[str, str] = {}  # the node ID, by SERVICE.SLOT
        self._placers: dict[str, TaskPlacer] = {}  # by service ID
        self._released: set[str] = set()
        self._steadiness: Steadiness | None = None
        self.unsteady: list[str] = []
        """The names of the services that are still held on their nodes."""
        self.stopped: set[str] = set()
        """The names of the services that only a release starts again."""
        self.warnings: set[str] = set()

    def begin(self, workers: Collection[str], outdated: Collection[str] = ()) -> None:
        """Pause the nodes of these instances, remove all other nodes, and scale the services to zero.

        The services named in `outdated` stay stopped after the restore.
        """
        # Without its predecessor's name and labels, the steward treats this node as new.
        own = replace(self._engine.read_node(self._own_node), name="", labels={})
        self._engine.update_node(own, availability="drain")
        reset_jobs(self._engine, self._engine.services(), time.time())
        self._stop_outdated(outdated)
        self._held = []
        for service in self._services:
            if service.name in self.stopped:
                continue
            if service.restart_condition == "none":
                self.warnings.add(f"{service.name} was not restarted, because its restart condition is none")
            elif slots := renumbered_slots(service, self._tasks):
                self._swarm.scale(service, 0)
                self.warnings.add(
                    f"{service.name} stays stopped, because its slots have gaps, and with {service.replicas} "
                    f"replicas none would mount the volume of slot {slots[-1]}. To mount all of its volumes, "
                    f"run `docker service scale {service.name}={slots[-1]}`"
                )
            elif workers:
                self._held.append(service)
                self._swarm.scale(service, 0)
            elif is_stateful(service):
                self._warn_about_data(service)
        for node in self._nodes.values():
            if node.instance in workers and not node.member:
                self._availability[node.id] = node.availability
                self._swarm.set_availability(
                    node.id, "pause" if node.availability == "active" else node.availability
                )
            else:
                self._engine.remove_node(node.id)

    def admit(self, instance: str, node_id: str, labels: Mapping[str, str], tasks: Iterable[str]) -> None:
        """Register a rejoined worker. Under a new node ID, it gets its previous labels and `labels`."""
        previous = [node for node in self._nodes.values() if node.instance == instance and node.id != node_id]
        if node_id not in self._availability:
            inherited = {key: value for node in previous for key, value in node.labels.items()}
            node = self._engine.read_node(node_id)
            self._engine.update_node(
                node, name=instance, labels={**inherited, **labels}, availability="pause"
            )
            self._availability[node_id] = previous[0].availability if previous else "active"
        for node in previous:
            self._engine.remove_node(node.id)
            self._availability.pop(node.id, None)
        self._rejoined[instance] = node_id
        self._reported |= dict.fromkeys(tasks, node_id)

    def place_stateful_tasks(self) -> None:
        wanted = []
        self._stop_services_of_skipped_workers()
        for service in filter(is_stateful, self._held):
            instance = pinned_instance(service.spec)
            nodes = self._pinned_node(service, instance) if instance else self._last_nodes(service)
            wanted += [(service, nodes)] if nodes else []
            for node in filter(None, nodes):
                if self._availability[node] == "drain":
                    self._availability[node] = "active"  # it was undrained after the backup
        for node, availability in self._availability.items():
            self._swarm.set_availability(node, availability)
        usable = frozenset(node for node in self._rejoined.values() if self._availability[node] == "active")
        for service, nodes in wanted:
            placer = TaskPlacer(self._swarm, service, nodes, self._availability, usable)
            self._place(self._placers.setdefault(service.id, placer))

    def release(self) -> None:
        """Start the services that have no home to return to."""
        self._restore_specs([service for service in self._held if service.id not in self._placers])

    def await_steady_tasks(self) -> bool:
        """Poll the held tasks once. Return whether all have run steadily, or the wait has timed out."""
        self._steadiness = self._steadiness or Steadiness(self._swarm.clock())
        watched = [
            placer
            for placer in self._placers.values()
            if (placer.homes or not placer.finished)
            and needs_its_node(placer.service)
            and not is_pinned(placer.service)
        ]
        if not watched:
            return True
        tasks = self._engine.tasks(wanted="running ready")
        now = self._swarm.clock()
        unsteady = self._steadiness.unsteady(tasks, now)
        overdue = self._steadiness.is_overdue(now)
        for placer in watched:
            own = [task for task in tasks if task.service == placer.service.id]
            # Replicas that fail together can swap nodes. Starting over would repeat any completed task.
            if (
                not overdue
                and len(own) == len(placer.homes)
                and not are_home(placer.service, placer.homes, own)
            ):
                placer.start_over()
            if not placer.finished:
                self._place(placer)
                unsteady.add(placer.service.id)
        self.unsteady = sorted(placer.service.name for placer in watched if placer.service.id in unsteady)
        if self.unsteady and not overdue:
            self._swarm.sleep(WATCH_SECONDS)
            return False
        return True

    def release_stateful_tasks(self) -> None:
        """Remove the constraints of the services that ran steadily. The others would lose their data."""
        self._restore_specs([placer.service for placer in self._placers.values()])
        for placer in self._placers.values():
            if placer.service.name in self.unsteady:
                undo = "deploy it again"
                if len(set(placer.homes)) == 1:
                    option = f"--constraint-rm node.id=={placer.homes[0]}"
                    undo = f"run `docker service update {option} {placer.service.name}`"
                self.warnings.add(
                    f"{placer.service.name} has not run steadily, so it stays constrained to the nodes that "
                    f"have its data. Once it is healthy, {undo}"
                )

    def check_placement(self) -> None:
        """Warn about every service that has ended up away from its data."""
        for placer in self._placers.values():
            if needs_its_node(placer.service) and not are_home(
                placer.service, placer.homes, self._swarm.wanted(placer.service)
            ):
                self._warn_about_data(placer.service)

    def _stop_outdated(self, names: Collection[str]) -> None:
        for service in self._engine.services():
            if service.name not in names:
                continue
            # An update would make the next release repeat finished work.
            tasks = self._engine.tasks(services=[service.id])
            if not _has_finished(service, tasks):
                self._swarm.stop_until_released(service)
                self.stopped.add(service.name)

    def _stop_services_of_skipped_workers(self) -> None:
        """A skipped worker still has its volumes, so a task elsewhere would start a second, empty copy."""
        for service in list(self._held):
            if instances := self._skipped_homes(service):
                self._swarm.stop_until_released(service)
                self._held.remove(service)
                self.stopped.add(service.name)
                command = release_command(service.spec, service.replicas)
                self.warnings.update(
                    f"{service.name} is held, because it has data on skipped worker {instance}. Start the "
                    f"worker, constrain the service to its data, and run `{command}`"
                    for instance in instances
                )

    def _skipped_homes(self, service: SwarmService) -> list[str]:
        """Name the skipped instances whose data a service needs. A pinned one waits for its node anyway."""
        homes = choose_nodes(service, self._reported_slots(service), self._backed_up_slots(service))
        returning = sum(map(bool, homes))
        if is_pinned(service) or returning == service.replicas:
            return []
        if can_start_empty(service, has_other_replica=returning > 0):
            return []
        surviving = self._availability.keys() & self._nodes.keys()
        nodes = surviving.intersection(task.node for task in self._tasks if task.service == service.id)
        return sorted({self._nodes[node].instance or node for node in nodes} - self._rejoined.keys())

    def _last_nodes(self, service: SwarmService) -> list[str | None]:
        """Return an entry for every slot, or none if the service has no home left."""
        nodes = choose_nodes(service, self._reported_slots(service), self._backed_up_slots(service))
        if sum(map(bool, nodes)) < (service.replicas or 0):
            self._warn_about_data(service)
        return [*nodes, *[None] * ((service.replicas or 0) - len(nodes))] if nodes else []

    def _pinned_node(self, service: SwarmService, instance: str) -> list[str | None]:
        """Return the node of a pinned service, unless it must stay stopped. A restore never moves a pin."""
        node = self._rejoined.get(instance)
        reported = self._reported_slots(service).values()
        for other, other_node in self._rejoined.items():
            if other_node in reported and other != instance:
                self.warnings.add(
                    f"{service.name} is pinned to {instance} in the backup, but last ran on {other}, which "
                    "may have newer data"
                )
        if node is None:
            self._warn_about_data(service)
        elif self._availability[node] != "active" and node not in reported:
            self.warnings.add(f"{service.name} stays stopped until `quorate cluster undrain {instance}`")
        else:
            return [node]
        return []

    def _place(self, placer: TaskPlacer) -> None:
        placer.place()
        if len(placer.homes) < len(placer.wanted):
            self._warn_about_data(placer.service)

    def _restore_specs(self, services: Collection[SwarmService]) -> None:
        def restore(service: SwarmService) -> None:
            confined = service.id in self._placers and service.name not in self.unsteady
            self._swarm.scale(service, service.replicas or 0, own_placement(service) if confined else None)

        for service in services:
            if service.id not in self._released:
                if not self._is_final(service):
                    restore(service)
                self._released.add(service.id)
        deadline = Deadline(RELEASE_SECONDS, self._swarm.clock)
        for service in services:
            is_assigned = self._has_no_pending_task(service, deadline)
            # A second update keeps `docker service rollback` from scaling the service down again.
            restore(service)
            if not is_assigned:
                self._recreate_pending_tasks(service)

    def _recreate_pending_tasks(self, service: SwarmService) -> None:
        """They may be waiting for a node that joins later, such as a new manager."""
        pending = [task for task in self._swarm.wanted(service) if not task.node]
        try:
            for task in pending:
                self._remove_task(task.id)
        except QuorateError as error:
            self.warnings.add(
                f"{service.name} has tasks that Swarm will not schedule. Run "
                f"`docker service update --force {service.name}`. They could not be recreated: {error}"
            )

    def _is_final(self, service: SwarmService) -> bool:
        """Return whether a service already has its replica count, and keeps its current constraints."""
        placer = self._placers.get(service.id)
        keeps = service.name in self.unsteady or is_pinned(service)
        return placer is not None and placer.placed_all and keeps

    def _has_no_pending_task(self, service: SwarmService, deadline: Deadline) -> bool:
        placer = self._placers.get(service.id)
        if placer and placer.placed_all:
            # All of its tasks were created, and some may have completed since.
            return all(task.node for task in self._swarm.wanted(service))
        return bool(self._swarm.await_assigned(service, service.replicas or 0, deadline))

    def _reported_slots(self, service: SwarmService) -> dict[int, str]:
        names = ((*task.rpartition("."), node) for task, node in self._reported.items())
        return {
            int(slot[:9]): node for name, _, slot, node in names if name == service.name and slot.isdecimal()
        }

    def _backed_up_slots(self, service: SwarmService) -> dict[int, str]:
        return {
            task.slot: node
            for task in self._tasks
            if task.service == service.id
            and task.node in self._nodes
            and (node := self._rejoined.get(self._nodes[task.node].instance or ""))
        }

    def _warn_about_data(self, service: SwarmService) -> None:
        warning = f"{service.name} has tasks that could not return to their node and its local data"
        if (instance := pinned_instance(service.spec)) and instance not in self._rejoined:
            warning = (
                f"{service.name} stays stopped, because it is pinned to {instance}, which has not rejoined. "
                f"To start it with empty volumes, run `quorate cluster unpin {service.name}`"
            )
        self.warnings.add(warning)
