"""Find everything that the engine would reject or ignore, before anything is written.

The engine validates each service spec itself. The rules here cover what depends on other objects, and follow
SwarmKit's manager/controlapi package.
"""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator, Mapping

from quorate.deploy.check.context import Context, EngineAnswers, content_size, size_limit
from quorate.deploy.edge_network import EDGE_NETWORK
from quorate.deploy.findings import Finding
from quorate.deploy.stack_names import STACK_NAME
from quorate.deploy.stack_specs import FILE_KINDS, PREDEFINED_NETWORKS, Objects, StackSpecs, referenced
from quorate.suggestions import suggest
from quorate.swarm.state.services import Raw
from quorate.swarm.state.stacks import LABEL_STACK

# 1 to 64 characters, of which the first and the last are letters or digits.
FILE_NAME = re.compile(r"[a-zA-Z0-9]([a-zA-Z0-9_.-]{0,62}[a-zA-Z0-9])?")
LOCAL_DRIVERS = frozenset({"bridge", "host", "null", "macvlan", "ipvlan"})
_MAX_NETWORK_NAME = 63


def check_objects(context: Context) -> Iterator[Finding]:
    return object_problems(context.answers, context.stack, context.specs, context.plan.existing, context.live)


def check_network_changes(context: Context) -> Iterator[Finding]:
    return network_changes(context.specs, context.plan.existing)


def object_problems(
    answers: EngineAnswers, stack: str, specs: StackSpecs, existing: Objects, live: Mapping[str, Raw]
) -> Iterator[Finding]:
    """Check a stack's services, networks, configs and secrets against those that exist."""
    yield from _references(answers, specs, existing)
    for name, spec in sorted(specs.objects["network"].items()):
        yield from _network(answers, stack, spec, existing["network"].get(name))
    for kind in FILE_KINDS:
        for name, spec in sorted(specs.objects[kind].items()):
            yield from _file(answers, kind, spec, existing[kind].get(name))
    for _, spec in sorted(specs.services.items()):
        yield from _service(answers, stack, spec, live.get(spec["Name"]))
    for kind, wanted in {"service": specs.services, **specs.objects}.items():
        present = live if kind == "service" else existing[kind]
        # Swarm's name index ignores case.
        taken = {name.lower(): name for name in present}
        for name in sorted(wanted):
            other = taken.setdefault(name.lower(), name)
            if other != name:
                cause = f"{kind} {name} differs from {other} only in case"
                yield Finding("name-in-use", name, cause, "Rename it")


def network_changes(specs: StackSpecs, existing: Objects) -> Iterator[Finding]:
    """Report changes to existing networks, which Docker ignores."""
    for name, spec in sorted(specs.objects["network"].items()):
        raw = existing["network"].get(name)
        if raw and _network_differs(spec, raw):
            cause = f"network {name} is immutable and keeps its settings"
            yield Finding("network-immutable", name, cause, "Rename it to change them")


def _network_differs(spec: Raw, raw: Raw) -> bool:
    """Return whether `spec` asks for a setting that the existing network does not have."""
    if any(bool(spec.get(flag)) != bool(raw.get(flag)) for flag in ("Attachable", "Internal")):
        return True
    new_options = (spec.get("Options") or {}).items() - (raw.get("Options") or {}).items()
    new_subnets = _subnets(spec) - _subnets(raw)
    if new_options or new_subnets:
        return True
    return bool(raw.get("Driver")) and spec["Driver"] != raw["Driver"]


def _references(answers: EngineAnswers, specs: StackSpecs, existing: Objects) -> Iterator[Finding]:
    for kind, defined in specs.objects.items():
        names = {name for spec in specs.services.values() for name in referenced(spec, kind)}
        for name in sorted(names - defined.keys()):
            raw = existing[kind].get(name)
            if kind == "network":
                # `quorate deploy` creates the router's network after these checks.
                if name in {*PREDEFINED_NETWORKS, EDGE_NETWORK}:
                    continue
                raw = raw or answers.other_networks.get(name)
            if raw is None:
                usage = "--driver overlay NAME" if kind == "network" else "NAME FILE"
                remedy = f"Create it with {suggest(f'cluster docker -- {kind} create {usage}')}"
                yield Finding(f"missing-{kind}", name, f"{kind} {name} does not exist in the swarm", remedy)
            elif raw.get("Ingress") or raw.get("Scope") == "local":
                scope = "reserved for the routing mesh" if raw.get("Ingress") else "local to one node"
                yield Finding("invalid-network", name, f"network {name} is {scope}", "Use an overlay network")


