"""Moves the tasks of nodes that are to be drained, before they are drained: no service runs fewer for it.

A node is paused first, so that nothing new comes to it; then each service leaves it by one update of its own
(`quorate.swarm.state.start_first` has the specs); then the node is drained, and the services get their own settings
back. Where a move stands is read from the swarm alone, so that a new leader goes on with it: the node's label
says until when, the service's label from which nodes. A paused node that nobody wants to be left any more
gets its tasks back.

A target of a load balancer loses its label before it is paused, as Swarm ends tasks that no longer fit only
on an active node: the health service stops, and what serves the listeners stays until no connection can
arrive any more (`ingress/`).

Which nodes are drained is decided in `drain_leaving_nodes.py` (AWS ends their instances) and
`serve_request.py` (an operator asks).
"""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Iterable, Mapping
from functools import cached_property

from quorate.agent.steward.ingress.targets_view import TARGET_LOOK_SECONDS, TargetsView, left_at
from quorate.agent.steward.registry.login_rules import lies_in
from quorate.agent.steward.state.actions import (
    Activate,
    Draft,
    Drain,
    LeaveIngress,
    MoveService,
    Pause,
    RestoreService,
)
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.labels import LABEL_DRAIN_UNTIL
from quorate.contract.numbers import finite
from quorate.swarm.state.ingress import serves_on_its_node
from quorate.swarm.state.services import (
    HALTED,
    UPDATING,
    Leaving,
    ServiceTask,
    SwarmService,
    fate_on_drain,
    in_flight,
    is_being_resized,
)
from quorate.swarm.state.snapshot import Node
from quorate.swarm.state.start_first import MoveMode, is_aborted
from quorate.swarm.state.task_progress import abortable_replacements

MOST_MOVES = 5  # of one service from the same nodes, after which somebody else's writes to it win for good
MOVE_LOOK_SECONDS = 0.25  # between two looks at tasks that move: Swarm reports no event about them
CLOCK_SECONDS = 5.0  # by which two clocks may differ without a new time being written on a node
STUCK_SECONDS = 10.0  # that a replacement task may still take to start after its move is called off
LAST_MOVE_SECONDS = 40.0  # before the time of an ending instance is over, what serves a listener moves anyway


