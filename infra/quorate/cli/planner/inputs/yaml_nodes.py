"""Read YAML as nodes, which keep their file and line for error messages."""

from __future__ import annotations

from collections.abc import Collection

import yaml
from yaml import MappingNode, Node, ScalarNode, SequenceNode

from quorate.cli.command import nearest
from quorate.cli.planner.inputs.arguments import shortened
from quorate.compose_yaml import compose_nodes
from quorate.errors import UsageError
from quorate.yaml_limits import check_size

NULL = "tag:yaml.org,2002:null"
MERGE = "tag:yaml.org,2002:merge"


def parse(content: str, name: str) -> Node | None:
    """Return the root node, or None for an empty file. Raise UsageError if it is invalid or too large."""
    check_size(content.encode(), name)
    try:
        root = compose_nodes(content, name)
    except yaml.MarkedYAMLError as error:
        line = error.problem_mark.line + 1 if error.problem_mark else 1
        cause = ", ".join(filter(None, (error.context, error.problem)))
    except yaml.reader.ReaderError as error:
        line = content.count("\n", 0, content.find(chr(error.character))) + 1
        cause = "control characters are not allowed"
    except (ValueError, OverflowError):
        raise UsageError(f"{name!r} cannot be read: it has an invalid Unicode escape") from None
    except RecursionError:
        raise UsageError(f"{name!r} is nested too deeply: is it the right file?") from None
    else:
        return root
    raise UsageError(f"{name!r}, line {line}: the YAML cannot be read: {cause:.200}")


def error_at(node: Node, cause: str) -> UsageError:
    """Return an error that names the node's file and line."""
    return UsageError(f"{node.start_mark.name!r}, line {node.start_mark.line + 1}: {cause}")


def entries(node: Node | None, what: str) -> dict[str, tuple[Node, Node]]:
    """Return a map's key and value nodes by key, with `<<` applied. A missing or null map is empty."""
    if node is None or node.tag == NULL:
        return {}
    if not isinstance(node, MappingNode):
        raise error_at(node, f"{what} must be a map")
    own: dict[str, tuple[Node, Node]] = {}
    inherited: dict[str, tuple[Node, Node]] = {}
    for key, value in node.value:
        if key.tag == MERGE:
            for source in reversed(value.value) if isinstance(value, SequenceNode) else [value]:
                inherited |= entries(source, "the value of <<")
        elif scalar(key, "a key") in own:
            raise error_at(key, f"duplicate key {shortened(key.value)} in {what}: remove one")
        else:
            own[key.value] = key, value
    return inherited | own


def mapping(node: Node | None, what: str, known: Collection[str]) -> dict[str, Node]:
    """Return a map's values by key. Reject unknown keys, except `x-` extensions."""
    found = entries(node, what)
    for name, (key, _) in found.items():
        if name not in known and not name.startswith("x-"):
            hint = nearest(name[:80].lower(), known) or ": check its spelling and indentation, or remove it"
            raise error_at(key, f"unknown key {shortened(name)} in {what}{hint}")
    return {name: value for name, (_, value) in found.items()}


def sequence(node: Node | None, what: str) -> list[Node]:
    """Return a list's items. A missing or null list is empty."""
    if node is None or node.tag == NULL:
        return []
    if not isinstance(node, SequenceNode):
        raise error_at(node, f"{what} must be a list")
    return list(node.value)


def scalar(node: Node, what: str) -> str:
    """Return a scalar as it was written."""
    if not isinstance(node, ScalarNode):
        raise error_at(node, f"{what} must be a single value, not a list or map")
    return str(node.value)
