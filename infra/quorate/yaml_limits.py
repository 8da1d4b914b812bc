"""Limit the size of stack and Compose files, and of their aliases, which can describe billions of values."""

from __future__ import annotations

from pathlib import Path
from typing import IO, Any

import yaml
from yaml.scanner import ScannerError

from quorate.errors import UsageError
from quorate.text_files import decode_text

MAX_BYTES = 4_000_000
"""The maximum size of a stack or Compose file. It is checked before parsing."""
MAX_VALUES = 200_000
"""The maximum number of keys and values in a document after its aliases are expanded."""
MAX_CHARACTERS = 5 * MAX_BYTES
"""Their maximum total length."""
_UNCLOSED = MAX_VALUES, 0
"""The size of a node that contains itself."""
_MAX_DEPTH = 500
_LONGEST_NUMBER = 1000
_FastParser: Any = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
"""PyYAML's wheels include LibYAML, whose parser is ten times faster, and is the origin of Docker's."""


def read_limited(file: Path | str) -> bytes:
    """Return a file's content. Raises UsageError if it is unreadable or exceeds MAX_BYTES."""
    try:
        with Path(file).open("rb") as stream:
            content = stream.read(MAX_BYTES + 1)
    except OSError as error:
        raise UsageError(f"cannot read {file}: {error.strerror}") from error
    check_size(content, str(file))
    return content


def read_text(file: Path | str) -> str:
    """Return a file's text. Raises UsageError if it is unreadable, exceeds MAX_BYTES or is not UTF-8."""
    return decode_text(read_limited(file), file)


def check_size(content: bytes, name: str) -> None:
    """Raise UsageError if the content of the file `name` exceeds MAX_BYTES."""
    if len(content) > MAX_BYTES:
        raise UsageError(
            f"{name} is larger than {MAX_BYTES:,} bytes, the limit for stack and Compose files. Check that "
            "it is the right file, and move large values to separate files"
        )


class TooManyValues(yaml.MarkedYAMLError):  # type: ignore[misc]
    """A document exceeds MAX_VALUES or MAX_CHARACTERS."""


class LimitedLoader(yaml.SafeLoader):  # type: ignore[misc]
    """A safe loader that checks the first document against the limits before it builds any node."""

    def __init__(self, stream: str | bytes | IO[Any]) -> None:
        super().__init__("")
        # Only the events come from LibYAML, because the methods of its composer cannot be overridden.
        parser = _checked_parser(stream, _FastParser)
        self.check_event = parser.check_event
        self.peek_event = parser.peek_event
        self.get_event = parser.get_event

    def resolve(self, kind: type[yaml.Node], value: str | None, implicit: object) -> str:
        # Converting a number takes quadratic time.
        if value is not None and len(value) > _LONGEST_NUMBER:
            return str(self.DEFAULT_SCALAR_TAG)
        tag = str(super().resolve(kind, value, implicit))
        if tag.endswith(":timestamp"):
            try:
                self.construct_yaml_timestamp(yaml.ScalarNode(tag, value))
            except ValueError:  # Such as February 30. As text, it gets an error that names its key.
                return str(self.DEFAULT_SCALAR_TAG)
        return tag


def _checked_parser(stream: str | bytes | IO[Any], kind: Any) -> Any:
    """Return a new parser for a document that is within the limits."""
    try:
        _check_limits(kind(_rewound(stream)))
    except ScannerError as error:
        # LibYAML refuses `[a:]` and `{a:}`, which Docker and PyYAML's own parser accept.
        if error.problem == "found unexpected ':'" and kind is not yaml.SafeLoader:
            return _checked_parser(stream, yaml.SafeLoader)
        content = stream if isinstance(stream, str | bytes) else _rewound(stream).read()
        error.problem += _hint(content, error.problem_mark)
        raise
    return kind(_rewound(stream))


def _rewound(stream: Any) -> Any:
    if not isinstance(stream, str | bytes):
        stream.seek(0)
    return stream


def _check_limits(parser: Any) -> None:
    """Raise TooManyValues or RecursionError at the first event that exceeds a limit."""
    values = characters = 0
    anchored: dict[str, tuple[int, int]] = {}
    unclosed: list[tuple[str, int, int]] = []
    while (event := parser.get_event()) and not isinstance(event, yaml.DocumentEndEvent):
        if isinstance(event, yaml.ScalarEvent):
            values = values + 1
            characters = characters + len(event.value)
            anchored[event.anchor] = 1, len(event.value)
        elif isinstance(event, yaml.AliasEvent):
            more_values, more_characters = anchored.get(event.anchor, (0, 0))
            values = values + max(more_values, 1)
            characters = characters + more_characters
        elif isinstance(event, yaml.CollectionStartEvent):
            unclosed.append((event.anchor, values, characters))
            anchored[event.anchor] = _UNCLOSED
            values += 1
            if len(unclosed) > _MAX_DEPTH:
                raise RecursionError(f"more than {_MAX_DEPTH} levels of nesting")
        elif isinstance(event, yaml.CollectionEndEvent):
            anchor, values_before, characters_before = unclosed.pop()
            # If a child has defined the anchor again, aliases refer to the child.
            if anchored[anchor] == _UNCLOSED:
                anchored[anchor] = values - values_before, characters - characters_before
        if values > MAX_VALUES or characters > MAX_CHARACTERS:
            limit = f"{MAX_VALUES:,} values" if values > MAX_VALUES else f"{MAX_CHARACTERS:,} characters"
            raise TooManyValues(
                problem=f"more than {limit}, counting each use of aliases; remove some",
                problem_mark=event.start_mark,
            )


def _hint(content: str | bytes, mark: yaml.Mark) -> str:
    """Name the likely cause of a scanner error, which is often invisible."""
    text = content if isinstance(content, str) else content.decode("utf-8-sig", errors="replace")
    if "\xa0" in text[max(mark.index - 200, 0) : mark.index]:
        return "; replace the non-breaking space before it"
    return {"\t": "; indent with spaces, not tabs", "`": "; remove the backticks, or quote the value"}.get(
        text[mark.index : mark.index + 1], ""
    )
