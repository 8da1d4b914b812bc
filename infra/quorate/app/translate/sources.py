"""Read what Compose's JSON omits: the line of each key, and the `x-quorate` of services and volumes."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Mapping
from pathlib import Path

from yaml import MappingNode, Node, SequenceNode

from quorate.app.application import EXTENSION, Application
from quorate.app.compose.cli import Model
from quorate.app.compose.inputs import with_imports
from quorate.contract.databases import DATABASE_NAME
from quorate.deploy.findings import Finding
from quorate.deploy.read.compose_document import (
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
        self.documents = with_imports(application.files)

    def locate(self, *path: str) -> tuple[str, int]:
        """Return the file and line of a key, or else of the nearest key above it."""
        for length in range(len(path), 0, -1):
            # The overlay repeats the names of services and volumes, but does not define them.
            is_setting = length > 2  # The first two keys are a section and a name.
            documents = self.documents if is_setting else list(reversed(self.documents))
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
            for candidate in _scalars(node):
                if re.search(pattern, scalar(candidate)):
                    file = os.path.relpath(document.name, self._application.root)
                    return file, candidate.start_mark.line + 1
        return None

    def mount_finding(self, code: str, service: str, target: str, cause: str, remedy: str = "") -> Finding:
        """Return a finding about one mount. Several files can add to a service's list."""
        path = ("services", service, "volumes")
        directory = re.escape(target.rstrip("/"))
        # The target alone, or as in `./a:/target:ro` or `${MOUNT:-./a:/target}`.
        as_field_of_mount = rf"(^|:){directory}/?($|[:}}])"
        place = self.search(as_field_of_mount, *path) or self.locate(*path)
        return Finding(code, self._application.service(service), cause, remedy, *place)

    def finding(self, code: str, path: tuple[str, ...], cause: str, remedy: str = "") -> Finding:
        """Return a finding about the key at `path`, such as ("services", "web", "ports")."""
        name = path[1]
        return Finding(code, self._application.service(name), cause, remedy, *self.locate(*path))

    def dropped_mounts(self, service: str) -> set[str]:
        node = self._decision("services", service, "drop_mounts")
        return {unescaped(scalar(item)).rstrip("/") for item in items(node)}

    def without_dropped_mounts(self, services: Mapping[str, Model]) -> dict[str, Model]:
        result = {}
        for name, service in services.items():
            dropped = self.dropped_mounts(name)
            mounts = service.get("volumes", ())
            kept = [mount for mount in mounts if unescaped(mount["target"]).rstrip("/") not in dropped]
            result[name] = {**service, "volumes": kept}
        return result

    def database(self, service: str) -> str:
        """Return the service's RDS database, or an empty string. An environment never inherits one."""
        env = self._application.env
        own = [document for document in self.overlays if f".quorate.{env}." in Path(document.name).name]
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
        if documents is None:
            documents = self.documents
        for document in documents:
            definition = entries(document.section(section).get(name))
            decisions |= entries(definition.get(EXTENSION))
        return decisions.get(key)


def _scalars(node: Node | None) -> Iterator[Node]:
    if node is not None and scalar(node):
        yield node
    for item in items(node):
        yield from _scalars(item)
    for key, value in pairs(node):
        yield from _scalars(key)
        yield from _scalars(value)


def _is_valid(section: str, node: Node) -> bool:
    if node.tag == "tag:yaml.org,2002:null":  # The user has deleted its last setting.
        return True
    if not isinstance(node, MappingNode):
        return False
    return all(_is_valid_setting(section, key, value) for key, value in entries(node).items())


def _is_valid_setting(section: str, key: str, value: Node) -> bool:
    match section, key:
        case "volumes", "storage":
            return scalar(value) in STORAGE_KINDS
        case "services", "drop_mounts":
            return isinstance(value, SequenceNode)
        case "services", "database":
            return bool(DATABASE_NAME.fullmatch(scalar(value)))
    return False
