"""The stack state and its file format: resources and pending creates.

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
    """One resource as AWS had it last.

    `delete_seconds` is how long a delete may take, 0 for the type's default.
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
    """It exists on AWS, and a later step of its creation has not succeeded yet."""
    pending_delete: bool = False
    """Another resource of the same URN has replaced it; the end of the run deletes it."""

    @property
    def name(self) -> str:
        """The logical name that the program gives the resource."""
        return self.urn.rpartition("::")[2]

    @cached_property
    def needs(self) -> frozenset[str]:
        """The URNs of the resources that must not be deleted before this one."""
        of_properties = (urn for urns in self.property_dependencies.values() for urn in urns)
        provider = self.provider.rpartition("::")[0]
        return frozenset(urn for urn in (self.parent, provider, *self.dependencies, *of_properties) if urn)

    @cached_property
    def text(self) -> str:
        """Its JSON, made once: most resources stay the same from one write of the state to the next."""
        return json.dumps(_document(self))


@dataclass(frozen=True)
class PendingCreate:
    """A create that AWS may or may not have carried out.

    It is in the state from before the request until its answer. A run that is killed in between leaves it
    there, and the next run finds by its `token` what was created.
    """

    token: str
    resource: Resource
    """The resource as it will be, without id and outputs."""

    @cached_property
    def text(self) -> str:
        """Its JSON."""
        return json.dumps({"token": self.token, "resource": _document(self.resource)})


@dataclass(frozen=True)
class State:
    """The state of one stack at one moment; StateStore replaces it by the next one.

    `nonce` identifies the cloud that the resources are in: a lab that starts anew has another one.
    """

    project: str
    stack: str
    nonce: str = ""
    resources: tuple[Resource, ...] = ()
    pending_creates: tuple[PendingCreate, ...] = ()
    outputs: Values = field(default_factory=dict)

    def text(self) -> str:
        """Returns the content of the state's file, with one resource a line."""
        head = {"schema": SCHEMA, "project": self.project, "stack": self.stack, "nonce": self.nonce}
        return (
            json.dumps(head)[:-1]
            + f', "outputs": {json.dumps(self.outputs)}'
            + f', "resources": {_lines(each.text for each in self.resources)}'
            + f', "intents": {_lines(each.text for each in self.pending_creates)}'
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
    """Reads a stack's state, an empty one where there is no file.

    Raises Refused for a file that is none of this stack.
    """
    try:
        found = json.loads(path.read_text())
        if found["schema"] != SCHEMA:
            raise Refused(
                f"{path}",
                f"unsupported schema {found['schema']}, expected {SCHEMA}",
                "another version of Quorate wrote it",
                "Use that version, or take the lab down and start it again",
            )
        return _state(found, path, project, stack)
    except FileNotFoundError:
        return State(project, stack)
    except (ValueError, KeyError, TypeError) as error:
        raise Refused(
            f"{path}", "it is not a valid state file", str(error), "Take the lab down and start it again"
        ) from None


def _state(found: dict[str, Any], path: Path, project: str, stack: str) -> State:
    if (found["project"], found["stack"]) != (project, stack):
        raise Refused(
            f"{path}",
            f"it is the state of {found['project']}/{found['stack']}",
            f"this run is for {project}/{stack}",
            "Use another state file",
        )
    return State(
        project,
        stack,
        found["nonce"],
        tuple(_resource(each) for each in found["resources"]),
        tuple(PendingCreate(each["token"], _resource(each["resource"])) for each in found["intents"]),
        found["outputs"],
    )


def _resource(found: dict[str, Any]) -> Resource:
    of_properties = {name: tuple(urns) for name, urns in found["property_dependencies"].items()}
    plain = {**found, "dependencies": tuple(found["dependencies"]), "property_dependencies": of_properties}
    plain["pending_delete"] = plain.pop("doomed")
    return Resource(**plain)
