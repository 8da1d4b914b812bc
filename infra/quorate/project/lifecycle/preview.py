"""The changes, warnings and cost estimates in the output of `pulumi preview --json`."""

from __future__ import annotations

import json
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any

from quorate.client.stack_state import name_of
from quorate.contract.cost_report import REPORT_PREFIX
from quorate.errors import Unknown

_DELETIONS = frozenset({"delete", "replace", "create-replacement", "delete-replaced"})
_PENDING_OPERATIONS = "pending operations from previous deployment"
"""`quorate up` resolves or refuses these itself, so Pulumi's advice does not apply."""


@dataclass(frozen=True)
class Change:
    """An operation on a resource. `old` and `new` have the format of `pulumi stack export`."""

    operation: str
    urn: str
    old: Mapping[str, Any] = field(default_factory=dict, compare=False)
    new: Mapping[str, Any] = field(default_factory=dict, compare=False)

    @property
    def deletes(self) -> bool:
        return self.operation in _DELETIONS

    def __str__(self) -> str:
        return f"{self.operation} {name_of(self.urn)}"


@dataclass(frozen=True)
class Preview:
    changes: tuple[Change, ...] = ()
    warnings: tuple[str, ...] = ()
    costs: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    """The program's estimates by cluster. The program of an earlier release has none."""


def parse_preview(output: str) -> Preview:
    """Raise Unknown if the output is not a preview."""
    try:
        document = json.loads(output[output.find("\n{") + 1 :])  # pip's output may precede it.
        changes = [_change(step) for step in document.get("steps") or ()]
        warnings: dict[str, None] = {}
        costs: dict[str, Mapping[str, Any]] = {}
        for entry in document.get("diagnostics") or ():
            message = " ".join(entry["message"].split())
            if message.startswith(REPORT_PREFIX):
                with suppress(ValueError):  # Pulumi masks any text that equals a secret.
                    costs |= json.loads(message.removeprefix(REPORT_PREFIX))
            elif entry["severity"] == "warning" and _PENDING_OPERATIONS not in message:
                warnings[message.removeprefix("warning: ")] = None
    except (ValueError, KeyError, TypeError, AttributeError, RecursionError) as error:
        raise Unknown(
            f"cannot read the output of `pulumi preview --json` ({error!r:.100}), so the cluster was not "
            "updated. Run `pulumi preview` to see the cause"
        ) from error
    replaced = {(change.urn, change.old.get("id")) for change in changes if change.operation == "replace"}
    changes = [
        change
        for change in changes
        if change.operation == "replace" or (change.urn, change.old.get("id")) not in replaced
    ]
    changes = [change for change in changes if change.operation not in ("same", "read")]
    return Preview(tuple(changes), tuple(warnings), costs)


def _change(step: Mapping[str, Any]) -> Change:
    operation = step["op"]
    old = step.get("oldState") or {}
    new = step.get("newState") or {}
    if operation == "same" and new and old.get("protect") != new.get("protect"):
        operation = "protect" if new.get("protect") else "unprotect"
    return Change(operation, step["urn"], old, new)
