"""Find unquoted values in a stack file that Pulumi passes on as another text, such as 1.1 for 1.10.

The program receives only the result, so this reads the file.
"""

from __future__ import annotations

from collections.abc import Iterator

import yaml

from quorate.pulumi_project import Stack
from quorate.settings.parsing import config_namespace
from quorate.settings.preflight.findings import Finding, Reason
from quorate.settings.problems import shortened
from quorate.yaml_limits import LimitedLoader, read_text
from quorate.yaml_scalars import is_plain, is_retyped, parse_number

_FREE_TEXT = frozenset({"tags", "labels", "parameters", "statements", "flowLogsBucket"})
"""The keys that accept a number as text. Elsewhere, a number is either meant or refused."""
_RESOLVER = yaml.resolver.Resolver()
_WITHOUT_EXPONENT = 1e21
"""Below this, Go's JSON writes a whole float as an integer."""


def retyped_findings(stack: Stack, *, is_new: bool) -> Iterator[Finding]:
    """Yield each such value. It blocks only a new stack, because another one already runs with the result."""
    namespace = config_namespace(stack.config, stack.project)
    root = yaml.compose(read_text(stack.file), LimitedLoader)
    for path, node in dict(_scalars(root, ())).items():
        if path[:1] != ("config",) or not path[1:] or not is_plain(node):
            continue
        owner, _, name = str(path[1]).rpartition(":")
        if (owner or stack.project) != namespace or _FREE_TEXT.isdisjoint((name, *path[2:-1])):
            continue
        if not _has_tag(node) and (received := _received(node.value)):
            written = shortened(node.value)
            step = f'write "{written}"'
            if not is_new:
                step = f"to keep the value of a running cluster, write {received}; otherwise {step}"
            where = f"{stack.file.name}, line {node.start_mark.line + 1}"
            reason = Reason(f"in {where}, Pulumi reads it as {received}", step)
            yield Finding(_key(name, path[2:]), written, "must be quoted", reason, blocking=is_new)


def _has_tag(node: yaml.ScalarNode) -> bool:
    """Return whether the file states the type, as in `!!str 1.10`."""
    return bool(node.tag != _RESOLVER.resolve(yaml.ScalarNode, node.value, (True, False)))


def _received(text: str) -> str:
    """Describe what the program receives for an unquoted scalar, or return "" if that is `text`."""
    number = parse_number(text)
    if number is None:
        return "the timestamp that `pulumi config` shows" if is_retyped(text) else ""
    if number == int(number) and abs(number) < _WITHOUT_EXPONENT:
        number = int(number)
    return "" if str(number) == text else f'"{number}"'


def _scalars(
    node: yaml.Node | None, path: tuple[str | int, ...]
) -> Iterator[tuple[tuple[str | int, ...], yaml.Node | None]]:
    if isinstance(node, yaml.MappingNode):
        for key, value in node.value:
            if key.value != "<<":
                yield from _scalars(value, (*path, str(key.value)))
                continue
            for merged in value.value if isinstance(value, yaml.SequenceNode) else [value]:
                yield from _scalars(merged, path)
    elif isinstance(node, yaml.SequenceNode):
        for position, item in enumerate(node.value):
            yield from _scalars(item, (*path, position))
    else:
        yield path, node


def _key(name: str, path: tuple[str | int, ...]) -> str:
    return name + "".join(f"[{part}]" if isinstance(part, int) else f".{shortened(part)}" for part in path)
