"""Read `depends_on`, which Swarm does not know, from Compose files."""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
from graphlib import CycleError, TopologicalSorter

from yaml import MappingNode, Node

from quorate.deploy.read.compose_document import ComposeDocument, entries, items, scalar
from quorate.deploy.read.variables.interpolation import InvalidValue, compose_value
from quorate.errors import UsageError

_KEYS = ("condition", "required", "restart")


class Condition(StrEnum):
    """The state that a dependency must reach."""

    STARTED = "service_started"
    HEALTHY = "service_healthy"
    COMPLETED = "service_completed_successfully"


@dataclass(frozen=True)
class Dependency:
    """An entry of `depends_on`. Unless it is `required`, the service is also updated if it fails."""

    condition: Condition = Condition.STARTED
    required: bool = True


Dependencies = Mapping[str, Mapping[str, Dependency]]
"""The dependencies of each service. All names are those in the swarm, such as `shop_web`."""


def read_dependencies(
    stack: str, documents: Sequence[ComposeDocument], variables: Mapping[str, str]
) -> Dependencies:
    """Merge the files' dependencies. Raises UsageError if one is invalid or they form a cycle.

    Files that use only the list form have none, because `docker stack deploy` ignores that form.
    """
    declared = [
        (document, service, entries(node).get("depends_on"))
        for document in documents
        for service, node in document.section("services").items()
    ]
    if not any(isinstance(node, MappingNode) for _, _, node in declared):
        return {}
    merged: dict[str, dict[str, Dependency]] = {service: {} for _, service, _ in declared}
    for document, service, node in declared:
        merged[service].update(_Reader(document, {**variables, **os.environ}).read(node))
    for service, awaited in merged.items():
        for name, dependency in awaited.items():
            if dependency.required and name not in merged:
                raise UsageError(
                    f"service {service:.80} depends on {name!r:.80}, which the Compose files do not define. "
                    "Correct the name, or set `required: false`"
                )
    if cycle := find_cycle(merged):
        raise UsageError(f"depends_on forms a cycle: {' -> '.join(cycle):.400}. Remove one of its entries")
    return {
        f"{stack}_{service}": {f"{stack}_{name}": awaited[name] for name in awaited if name in merged}
        for service, awaited in merged.items()
    }


def find_cycle(graph: Mapping[str, Iterable[str]]) -> list[str]:
    """Return a cycle in which each name waits for the next, or an empty list."""
    try:
        TopologicalSorter(graph).prepare()
    except CycleError as error:
        _, cycle = error.args
        return list(reversed(cycle))
    return []


def migrations_of(dependencies: Dependencies) -> dict[str, list[str]]:
    """Return each service that must run to completion, with the services that wait for it directly."""
    migrations: dict[str, list[str]] = {}
    for service, awaited in sorted(dependencies.items()):
        for name, dependency in awaited.items():
            if dependency.condition is Condition.COMPLETED:
                migrations.setdefault(name, []).append(service)
    return migrations


@dataclass(frozen=True)
class _Reader:
    document: ComposeDocument
    variables: Mapping[str, str]

    def read(self, node: Node | None) -> Iterator[tuple[str, Dependency]]:
        for item in items(node):
            yield self._value(item), Dependency()
        for name, definition in entries(node).items():
            settings = entries(definition)
            if unknown := [key for key in settings if key not in _KEYS and not key.startswith("x-")]:
                cause = f"unknown key {unknown[0]!r:.80} in depends_on: expected {', '.join(_KEYS)}"
                raise self.document.error_at(settings[unknown[0]], cause)
            if "condition" not in settings:
                cause = f"depends_on.{name:.80} needs a condition, such as `condition: {Condition.STARTED}`"
                raise self.document.error_at(definition, cause)
            condition = self._choice(settings, "condition", list(Condition))
            required = True
            if "required" in settings:
                required = self._choice(settings, "required", ("true", "false")) == "true"
            yield name, Dependency(Condition(condition), required)

    def _choice(self, settings: Mapping[str, Node], key: str, choices: Sequence[str]) -> str:
        value = self._value(settings[key]).lower()
        if value not in choices:
            cause = f"invalid {key} {scalar(settings[key])!r:.80}: expected one of {', '.join(choices)}"
            raise self.document.error_at(settings[key], cause)
        return value

    def _value(self, node: Node) -> str:
        try:
            return compose_value(scalar(node), self.variables)
        except InvalidValue as error:
            raise self.document.error_at(node, f"depends_on {error}") from None
