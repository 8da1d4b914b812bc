"""Versioning rules for the documents that the program writes and nodes read.

A reader ignores unknown keys, and the agent logs them once. A document may set `requires` to the minimum
reader version; older readers reject it.

The earliest images reject user data with unknown keys. A newer key is therefore written only if it differs
from its default, and the default must preserve the earlier behaviour. For a stack that does not use the key,
the documents and launch templates remain byte-for-byte identical.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import asdict, dataclass, field, fields
from typing import Any

SCHEMA = 1
READER = 4
"""The reader version. Increase it when you add a key that older readers must not ignore.

Version 2 applies the registry mirror, log driver and proxy from user data. Version 3 awaits a restore
instead of initializing a swarm. Version 4 applies a pool's kernel parameters.
"""

OLDER_IMAGE = "this node image is older than the Pulumi program: build and publish a newer image"
_READER_OF_KEY = "reader"


def added_key(default: Any, reader: int = 1) -> Any:
    """Declare a key that older documents do not have.

    `reader` is the minimum reader version for a document that sets the key, or 1 if it is safe to ignore.
    """
    return field(default=default, metadata={_READER_OF_KEY: reader})


@dataclass(frozen=True, kw_only=True)
class Document:
    """Base class for user data and the plan. Fields are serialized as keys, in declaration order."""

    ignored_keys: tuple[str, ...] = field(default=(), compare=False)
    """Unknown keys found when parsing. They are never serialized."""

    @classmethod
    def keys(cls) -> frozenset[str]:
        """Return the supported keys, excluding `schema` and `requires`."""
        return frozenset(field.name for field in fields(cls)) - {"ignored_keys"}

    @classmethod
    def added_keys(cls) -> frozenset[str]:
        """Return the keys that older documents lack."""
        return frozenset(field.name for field in fields(cls) if _READER_OF_KEY in field.metadata)

    def to_json(self) -> dict[str, Any]:
        """Serialize the document."""
        values = asdict(self)
        del values["ignored_keys"]
        requires = 1
        for key in fields(self):
            if _READER_OF_KEY not in key.metadata:
                continue
            if getattr(self, key.name) == key.default:
                del values[key.name]
            else:
                requires = max(requires, key.metadata[_READER_OF_KEY])
        return {"schema": SCHEMA, **({"requires": requires} if requires > 1 else {}), **values}

    @property
    def warning(self) -> str:
        """The log message about ignored keys, or an empty string."""
        if not self.ignored_keys:
            return ""
        named = ", ".join(f"{key!r:.60}" for key in self.ignored_keys[:5])
        return f"ignored keys that this image does not support: {named}"


def older_than(document: Mapping[str, Any]) -> str:
    """Return an error message if this reader is too old for `document`, otherwise an empty string."""
    required = document.get("requires", 1)
    if isinstance(required, int) and required <= READER:
        return ""
    return f"requires reader version {required!r:.20}, but this image has version {READER}: {OLDER_IMAGE}"


def unknown_keys(document: Mapping[str, Any], known: frozenset[str]) -> tuple[str, ...]:
    """Return the sorted keys of `document` that are not in `known`."""
    return tuple(sorted(document.keys() - known - {"schema", "requires"}))
