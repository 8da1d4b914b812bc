"""Find the settings of Compose files whose meaning the Docker CLI changes when it converts them."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import PurePosixPath

from yaml import Node

from quorate.client.docker_cli import parse_api_version
from quorate.deploy.check.context import Context
from quorate.deploy.findings import Finding
from quorate.deploy.read.compose_document import entries, items, scalar
from quorate.deploy.read.variables.interpolation import InvalidValue, docker_value
from quorate.deploy.stack_specs import container_of, mounts_of
from quorate.suggestions import suggest
from quorate.swarm.state.job_runs import schedule_of
from quorate.swarm.state.services import Raw, SwarmService

_OWN_DIRECTORY = re.compile(r"\$\{?(PWD|HOME)\b")
_HOST_ADDRESS = re.compile(
    r"(?P<address>\[.*\]|[^\[]*)"  # an IPv6 address in brackets, or any other
    r":[\d-]*"  # the published port or range, which may be empty
    r":[\d-]+(/\w+)?"  # the target, such as 80 or 53/udp
)
"""A port in the short form ADDRESS:PUBLISHED:TARGET, with an optional protocol."""
_ALL_ADDRESSES = frozenset({"", "0.0.0.0", "[::]", "::"})  # noqa: S104
_SUBPATH_API = (1, 45)
_Place = tuple[str, int]
"""A file and a line."""


def check_passed_variables(context: Context) -> Iterator[Finding]:
    """The CLI writes only the name of a listed variable that is not set, and the container then lacks it."""
    if context.rollback:
        return
    for name in sorted(context.specs.services.keys() & context.plan.current.keys()):
        wanted = container_of(context.specs.services[name]).get("Env") or ()
        for entry in container_of(context.plan.current[name]).get("Env") or ():
            variable, _, value = entry.partition("=")
            if value and variable in wanted:
                cause = f"variable {variable:.80} is not set, so {name} would lose its present value"
                yield Finding("variable-unset", name, cause, "Set it, or remove it from the service")


def check_restart(context: Context) -> Iterator[Finding]:
    """The Docker CLI converts `restart: "no"` to no restart policy, and Swarm's default is to restart."""
    for service in context.services:
        settings = _written(context, service, "restart")
        if not settings:
            continue
        node, place = settings[-1]  # The last file overrides the others.
        deploy_sections = _written(context, service, "deploy")
        overridden = any("restart_policy" in entries(section) for section, _ in deploy_sections)
        restarts = service.restart_condition != "none" and not schedule_of(service)
        if _expanded(context, node) == "no" and restarts and not overridden:
            cause = f'Swarm ignores `restart: "no"`, and will run {service.name} again after it exits'
            remedy = "Set `deploy.restart_policy.condition: none`"
            yield Finding("restart-ignored", service.name, cause, remedy, *place)


def check_port_addresses(context: Context) -> Iterator[Finding]:
    for service in context.services:
        for node, place in _written_items(context, service, "ports"):
            port = _HOST_ADDRESS.fullmatch(_expanded(context, node))
            if port and port["address"] not in _ALL_ADDRESSES:
                cause = (
                    f"Swarm ignores the address in {scalar(node):.80}, and publishes the port of "
                    f"{service.name} on all addresses"
                )
                remedy = (
                    f"Remove the port. Other services need none, and you can use {suggest('cluster forward')}"
                )
                yield Finding("port-address-ignored", service.name, cause, remedy, *place)


def check_bind_sources(context: Context) -> Iterator[Finding]:
    """The Docker CLI resolves a relative source against this machine's directories, which no node has."""
    remedy = "Use `configs` for a file, a named volume for data, or copy it into the image"
    for service in context.services:
        for mount, node, place in _written_mounts(context, service):
            source = scalar(entries(node).get("source")) or scalar(node)
            if mount["Type"] == "bind" and _is_on_this_machine(context, source):
                cause = (
                    f"{service.name} mounts a path of this machine at {mount['Target']}, but its "
                    f"tasks look for that path on their nodes"
                )
                yield Finding("local-bind", service.name, cause, remedy, *place)
    for document in context.documents:
        for name, node in document.section("volumes").items():
            options = entries(node).get("driver_opts")
            device = entries(options).get("device")
            if device is None:
                continue
            path = scalar(device)
            if _OWN_DIRECTORY.match(path) or path.startswith((".", "~")):
                cause = (
                    f"volume {name} binds a path of this machine, but tasks look for that path on their nodes"
                )
                yield Finding("local-bind", name, cause, remedy, document.name, device.start_mark.line + 1)


def check_subpaths(context: Context) -> Iterator[Finding]:
    """An older Docker CLI or engine drops `subpath` without a warning."""
    for service in context.services:
        for mount, node, place in _written_mounts(context, service):
            options = entries(node).get("volume")
            if not _expanded(context, entries(options).get("subpath")):
                continue
            if not (mount.get("VolumeOptions") or {}).get("Subpath"):
                culprit = "this Docker CLI"
                remedy = "Use Docker CLI 28 or later"
            elif parse_api_version(context.answers.api_version) < _SUBPATH_API:
                culprit = "the cluster's engine"
                remedy = "Upgrade the nodes to Docker Engine 26 or later"
            else:
                continue
            cause = (
                f"{culprit} drops `subpath`, so {service.name} gets all of {mount.get('Source')} at "
                f"{mount['Target']}"
            )
            yield Finding("subpath-ignored", service.name, cause, remedy, *place)


def _is_on_this_machine(context: Context, source: str) -> bool:
    return bool(_OWN_DIRECTORY.search(source)) or not _substitute(context, source).startswith("/")


def _written(context: Context, service: SwarmService, key: str) -> list[tuple[Node, _Place]]:
    """Return the value of a service's key in each file that sets it."""
    name = service.name.removeprefix(f"{context.stack}_")
    values = []
    for document in context.documents:
        definition = document.section("services").get(name)
        node = entries(definition).get(key)
        if node is not None:
            place = (document.name, node.start_mark.line + 1)
            values.append((node, place))
    return values


def _written_items(context: Context, service: SwarmService, key: str) -> Iterator[tuple[Node, _Place]]:
    for node, (file, _) in _written(context, service, key):
        for item in items(node):
            yield item, (file, item.start_mark.line + 1)


def _written_mounts(context: Context, service: SwarmService) -> Iterator[tuple[Raw, Node, _Place]]:
    """Pair each mount of the spec with its entry. A later file replaces the entry for the same target."""
    by_target = {}
    for node, place in _written_items(context, service, "volumes"):
        target = _expanded(context, entries(node).get("target"))
        if not target:
            # The short form is TARGET, SOURCE:TARGET or SOURCE:TARGET:MODE.
            parts = _expanded(context, node).split(":")
            target = parts[1] if len(parts) > 1 else parts[0]
        by_target[PurePosixPath(target)] = node, place
    for mount in mounts_of(service.spec):
        if entry := by_target.get(PurePosixPath(mount["Target"])):
            node, place = entry
            yield mount, node, place


def _expanded(context: Context, node: Node | None) -> str:
    return _substitute(context, scalar(node))


def _substitute(context: Context, text: str) -> str:
    try:
        return docker_value(text, context.variables)
    except InvalidValue:
        return text
