"""Define an IAM request: an action and resource to authorize, with the request's condition keys.

Source: "Actions, resources, and condition keys for AWS services" (service authorization reference).
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field


@dataclass(frozen=True)
class AccessRequest:
    """One permission that a call needs: an action on a resource.

    `resource` is an ARN, `*` for actions without resource-level permissions, or None if the lab cannot
    determine it. `context` holds the request's condition keys, in lower case. `known` lists the keys whose
    presence or absence the lab can determine; a trailing `*` matches a prefix, as in
    `kms:encryptioncontext:*`. Conditions on any other key cannot be evaluated.
    """

    action: str
    resource: str | None
    context: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    known: frozenset[str] = frozenset()
    granted: bool = False
    """Whether AWS's own resource policy allows the request, so that only a Deny can stop it."""

    def tells(self, key: str) -> bool:
        """Return whether the lab knows if this IAM request has the given condition key."""
        key = key.lower()
        if key in self.context or key in self.known:
            return True
        return any(name.endswith("*") and key.startswith(name[:-1]) for name in self.known)

    def values(self, key: str) -> tuple[str, ...]:
        """Return the request's values for a condition key, or an empty tuple if it lacks the key."""
        return self.context.get(key.lower(), ())


def context(pairs: Iterable[tuple[str, str | Iterable[str]]]) -> dict[str, tuple[str, ...]]:
    """Build an IAM request's condition keys from key and value pairs, omitting keys without a value."""
    result = {}
    for key, value in pairs:
        values = (value,) if isinstance(value, str) else tuple(value)
        if values:
            result[key.lower()] = values
    return result
