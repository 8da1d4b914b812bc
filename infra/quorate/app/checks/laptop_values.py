"""Find values that suit only a laptop: local addresses, debug modes and sample secrets.

Only a first release is refused, because no data depends on its values yet.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from quorate.app.application import Application
from quorate.app.checks.local_addresses import local_address_findings
from quorate.app.checks.service_values import ServiceValues
from quorate.app.checks.sites import Site, has_route, service_ports
from quorate.app.checks.weak_secrets import weak_secret_findings
from quorate.app.compose.cli import Model
from quorate.app.draft import Draft
from quorate.app.init.selection import Selection
from quorate.app.init.site import backends
from quorate.app.init.structure import read_structure
from quorate.app.routes.planning import draft_routes
from quorate.contract.databases import LABEL_DATABASE
from quorate.contract.labels import LABEL_HOST
from quorate.deploy.findings import Finding
from quorate.errors import QuorateError

_UNKNOWN_URL = "https://YOUR-DOMAIN"
_DEBUG_NAME = re.compile(r"((APP|DJANGO|FLASK)_)?DEBUG")
_DEBUG_OFF = {"1": "0", "true": "false", "yes": "no", "on": "off"}


def check_laptop_values(draft: Draft) -> Iterator[Finding]:
    """This step must follow `plan_routes`."""
    application = draft.application
    services = draft.model["services"]
    sites = []
    for route in sorted(draft_routes(draft), key=lambda route: (route.is_wildcard, route.path)):
        name = application.short_name(route.service)
        url = _UNKNOWN_URL if route.is_wildcard else route.url
        sites.append(Site(name, url, service_ports(services[name]) | {route.port}))
    values = ServiceValues(application, draft.model, is_stored=draft.dotenv is not None)
    on_rds = [name for name in draft.services if LABEL_DATABASE in draft.labels(name)]
    findings = _findings(values, sites, on_rds, is_first=True)
    if findings and draft.was_released():
        findings = _findings(values, sites, on_rds, is_first=False)
    yield from findings


def first_release_findings(draft: Draft, url: str, on_rds: Collection[str]) -> list[Finding]:
    """Check an application whose cluster does not exist yet. `url` may be empty."""
    sites = [
        Site(name, _own_url(service) or url or _UNKNOWN_URL, service_ports(service))
        for name, service in draft.model["services"].items()
        if has_route(service)
    ]
    values = ServiceValues(draft.application, draft.model, is_stored=draft.dotenv is not None)
    return _findings(values, sites, on_rds, is_first=True)


def init_findings(
    root: Path,
    files: Sequence[Path],
    stack: str,
    url: str,
    *,
    model: Model | None = None,
    public: Collection[str] | None = None,
) -> list[Finding]:
    """Check an application before its first release. `url` may be empty, and `public` names its services."""
    try:
        model = model or read_structure(Selection(root, list(map(str, files))), stack)
    except QuorateError:
        return []
    services = model["services"]
    routed = services if public is None else public
    sites = [
        Site(name, _own_url(services[name]) or url or _UNKNOWN_URL, service_ports(services[name]))
        for name in routed
    ]
    values = ServiceValues(Application(root, tuple(files), stack, project=""), model, is_stored=False)
    return _findings(values, sites, on_rds=(), is_first=True)


def _own_url(service: Model) -> str:
    host = service.get("deploy", {}).get("labels", {}).get(LABEL_HOST, "").partition(",")[0]
    return f"https://{host}" if host and "*" not in host else ""


def _findings(
    values: ServiceValues, sites: Sequence[Site], on_rds: Collection[str], *, is_first: bool
) -> list[Finding]:
    found = [
        *local_address_findings(values, sites),
        *_debug_modes(values, sites),
        *weak_secret_findings(values, on_rds, is_first=is_first),
    ]
    return found if is_first else [replace(finding, is_advice=True) for finding in found]


def _debug_modes(values: ServiceValues, sites: Sequence[Site]) -> Iterator[Finding]:
    public = {site.service for site in sites}
    public.update(*(backends(site.service, values.model["services"]) for site in sites))
    for setting in values.settings:
        is_on = _DEBUG_NAME.fullmatch(setting.name) and setting.value.lower() in _DEBUG_OFF
        if is_on and setting.service in public and values.is_from_dotenv(setting):
            off = _DEBUG_OFF[setting.value.lower()]
            assignment = f"{values.variable(setting)}={off.title() if setting.value.istitle() else off}"
            step = values.storing(values.application.command("variables", "set", assignment))
            cause = f"{setting.name} from .env turns on a debug mode, which can show secrets to visitors"
            remedy = f'To turn it off, {step}. To keep it, write `{setting.name}: "{setting.value}"` '
            remedy += f"under `environment` in {values.application.overlay_name}"
            yield values.finding("debug-mode", setting, cause, remedy)
