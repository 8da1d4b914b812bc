"""The files that a listener's `strictChecks` adds to the ingress services. The rules are in the Lua file."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from pathlib import Path

from jinja2 import Template

from quorate.app.routes.labels import Route
from quorate.app.routes.router_config import backends_by_service
from quorate.deploy.stack_specs import container_of
from quorate.swarm.state.services import Raw

NO_LUA_EXIT_CODE = 78
LUA_GUARD = ("sh", "-c", f'case $("$0" -vv) in *" -LUA"*) exit {NO_LUA_EXIT_CODE};; esac; exec "$0" "$@"')
"""Precedes HAProxy's command, which would exit with 1 as for any other fault of its configuration."""
_CHECK_PATH = "/.quorate-check"


def router_checks(routes: Sequence[Route]) -> dict[str, str]:
    calls = {}
    for service, backends in backends_by_service(routes).items():
        http = _http_check([route for route in routes if route.service == service])
        calls[service] = f"{_lua_list(backends)}, {http}"
    return _files("router", "avoid_impaired_tasks", calls)


def proxy_checks(router: str, backends: Sequence[str]) -> dict[str, str]:
    return _files("proxy", "avoid_impaired_tasks", {router: _lua_list(backends)})


def health_checks(proxy: str) -> dict[str, str]:
    return _files("health", "fail_if_node_is_lossy", {proxy: _lua_list(["proxies"])})


def has_strict_checks(router: Raw) -> bool:
    """Return whether the router's spec has the files of `router_checks`."""
    configs = container_of(router).get("Configs") or ()
    return any(config["ConfigName"].endswith("-router_checks.lua") for config in configs)


def _http_check(routes: Sequence[Route]) -> str:
    """Describe a service's one HTTP check as a Lua table. Prefer an exact host and a short path."""
    route = min(routes, key=lambda route: (route.is_wildcard, len(route.path), route))
    request = (
        f"HEAD {route.path}{_CHECK_PATH} HTTP/1.1\r\n"
        f"Host: {route.request_host}\r\n"
        "User-Agent: quorate-check\r\n"
        "X-Forwarded-Proto: https\r\n"
        "Connection: close\r\n\r\n"
    )
    timeout = max(route.timeout for route in routes)
    return f"{{port = {route.port}, timeout = {timeout}, request = {json.dumps(request)}}}"


def _lua_list(names: Sequence[str]) -> str:
    return "{" + ", ".join(map(json.dumps, names)) + "}"


def _files(role: str, function: str, arguments: Mapping[str, str]) -> dict[str, str]:
    """Call the script's `function` for each service, with its further arguments."""
    script = Path(__file__).with_name("strict_checks.lua").read_text()
    for service, further in arguments.items():
        script += f'{function}("{service}", {further})\n'
    text = Path(__file__).with_name("strict_checks.cfg.j2").read_text()
    template: Template = Template(text, trim_blocks=True, lstrip_blocks=True)
    configuration = template.render(role=role, services=list(arguments))
    return {f"{role}_checks.lua": script, f"{role}_checks.cfg": configuration}
