"""Find the places that define a service, in the order in which Docker merges them."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence
from pathlib import Path

from yaml import Node

from quorate.deploy.read.compose_document import ComposeDocument, entries, scalar

Definition = tuple[str, Node]
"""The name of a file, and one of its nodes."""
_REPLACING_TAGS = ("!reset", "!override")


def service_definitions(documents: Sequence[ComposeDocument], name: str) -> list[Definition]:
    """Return a service's definitions, each after those that it extends."""
    return [
        definition
        for document in documents
        for definition in _with_bases(documents, document, name, seen=set())
    ]


def settings(definitions: Sequence[Definition], *path: str) -> list[Definition]:
    """Return the values of a key, such as ("deploy", "labels"), that no later file has replaced."""
    found = list(definitions)
    for key in path:
        parents = found
        found = []
        for file, parent in parents:
            if (node := entries(parent).get(key)) is not None:
                if node.tag in _REPLACING_TAGS:
                    found.clear()
                found.append((file, node))
    return found


def _with_bases(
    documents: Sequence[ComposeDocument], document: ComposeDocument, name: str, seen: set[Node]
) -> Iterator[Definition]:
    node = document.section("services").get(name)
    if node is None or node in seen:
        return
    seen.add(node)
    if extends := entries(node).get("extends"):
        base = scalar(entries(extends).get("service", extends))
        file = scalar(entries(extends).get("file"))
        path = os.path.realpath(Path(document.name).parent / file if file else document.name)
        for other in documents:
            if os.path.realpath(other.name) == path:
                yield from _with_bases(documents, other, base, seen)
    yield document.name, node
