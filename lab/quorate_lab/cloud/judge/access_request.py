"""An action and resource to authorize, with the request's condition keys.

Source: "Actions, resources, and condition keys for AWS services" (service authorization reference).
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field


@dataclass(frozen=True)
class AccessRequest:
    """One permission that a call needs: an action on a resource.

    `resource` is an ARN, `*` for actions that AWS cannot limit to one, or None where the lab cannot say.
    `context` has the condition keys of the request, in lower case. `known` are the keys of which the lab can
    tell whether a request has them (`kms:encryptioncontext:*` stands for all that begin so). A condition on
    any other key cannot be judged.
    """

    action: str
    resource: str | None
    context: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    known: frozenset[str] = frozenset()

    def tells(self, key: str) -> bool:
        """Tells whether the lab knows if the request has this key."""
        key = key.lower()
        if key in self.context or key in self.known:
            return True
        return any(name.endswith("*") and key.startswith(name[:-1]) for name in self.known)

    def values(self, key: str) -> tuple[str, ...]:
        """Returns the request's values of a key, none when it does not have the key."""
        return self.context.get(key.lower(), ())


def context(pairs: Iterable[tuple[str, str | Iterable[str]]]) -> dict[str, tuple[str, ...]]:
    """Builds the `context` of an AccessRequest. Keys without a value are left out."""
    result = {}
    for key, value in pairs:
        values = (value,) if isinstance(value, str) else tuple(value)
        if values:
            result[key.lower()] = values
    return result
