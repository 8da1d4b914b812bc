"""Decide which services a deployment may write next. This module performs no I/O."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence

from quorate.contract.labels import LABEL_PORT
from quorate.deploy.check.prepare import Prepared
from quorate.deploy.follow.convergence import ServiceProgress
from quorate.deploy.read.dependencies import Condition, Dependencies, Dependency, migrations_of
from quorate.deploy.release_rules import ReleaseRules
from quorate.deploy.stack_specs import container_of, published
from quorate.swarm.state.pins import starts_first
from quorate.swarm.state.services import HALTED, Raw, SwarmService
from quorate.swarm.state.stacks import StackState

_STARTED = frozenset({"starting", "running", "complete"})
"""A task is `starting` from the start of its container until its health check passes."""


class RolloutOrder:
    """Tracks the services that are `waiting` to be written, and those that remain to be removed."""

    def __init__(
        self,
        prepared: Prepared,
        dependencies: Dependencies,
        before: StackState,
        migrations: Collection[str] = (),
        rules: ReleaseRules | None = None,
    ) -> None:
        self.waiting = list(prepared.order)
        self._prepared = prepared
        self._dependencies = dependencies
        self._migrations = {*migrations_of(dependencies), *migrations}
        self._removable = [service for service in before.services if service.id in prepared.removed]
        self._before = before.specs
        self._removed_last: set[str] = set()
        self._successors: set[str] = set()
        if rules:
            self._dependencies = dependencies or _waiting_for(rules.started_first, prepared)
            self._removed_last = set(rules.removed_last) - set(prepared.order)
            self._successors = set(prepared.order) - self._before.keys() - self._migrations

    @property
    def retained(self) -> list[SwarmService]:
        """The dropped services that stay until the release is verified."""
        services = [service for service in self._removable if service.name in self._removed_last]
        # Routed ones go first, or a repeated command would route to them without their dependencies.
        return sorted(services, key=lambda service: LABEL_PORT not in service.labels)

    def is_successor(self, name: str) -> bool:
        """Return whether a service is new in an application, and so may be a renamed one."""
        return name in self._successors

    def next_services(self, stack: StackState, services: Sequence[ServiceProgress]) -> list[str]:
        """Return the services that may be written now, in order. `services` are those already written."""
        progress = {service.service: service for service in services}
        moving = moving_services(stack)
        batch: list[str] = []
        for name in self.waiting:
            holders = self._prepared.port_holders.get(name, ())
            ports_are_free = all(other in batch or other not in self.waiting for other in holders)
            is_alone = name not in self._migrations or self._migrations.isdisjoint(batch)
            may_start = ports_are_free and is_alone and name not in moving
            if may_start and not self.blockers(name, stack, progress):
                batch.append(name)
        return batch

    def take_removals(self, batch: Sequence[str], services: Sequence[ServiceProgress]) -> list[str]:
        """Return the IDs of the services to remove before `batch` is written.

        A pruned service may be the old version of a waiting one, so it stays until the migrations have
        completed, unless its ports or volumes are needed earlier. A recreated job stays until its own turn.
        """
        converged = {service.service for service in services if service.state == "converged"}
        later = set(self.waiting) - set(batch)
        has_migrated = self._migrations <= converged
        has_successor = any(map(self.is_successor, batch))
        may_remove_all = not later or has_migrated or has_successor
        specs = [self._prepared.specs.services[name] for name in batch]
        needed = {resource for spec in specs for resource in _resources(spec)}
        removed = []
        for service in self._removable:
            if service.name in later or service.name in self._removed_last:
                continue
            if may_remove_all or service.name in batch or needed.intersection(_resources(service.spec)):
                removed.append(service)
        removed += [service for service in self.retained if taken_over(service.spec, specs, self._before)]
        self._removable = [service for service in self._removable if service not in removed]
        return [service.id for service in removed]

    def blockers(self, name: str, stack: StackState, progress: Mapping[str, ServiceProgress]) -> list[str]:
        """Return the dependencies of a service that have not met their conditions.

        A migration also waits for any other one that is running.
        """
        running = (other for other in progress if progress[other].state == "converging")
        blockers = sorted(self._migrations.intersection(running)) if name in self._migrations else []
        for other, dependency in sorted(self._dependencies.get(name, {}).items()):
            state = progress[other].state if other in progress else "waiting"
            # A migration gets one attempt, so a database that has only started is not enough for it.
            may_start = dependency.condition is Condition.STARTED and name not in self._migrations
            if state == "failed":
                is_met = not dependency.required
            elif state == "converging":
                is_met = may_start and _has_started(other, stack)
            else:
                is_met = state == "converged"
            if not is_met:
                blockers.append(other)
        return list(dict.fromkeys(blockers))

    def awaited(self, services: Sequence[ServiceProgress]) -> list[str]:
        """Name the converging services, except unready servers that require a failed one, directly or not."""
        broken = {progress.service for progress in services if progress.state == "failed"}
        while dependents := self._requiring(broken) - broken:
            broken |= dependents
        broken_servers = broken - self._migrations
        converging = [progress for progress in services if progress.state == "converging"]
        return [
            progress.service
            for progress in converging
            if progress.ready >= progress.wanted or progress.service not in broken_servers
        ]

    def _requiring(self, names: set[str]) -> set[str]:
        """Return the services that directly require any of these."""
        return {
            name
            for name, dependencies in self._dependencies.items()
            if any(dependencies[other].required for other in names & dependencies.keys())
        }


def moving_services(stack: StackState) -> list[str]:
    """Return the services whose tasks the steward is moving. An update would stop their old tasks early."""
    # A paused move never finishes on its own, and the new spec may fix it.
    return [service.name for service in stack.services if service.touched and service.update not in HALTED]


def taken_over(dropped: Raw, specs: Iterable[Raw], before: Mapping[str, Raw]) -> list[str]:
    """Return the ports, volumes and aliases of a dropped service that any of `specs` acquires."""

    def held(spec: Raw) -> set[str]:
        networks = spec["TaskTemplate"].get("Networks") or ()
        aliases = {alias for network in networks for alias in network.get("Aliases") or ()}
        return _resources(spec) | aliases

    needed: set[str] = set()
    for spec in specs:
        acquired = held(spec)
        if spec["Name"] in before:
            acquired -= held(before[spec["Name"]])
        if all(LABEL_PORT in service["Labels"] and starts_first(service) for service in (dropped, spec)):
            # Their tasks share aliases and volumes during every update.
            acquired &= published(spec.get("EndpointSpec")).keys()
        needed |= acquired
    return sorted(needed & held(dropped))


def _waiting_for(first: Collection[str], prepared: Prepared) -> Dependencies:
    """Make the other services wait, except for one that needs their ports. A failure ends the wait."""
    awaited = {
        name: Dependency(Condition.HEALTHY, required=False)
        for name in prepared.order
        if name in first and not prepared.port_holders.get(name)
    }
    return {name: awaited for name in prepared.order if name not in awaited}


def _has_started(name: str, stack: StackState) -> bool:
    service = stack.service(name)
    # During Swarm's rollback, the current tasks are those of the previous release.
    tasks = stack.tasks_of(service) if service and not service.update.startswith("rollback") else []
    return any(task.state in _STARTED and task.id not in stack.outdated for task in tasks)


def _resources(spec: Raw) -> set[str]:
    """Return the ports and writable volumes that a service may not be able to share with its successor."""
    mounts = container_of(spec).get("Mounts") or ()
    sources = {mount["Source"] for mount in mounts if mount.get("Source") and not mount.get("ReadOnly")}
    return {*published(spec.get("EndpointSpec")), *sources}
