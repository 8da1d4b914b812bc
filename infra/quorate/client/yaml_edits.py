"""Change one key of a YAML text, and keep its comments and layout. No I/O happens here.

Each result is parsed again, and refused unless exactly that key has changed.
"""

from __future__ import annotations

import re
import sys
from collections.abc import Sequence
from contextlib import suppress
from typing import Any

import yaml
from yaml import MappingNode, Node, ScalarNode


class NotEditable(ValueError):
    """The text is invalid, or an edit would also change other values, for example through an anchor."""


def with_value(text: str, path: Sequence[str], value: object) -> str:
    """Set the key at `path`, or remove it if `value` is None. Raises NotEditable."""
    with suppress(yaml.YAMLError, ValueError, RecursionError):
        before = _values(text)
        expected = _changed(before, path, value)
        if expected == before:
            return text
        edited = _edit(text, yaml.compose(text, _PositionLoader), path, value)
        if _values(edited) == expected:
            return edited
    raise NotEditable(".".join(path))


def inline(value: object) -> str:
    """Return a value as one line of YAML."""
    in_brackets: str = yaml.safe_dump([value], default_flow_style=True, sort_keys=False, width=sys.maxsize)
    return in_brackets.strip()[1:-1]


class _PositionLoader(yaml.SafeLoader):  # type: ignore[misc]
    """A loader that gives an alias its own position, instead of its anchor's."""

    def compose_node(self, parent: Node, index: object) -> Node:
        if not self.check_event(yaml.AliasEvent):
            return super().compose_node(parent, index)
        alias = self.get_event()
        return ScalarNode("alias", alias.anchor, alias.start_mark, alias.end_mark)


class _ValueLoader(yaml.SafeLoader):  # type: ignore[misc]
    """A loader that ignores Compose's tags, such as !reset."""

    def construct_untagged(self, _tag: str, node: Node) -> Any:
        if isinstance(node, MappingNode):
            return self.construct_mapping(node, deep=True)
        return node.value if isinstance(node, ScalarNode) else self.construct_sequence(node, deep=True)


_ValueLoader.add_multi_constructor("!", _ValueLoader.construct_untagged)


def _values(text: str) -> Any:
    return yaml.load(text, _ValueLoader)  # noqa: S506 - a safe loader


def _changed(document: Any, path: Sequence[str], value: object) -> Any:
    if not path:
        return value
    if not isinstance(document, dict | None):
        raise NotEditable
    result = dict(document or {})
    result[path[0]] = _changed(result.get(path[0]), path[1:], value)
    if result[path[0]] is None:
        del result[path[0]]
    return result


def _edit(text: str, mapping: Node, path: Sequence[str], value: object) -> str:
    if not isinstance(mapping, MappingNode):
        raise NotEditable
    new = inline(_changed(None, path[1:], value))
    for key, node in mapping.value:
        if key.value != path[0]:
            continue
        if path[1:] and isinstance(node, MappingNode):
            return _edit(text, node, path[1:], value)
        if value is None:
            return _remove(text, mapping, key.start_mark.index, _end(text, node))
        return f"{text[: key.end_mark.index]}: {new}{text[_end(text, node) :]}"
    return _append(text, mapping, f"{inline(path[0])}: {new}")


def _append(text: str, mapping: MappingNode, entry: str) -> str:
    if not mapping.value:
        position = mapping.end_mark.index - 1
        return text[:position] + entry + text[position:]
    key, node = mapping.value[-1]
    position = _end(text, node)
    separator = ", "
    if not mapping.flow_style:
        position += len(text[position:].partition("\n")[0].removesuffix("\r"))
        newline = "\r\n" if "\r\n" in text else "\n"
        separator = newline + " " * key.start_mark.column
    return text[:position] + separator + entry + text[position:]


def _remove(text: str, mapping: MappingNode, start: int, end: int) -> str:
    before = text[:start]
    after = text[end:]
    if not mapping.flow_style:
        return before.rstrip(" ") + after.partition("\n")[2]
    if comma := re.match(r"\s*, *", after):
        return before + after[comma.end() :]
    return before.rstrip(" ").removesuffix(",") + after


def _end(text: str, node: Node) -> int:
    """Return the end of a node's last value. A block's own end includes the comments that follow it."""
    if isinstance(node, ScalarNode) or node.flow_style:
        return len(text[: node.end_mark.index].rstrip())
    last = node.value[-1]
    return _end(text, last[1] if isinstance(node, MappingNode) else last)
