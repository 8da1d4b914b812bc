"""Makes every write for durable volumes, in order: the registry, the grants, and then EC2 and Swarm.

Each write needs a recent proof of leadership; see `steward/apply.py`.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import assert_never

from quorate.agent.journal import Journal
from quorate.agent.steward.apply import PROOF_SECONDS, commit_proof, update_service
from quorate.agent.steward.failures import describe_error
from quorate.agent.steward.volumes.actions import (
    AttachVolume,
    CreateVolume,
    DetachVolume,
    ModifyVolume,
    Outcome,
    TagVolume,
    TakeSnapshot,
    UpdateService,
    VolumeAction,
)
from quorate.contract.durable_volumes import TAG_DATA_OF, TAG_REQUEST, TAG_VOLUME, VolumeRegistry
from quorate.contract.plan import Plan
from quorate.contract.volume_grants import Grants
from quorate.errors import Failed
from quorate.swarm.cloud.ebs import Ebs, error_code
from quorate.swarm.cloud.volume_table import VolumeTable
from quorate.swarm.docker.client import Engine
from quorate.swarm.state.ebs import state_tags
from quorate.swarm.state.snapshot import Snapshot

FIRST_RETRY_SECONDS = 0.25
MAX_RETRY_SECONDS = 30.0
REPEAT_SECONDS = 30.0  # until a write that succeeded is repeated, if the rules still see no effect
NO_GRANTS = Grants(0)
_MAX_TAG_CHARACTERS = 255


class Superseded(Failed):
    """The table has a write that this leader does not know."""


@dataclass(frozen=True)
class _Attempt:
    outcome: Outcome
    repeat_at: float
    delay: float = 0.0


@dataclass
class VolumeApplier:
    """The writer for the volume rules. `epoch` returns the epoch that the leader's main loop holds."""

    engine: Engine
    ebs: Ebs
    table: VolumeTable
    journal: Journal
    epoch: Callable[[], int | None]
    clock: Callable[[], float] = time.monotonic
    _proved_at: float = float("-inf")
    _attempts: dict[VolumeAction, _Attempt] = field(default_factory=dict)
    _grants: dict[str, Grants | None] | None = None
    """What each instance's item contains, or None if that is not known."""

    @property
    def outcomes(self) -> dict[VolumeAction, Outcome]:
        return {action: attempt.outcome for action, attempt in self._attempts.items()}

    @property
    def next_retry(self) -> float:
        """The seconds until a requested action is due again."""
        due = (attempt.repeat_at - self.clock() for attempt in self._attempts.values())
        return min(due, default=float("inf"))

    @property
    def has_published(self) -> bool:
        """Whether some node's item has grants or refusals that may have to be withdrawn."""
        return bool(self._grants)

    def forget(self) -> None:
        """Assume that another leader has written since."""
        self._grants = None
        self._proved_at = float("-inf")

    def store(self, snapshot: Snapshot, registry: VolumeRegistry, replaces: int) -> None:
        self._prove(snapshot)
        if not self.table.write_registry(registry, replaces):
            raise Superseded("another leader has written the volume registry")

    def publish(self, snapshot: Snapshot, wanted: Mapping[str, Grants], revision: int, utc: float) -> None:
        """Write the grants that differ from the table's. A new leader first reads those of all nodes."""
        if self._grants is None:
            instances = {node.instance for node in snapshot.nodes if node.instance} | wanted.keys()
            self._grants = dict(self.table.read_grants(sorted(instances)))
        for instance in sorted(wanted.keys() | self._grants.keys()):
            grants = wanted.get(instance, Grants(revision))
            known = self._grants.get(instance, NO_GRANTS)
            if known is None or replace(known, revision=revision) != grants:
                self._prove(snapshot)
                self._grants[instance] = None  # If the write fails, the item's content is unknown.
                if not self.table.write_grants(instance, grants, utc):
                    raise Superseded(f"another leader has written the volume grants of {instance}")
            if instance in wanted:
                self._grants[instance] = grants
            else:
                del self._grants[instance]

    def run(self, snapshot: Snapshot, actions: Sequence[VolumeAction]) -> bool:
        """Carry out the actions that are due, and return whether there were any."""
        self._attempts = {action: self._attempts[action] for action in actions if action in self._attempts}
        due = list(self._due(actions))
        for action in due:
            self._prove(snapshot)
            self._attempts[action] = self._attempt(action, snapshot)
        return bool(due)

    def _due(self, actions: Iterable[VolumeAction]) -> Iterable[VolumeAction]:
        for action in actions:
            if action not in self._attempts or self.clock() >= self._attempts[action].repeat_at:
                yield action

    def _attempt(self, action: VolumeAction, snapshot: Snapshot) -> _Attempt:
        assert snapshot.plan is not None
        name = _describe(action)
        try:
            created = self._carry_out(action, snapshot.plan)
        except Exception as error:  # noqa: BLE001 - one volume must not stop the others
            self.journal.warning(f"{name} failed: {describe_error(error)}", once=f"failed {name}")
            last = self._attempts[action].delay if action in self._attempts else 0.0
            delay = min(MAX_RETRY_SECONDS, max(FIRST_RETRY_SECONDS, 2 * last))
            outcome = Outcome(error=describe_error(error), code=error_code(error))
            return _Attempt(outcome, self.clock() + delay, delay)
        self.journal.forget(f"failed {name}")
        self.journal.info(name, action=type(action).__name__)
        return _Attempt(Outcome(created), self.clock() + REPEAT_SECONDS)

    def _carry_out(self, action: VolumeAction, plan: Plan) -> str:
        """Return the ID of what the action created, or an empty string."""
        assert plan.durable_volumes is not None
        match action:
            case CreateVolume(_, volume):
                tags = _tags(plan, volume.name) | state_tags(plan.cluster, volume)
                return self.ebs.create_volume(volume, plan.durable_volumes.key, tags)
            case TakeSnapshot(volume_id, name, tag):
                return self.ebs.create_snapshot(volume_id, _tags(plan, name) | {TAG_REQUEST: tag})
            case AttachVolume(volume_id, instance, device):
                self.ebs.attach_volume(volume_id, instance, device)
            case DetachVolume(volume_id, instance, force):
                self.ebs.detach_volume(volume_id, instance, force=force)
            case TagVolume(volume_id, new_tags):
                self.ebs.tag_volume(volume_id, dict(new_tags))
            case ModifyVolume(volume_id, changes):
                self.ebs.modify_volume(volume_id, dict(changes))
            case UpdateService(service, spec):
                update_service(self.engine, service, spec)
            case _:
                assert_never(action)
        return ""

    def _prove(self, snapshot: Snapshot) -> None:
        """Commit a Raft write and renew the epoch. Only the main loop starts a new one."""
        if self.clock() - self._proved_at <= PROOF_SECONDS:
            return
        epoch = self.epoch()
        if epoch is None:
            raise Failed("this leader has no epoch yet")
        commit_proof(self.engine, snapshot.node_id)
        if not self.table.hold_epoch(snapshot.node_id, epoch):
            raise Superseded(f"epoch {epoch} was superseded by another leader")
        self._proved_at = self.clock()


