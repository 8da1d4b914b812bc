"""The changes and the warnings in the output of `pulumi preview --json`."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from quorate.errors import Unknown
from quorate.operations.stack.interrupted_creates import name_of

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


def parse_preview(output: str) -> Preview:
    """Raise Unknown if the output is not a preview."""
    try:
        document = json.loads(output[output.find("\n{") + 1 :])  # pip's output may precede it.
        changes = [_change(step) for step in document.get("steps") or ()]
        warnings = dict.fromkeys(
            " ".join(entry["message"].split()).removeprefix("warning: ")
            for entry in document.get("diagnostics") or ()
            if entry["severity"] == "warning" and _PENDING_OPERATIONS not in entry["message"]
        )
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
    return Preview(
        tuple(change for change in changes if change.operation not in ("same", "read")), tuple(warnings)
    )


def _change(step: Mapping[str, Any]) -> Change:
    operation = step["op"]
    old = step.get("oldState") or {}
    new = step.get("newState") or {}
    if operation == "same" and new and old.get("protect") != new.get("protect"):
        operation = "protect" if new.get("protect") else "unprotect"
    return Change(operation, step["urn"], old, new)
