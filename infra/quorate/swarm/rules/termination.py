"""Whether an instance may be terminated, and how to explain that to the operator."""

from __future__ import annotations

import shlex
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum

from quorate.contract.forecasts import DrainForecast
from quorate.contract.inventory import LocalMount, MountKind
from quorate.contract.labels import LABEL_DISPOSABLE, LABEL_REPLICATED
from quorate.contract.requests import ReasonCode
from quorate.errors import Refused
from quorate.suggestions import suggest
from quorate.swarm.rules.refusals import Obstacle


class Outcome(StrEnum):
    ALLOWED = "allowed"
    PENDING = "pending"
    """A fresh inventory is being fetched. Check again in the next pass."""
    WAIT = "wait"
    """The node holds a replica, and its service is unhealthy or is losing another replica."""
    DATA = "data"
    PROTECTED = "protected"
    UNKNOWN = "unknown"


@dataclass(frozen=True)
class Assessment:
    """The termination check's decision about one instance.

    `name` identifies it in messages, and `reason` completes a sentence that begins with that name. `data`
    lists everything that termination would destroy, with or without consent. `note` says where the inventory
    came from if the node did not just report it. Unless `complete`, the node may hold further data.
    `group` is the Auto Scaling group of a protected instance.
    """

    instance: str
    name: str
    outcome: Outcome = Outcome.ALLOWED
    reason: str = ""
    data: tuple[LocalMount, ...] = ()
    replicated: tuple[LocalMount, ...] = ()
    note: str = ""
    complete: bool = True
    group: str = ""

    @property
    def allowed(self) -> bool:
        return self.outcome is Outcome.ALLOWED

    @property
    def pending(self) -> bool:
        return self.outcome is Outcome.PENDING

    @property
    def refused(self) -> bool:
        """Whether an operator has to act before the instance can be terminated."""
        return self.outcome in {Outcome.DATA, Outcome.PROTECTED, Outcome.UNKNOWN}

    @property
    def remedy(self) -> str:
        return _remedies().get(self.outcome, "")

    def __str__(self) -> str:
        return f"{self.name} {self.reason or 'may be terminated'}" + (f" ({self.note})" if self.note else "")


CODES = {
    Outcome.DATA: ReasonCode.HOLDS_DATA,
    Outcome.PROTECTED: ReasonCode.PROTECTED,
    Outcome.UNKNOWN: ReasonCode.DATA_UNKNOWN,
    Outcome.WAIT: ReasonCode.REPLICAS_UNHEALTHY,
}


def termination_refusals(
    verdicts: Sequence[Assessment],
    candidates: Iterable[Assessment] = (),
    delete_volumes: Collection[str] | None = None,
) -> Iterator[Refused]:
    """Yield a refusal for each obstacle on each node. `delete_volumes` is the consent that was given.

    If one of `verdicts` is refused, so are the refused `candidates`: the operator may prefer one of those.
    """
    if any(assessment.refused for assessment in verdicts):
        verdicts = list(
            dict.fromkeys([*verdicts, *(assessment for assessment in candidates if assessment.refused)])
        )
    # --delete-volumes takes names or none, so one node with unlisted data decides the remedy for all.
    lists_all = all(assessment.complete for assessment in verdicts if assessment.refused)
    holders = Counter(mount.name for assessment in verdicts for mount in assessment.data)
    obstacles = []
    for assessment in verdicts:
        outcome = assessment.outcome
        name = assessment.name
        note = f" ({assessment.note})" if assessment.note else ""
        kept = [mount for mount in assessment.data if mount.name not in (delete_volumes or ())]
        has_consent = delete_volumes is not None and not (delete_volumes and kept)
        if outcome is Outcome.PROTECTED:
            obstacles.append(
                Obstacle(CODES[outcome], name, "is protected from scale-in", _unprotect(assessment))
            )
        if outcome is Outcome.DATA or (outcome is Outcome.PROTECTED and kept and not has_consent):
            reason = assessment.reason if outcome is Outcome.DATA else f"holds {', '.join(map(str, kept))}"
            remedy = _data_remedy(kept, holders, lists_all)
            obstacles.append(Obstacle(ReasonCode.HOLDS_DATA, name, reason + note, remedy))
        elif outcome is Outcome.UNKNOWN:
            remedy = "Repair its quorate-sampler, or pass --delete-volumes without names to delete its data"
            obstacles.append(Obstacle(CODES[outcome], name, assessment.reason + note, remedy))
        elif outcome is Outcome.WAIT:
            obstacles.append(Obstacle(CODES[outcome], name, assessment.reason + note, assessment.remedy))
    # The first code is the one that scripts see.
    present = [code for outcome, code in CODES.items() if any(other.outcome is outcome for other in verdicts)]
    order = [*present, ReasonCode.HOLDS_DATA]
    yield from sorted(obstacles, key=lambda obstacle: order.index(obstacle.code))


