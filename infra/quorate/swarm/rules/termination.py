"""Whether an instance may be terminated, and how to explain that to the operator."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum

from quorate.contract.forecasts import DrainForecast
from quorate.contract.inventory import LocalMount
from quorate.contract.labels import LABEL_DISPOSABLE, LABEL_REPLICATED
from quorate.contract.requests import ReasonCode, RequestRefused
from quorate.contract.volume_requests import IMPORT_COMMAND
from quorate.errors import Refused


class Outcome(StrEnum):
    ALLOWED = "allowed"
    PENDING = "pending"
    """A fresh inventory is being fetched. Check again in the next pass."""
    WAIT = "wait"
    """The node holds a replica, and its service is unhealthy or is losing another replica."""
    DATA = "data"
    PROTECTED = "protected"
    UNKNOWN = "unknown"


REMEDIES = {
    Outcome.WAIT: "Wait until the service is healthy",
    Outcome.DATA: (
        f"Run `{IMPORT_COMMAND} NAME`, label its service {LABEL_DISPOSABLE} or {LABEL_REPLICATED}, "
        "or pass --delete-volumes to `scale`, `roll`, `replace` or `upgrade`"
    ),
    Outcome.PROTECTED: "Remove the protection with `aws autoscaling set-instance-protection`",
    Outcome.UNKNOWN: (
        "Check quorate-sampler on the node, "
        "or pass --delete-volumes without names to `scale`, `roll`, `replace` or `upgrade`"
    ),
}


@dataclass(frozen=True)
class Assessment:
    """The termination check's decision about one instance.

    `name` identifies it in messages, and `reason` completes a sentence that begins with that name. `data`
    lists everything that termination would destroy, with or without consent. `note` says where the inventory
    came from if the node did not just report it. Unless `complete`, the node may hold further data.
    """

    instance: str
    name: str
    outcome: Outcome = Outcome.ALLOWED
    reason: str = ""
    data: tuple[LocalMount, ...] = ()
    replicated: tuple[LocalMount, ...] = ()
    note: str = ""
    complete: bool = True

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
        return REMEDIES.get(self.outcome, "")

    def __str__(self) -> str:
        return f"{self.name} {self.reason or 'may be terminated'}" + (f" ({self.note})" if self.note else "")


def raise_if_refused(verdicts: Iterable[Assessment]) -> None:
    """Raise Refused, listing every refused node and its volumes."""
    if refused := [assessment for assessment in verdicts if assessment.refused]:
        remedies = ". ".join(dict.fromkeys(assessment.remedy for assessment in refused))
        raise Refused("nodes", f"{len(refused)} cannot be terminated", "; ".join(map(str, refused)), remedies)


CODES = {
    Outcome.DATA: ReasonCode.HOLDS_DATA,
    Outcome.PROTECTED: ReasonCode.PROTECTED,
    Outcome.UNKNOWN: ReasonCode.DATA_UNKNOWN,
    Outcome.WAIT: ReasonCode.REPLICAS_UNHEALTHY,
}


def termination_refusals(
    verdicts: Sequence[Assessment], candidates: Iterable[Assessment] = ()
) -> Iterator[Refused]:
    """Yield one refusal for each outcome that forbids a termination, with every node and volume.

    If one of `verdicts` is refused, so are the refused `candidates`: the operator may prefer one of those.
    """
    if any(assessment.refused for assessment in verdicts):
        verdicts = list(
            dict.fromkeys([*verdicts, *(assessment for assessment in candidates if assessment.refused)])
        )
    for outcome, code in CODES.items():
        if found := [assessment for assessment in verdicts if assessment.outcome is outcome]:
            listed = "; ".join(map(str, found))
            yield RequestRefused(code, "nodes", f"{len(found)} cannot be terminated", listed, found[0].remedy)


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
    return replace(
        forecast,
        notes=(*notes, *forecast.notes),
        volumes={
            assessment.instance: tuple(mount.name for mount in assessment.data)
            for assessment in verdicts
            if assessment.data
        },
        replicated=tuple(assessment.instance for assessment in verdicts if assessment.replicated),
    )