def _tags(plan: Plan, name: str) -> dict[str, str]:
    """Return the tags of a new volume or snapshot. Some accounts deny its creation without the stack's."""
    assert plan.durable_volumes is not None
    display_name = f"{plan.cluster}/{name}"[:_MAX_TAG_CHARACTERS]
    identity = {TAG_DATA_OF: plan.cluster, TAG_VOLUME: name, "Name": display_name}
    return dict(plan.durable_volumes.tags) | identity


def _describe(action: VolumeAction) -> str:
    match action:
        case CreateVolume(_, volume):
            text = f"create volume {volume.name} in {volume.zone}"
        case TakeSnapshot(volume_id, name):
            text = f"snapshot {volume_id} of volume {name}"
        case AttachVolume(volume_id, instance, device):
            text = f"attach {volume_id} to {instance} as {device}"
        case DetachVolume(volume_id, instance, force):
            text = f"detach {volume_id} from {instance}"
            if force:
                text += " by force"
        case TagVolume(volume_id):
            text = f"tag {volume_id}"
        case ModifyVolume(volume_id, changes):
            parameters = ", ".join(f"{name} {value}" for name, value in changes)
            text = f"modify {volume_id}: {parameters}"
        case UpdateService(service):
            text = f"update service {service.name}"
        case _:
            assert_never(action)
    return text
