"""Pass `no-new-privileges` to Swarm. The Docker CLI drops all of `security_opt`."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace

from yaml import Node

from quorate.client.docker_cli import parse_api_version
from quorate.deploy.read.compose_document import ComposeDocument, entries, items, scalar
from quorate.deploy.stack_specs import StackSpecs, container_of, with_container
from quorate.swarm.docker.stack_client import StackEngine

_OPTION = re.compile(r"no-new-privileges(?:[:=](?:true|t|1|(?P<off>false|f|0)))?", re.IGNORECASE)
_ENGINE_25_API = (1, 44)


def supports_privileges(engine: StackEngine) -> bool:
    """This needs no request, because the connection has negotiated the version."""
    return parse_api_version(engine.api_version()) >= _ENGINE_25_API


def ignored_options(options: Node, *, sets_privileges: bool) -> list[str]:
    written = map(scalar, items(options))
    return [option for option in written if not (sets_privileges and _OPTION.fullmatch(option))]


def with_privileges(stack: str, specs: StackSpecs, documents: Sequence[ComposeDocument]) -> StackSpecs:
    services = dict(specs.services)
    for document in documents:
        for name, node in document.section("services").items():
            for option in items(entries(node).get("security_opt")):
                match = _OPTION.fullmatch(scalar(option))
                if match and (spec := services.get(f"{stack}_{name}")):
                    privileges = dict(container_of(spec).get("Privileges") or {})
                    privileges["NoNewPrivileges"] = not match["off"]
                    services[spec["Name"]] = with_container(spec, {"Privileges": privileges})
    return replace(specs, services=services)
