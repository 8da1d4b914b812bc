"""Find everything that the engine would reject, before anything is written.

The engine validates each service spec itself. The rules here cover what depends on other objects, and follow
SwarmKit's manager/controlapi package.
"""

from __future__ import annotations

import base64
import ipaddress
import re
from collections.abc import Iterator, Mapping
from http import HTTPStatus

from quorate.contract.labels import LABEL_PREFIX
from quorate.operations.deploy.check.host_needs import sysctl_problems
from quorate.operations.deploy.check.ports import port_problems
from quorate.operations.deploy.read.compose import PASSING, STACK_NAME
from quorate.operations.deploy.stack_specs import (
    FILE_KINDS,
    PREDEFINED_NETWORKS,
    Objects,
    Problem,
    StackSpecs,
    container_of,
    referenced,
    with_container,
)
from quorate.operations.docker_cli import parse_api_version
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.rules.service_labels import label_errors
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.stacks import LABEL_STACK

FILE_NAME = re.compile(r"[a-zA-Z0-9]([a-zA-Z0-9_.-]{0,62}[a-zA-Z0-9])?")
LOCAL_DRIVERS = frozenset({"bridge", "host", "null", "macvlan", "ipvlan"})
MISSPELLED_PREFIX = re.compile(r"(?!quorate\.)(qu?o?rate|qourate|quorat|quorrate)[._-](scale|drain|volume)")


def find_problems(
    engine: StackEngine, stack: str, specs: StackSpecs, existing: Objects, live: Mapping[str, Raw]
) -> list[Problem]:
    """Check a stack. `live` has the engine's entries for all services that the deployment does not remove."""
    problems = [*_references(engine, specs, existing), *port_problems(specs.services, live)]
    problems += sysctl_problems(specs.services)
    for name, spec in sorted(specs.objects["network"].items()):
        problems += _network(engine, stack, spec, existing["network"].get(name))
    for kind in FILE_KINDS:
        for name, spec in sorted(specs.objects[kind].items()):
            problems += _file(engine, kind, spec, existing[kind].get(name))
    for _, spec in sorted(specs.services.items()):
        problems += _service(engine, stack, spec, live.get(spec["Name"]))
    for kind, wanted in {"service": specs.services, **specs.objects}.items():
        # Swarm's name index ignores case.
        taken = {name.lower(): name for name in (live if kind == "service" else existing[kind])}
        for name in sorted(wanted):
            if (other := taken.setdefault(name.lower(), name)) != name:
                message = f"{kind} {name} differs from {other} only in case. Rename it"
                problems.append(Problem("name-in-use", name, message))
    return problems


def label_warnings(specs: StackSpecs) -> Iterator[str]:
    """Report `quorate.*` labels that are invalid, or set where Quorate does not read them."""
    for name, spec in sorted(specs.services.items()):
        service = SwarmService("", 0, with_container(spec, {"Labels": {}}))
        yield from (f"{name}: {error}" for error in label_errors(service))
        for key in sorted(service.labels):
            if MISSPELLED_PREFIX.match(key) or (_is_quorate(key) and not key.startswith(LABEL_PREFIX)):
                yield f"{name}: invalid label {key!r:.60}: expected the prefix {LABEL_PREFIX!r}"
        places = {"its containers": container_of(spec)}
        for mount in container_of(spec).get("Mounts") or ():
            places[f"volume {mount.get('Source')}"] = mount.get("VolumeOptions") or {}
        for place, settings in places.items():
            if keys := ", ".join(sorted(filter(_is_quorate, settings.get("Labels") or {}))):
                yield f"{name}: labels on {place} are ignored ({keys:.200}). Move them to `deploy: labels:`"


def network_warnings(specs: StackSpecs, existing: Objects) -> Iterator[str]:
    """Report changes to existing networks, which Docker ignores."""
    for name, spec in sorted(specs.objects["network"].items()):
        raw = existing["network"].get(name)
        if raw and (
            any((spec.get(key) or None) != (raw.get(key) or None) for key in ("Attachable", "Internal"))
            or (spec.get("Options") or {}).items() - (raw.get("Options") or {}).items()
            or _subnets(spec) - _subnets(raw)
            or spec["Driver"] != (raw.get("Driver") or spec["Driver"])
        ):
            yield f"network {name} is immutable and keeps its settings. Rename it to change them"


def _is_quorate(key: str) -> bool:
    return key.lower().startswith(LABEL_PREFIX)