class Moves:
    """The nodes that are to be left in one pass, and the services that run there."""

    def __init__(self, view: ClusterView, draft: Draft) -> None:
        snapshot = view.snapshot
        self._targets = TargetsView(view)
        self._workload = snapshot.workload
        self._workload_known = snapshot.workload_known
        self._nodes = {node.id: node for node in snapshot.nodes}
        self._utc = snapshot.utc
        self._ecr = view.plan.ecr_registry
        self._requests_known = snapshot.requests is not None and snapshot.workload_known
        self._reasons_known = self._requests_known and snapshot.interrupted is not None
        self._draft = draft
        self._wanted: set[str] = set()
        self._hurried: set[str] = set()
        self._serving: set[str] = set()
        self._stopping: set[str] = set()
        self._written: set[str] = set()
        self._stops: frozenset[str] = frozenset()
        self._widened: set[str] = set()

    @cached_property
    def _tasks(self) -> Mapping[str, list[ServiceTask]]:
        """Tasks by their service's id."""
        found: dict[str, list[ServiceTask]] = defaultdict(list)
        for task in self._workload.tasks:
            found[task.service].append(task)
        return found

    def hold(self) -> None:
        """Undo no drain in this pass: a rule that may still want one has failed."""
        self._requests_known = self._reasons_known = False

    def let_stop(self, services: Iterable[str]) -> None:
        """Neither move these services, given by id, nor wait for them: they stop with their node."""
        self._stops = frozenset(services)

    def keep_widened(self, service: SwarmService) -> None:
        """Leave a service its added replica for now."""
        self._widened.add(service.id)

    def empty(
        self, node: Node, until: float, *, at_once: bool = False, ends: bool = False, interrupt: bool = False
    ) -> str | None:
        """Take the next step to drain a node without a gap; return what it waits for, None if for nothing.

        `until`: when what has not moved is stopped all the same, in seconds since 1970. `at_once`: there is
        no time to move the tasks of a service one after the other. `ends`: AWS ends the instance in any case,
        so it waits for no other target. `interrupt`: a listener may lose its last healthy target.
        """
        self._wanted.add(node.id)
        if at_once:
            self._hurried.add(node.id)
        if node.availability == "drain":
            return None
        if not self._workload_known and self._utc < until:
            self._draft.look_within(1.0)
            return "its tasks are unknown"
        if self._utc < until and self._targets.is_in(node):
            self._serving.add(node.id)
            stays = None if ends else self._targets.reason_to_stay_in(node, self._wanted, interrupt=interrupt)
            if stays is None:
                self._write(LeaveIngress(node.id, self._utc))
            self._draft.look_within(TARGET_LOOK_SECONDS)
            return stays or "removing it from the load balancer"
        serves_on = self._targets.reason_to_serve_on(node)
        if serves_on and not (ends and self._utc >= until - LAST_MOVE_SECONDS):
            self._serving.add(node.id)
        moving = self._reasons_to_wait(node)
        if not moving and not serves_on:
            # Services that have to stop go last, when nothing else can make the drain fail.
            self._stopping.add(node.id)
            moving = self._reasons_to_wait(node)
        waits = [serves_on, *moving] if serves_on else moving
        if not waits or self._utc >= until:
            self._write(Drain(node.id))
            return None
        if (drain_until(node) or math.inf) > until + CLOCK_SECONDS:
            self._write(Pause(node.id, until))
        self._draft.look_within(MOVE_LOOK_SECONDS if moving else TARGET_LOOK_SECONDS)
        return "; ".join(waits)

    def may_be_left(self, node: Node) -> bool:
        """Say whether a drain wants the node, or has begun and nobody knows whether it is still wanted.

        That goes for a node that a constraint is against as well: a write to it would end tasks there.
        """
        return (
            node.id in self._wanted
            or (left_at(node) is not None and not self._reasons_known)
            or any(node.id in service.moving_from for service in self._workload.services)
        )

    def _write(self, action: Drain | Pause | LeaveIngress) -> None:
        """Change a node once in a pass, though an operator and AWS may both want it to be left."""
        if action.node not in self._written:
            self._written.add(action.node)
            self._draft.do(action)
            # Swarm has it by then, and the next step waits for nothing else.
            self._draft.look_within(0.0)

    def give_back(self, node: Node) -> None:
        """Let the node take tasks again, once no service has a constraint against it.

        A task that came to it before would be ended as soon as anybody writes to the node.
        """
        if self._workload_known and not any(node.id in one.moving_from for one in self._workload.services):
            self._draft.do(Activate(node.id))

    def tasks_of(self, service: SwarmService) -> list[ServiceTask]:
        return self._tasks[service.id]

    def tasks_on(self, node: Node) -> int:
        """Return how many tasks on the node have not ended. An unknown workload counts as one task."""
        if not self._workload_known:
            return 1
        return sum(task.alive and task.node == node.id for task in self._workload.tasks)

    def failure(self, nodes: Iterable[str]) -> str | None:
        """Return why a service cannot leave these nodes, given by id: a replacement of a task has failed."""
        for service in self._workload.services:
            if service.touched and service.update in HALTED and service.moving_from & set(nodes):
                return f"{service.name}: {self._reason_to_leave_alone(service)}"
        return None

    def carry_on(self) -> None:
        """Take the next step of each service that leaves nodes, and of each node that is given back."""
        if not self._workload_known:
            self._draft.count_moves(self._draft.before.moves)
            self._draft.remember("replacing_since", self._draft.before.replacing_since)
            return
        paused = [node for node in self._nodes.values() if _is_being_left(node)]
        left = [node for node in paused if node.id in self._wanted]
        # Whether a node is still to be left is not known while the table, or EC2 about spot, does not answer.
        held = left if self._reasons_known else paused
        moves: dict[str, int] = {}
        replacing: list[str] = []
        for service in self._workload.services:
            with self._draft.isolated(f"service {service.name}"):
                before = len(self._draft.actions)
                moves[service.id] = self._move(service, left)
                unwanted = is_aborted(service) or not _leaves(service, held)
                if service.touched and unwanted and len(self._draft.actions) == before:
                    replacing += self._restore(service)
        self._draft.count_moves(moves)
        self._draft.remember("replacing_since", replacing)
        if self._reasons_known:
            for node in paused:
                if node.id not in self._wanted:
                    self.give_back(node)

    def _move(self, service: SwarmService, nodes: Iterable[Node]) -> int:
        """Move the service off the nodes if it is due; return how often it has been moved off them."""
        tasks, moves = self._tasks[service.id], self._draft.before.moves.get(service.id, 0)
        leaving = {node.id for node in nodes if self._is_due(service, node)}
        there = {task.node for task in tasks if task.alive} & leaving
        if not there:
            # It has left them all: the next node's drain does not inherit this one's count.
            return 0
        if (
            there <= service.moving_from
            or self.moved_too_often(service)
            or self._reason_to_leave_alone(service)
        ):
            return moves
        count = sum(task.alive and task.node in there for task in tasks)
        mode = MoveMode.STOP_FIRST if self._has_to_stop(service) else MoveMode.START_FIRST
        self._draft.do(
            MoveService(service.id, tuple(sorted(leaving)), count, bool(there & self._hurried), mode)
        )
        return moves + 1

    def _restore(self, service: SwarmService) -> list[str]:
        """Restore the service's own spec once that is safe; return the IDs of the tasks that delay it."""
        tasks = self._tasks[service.id]
        if in_flight(tasks):
            return self._abort_if_stuck(service)
        if (
            service.id not in self._widened
            # Its own settings may stop each of the remaining tasks first.
            and not is_being_resized(service, tasks)
            # `renew_logins.py` gives that one its settings back, as long as it looks at it.
            and not (service.renews_login and lies_in(service.image, self._ecr))
            # Whether an operator still wants it levelled is not known while the table does not answer.
            and (self._requests_known or service.own_count is None)
        ):
            self._draft.do(RestoreService(service.id))
        return []

    def _abort_if_stuck(self, service: SwarmService) -> list[str]:
        """Discard the replacements of a called-off move if none starts in time; return the IDs to time."""
        tasks, now = self._tasks[service.id], self._draft.now
        stuck = abortable_replacements(service, tasks)
        timed = [service.id] if is_aborted(service) else [task.id for task in stuck]
        if not timed:
            return []
        self._draft.look_within(MOVE_LOOK_SECONDS)
        if all(now - self._draft.before.replacing_since.get(one, now) >= STUCK_SECONDS for one in timed):
            if is_aborted(service):
                # The abort had no effect, and no task of the service can start until this is written.
                self._draft.do(RestoreService(service.id))
            else:
                nodes = tuple(sorted({task.node for task in stuck}))
                self._draft.do(MoveService(service.id, nodes, len(tasks), mode=MoveMode.ABORT))
        return timed

    def _reasons_to_wait(self, node: Node) -> list[str]:
        """Describe the tasks that have to leave the node before it may be drained."""
        reasons = []
        for service in self._workload.services:
            if count := sum(task.alive and task.node == node.id for task in self._tasks[service.id]):
                reason = f"{service.name} is skipped after an error: see `status`"
                with self._draft.isolated(f"service {service.name}"):
                    reason = self._reason_to_wait(service, node, count)
                reasons.append(reason)
        return list(filter(None, reasons))

    def _reason_to_wait(self, service: SwarmService, node: Node, count: int) -> str:
        fate, reason = fate_on_drain(service)
        if fate is Leaving.WAITS and service.id not in self._stops and not self._has_to_serve(service, node):
            return f"waiting for {service.name}, because {reason}"
        if not self._is_due(service, node) or self.moved_too_often(service):
            return ""
        reason = self._reason_to_leave_alone(service) or f"waiting for {count} of its tasks to move"
        return f"{service.name}: {reason}"

    def _is_due(self, service: SwarmService, node: Node) -> bool:
        """Return whether it is time for an update to move the service's tasks off the node."""
        if self._has_to_stop(service):
            return service.limits_restarts and node.id in self._stopping
        return fate_on_drain(service)[0] is Leaving.MOVES and not self._has_to_serve(service, node)

    def _has_to_stop(self, service: SwarmService) -> bool:
        return service.id in self._stops or fate_on_drain(service)[0] in {Leaving.ENDS, Leaving.INTERRUPTED}

    def _has_to_serve(self, service: SwarmService, node: Node) -> bool:
        """Say whether connections may still arrive at the service's own port on the node."""
        return node.id in self._serving and serves_on_its_node(service, self._targets.concerned(node))

    def moved_too_often(self, service: SwarmService) -> bool:
        """Say whether somebody else's writes undo each move, so that a drain would stop its tasks."""
        return not service.touched and self._draft.before.moves.get(service.id, 0) >= MOST_MOVES

    def _reason_to_leave_alone(self, service: SwarmService) -> str | None:
        """Return why the service may not be written to now; None if it may."""
        if service.update in HALTED:
            # Any write would resume the update.
            errors = sorted({task.error for task in self._tasks[service.id] if task.error})
            said = f": {errors[0]}" if errors else ""
            whose = "a replacement task failed" if service.touched else "its last update failed"
            return f"{whose}, and Swarm has paused the update{said}"
        if service.update in UPDATING and not service.touched:
            return "another update is in progress"
        if is_being_resized(service, self._tasks[service.id]):
            return "its tasks are being resized"
        return "a task is being replaced" if in_flight(self._tasks[service.id]) else None


def drain_until(node: Node) -> float | None:
    """Return when the tasks of a node that is being left have to have moved, in seconds since 1970.

    None for any other node: a person may have made it active again, and the label of then is still there.
    """
    try:
        return finite(node.labels[LABEL_DRAIN_UNTIL]) if _is_being_left(node) else None
    except ValueError:
        return None


def _is_being_left(node: Node) -> bool:
    return node.availability == "pause" and LABEL_DRAIN_UNTIL in node.labels


def _leaves(service: SwarmService, nodes: Iterable[Node]) -> bool:
    """Say whether one of these nodes could get its tasks back without the constraint."""
    return any(node.id in service.moving_from for node in nodes)