def _unprotect(assessment: Assessment) -> str:
    group = f"--auto-scaling-group-name {assessment.group or 'GROUP'}"
    return (
        f"Run `aws autoscaling set-instance-protection {group} --instance-ids {assessment.instance} "
        "--no-protected-from-scale-in`"
    )


def _data_remedy(mounts: Sequence[LocalMount], holders: Counter[str], lists_all: bool) -> str:
    """Offer an import only if it applies: a durable volume replaces one named volume of one task."""
    names = shlex.join(mount.name for mount in mounts) if lists_all and mounts else "without names"
    delete = f"pass --delete-volumes {names}"
    if not (lists_all and mounts) or not all(
        mount.kind is MountKind.VOLUME and len(mount.services) <= 1 and holders[mount.name] == 1
        for mount in mounts
    ):
        return f"Copy any data that you need, then {delete}"
    imports = " and ".join(suggest("cluster volume import", mount.name) for mount in mounts)
    return f"To keep the data, run {imports} (needs `durableVolumes`). To delete it, {delete}"


def with_assessments(forecast: DrainForecast, verdicts: Sequence[Assessment]) -> DrainForecast:
    """Add what the instances hold to a forecast, as fields and as lines for the operator."""
    notes = []
    for assessment in verdicts:
        if assessment.data:
            notes.append(f"Terminating {assessment.name} deletes {', '.join(map(str, assessment.data))}")
        if assessment.replicated:
            mounts = ", ".join(map(str, assessment.replicated))
            notes.append(
                f"{assessment.name} holds replicated {mounts}: such nodes are terminated one at a time"
            )
    for note in sorted({assessment.note for assessment in verdicts} - {""}):
        names = ", ".join(assessment.name for assessment in verdicts if assessment.note == note)
        notes.append(f"{names}: volumes are listed {note}")
    volumes = {
        assessment.instance: tuple(mount.name for mount in assessment.data)
        for assessment in verdicts
        if assessment.data
    }
    replicated = tuple(assessment.instance for assessment in verdicts if assessment.replicated)
    return replace(forecast, notes=(*notes, *forecast.notes), volumes=volumes, replicated=replicated)


def _remedies() -> dict[Outcome, str]:
    return {
        Outcome.WAIT: "Wait until the service is healthy",
        Outcome.DATA: (
            f"Run {suggest('cluster volume import NAME')}, label its service {LABEL_DISPOSABLE} or "
            f"{LABEL_REPLICATED}, or pass --delete-volumes to `scale`, `roll`, `replace` or `upgrade`"
        ),
        Outcome.PROTECTED: "Remove the protection with `aws autoscaling set-instance-protection`",
        Outcome.UNKNOWN: (
            "Check quorate-sampler on the node, "
            "or pass --delete-volumes without names to `scale`, `roll`, `replace` or `upgrade`"
        ),
    }
