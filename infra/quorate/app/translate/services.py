"""Translate the settings of a service that Swarm spells differently."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from docker.utils.ports import build_port_bindings
from yaml import Node

from quorate.app.application import OVERLAY_FILE
from quorate.app.compose.cli import Model
from quorate.app.draft import Draft
from quorate.app.translate.health_check import check_own_task
from quorate.app.translate.sources import Sources
from quorate.contract.labels import LABEL_HOST, LABEL_PORT
from quorate.deploy.findings import Finding
from quorate.deploy.read.compose import HIDDEN
from quorate.deploy.read.compose_document import entries, items, scalar
from quorate.deploy.read.dependencies import Condition
from quorate.deploy.read.variables.interpolation import InvalidValue, compose_value
from quorate.deploy.stack_specs import as_literal

ROUTE_LABELS = frozenset({LABEL_HOST, LABEL_PORT})
_LAPTOP_KEYS = ("attach", "build", "develop", "env_file", "expose", "label_file", "profiles", "pull_policy")
_CLI_VARIABLES = frozenset({"DOCKER_API_VERSION", "DOCKER_CONFIG", "HOME", "PATH"})
"""The Docker CLI needs these, so `hidden_variables` cannot cover them."""
_RESTART_CONDITIONS = {"no": "none", "on-failure": "on-failure"}
_RESOURCES = {
    "cpus": ("limits", "cpus"),
    "mem_limit": ("limits", "memory"),
    "mem_reservation": ("reservations", "memory"),
    "pids_limit": ("limits", "pids"),
}


def translate_service(draft: Draft, sources: Sources, name: str, *, is_migration: bool) -> Iterator[Finding]:
    service = draft.services[name]
    is_routed = any(label in ROUTE_LABELS for label in draft.labels(name))
    is_server = is_routed or "ports" in service or "expose" in service
    _translate_restart(service, is_server=is_server, is_migration=is_migration)
    _translate_resources(service)
    _translate_values(service)
    for key in _LAPTOP_KEYS:
        service.pop(key, None)
    platform = service.pop("platform", "linux")
    if not platform.startswith("linux"):
        cause = f"{name} needs the platform {platform:.80}, and nodes run only Linux containers"
        yield sources.finding("platform", ("services", name, "platform"), cause)
    yield from check_own_task(draft, sources, name, is_routed=is_routed)
    yield from _translate_ports(draft, sources, name, is_routed=is_routed)


def _translate_ports(draft: Draft, sources: Sources, name: str, *, is_routed: bool) -> Iterator[Finding]:
    """Keep only the ports of the last overlay that has the key. Compose has merged them with the laptop's."""
    service = draft.services[name]
    merged = service.pop("ports", None)
    written = (entries(overlay.section("services").get(name)).get("ports") for overlay in sources.overlays)
    try:
        for node in written:
            if node is not None:
                service["ports"] = [port for item in items(node) for port in _ports(item, draft.variables)]
    except (ValueError, InvalidValue):
        cause = f"invalid ports of {name}: expected one published port for each target, such as 8080:80"
        yield sources.finding("invalid-file", ("services", name, "ports"), cause)
    if merged and not is_routed and "ports" not in service:
        cause = f"the ports of {name} are not published, and other services reach it by its name"
        remedy = f"To publish a port on the nodes, list it under `ports` in {OVERLAY_FILE}"
        if all(isinstance(port, dict) and port.get("host_ip") in {"127.0.0.1", "::1"} for port in merged):
            remedy = ""  # The ports are private even on the laptop.
        yield sources.finding("ignored-key", ("services", name, "ports"), cause, remedy)


def hidden_variables(services: Mapping[str, Model]) -> dict[str, str]:
    """Return the variables to hide from the Docker CLI, which would fill an empty value from the shell."""
    hidden: dict[str, str] = {}
    for service in services.values():
        hidden |= {name: HIDDEN for name, value in service.get("environment", {}).items() if not value}
    return hidden


