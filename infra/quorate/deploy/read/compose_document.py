"""Parse a Compose file into YAML nodes, to find what the Docker CLI would reject or ignore.

The CLI validates the file, so these functions skip anything that has an unexpected shape.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property, lru_cache

import yaml
from yaml import MappingNode, Node, ScalarNode, SequenceNode

from quorate.compose_yaml import compose_nodes
from quorate.errors import UsageError
from quorate.yaml_limits import TooManyValues, read_text

_MERGE = "tag:yaml.org,2002:merge"


@dataclass(frozen=True)
class ComposeDocument:
    """A Compose file. The marks of its nodes are indexes into `text`. `error` says why it has no `root`."""

    name: str
    text: str = ""
    root: Node | None = None
    error: str = ""

    def section(self, key: str) -> Mapping[str, Node]:
        """Return the entries of a top-level map, such as `services`."""
        return self._sections.get(key, {})

    @cached_property
    def _sections(self) -> dict[str, dict[str, Node]]:
        return {key: entries(node) for key, node in entries(self.root).items()}

    def error_at(self, node: Node, cause: str) -> UsageError:
        return UsageError(f"{self.name:.200}, line {node.start_mark.line + 1}: {cause}")


def read_document(name: str) -> ComposeDocument:
    """Raises UsageError if the file is unreadable, too large or not UTF-8."""
    return _parse(name, read_text(name))


def pairs(node: Node | None) -> Iterator[tuple[Node, Node]]:
    """Yield a map's key and value nodes, including merged ones. Later pairs override earlier ones."""
    if not isinstance(node, MappingNode):
        return
    for key, value in node.value:
        if key.tag == _MERGE:
            sources = value.value if isinstance(value, SequenceNode) else [value]
            for source in reversed(sources):  # In a list of merged maps, the first takes precedence.
                yield from pairs(source)
    yield from ((key, value) for key, value in node.value if key.tag != _MERGE)


def entries(node: Node | None) -> dict[str, Node]:
    """Return a map's values by key."""
    return {scalar(key): value for key, value in pairs(node)}


def items(node: Node | None) -> list[Node]:
    """Return a list's items."""
    return list(node.value) if isinstance(node, SequenceNode) else []


def scalar(node: Node | None) -> str:
    """Return a scalar as it was written, or an empty string for anything else."""
    return str(node.value) if isinstance(node, ScalarNode) else ""


def locate(documents: Sequence[ComposeDocument], *path: str) -> tuple[str, int]:
    """Return the file and line of the last definition of a key, such as ("services", "web"), or ("", 0)."""
    for document in reversed(documents):
        node = document.root
        for name in path[:-1]:
            node = entries(node).get(name)
        if keys := [key for key, _ in pairs(node) if scalar(key) == path[-1]]:
            return document.name, keys[-1].start_mark.line + 1
    return "", 0


def syntax_error(documents: Sequence[ComposeDocument], docker_error: str) -> tuple[str, str] | None:
    """Return the file and the fault behind an error of Docker's, which often names neither."""
    for document in documents:
        if document.error and "yaml: " in docker_error:
            return document.name, document.error
        # YAML takes such indentation for a part of the key.
        for key in _keys(document.root):
            if scalar(key).startswith("\xa0"):
                return document.name, f"line {key.start_mark.line + 1}: replace its non-breaking spaces"
    return None


def label_keys(definition: Node | None) -> set[str]:
    """Return the keys of a definition's labels, which are a map or a list of KEY=VALUE."""
    labels = entries(definition).get("labels")
    assignments = (scalar(item).partition("=") for item in items(labels))
    return set(entries(labels)) | {key for key, _, _ in assignments}


def _keys(node: Node | None) -> Iterator[Node]:
    for item in items(node):
        yield from _keys(item)
    for key, value in pairs(node):
        yield key
        yield from _keys(value)


@lru_cache(maxsize=16)
def _parse(name: str, text: str) -> ComposeDocument:
    try:
        root = compose_nodes(text, name)
    except TooManyValues as error:
        raise UsageError(f"{name:.200}, line {error.problem_mark.line + 1}: {error.problem}") from None
    except yaml.MarkedYAMLError as error:
        problem = error.problem
        if error.context == "while scanning an alias":
            problem = 'a value that starts with * needs quotes, as in "*.example.com"'
        return ComposeDocument(name, error=f"line {error.problem_mark.line + 1}: {problem}")
    except (yaml.YAMLError, ValueError, OverflowError, RecursionError):
        return ComposeDocument(name, error="it has invalid characters, or is nested too deeply")
    return ComposeDocument(name, text, root)
