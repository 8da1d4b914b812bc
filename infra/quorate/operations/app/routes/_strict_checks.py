"""The files that a listener's `strictChecks` adds to the ingress services. The rules are in the Lua file."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from pathlib import Path

from jinja2 import Template

from quorate.operations.app.routes.labels import Route
from quorate.operations.app.routes.router_config import backends_by_service
from quorate.operations.deploy.stack_specs import container_of
from quorate.swarm.state.services import Raw

_CHECKS_PER_SERVICE = 2 * 64


def router_checks(routes: Sequence[Route], common: str) -> dict[str, str]:
    """Check each service once, however many routes it has. Prefer an exact host and a short path.

    The result includes `common`, the text of common.cfg, with a higher limit.
    """
    backends = backends_by_service(routes)
    checked: dict[str, Route] = {}
    for route in sorted(routes, key=lambda route: (route.is_wildcard, len(route.path), route)):
        if route.service in backends:
            checked.setdefault(route.service, route)
    # HAProxy reserves a file for each check, which must not reduce the number of connections.
    reserved = _CHECKS_PER_SERVICE * len(checked)
    common = re.sub(r"(?<=fd-hard-limit )\d+", lambda limit: str(int(limit[0]) + reserved), common)
    files = _files("router", "avoid_impaired_tasks", backends, list(checked.values()))
    return {**files, "common.cfg": common}


def proxy_checks(router: str, backends: Sequence[str]) -> dict[str, str]:
    return _files("proxy", "avoid_impaired_tasks", {router: backends})


def health_checks(proxy: str) -> dict[str, str]:
    return _files("health", "fail_if_node_is_lossy", {proxy: ["proxies"]})


def has_strict_checks(router: Raw) -> bool:
    """Return whether the router's spec has the files of `router_checks`."""
    configs = container_of(router).get("Configs") or ()
    return any(config["ConfigName"].endswith("-router_checks.lua") for config in configs)


def _files(
    role: str, function: str, backends: Mapping[str, Sequence[str]], routes: Sequence[Route] = ()
) -> dict[str, str]:
    """Call the script's `function` for each service, with its backends. `routes` also get an HTTP check."""
    script = Path(__file__).with_name("strict_checks.lua").read_text()
    for service, names in backends.items():
        listed = ", ".join(f'"{name}"' for name in names)
        script += f'{function}("{service}", {{{listed}}})\n'
    text = Path(__file__).with_name("strict_checks.cfg.j2").read_text()
    template: Template = Template(text, trim_blocks=True, lstrip_blocks=True)
    configuration = template.render(role=role, services=list(backends), routes=routes)
    return {f"{role}_checks.lua": script, f"{role}_checks.cfg": configuration}
