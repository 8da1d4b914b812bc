"""Parse IAM policy documents into statements, and match those against AWS requests.

Source: "IAM JSON policy elements reference".
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass
from functools import lru_cache
from typing import Any

from quorate_lab.cloud.judge import conditions, patterns
from quorate_lab.cloud.judge.access_request import AccessRequest
from quorate_lab.cloud.judge.conditions import Condition, ConditionResult, Tristate

_ELEMENTS = frozenset(
    {"Sid", "Effect", "Action", "NotAction", "Resource", "NotResource", "Condition", "Principal"}
)


@dataclass(frozen=True)
class Statement:
    """An IAM policy statement. `unknown_part` names any elements that the lab cannot evaluate."""

    name: str
    effect: str
    actions: tuple[str, ...]
    not_actions: tuple[str, ...]
    resources: tuple[str, ...]
    not_resources: tuple[str, ...]
    conditions: tuple[Condition, ...]
    principal: Any = None
    unknown_part: str = ""

    @property
    def denies(self) -> bool:
        """Whether this IAM statement's effect is Deny."""
        return self.effect == "Deny"

    def names_action(self, action: str) -> bool:
        """Return whether the statement's Action or NotAction element covers this action."""
        if self.not_actions:
            return not any(patterns.action_matches(pattern, action) for pattern in self.not_actions)
        return any(patterns.action_matches(pattern, action) for pattern in self.actions)

    def fits(self, request: AccessRequest) -> ConditionResult:
        """Return whether this IAM statement's resource and conditions match a request.

        The caller must check the action.
        """
        if self.unknown_part:
            return ConditionResult(
                Tristate.UNKNOWN, f"the lab cannot evaluate {self.unknown_part} in statement {self.name}"
            )
        if request.resource is None:
            return ConditionResult(
                Tristate.UNKNOWN, f"the lab cannot evaluate permissions for {request.action}"
            )
        if not self._names_resource(request.resource):
            listed = ", ".join(self.resources) or f"all but {', '.join(self.not_resources)}"
            return ConditionResult(Tristate.NO, f"statement {self.name} is for {listed}")
        result = conditions.hold(self.conditions, request)
        if result.outcome is Tristate.NO:
            return ConditionResult(Tristate.NO, f"statement {self.name} is for {result.why}")
        return result

    def _names_resource(self, resource: str) -> bool:
        if self.not_resources:
            return not any(patterns.resource_matches(pattern, resource) for pattern in self.not_resources)
        return any(patterns.resource_matches(pattern, resource) for pattern in self.resources)


@lru_cache(maxsize=512)
def read(text: str) -> tuple[Statement, ...]:
    """Parse the statements of an IAM policy document. Raises ValueError if the text is not a policy."""
    document = json.loads(text)
    if not isinstance(document, dict) or "Statement" not in document:
        raise ValueError("a policy must be a JSON object with a Statement")
    return tuple(
        _statement(number, raw) for number, raw in enumerate(_as_tuple(document["Statement"]), start=1)
    )


def _statement(number: int, raw: Mapping[str, Any]) -> Statement:
    resources = _as_tuple(raw.get("Resource"))
    not_resources = _as_tuple(raw.get("NotResource"))
    unknown_part = sorted(set(raw) - _ELEMENTS)
    unknown_part += [value for value in (*resources, *not_resources) if patterns.VARIABLE in value]
    if raw.get("Effect") not in ("Allow", "Deny"):
        unknown_part.append(f"Effect {raw.get('Effect')}")
    return Statement(
        name=raw.get("Sid") or f"number {number}",
        # Anything but Allow could be meant to deny.
        effect="Allow" if raw.get("Effect") == "Allow" else "Deny",
        actions=_as_tuple(raw.get("Action")),
        not_actions=_as_tuple(raw.get("NotAction")),
        resources=resources,
        not_resources=not_resources,
        conditions=conditions.read(raw.get("Condition", {})),
        principal=raw.get("Principal"),
        unknown_part=", ".join(unknown_part),
    )


def _as_tuple(value: Any) -> tuple[Any, ...]:
    if value is None:
        return ()
    return tuple(value) if isinstance(value, list) else (value,)
