"""Evaluate an IAM statement's Condition block and report which condition fails.

Sources: "IAM JSON policy elements: Condition operators" and "Multivalued context keys".
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from enum import Enum
from functools import lru_cache

from quorate_lab.cloud.judge import patterns
from quorate_lab.cloud.judge.access_request import AccessRequest


class Tristate(Enum):
    """Whether an IAM condition or statement applies to a request: yes, no or unknown.

    If the result is UNKNOWN, an Allow does not apply and a Deny does.
    """

    YES = "yes"
    NO = "no"
    UNKNOWN = "unknown"


@dataclass(frozen=True)
class ConditionResult:
    """The result of evaluating IAM conditions. If they are not met, `why` names the operator and key."""

    outcome: Tristate
    why: str = ""


YES = ConditionResult(Tristate.YES)

Match = Callable[[str, str], bool]
"""Compares a value of the policy with a value of the request."""


def _equal(expected: str, given: str) -> bool:
    return expected == given


def _equal_ignoring_case(expected: str, given: str) -> bool:
    return expected.casefold() == given.casefold()


_OPERATORS: dict[str, tuple[Match, bool]] = {
    "stringequals": (_equal, True),
    "stringnotequals": (_equal, False),
    "stringequalsignorecase": (_equal_ignoring_case, True),
    "stringnotequalsignorecase": (_equal_ignoring_case, False),
    "stringlike": (patterns.like, True),
    "stringnotlike": (patterns.like, False),
    "arnequals": (patterns.arn_like, True),
    "arnlike": (patterns.arn_like, True),
    "arnnotequals": (patterns.arn_like, False),
    "arnnotlike": (patterns.arn_like, False),
    "bool": (_equal_ignoring_case, True),
}
_KNOWN = frozenset(
    {("", "null")} | {(q, name) for q in ("", "forallvalues", "foranyvalue") for name in _OPERATORS}
)


@dataclass(frozen=True)
class Condition:
    """One condition of an IAM statement: an operator, a condition key and the values to compare."""

    operator: str
    key: str
    values: tuple[str, ...]

    def __str__(self) -> str:
        return f"{self.operator} {self.key} {' | '.join(self.values)}"

    def holds(self, request: AccessRequest) -> ConditionResult:
        """Evaluate this IAM condition for a request.

        The result is UNKNOWN if the lab does not support the operator or the key.
        """
        if any(patterns.VARIABLE in value for value in self.values):
            values = tuple(patterns.filled(value, request.values) for value in self.values)
            if values != self.values:
                return replace(self, values=values).holds(request)
        quantifier, name, if_exists = _parts(self.operator)
        given = request.values(self.key)
        unknown_part = self._unknown_part(quantifier, name, given, request)
        if unknown_part:
            return ConditionResult(Tristate.UNKNOWN, unknown_part)
        if name == "null":
            return self._result(str(not given).lower() in {value.lower() for value in self.values}, given)
        if not given and if_exists:
            return YES
        return self._result(self._compare(quantifier, *_OPERATORS[name], given), given)

    def _unknown_part(
        self, quantifier: str, name: str, given: tuple[str, ...], request: AccessRequest
    ) -> str:
        """Return why the lab cannot evaluate this IAM condition, or an empty string if it can."""
        if not request.tells(self.key):
            return f"the lab does not support the condition key {self.key} for {request.action}"
        if (quantifier, name) not in _KNOWN:
            return f"the lab does not support the condition operator {self.operator}"
        if any(patterns.VARIABLE in value for value in self.values):
            return f"the lab does not support the policy variables in {self}"
        if not quantifier and name != "null" and len(given) > 1:
            return f"{self} is compared with {len(given)} values, which needs ForAllValues or ForAnyValue"
        return ""

    def _compare(self, quantifier: str, match: Match, positive: bool, given: tuple[str, ...]) -> bool:
        matches = [any(match(expected, value) for expected in self.values) is positive for value in given]
        if quantifier == "forallvalues":
            return all(matches)
        if quantifier == "foranyvalue":
            return any(matches)
        return matches[0] if matches else not positive

    def _result(self, holds: bool, given: tuple[str, ...]) -> ConditionResult:
        if holds:
            return YES
        actual = " | ".join(given) if given else "(no such key)"
        return ConditionResult(Tristate.NO, f"{self}, but the request has {actual}")


@lru_cache(maxsize=256)
def _parts(operator: str) -> tuple[str, str, bool]:
    """Split an IAM condition operator into its set prefix, its name and whether it ends in IfExists.

    For example, `ForAllValues:StringLikeIfExists` gives (forallvalues, stringlike, True).
    """
    quantifier, _, name = operator.lower().rpartition(":")
    return quantifier, name.removesuffix("ifexists"), name.endswith("ifexists")


def hold(conditions: tuple[Condition, ...], request: AccessRequest) -> ConditionResult:
    """Evaluate IAM conditions: NO if any fails, otherwise UNKNOWN if any is unknown, otherwise YES."""
    unknown = None
    for condition in conditions:
        result = condition.holds(request)
        if result.outcome is Tristate.NO:
            return result
        if result.outcome is Tristate.UNKNOWN:
            unknown = result
    return unknown or YES


def read(block: Mapping[str, Mapping[str, object]]) -> tuple[Condition, ...]:
    """Parse the Condition block of an IAM statement into its conditions."""
    return tuple(
        Condition(operator, key, tuple(_as_string(value) for value in _as_list(values)))
        for operator, tests in block.items()
        for key, values in tests.items()
    )


def _as_list(values: object) -> list[object]:
    return values if isinstance(values, list) else [values]


def _as_string(value: object) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)
