"""Find values that name the site or another service by its address on a laptop."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from quorate.app.checks.service_values import ServiceValues, Setting, places
from quorate.app.checks.sites import Site, service_ports
from quorate.app.compose.cli import Model
from quorate.app.init.site import backends
from quorate.app.translate.sources import unescaped
from quorate.app.variables.names import references
from quorate.app.variables.own_address import public_value
from quorate.contract.labels import LABEL_HOST
from quorate.deploy.findings import Finding

_LOOPBACK = re.compile(r"localhost|127\.0\.0\.1|\[::1\]", re.IGNORECASE)
_ADDRESS = re.compile(rf"(?<![\w.-])(?:{_LOOPBACK.pattern}):([0-9]{{1,5}})(?![\w@])", re.IGNORECASE)


@dataclass(frozen=True)
class _Destination:
    """A local address as it is written, and the service and container port behind it."""

    address: str
    service: str
    port: int


def local_address_findings(values: ServiceValues, sites: Sequence[Site]) -> Iterator[Finding]:
    groups: dict[tuple[str, str, str | _Destination], list[Setting]] = {}
    bare: dict[str, list[Setting]] = {}
    for setting in (*values.settings, *_build_arguments(values)):
        if right := _correction(values, setting, sites):
            name = values.variable(setting) or setting.name
            groups.setdefault((name, setting.section, right), []).append(setting)
        elif _LOOPBACK.fullmatch(setting.value):
            bare.setdefault(setting.name, []).append(setting)
    for (name, _, right), settings in groups.items():
        if isinstance(right, _Destination):
            finding = _other_service(values, name, settings, right, sites)
        else:
            finding = _own_site(values, name, settings, right)
        yield replace(finding, is_advice=not any(map(values.is_from_dotenv, settings)))
    # Without a port, localhost identifies nothing. Show it only beside other values from a laptop.
    affected = {setting.service for settings in groups.values() for setting in settings}
    for name, settings in bare.items():
        if shown := [setting for setting in settings if setting.service in affected]:
            cause = f"{name} is {shown[0].value}, which reaches only the container itself"
            remedy = "If it means the site or another service, set it to that name"
            yield replace(values.finding("laptop-address", shown[0], cause, remedy), is_advice=True)


def _build_arguments(values: ServiceValues) -> Iterator[Setting]:
    for service, definition in values.model["services"].items():
        for name, value in (definition.get("build", {}).get("args") or {}).items():
            if value:
                yield Setting(service, name, unescaped(value), "build.args")


def _correction(values: ServiceValues, setting: Setting, sites: Sequence[Site]) -> str | _Destination | None:
    """Return the public value, or else the other service that the setting means."""
    services = values.model["services"]
    found = list(_destinations(setting.value, services))
    if not found:
        return _right_address(setting, sites)
    for destination in found:
        direct = [site for site in sites if site.service == destination.service]
        proxies = (site for site in sites if destination.service in backends(site.service, services))
        ports = service_ports(services[destination.service])
        for site in direct or proxies:
            if right := public_value(setting.name, setting.value, site.url, ports):
                return right
    if values.is_of_server(setting):  # It only shares the application's env file.
        return None
    others = (other for other in found if other.service != setting.service)
    return next(others, None) or _right_address(setting, sites)


def _right_address(setting: Setting, sites: Sequence[Site]) -> str | None:
    """Prefer the site whose port the value names, and then the service's own."""

    def closeness(site: Site) -> tuple[bool, bool]:
        names_port = any(re.search(rf":{port}\b", setting.value) for port in site.ports)
        return names_port, site.service == setting.service

    if not sites:
        return None
    site = max(sites, key=closeness)
    return public_value(setting.name, setting.value, site.url, site.ports)


def _own_site(values: ServiceValues, name: str, settings: Sequence[Setting], right: str) -> Finding:
    others = [setting for setting in settings if not values.variable(setting)]
    overlay = values.application.overlay_name
    section = settings[0].section
    if all(references(values.as_written(setting).get(setting.name) or "") for setting in others):
        command = values.application.command("variables", "set", f"{name}={right}")
        edit = f"in {overlay}, set {places(settings)} to `${{{name}}}` under `{section}`"
        steps = ", then ".join([*([edit] if others else []), values.storing(command)])
        remedy = steps[0].upper() + steps[1:]
    else:
        remedy = f"In {overlay}, set {places(settings)} to `{right}` under `{section}`"
        if not values.application.env:
            remedy += ". Other environments inherit that file, so give each its own value"
    cause = f"{name} gives a local address as the site's own"
    return values.finding("laptop-address", settings[0], cause, remedy)


def _other_service(
    values: ServiceValues, name: str, settings: Sequence[Setting], other: _Destination, sites: Sequence[Site]
) -> Finding:
    """Print only the address, because the rest of the value may have a password."""
    first = settings[0]
    cause = f"{name} has {other.address}, which reaches {other.service} only on your machine"
    remedy = f"Replace it with `{other.service}:{other.port}`"
    if values.is_stored and all(map(values.variable, settings)):
        remedy += f", using `{values.application.command('variables', 'set', name)}`"
    else:
        remedy += f" in {places(settings)}"
    is_routed = any(site.service == other.service for site in sites)
    if first.value.startswith(("http", "ws")) and not is_routed:
        remedy += (
            f". If browsers use it, they need a public URL instead: give {other.service} the labels "
            f'`quorate.port: "{other.port}"` and `{LABEL_HOST}` in {values.application.overlay_name}'
        )
    return values.finding("laptop-address", first, cause, remedy)


def _destinations(value: str, services: Mapping[str, Model]) -> Iterator[_Destination]:
    """Find the services that a value's local addresses reach on a laptop, by the ports that they publish."""
    for found in _ADDRESS.finditer(value):
        for name, service in services.items():
            for port in service.get("ports") or ():
                if str(port.get("published")) == found[1]:
                    yield _Destination(found[0], name, int(port["target"]))
