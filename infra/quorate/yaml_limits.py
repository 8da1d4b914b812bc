"""Limit the size of stack and Compose files, and of their aliases, which can describe billions of values."""

from __future__ import annotations

from pathlib import Path

import yaml

from quorate.errors import UsageError

MAX_BYTES = 4_000_000
"""The maximum size of a stack or Compose file. It is checked before parsing, which takes seconds per MB."""
MAX_VALUES = 200_000
"""The maximum number of keys and values in a document after its aliases are expanded."""


def read_limited(file: Path | str) -> bytes:
    """Return a file's content. Raises UsageError if it is unreadable or exceeds MAX_BYTES."""
    try:
        with Path(file).open("rb") as stream:
            content = stream.read(MAX_BYTES + 1)
    except OSError as error:
        raise UsageError(f"cannot read {file}: {error.strerror}") from error
    check_size(content, str(file))
    return content


def check_size(content: bytes, name: str) -> None:
    """Raise UsageError if the content of the file `name` exceeds MAX_BYTES."""
    if len(content) > MAX_BYTES:
        raise UsageError(
            f"{name} is larger than {MAX_BYTES:,} bytes, the limit for stack and Compose files. Check that "
            "it is the right file, and move large values to separate files"
        )


class TooManyValues(yaml.MarkedYAMLError):  # type: ignore[misc]
    """A document exceeds MAX_VALUES."""


class LimitedLoader(yaml.SafeLoader):  # type: ignore[misc]
    """A safe loader that enforces MAX_VALUES. It avoids the C loader, which crashes on deep nesting."""

    def compose_document(self) -> yaml.Node | None:
        root = super().compose_document()
        if root is not None:
            _expanded_size(root, {})
        return root


def _expanded_size(node: yaml.Node, sizes: dict[yaml.Node, int]) -> int:
    if isinstance(node, yaml.ScalarNode):
        return 1
    if node not in sizes:
        sizes[node] = MAX_VALUES  # A node that contains itself exceeds the limit.
        children = (
            node.value if isinstance(node, yaml.SequenceNode) else [n for pair in node.value for n in pair]
        )
        sizes[node] = 1 + sum(_expanded_size(child, sizes) for child in children)
        if sizes[node] > MAX_VALUES:
            raise TooManyValues(
                problem=f"more than {MAX_VALUES:,} values, counting each use of aliases; remove some",
                problem_mark=node.start_mark,
            )
    return sizes[node]
