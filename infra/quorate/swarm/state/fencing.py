"""Determine which instances may still run a cluster's previous swarm. This module performs no I/O."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from quorate.contract.backups import Manifest
from quorate.contract.cluster_names import ClusterNames
from quorate.contract.restore import Phase, RestoreCode, RestoreFailed, RestoreProgress
from quorate.suggestions import suggest
from quorate.swarm.state.snapshot import Claim, Group, Instance

NOT_JOINED = ("Pending", "Warmed")
"""Lifecycle state prefixes. An instance leaves these states only after it has joined a swarm."""
OFF = frozenset({"stopped", "terminated"})
"""The EC2 states in which an instance certainly runs no task."""


@dataclass(frozen=True)
class Survivors:
    """The instances that are not terminated, each with its EC2 state or `retained`.

    `waiting` lists the running manager instances that have not joined a swarm. During a zone outage,
    `unlisted` is set because EC2 cannot search by tag, and `unreachable` has the zone name, if known, of
    each instance whose state is unknown.
    """

    managers: Mapping[str, str]
    workers: Mapping[str, str]
    waiting: tuple[str, ...]
    unlisted: bool = False
    unreachable: Mapping[str, str] = field(default_factory=dict)

    @property
    def incomplete(self) -> bool:
        return self.unlisted or bool(self.unreachable)

    def require_no_managers(self) -> None:
        """Raise RestoreFailed if a manager could return and lead a second swarm."""
        if self.managers:
            raise RestoreFailed(
                RestoreCode.MANAGERS_REMAIN,
                f"old managers still exist: {describe_states(self.managers)}. They could form a second "
                "swarm, and their state is newer than any backup. Start any that are stopped, or run "
                f"{suggest('cluster recover')} if they have no quorum. To restore anyway, terminate them "
                "first, which deletes any volumes on them",
            )


def describe_states(states: Mapping[str, str]) -> str:
    return ", ".join(f"{instance} ({state})" for instance, state in sorted(states.items()))


def require_same_swarm(manifest: Manifest, claim: Claim | None) -> None:
    """Raise RestoreFailed if the cluster has created a swarm other than the backup's."""
    if claim is not None and claim.cluster_id != manifest.cluster_id:
        raise RestoreFailed(
            RestoreCode.OTHER_SWARM,
            f"backup {manifest.id} contains swarm {manifest.cluster_id}, but this cluster created another "
            "swarm. Restore it into a new stack that sets `backup.restoreFrom` before its first `pulumi up`",
        )


def known_roles(manifest: Manifest, last: RestoreProgress | None) -> dict[str, str]:
    """Return the role of each instance that a backup or a finished restore shows to have joined."""
    roles = {node.instance: node.role for node in manifest.nodes if node.instance}
    if last is not None and last.phase is Phase.DONE:
        roles[last.owner] = "manager"
    return roles


def find_survivors(
    cluster: str, groups: Iterable[Group], instances: Mapping[str, Instance], known: Mapping[str, str]
) -> Survivors:
    """Classify `instances`, a complete EC2 response for those in `groups` and `known`.

    `known` has the role of each instance that is known to have joined, even if no group lists it.
    """
    roles = dict(known)
    retained = set()
    waiting = []
    for group in groups:
        slot, _ = ClusterNames(cluster).slot_or_pool(group.name)
        for instance in group.instances:
            if instance.id in known or not instance.lifecycle.startswith(NOT_JOINED):
                roles[instance.id] = "manager" if slot else known.get(instance.id, "worker")
            elif slot and instance.id in instances and instances[instance.id].state == "running":
                waiting.append(instance.id)
            if instance.retained:
                retained.add(instance.id)
    states = {
        name: "retained" if name in retained and not instance.ended else instance.state
        for name, instance in sorted(instances.items())
        if name in roles and not instance.terminated
    }
    return Survivors(
        managers={name: state for name, state in states.items() if roles[name] == "manager"},
        workers={name: state for name, state in states.items() if roles[name] != "manager"},
        waiting=tuple(sorted(waiting)),
    )
