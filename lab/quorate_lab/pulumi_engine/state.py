"""Define the lab's Pulumi state and its file format: resources, and creations still in progress.

The file is JSON with "schema": 1, and later versions must remain able to read it. `intents` lists pending
creates, and `doomed` marks a pending delete. It contains no secrets, because write-only inputs are removed
beforehand.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass, field
from functools import cached_property
from pathlib import Path
from typing import Any, Final

from quorate.errors import Refused
from quorate_lab.provider.values import Values

SCHEMA: Final = 1


@dataclass(frozen=True)
class Resource:
    """A resource's last known inputs and outputs, as stored in the Pulumi state.

    `delete_seconds` is the timeout for deleting it, or 0 for the type's default.
    """

    urn: str
    type: str
    custom: bool = True
    id: str = ""
    parent: str = ""
    inputs: Values = field(default_factory=dict)
    outputs: Values = field(default_factory=dict)
    dependencies: tuple[str, ...] = ()
    property_dependencies: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    provider: str = ""
    protect: bool = False
    retain: bool = False
    delete_seconds: float = 0.0
    unfinished: bool = False
    """Whether the resource exists on AWS but a later step of its creation has not succeeded yet."""
    pending_delete: bool = False
    """Whether a new resource with the same URN has replaced it. It is deleted at the end of the run."""

    @property
    def name(self) -> str:
        """The logical name that the Pulumi program gives the resource."""
        return self.urn.rpartition("::")[2]

    @cached_property
    def needs(self) -> frozenset[str]:
        """The URNs of the resources that must not be deleted before this one."""
        by_property = (urn for urns in self.property_dependencies.values() for urn in urns)
        provider = self.provider.rpartition("::")[0]
        return frozenset(urn for urn in (self.parent, provider, *self.dependencies, *by_property) if urn)

    @cached_property
    def text(self) -> str:
        """The resource's Pulumi state entry as JSON. Cached, because most do not change between writes."""
        return json.dumps(_document(self))


@dataclass(frozen=True)
class PendingCreate:
    """A record in the Pulumi state of an AWS create call whose outcome is not yet known.

    It is saved before the request and removed after the response. If the run is killed in between, the next
    run uses its `token` to find the resource.
    """

    token: str
    resource: Resource
    """The planned resource, without an ID or outputs."""

    @cached_property
    def text(self) -> str:
        """This record of an unfinished AWS create call, as JSON for the Pulumi state file."""
        return json.dumps({"token": self.token, "resource": _document(self.resource)})


@dataclass(frozen=True)
class State:
    """An immutable snapshot of a Pulumi stack's state. `StateStore` replaces it on every change.

    `nonce` identifies the cloud that holds the resources. A restarted lab has a different one.
    """

    project: str
    stack: str
    nonce: str = ""
    resources: tuple[Resource, ...] = ()
    pending_creates: tuple[PendingCreate, ...] = ()
    outputs: Values = field(default_factory=dict)

    def text(self) -> str:
        """Return the contents of the Pulumi state file, with one resource per line."""
        head = {"schema": SCHEMA, "project": self.project, "stack": self.stack, "nonce": self.nonce}
        return (
            json.dumps(head)[:-1]
            + f', "outputs": {json.dumps(self.outputs)}'
            + f', "resources": {_lines(entry.text for entry in self.resources)}'
            + f', "intents": {_lines(entry.text for entry in self.pending_creates)}'
            + "}\n"
        )


def _document(resource: Resource) -> dict[str, Any]:
    document = asdict(resource)
    document["doomed"] = document.pop("pending_delete")
    return document


def _lines(texts: Iterable[str]) -> str:
    joined = ",\n ".join(texts)
    return f"[\n {joined}\n]" if joined else "[]"


def load(path: Path, project: str, stack: str) -> State:
    """Read a Pulumi stack's state, or return an empty state if the file does not exist.

    Raises Refused if the file is invalid or belongs to another stack.
    """
    try:
        document = json.loads(path.read_text())
        if document["schema"] != SCHEMA:
            raise Refused(
                f"{path}",
                f"unsupported schema {document['schema']}, expected {SCHEMA}",
                "another version of Quorate wrote it",
                "Use that version, or take the lab down and start it again",
            )
        return _state(document, path, project, stack)
    except FileNotFoundError:
        return State(project, stack)
    except (ValueError, KeyError, TypeError) as error:
        raise Refused(
            f"{path}", "it is not a valid state file", str(error), "Take the lab down and start it again"
        ) from None


def _state(document: dict[str, Any], path: Path, project: str, stack: str) -> State:
    if (document["project"], document["stack"]) != (project, stack):
        raise Refused(
            f"{path}",
            f"it is the state of {document['project']}/{document['stack']}",
            f"this run is for {project}/{stack}",
            "Use another state file",
        )
    return State(
        project,
        stack,
        document["nonce"],
        tuple(_resource(entry) for entry in document["resources"]),
        tuple(PendingCreate(entry["token"], _resource(entry["resource"])) for entry in document["intents"]),
        document["outputs"],
    )


def _resource(document: dict[str, Any]) -> Resource:
    by_property = {name: tuple(urns) for name, urns in document["property_dependencies"].items()}
    fields = {
        **document,
        "dependencies": tuple(document["dependencies"]),
        "property_dependencies": by_property,
    }
    fields["pending_delete"] = fields.pop("doomed")
    return Resource(**fields)