def add_aliases(services: Mapping[str, Model]) -> None:
    """Keep the host names that `container_name`, `hostname` and `links` define on a laptop."""
    for name, service in services.items():
        aliases = [(name, service.pop("container_name", "")), (name, service.get("hostname", ""))]
        for link in service.pop("links", ()):
            target, _, alias = link.partition(":")
            aliases.append((target, alias))
        for target, alias in aliases:
            if not alias or alias == target or "{{" in alias:
                continue
            networks = services.get(target, {}).get("networks", {})
            for network in networks:
                settings = networks[network] or {}
                networks[network] = {**settings, "aliases": sorted({*settings.get("aliases", ()), alias})}


def awaited_migrations(services: Mapping[str, Model]) -> set[str]:
    edges = (edge for service in services.values() for edge in service.get("depends_on", {}).items())
    return {name for name, edge in edges if edge.get("condition") == Condition.COMPLETED}


def _translate_restart(service: Model, *, is_server: bool, is_migration: bool) -> None:
    """A server always restarts, because Swarm would otherwise not replace a task that loses its node."""
    default = "no" if is_migration else "always"
    restart, _, attempts = service.pop("restart", default).partition(":")
    may_finish = restart in _RESTART_CONDITIONS and not is_server
    if is_migration or may_finish:
        policy = service["deploy"].setdefault("restart_policy", {})
        policy.setdefault("condition", _RESTART_CONDITIONS.get(restart, "any"))
        if attempts.isdecimal():
            policy.setdefault("max_attempts", int(attempts))


def _translate_resources(service: Model) -> None:
    deploy = service["deploy"]
    if "scale" in service:
        deploy.setdefault("replicas", service.pop("scale"))
    for key, (kind, resource) in _RESOURCES.items():
        amount = service.pop(key, 0)
        if float(amount) > 0:
            deploy.setdefault("resources", {}).setdefault(kind, {}).setdefault(resource, amount)
    for amounts in deploy.get("resources", {}).values():
        if "cpus" in amounts:
            amounts["cpus"] = str(amounts["cpus"])
    for name, limit in service.get("ulimits", {}).items():
        if isinstance(limit, dict):  # Compose omits zeros.
            service["ulimits"][name] = {"soft": 0, "hard": 0, **limit}


def _translate_values(service: Model) -> None:
    if variables := service.get("environment"):
        service["environment"] = {
            name: _as_text(name, value) for name, value in variables.items() if value is not None
        }
    if hosts := service.get("extra_hosts"):
        service["extra_hosts"] = [host.replace("=", ":", 1) for host in hosts]
    for edge in service.get("depends_on", {}).values():
        edge.pop("restart", None)
    if service.get("entrypoint") in ([], [""]) and service.get("command"):
        # Swarm reads an empty entrypoint as the image's.
        service["entrypoint"] = service.pop("command")


def _as_text(name: str, value: str) -> str:
    """Swarm expands each value as a Go template."""
    if not value and name in _CLI_VARIABLES:
        # The Docker CLI would fill an empty value from the shell, so use a template that prints nothing.
        return '{{""}}'
    return as_literal(value)


def _ports(node: Node, variables: Mapping[str, str]) -> Iterator[Model]:
    ports = [{key: compose_value(scalar(value), variables) for key, value in entries(node).items()}]
    if scalar(node):  # The short form, such as 8080:80.
        ports = []
        bindings = build_port_bindings([compose_value(scalar(node), variables)])
        for inner, outers in bindings.items():
            address = ""
            published = outers[0]
            if isinstance(published, tuple):
                address, published = published
            target, _, protocol = inner.partition("/")
            ports.append({"host_ip": address, "published": published, "target": target, "protocol": protocol})
    for port in ports:
        settings: Model = {
            key: value for key, value in port.items() if value and key not in {"name", "app_protocol"}
        }
        for key in settings.keys() & {"published", "target"}:
            settings[key] = int(settings[key])
        yield settings
