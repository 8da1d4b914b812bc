"""Read what Compose's JSON omits: the line of each key, and the `x-quorate` of services and volumes."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator
from pathlib import Path

from yaml import MappingNode, Node, SequenceNode

from quorate.contract.databases import DATABASE_NAME
from quorate.operations.app.application import EXTENSION, Application
from quorate.operations.deploy.findings import Finding
from quorate.operations.deploy.read.compose_document import (
    ComposeDocument,
    entries,
    items,
    locate,
    pairs,
    read_document,
    scalar,
)

STORAGE_KINDS = ("durable", "pinned", "efs")


def unescaped(value: str) -> str:
    """Return the text that a string of the model stands for."""
    return value.replace("$$", "$")


def escaped(text: object) -> str:
    return str(text).replace("$", "$$")


class Sources:
    """The user's files, including those that they include or extend, in the order of merging."""

    def __init__(self, application: Application) -> None:
        self._application = application
        self.overlays = [read_document(str(file)) for file in application.overlays]
        self.documents = [found for file in application.files for found in _with_imports(file, set())]

    def locate(self, *path: str) -> tuple[str, int]:
        """Return the file and line of a key, or else of the nearest key above it."""
        for length in range(len(path), 0, -1):
            # The overlay repeats the names of services and volumes, but does not define them.
            documents = self.documents if path[2:length] else self.documents[::-1]
            file, line = locate(documents, *path[:length])
            if file:
                return os.path.relpath(file, self._application.root), line
        return "", 0

    def search(self, pattern: str, *path: str) -> tuple[str, int] | None:
        """Return the file and line of a matching key or value below `path`, in the last file that has one."""
        for document in reversed(self.documents):
            node = document.root
            for key in path:
                node = entries(node).get(key)
            for found in _scalars(node):
                if re.search(pattern, scalar(found)):
                    return os.path.relpath(document.name, self._application.root), found.start_mark.line + 1
        return None

    def mount_finding(self, code: str, service: str, target: str, cause: str, remedy: str = "") -> Finding:
        """Return a finding about one mount. Several files can add to a service's list."""
        path = ("services", service, "volumes")
        place = self.search(rf"(^|:){re.escape(target.rstrip('/'))}/?($|[:}}])", *path) or self.locate(*path)
        return Finding(code, self._application.service(service), cause, remedy, *place)

    def finding(self, code: str, path: tuple[str, ...], cause: str, remedy: str = "") -> Finding:
        """Return a finding about the key at `path`, such as ("services", "web", "ports")."""
        return Finding(code, self._application.service(path[1]), cause, remedy, *self.locate(*path))

    def dropped_mounts(self, service: str) -> set[str]:
        node = self._decision("services", service, "drop_mounts")
        return {unescaped(scalar(item)).rstrip("/") for item in items(node)}

    def database(self, service: str) -> str:
        """Return the service's RDS database, or an empty string. An environment never inherits one."""
        env = self._application.env
        own = [found for found in self.overlays if f".quorate.{env}." in Path(found.name).name]
        return scalar(self._decision("services", service, "database", own if env else None))

    def storage(self, volume: str) -> str:
        """Return the recorded kind of storage, or an empty string."""
        kind = scalar(self._decision("volumes", volume, "storage"))
        return kind if kind in STORAGE_KINDS else ""

    def invalid_decisions(self) -> Iterator[Finding]:
        expected = {
            "services": "{drop_mounts: [/PATH], database: NAME}",
            "volumes": f"storage: {'|'.join(STORAGE_KINDS)}",
        }
        for document in self.documents:
            for section, form in expected.items():
                for name, definition in document.section(section).items():
                    node = entries(definition).get(EXTENSION)
                    if node is not None and not _is_valid(section, node):
                        cause = f"invalid {EXTENSION} of {name:.80}: expected `{form}`"
                        yield self.finding("invalid-file", (section, name, EXTENSION), cause)

    def _decision(
        self, section: str, name: str, key: str, documents: list[ComposeDocument] | None = None
    ) -> Node | None:
        decisions: dict[str, Node] = {}
        for document in self.documents if documents is None else documents:
            decisions |= entries(entries(document.section(section).get(name)).get(EXTENSION))
        return decisions.get(key)


def _scalars(node: Node | None) -> Iterator[Node]:
    if node is not None and scalar(node):
        yield node
    for inner in (*items(node), *(part for pair in pairs(node) for part in pair)):
        yield from _scalars(inner)


def _is_valid(section: str, node: Node) -> bool:
    if node.tag == "tag:yaml.org,2002:null":  # The user has deleted its last setting.
        return True
    return isinstance(node, MappingNode) and all(
        key == "storage" and scalar(value) in STORAGE_KINDS
        if section == "volumes"
        else (key == "drop_mounts" and isinstance(value, SequenceNode))
        or (key == "database" and DATABASE_NAME.fullmatch(scalar(value)))
        for key, value in entries(node).items()
    )


def _with_imports(file: Path, seen: set[str]) -> Iterator[ComposeDocument]:
    if not os.path.isfile(file) or os.path.realpath(file) in seen:  # noqa: PTH113 - it never raises
        return
    seen.add(os.path.realpath(file))
    document = read_document(str(file))
    nodes = [entries(entries(s).get("extends")).get("file") for s in document.section("services").values()]
    for entry in items(entries(document.root).get("include")):
        paths = entries(entry).get("path", entry)
        nodes += items(paths) or [paths]
    for node in nodes:
        yield from _with_imports(file.parent / scalar(node), seen)
    yield document
