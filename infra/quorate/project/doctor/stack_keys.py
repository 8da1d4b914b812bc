"""Find keys in a stack file that Quorate would silently ignore: duplicate, misplaced or misspelt ones."""

from __future__ import annotations

import re
from collections.abc import Iterator
from difflib import get_close_matches

import yaml

from quorate.project.doctor.check import Check, Status
from quorate.pulumi_project import NAMESPACE, Stack
from quorate.settings.parsing import KEYS, config_namespace
from quorate.yaml_limits import LimitedLoader, read_text

_SIMILARITY = 0.8


def check_stack_keys(stack: Stack) -> Iterator[Check]:
    """Report each such key with its line. The stack file is known to be valid YAML."""
    root = yaml.compose(read_text(stack.file), LimitedLoader)
    namespace = config_namespace(stack.config, stack.project)
    for path, mapping in _mappings(root, (), set()):
        lines: dict[str, int] = {}
        for node, _ in mapping.value:
            if not isinstance(node, yaml.ScalarNode) or node.value == "<<":
                continue
            key = node.value
            line = node.start_mark.line + 1
            where = f"{stack.file.name}, line {line}: {key:.80}"
            in_config = path == ("config",)
            name = f"{stack.project}:{key}" if in_config and ":" not in key else key
            if name in lines:
                message = f"{where} is also set on line {lines[name]}"
                yield Check("configuration", Status.FAILED, message, "Remove one of them")
            elif fix := _config_fix(stack, namespace, name) if in_config else _nesting_fix(namespace, key):
                yield Check("configuration", Status.WARNING, f"{where} is ignored by Quorate", fix)
            lines.setdefault(name, line)


def _mappings(
    node: yaml.Node | None, path: tuple[str, ...], visited: set[int]
) -> Iterator[tuple[tuple[str, ...], yaml.MappingNode]]:
    """Yield each mapping once, with the keys that lead to it."""
    if id(node) in visited:
        return
    visited.add(id(node))
    if isinstance(node, yaml.MappingNode):
        yield path, node
        for key, value in node.value:
            yield from _mappings(value, (*path, str(key.value)), visited)
    elif isinstance(node, yaml.SequenceNode):
        for item in node.value:
            yield from _mappings(item, (*path, "[]"), visited)


def _nesting_fix(namespace: str, key: str) -> str:
    prefix, _, name = key.partition(":")
    is_setting = prefix in (namespace, NAMESPACE) and name in KEYS and name != "cluster"  # also a tag key
    return "Move it directly under `config:`" if is_setting else ""


def _config_fix(stack: Stack, namespace: str, key: str) -> str:
    """Return how to correct a key directly under `config`, or "" if it is valid or not meant for Quorate."""
    prefix, _, name = key.partition(":")
    if prefix == stack.project and name.lower() == NAMESPACE:
        return f"Write each of its keys directly under `config:`, such as {namespace}:managers"
    if prefix == namespace:
        return ""  # Validation reports unknown keys in this namespace.
    if prefix == stack.project:
        name = re.sub(f"(?i)^{NAMESPACE}[._/-]", "", name)
    elif not get_close_matches(prefix.lower(), [NAMESPACE], cutoff=_SIMILARITY):
        return ""
    close = get_close_matches(name, KEYS, n=1, cutoff=0.85)
    # The program may have a key of its own with the same name as one of the cluster's.
    if not close or (prefix == stack.project and f"{namespace}:{close[0]}" in stack.config):
        return ""
    return f"If it is meant for the cluster, rename it to {namespace}:{close[0]}"
