"""Change a service's resources with a start-first update, as a drain does.

During the update, the service's move label stores its previous resources and keeps other writers away. If
this command is killed, the steward restores the service's update settings when the update completes.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace

from quorate.client.access.leader_calls import LeaderCalls
from quorate.client.waiting import polls
from quorate.cluster.advise.service_advice import ServiceAdvice
from quorate.errors import Failed
from quorate.placement.arrival import with_services
from quorate.placement.inputs import Occupancy
from quorate.suggestions import suggest
from quorate.swarm.docker.client import Engine
from quorate.swarm.docker.rerun_guard import require_no_rerun
from quorate.swarm.retry import Deadline
from quorate.swarm.state.reruns import rerun_reason
from quorate.swarm.state.services import (
    HALTED,
    UPDATING,
    Leaving,
    Raw,
    ServiceTask,
    SwarmService,
    fate_on_drain,
    in_flight,
    is_being_resized,
    same_resources,
)
from quorate.swarm.state.start_first import resized_spec, restored_spec

POLL_SECONDS = 1.0
BACK_SECONDS = 300.0  # rollback timeout after a failed resize


def _obstacle(advice: ServiceAdvice, tasks: Sequence[ServiceTask], occupancy: Occupancy | None) -> str | None:
    """Return the reason, if any, that the service cannot be resized now without downtime."""
    service = advice.service
    fate, reason = fate_on_drain(service)
    if fate is not Leaving.MOVES:
        return (
            f"its tasks cannot be replaced without downtime, because {reason}. Run the update command "
            "manually"
        )
    if reason := rerun_reason(service, tasks, resized_spec(service, advice.resources)):
        return f"{reason}. Change its Compose file instead"
    if service.update in HALTED:
        return "its last update failed and is paused. Roll it back, or deploy it again"
    if service.touched or service.update in UPDATING or in_flight(tasks):
        return "its tasks are being moved or updated. Try again when that has finished"
    return None if occupancy is None else _lack_of_room(advice, occupancy)


def _lack_of_room(advice: ServiceAdvice, occupancy: Occupancy) -> str | None:
    """Check capacity. If one extra task fits at the new size, every step of the update fits."""
    reserved = advice.resources.get("Reservations") or {}
    wanted = [
        replace(
            service,
            replicas=service.replicas + 1,
            cpus=reserved.get("NanoCPUs", 0),
            memory=reserved.get("MemoryBytes", 0),
        )
        for service in occupancy.services
        if service.id == advice.service.id and service.replicas
    ]
    for outcome in with_services(occupancy, wanted)[1]:
        if not outcome.fits:
            reasons = ", ".join(reason for reason, _ in outcome.reasons) or "no nodes available"
            return (
                f"the nodes have capacity for {outcome.placed} tasks of that size, but a start-first update "
                f"needs {outcome.wanted} ({reasons}). Scale out a pool, or pass --force if a pool uses "
                "autoscaling"
            )
    return None


@dataclass
class ServiceResize:
    """Resizes services through the leader's engine, with a timeout of `seconds` for each.

    `say` receives a service name and a progress message. `check` is a dry run, and `force` skips the capacity
    check. `outcomes` records the result for each service, even if the run fails.
    """

    leader: LeaderCalls
    seconds: float
    say: Callable[[str, str], None]
    check: bool = False
    force: bool = False
    outcomes: dict[str, str] = field(default_factory=dict)

    def run(self, found: Sequence[ServiceAdvice]) -> None:
        """Resize the services in turn.

        Raises Failed on the first failure, or at the end if any service was skipped.
        """
        # Finish interrupted resizes first, so that only one runs at a time.
        for service in (outcome.service for outcome in found):
            if (former := service.former_resources) is not None:
                self._finish(service, service.resources)
                if same_resources(former, service.resources):
                    del self.outcomes[service.name]  # It was being rolled back.
        refused = []
        for advice in (
            outcome for outcome in found if outcome.changes and outcome.service.name not in self.outcomes
        ):
            name = advice.service.name
            if reason := self._begin(advice):
                self.outcomes[name] = "refused"
                refused.append(f"{name} was not resized: {reason}")
                self.say(name, f"not resized: {reason}")
            else:
                self._finish(advice.service, advice.resources)
        if len(refused) > 1:
            raise Failed(f"{len(refused)} services were not changed. {refused[0]}")
        if refused:
            raise Failed(refused[0])

    def _begin(self, advice: ServiceAdvice) -> str | None:
        """Submit the new resources, or return the reason that prevents it."""

        def attempt(engine: Engine) -> str | None:
            service, tasks = _look(engine, advice.service)
            if same_resources(service.resources, advice.resources):
                return None  # An earlier attempt succeeded, but its response was lost.
            if not same_resources(service.resources, advice.service.resources):
                return f"its resources were changed by another client. Run {suggest('cluster advise')} again"
            reason = _obstacle(
                replace(advice, service=service), tasks, None if self.force else engine.occupancy()
            )
            if reason is None and not self.check:
                _resize(engine, service, advice.resources)
            return reason

        return self.leader.ask(attempt)

    def _finish(self, service: SwarmService, resources: Raw) -> None:
        """Wait for a resize to complete. If it fails, roll it back and raise Failed."""
        if self.check:
            self.outcomes[service.name] = "would be applied"
            self.say(service.name, "would be resized with a start-first update")
            return
        self.outcomes[service.name] = "failed"
        failure = self._follow(service, resources, Deadline(self.seconds))
        if failure is None:
            self.outcomes[service.name] = "applied"
            self.say(
                service.name,
                "resized. Update its Compose file, or the next deployment will revert the change",
            )
            return
        self.say(service.name, f"{failure}; rolling back to the previous size")
        deadline = Deadline(BACK_SECONDS)
        for _ in polls(POLL_SECONDS, deadline.left):
            if (former := self.leader.ask(lambda engine: _roll_back(engine, service))) is not None:
                break
        back = former is not None and self._follow(service, former, deadline) is None
        state = (
            "It was rolled back to its previous size"
            if back
            else (f"The rollback is incomplete: run {suggest('cluster advise --apply')} to resume it")
        )
        raise Failed(
            f"{service.name} was not resized: {failure}. {state}. See "
            f"{suggest('cluster docker -- service ps --no-trunc', service.name)}"
        )

    def _follow(self, named: SwarmService, resources: Raw, deadline: Deadline) -> str | None:
        """Wait until all tasks are resized and the update settings are restored.

        Return None on success, otherwise the reason.
        """

        def step(engine: Engine) -> tuple[SwarmService, list[ServiceTask], bool]:
            service, tasks = _look(engine, named)
            over = not is_being_resized(service, tasks) and not in_flight(tasks)
            if over and service.former_resources is not None:
                engine.update_service(service, restored_spec(service))
            return service, tasks, over or service.former_resources is None

        text = ""
        for _ in polls(POLL_SECONDS, deadline.left):
            service, tasks, over = self.leader.ask(step)
            if not same_resources(service.resources, resources) or service.update.startswith("rollback"):
                raise Failed(
                    f"{named.name} was deployed or rolled back during the resize. Run "
                    f"{suggest('cluster advise')} again"
                )
            new = [task for task in tasks if same_resources(task.template.get("Resources") or {}, resources)]
            running = sum(task.stays and task.state == "running" for task in new)
            if (progress := f"{running} of {service.replicas} tasks are running at that size") != text:
                self.say(named.name, text := progress)
            if over:
                return None
            errors = "".join(f" ({error:.200})" for error in sorted({task.error for task in new} - {""})[:1])
            if service.update in HALTED:
                return f"a new task failed{errors}"
        return f"{progress} after {self.seconds:g} s{errors}"


def _resize(engine: Engine, service: SwarmService, resources: Raw) -> None:
    spec = resized_spec(service, resources)
    try:
        require_no_rerun(engine, service, spec)
    except Failed as refusal:
        raise Failed(f"cannot resize {service.name}: {refusal}. Deploy its Compose file instead") from None
    engine.update_service(service, spec)


def _look(engine: Engine, named: SwarmService) -> tuple[SwarmService, list[ServiceTask]]:
    for service in engine.services():
        if service.id == named.id:
            return service, engine.tasks(services=[service.id])
    raise Failed(f"service {named.name} was removed during the resize")


def _roll_back(engine: Engine, named: SwarmService) -> Raw | None:
    """Restore and return the previous resources.

    Return None while an update would stop an old task immediately.
    """
    service, tasks = _look(engine, named)
    former = service.former_resources
    if former is None:
        raise Failed(f"{named.name} was changed by another client. Run {suggest('cluster advise')} again")
    if in_flight(tasks):
        return None
    _resize(engine, service, former)
    return former
