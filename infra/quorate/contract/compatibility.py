"""The compatibility rule of the documents that the program writes and nodes read.

A reader ignores a key that it does not know, and its agent says so once in the journal. A document may carry
`requires`: the lowest reader that may act on it. An older reader refuses the document.

The first images refuse user-data with any key that they do not know. A key that is added later is therefore
written only where it differs from its default, which must mean what was done before the key existed. A stack
that does not use the key keeps its documents, and with them its launch templates, to the byte.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import asdict, dataclass, field, fields
from typing import Any

SCHEMA = 1
READER = 2
"""This version's reader. Raise it with a key that an older reader must not ignore, and name it there.

Reader 2 gives the engine the mirror, log driver and proxy that user-data names.
"""

OLDER_IMAGE = "this node image is older than the Pulumi program: build and publish a newer image"
_READER_OF_KEY = "reader"


def added_key(default: Any, reader: int = 1) -> Any:
    """Declares a document's key that older documents lack.

    `reader` is the lowest reader that may act on a document which sets the key; 1 if any may ignore it.
    """
    return field(default=default, metadata={_READER_OF_KEY: reader})


@dataclass(frozen=True, kw_only=True)
class Document:
    """The base of both documents: a subclass's fields are the document's keys, in the order written."""

    ignored_keys: tuple[str, ...] = field(default=(), compare=False)
    """Keys that the document had and this reader does not know; never written."""

    @classmethod
    def keys(cls) -> frozenset[str]:
        """Returns the keys that this reader knows, beside `schema` and `requires`."""
        return frozenset(one.name for one in fields(cls)) - {"ignored_keys"}

    @classmethod
    def added_keys(cls) -> frozenset[str]:
        """Returns the keys that older documents lack."""
        return frozenset(one.name for one in fields(cls) if _READER_OF_KEY in one.metadata)

    def to_json(self) -> dict[str, Any]:
        """Returns the document as the program writes it."""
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
        """The line for the journal about ignored keys; empty if there are none."""
        if not self.ignored_keys:
            return ""
        named = ", ".join(f"{key!r:.60}" for key in self.ignored_keys[:5])
        return f"ignored keys that this image does not support: {named}"


def older_than(document: Mapping[str, Any]) -> str:
    """Says why this reader is too old for `document`; empty if it may act on it."""
    required = document.get("requires", 1)
    if isinstance(required, int) and required <= READER:
        return ""
    return f"requires reader version {required!r:.20}, but this image has version {READER}: {OLDER_IMAGE}"


def unknown_keys(document: Mapping[str, Any], known: frozenset[str]) -> tuple[str, ...]:
    """Returns the keys of `document` that a reader of `known` ignores, sorted."""
    return tuple(sorted(document.keys() - known - {"schema", "requires"}))
