"""Parse the YAML of a Compose file as the Docker CLI does, so that all commands accept the same files."""

from __future__ import annotations

import io
import re

import yaml

from quorate.yaml_limits import LimitedLoader

_TABS = re.compile(r"^(?P<indentation>[ \t]++(?=[^\s#]))|\t[ \t]*", re.MULTILINE)


def compose_nodes(text: str, name: str) -> yaml.Node | None:
    """Return the root of the first document. The marks of its nodes have `name` and indexes into `text`.

    Raises YAMLError, RecursionError for deep nesting, and ValueError or OverflowError for an invalid escape.
    """
    stream = io.StringIO(_without_separating_tabs(text))
    stream.name = name
    root: yaml.Node | None = next(yaml.compose_all(stream, _Loader), None)
    return root


def _without_separating_tabs(text: str) -> str:
    """Docker accepts tabs between tokens, but not as indentation."""
    if "\t" not in text:
        return text
    return _TABS.sub(lambda found: found["indentation"] or " " * len(found[0]), text)


class _Loader(LimitedLoader):
    def compose_node(self, parent: yaml.Node | None, index: object) -> yaml.Node:
        # Docker lets a file define an anchor again.
        if not isinstance(event := self.peek_event(), yaml.AliasEvent):
            self.anchors.pop(event.anchor, None)
        return super().compose_node(parent, index)