def _network(answers: EngineAnswers, stack: str, spec: Raw, raw: Raw | None) -> Iterator[Finding]:
    name = spec["Name"]
    driver = spec["Driver"]
    if raw is not None and (raw.get("Labels") or {}).get(LABEL_STACK) != stack:
        cause = f"network {name} already exists outside this stack"
        yield Finding("name-in-use", name, cause, "Rename it, or set `external: true`")
    if raw is not None and raw["Scope"] == "swarm":
        return
    errors = [
        f"subnet {subnet!r:.60}: expected CIDR notation" for subnet in _subnets(spec) if not _is_cidr(subnet)
    ]
    is_predefined = name in {*PREDEFINED_NETWORKS, "default"}
    if len(name) > _MAX_NETWORK_NAME or not STACK_NAME.fullmatch(name) or is_predefined:
        errors.append(
            f"name: expected at most {_MAX_NETWORK_NAME} letters, digits, - and _, and not a predefined name"
        )
    is_installed = driver == "overlay" or driver in answers.plugins
    if driver in LOCAL_DRIVERS or not is_installed:
        errors.append(f"driver {driver!r:.60}: expected overlay or an installed swarm network plugin")
    ipam = (spec.get("IPAM") or {}).get("Driver") or "default"
    if ipam != "default" and ipam not in answers.plugins:
        errors.append(f"IPAM driver {ipam!r:.60}: expected default or an installed plugin")
    yield from (
        Finding("invalid-network", name, f"network {name} has an invalid {error}") for error in errors
    )
    if raw is not None and not errors:
        cause = f"network {name} has an invalid scope: it exists on the leader only"
        yield Finding("invalid-network", name, cause, "Remove or rename it")


def _subnets(network: Raw) -> set[str]:
    ipam = network.get("IPAM") or {}
    return {entry.get("Subnet") or "" for entry in ipam.get("Config") or ()}


def _is_cidr(subnet: str) -> bool:
    try:
        ipaddress.ip_network(subnet, strict=False)
    except ValueError:
        return False
    _, _, prefix_length = subnet.partition("/")
    return prefix_length.isdigit()


def _file(answers: EngineAnswers, kind: str, spec: Raw, raw: Raw | None) -> Iterator[Finding]:
    name = spec["Name"]
    size = content_size(spec)
    limit = size_limit(kind, answers.api_version)
    if not FILE_NAME.fullmatch(name):
        cause = f"invalid {kind} name {name!r:.100}: expected at most 64 letters, digits, -, _ and ."
        yield Finding("invalid-name", name, cause)
    elif spec.get("Driver") or (raw is not None and not size):
        return  # Docker updates only the labels if the file of an existing object is empty.
    elif not 0 < size < limit:
        cause = f"{kind} {name} has {size} bytes: expected at least 1 byte and less than {limit // 1024} KiB"
        yield Finding("invalid-size", name, cause)
    elif (kind, name) in answers.changed_content:
        cause = f"the content of {kind} {name} has changed, but {kind}s are immutable"
        yield Finding("content-changed", name, cause, "Pass --content-names, or give it a new `name`")


def _service(answers: EngineAnswers, stack: str, spec: Raw, raw: Raw | None) -> Iterator[Finding]:
    name = spec["Name"]
    remove = f"Rename it, or remove it first with {suggest('cluster docker -- service rm', name)}"
    if raw is not None and (raw["Spec"].get("Labels") or {}).get(LABEL_STACK) != stack:
        yield Finding("name-in-use", name, f"service {name} already exists outside this stack", remove)
    elif raw is not None and raw["Spec"]["Mode"].keys() != spec["Mode"].keys():
        yield Finding("mode-changed", name, f"the mode of service {name} cannot be changed", remove)
    if (reason := answers.rejections.get(name)) is not None:
        yield Finding("invalid-service", name, f"the engine rejects service {name}: {reason:.300}")