def _references(engine: StackEngine, specs: StackSpecs, existing: Objects) -> Iterator[Problem]:
    for kind, defined in specs.objects.items():
        names = {name for spec in specs.services.values() for name in referenced(spec, kind)}
        for name in sorted(names - defined.keys()):
            raw = existing[kind].get(name)
            if kind == "network":
                if name in PREDEFINED_NETWORKS:
                    continue
                raw = raw or engine.swarm_network(name)
            if raw is None:
                usage = "--driver overlay NAME" if kind == "network" else "NAME FILE"
                message = (
                    f"{kind} {name} does not exist in the swarm. Create it with "
                    f"`quorate cluster docker -- {kind} create {usage}`"
                )
                yield Problem(f"missing-{kind}", name, message)
            elif raw.get("Ingress") or raw.get("Scope") == "local":
                subject = "reserved for the routing mesh" if raw.get("Ingress") else "local to one node"
                yield Problem("invalid-network", name, f"network {name} is {subject}. Use an overlay network")


def _network(engine: StackEngine, stack: str, spec: Raw, raw: Raw | None) -> Iterator[Problem]:
    name, driver = spec["Name"], spec["Driver"]
    if raw is not None and (raw.get("Labels") or {}).get(LABEL_STACK) != stack:
        message = f"network {name} already exists outside this stack. Rename it, or set `external: true`"
        yield Problem("name-in-use", name, message)
    if raw is not None and raw["Scope"] == "swarm":
        return
    errors = [
        f"subnet {subnet!r:.60}: expected CIDR notation" for subnet in _subnets(spec) if not _is_cidr(subnet)
    ]
    if len(name) > 63 or not STACK_NAME.fullmatch(name) or name in {*PREDEFINED_NETWORKS, "default"}:
        errors.append("name: expected at most 63 letters, digits, - and _, and not a predefined name")
    if driver in LOCAL_DRIVERS or (driver != "overlay" and not engine.has_plugin(driver)):
        errors.append(f"driver {driver!r:.60}: expected overlay or an installed swarm network plugin")
    ipam = (spec.get("IPAM") or {}).get("Driver") or "default"
    if ipam != "default" and not engine.has_plugin(ipam):
        errors.append(f"IPAM driver {ipam!r:.60}: expected default or an installed plugin")
    if raw is not None and not errors:
        errors.append("scope: it exists on the leader only. Remove or rename it")
    yield from (
        Problem("invalid-network", name, f"network {name} has an invalid {error}") for error in errors
    )


def _subnets(network: Raw) -> set[str]:
    return {entry.get("Subnet") or "" for entry in (network.get("IPAM") or {}).get("Config") or ()}


def _is_cidr(subnet: str) -> bool:
    try:
        ipaddress.ip_network(subnet, strict=False)
    except ValueError:
        return False
    return subnet.partition("/")[2].isdigit()


def _file(engine: StackEngine, kind: str, spec: Raw, raw: Raw | None) -> Iterator[Problem]:
    name, size = spec["Name"], len(base64.b64decode(spec.get("Data") or ""))
    kib = 1000 if kind == "config" and parse_api_version(engine.api_version()) >= (1, 42) else 500
    if not FILE_NAME.fullmatch(name):
        message = f"invalid {kind} name {name!r:.100}: expected at most 64 letters, digits, -, _ and ."
        yield Problem("invalid-name", name, message)
    elif spec.get("Driver") or (raw is not None and not size):
        return  # Docker updates only the labels if the file of an existing object is empty.
    elif not 0 < size < kib * 1024:
        message = f"{kind} {name} has {size} bytes: expected at least 1 byte and less than {kib} KiB"
        yield Problem("invalid-size", name, message)
    elif raw is not None and not engine.has_content(kind, raw, spec["Data"]):
        message = (
            f"the content of {kind} {name} has changed, but {kind}s are immutable. Pass --content-names, "
            "or give it a new `name`"
        )
        yield Problem("content-changed", name, message)


def _service(engine: StackEngine, stack: str, spec: Raw, raw: Raw | None) -> Iterator[Problem]:
    name = spec["Name"]
    remove = f"Rename it, or remove it first with `quorate cluster docker -- service rm {name}`"
    if raw is not None and (raw["Spec"].get("Labels") or {}).get(LABEL_STACK) != stack:
        yield Problem("name-in-use", name, f"service {name} already exists outside this stack. {remove}")
    elif raw is not None and raw["Spec"]["Mode"].keys() != spec["Mode"].keys():
        yield Problem("mode-changed", name, f"the mode of service {name} cannot be changed. {remove}")
    try:
        engine.validate_service(spec)
    except EngineRefused as error:
        # The engine reports some invalid specs as internal errors.
        if error.status > HTTPStatus.NOT_IMPLEMENTED or (
            error.status == HTTPStatus.INTERNAL_SERVER_ERROR and PASSING.search(error.said)
        ):
            raise
        reason = re.sub(r"^rpc error: code = \w+ desc = ", "", error.said)
        # The engine quotes the variable's value, which may be secret.
        reason = re.sub(r'(?s).*?expanding env "([^=]*)=.*', r"variable \1 is an invalid Go template", reason)
        yield Problem("invalid-service", name, f"the engine rejects service {name}: {reason:.300}")
