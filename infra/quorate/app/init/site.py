"""Find the services that answer visitors: web servers, their proxies, and the applications behind those."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping

from quorate.app.compose.cli import Model
from quorate.app.compose.host_mentions import is_addressed
from quorate.app.init.image_contents import declarations
from quorate.app.init.service_settings import image_names, instructions, settings_text, variables_text
from quorate.app.init.zones import is_data_server
from quorate.app.translate.services import awaited_migrations

_HTTP_PORTS = (80, 8080, 8000, 3000, 5000)
_HTTPS_PORT = 443
_OTHER_PORTS = frozenset(
    {22, 25, 53, 443, 1433, 3306, 5005, 5432, 5672, 5678, 6379, 9092, 9229, 11211, 27017}
)
"""Databases, brokers, debuggers and other servers that do not take plain HTTP requests."""
_PROXY = re.compile(r"caddy|envoy|haproxy|httpd|nginx|openresty|traefik|varnish|\bproxy")
_OTHER_PROTOCOL = re.compile(r"fastcgi|fcgi|uwsgi_pass|grpc_pass")
_SESSION_STORE = re.compile(
    r"^(\w*SESSIONS?_+(?:ADAPTER|BACKEND|DRIVER|ENGINE|(?:SAVE_)?HANDLER|PROVIDER|STORAGE|STORE|TYPE)\w*)=(.*)",
    re.IGNORECASE | re.MULTILINE,
)
_LOCAL_STORE = re.compile(r"(.*[._])?(files?|filesystem|(in-?)?memory|local|native|apcu?)", re.IGNORECASE)
_PHP_SHARED_SESSIONS = re.compile(r"session\.save_handler\W+(redis|memcache)")


def http_ports(services: Mapping[str, Model]) -> dict[str, int]:
    """Return the port that most likely serves HTTP, for each service that publishes one."""
    ports = {name: _http_port(_published_ports(service)) for name, service in services.items()}
    return {name: port for name, port in ports.items() if port}


def candidates(services: Mapping[str, Model]) -> dict[str, int]:
    """Return the services and ports to suggest for a route."""
    servers = {name: service for name, service in services.items() if not is_data_server(service)}
    exposed = {name: _http_port(_exposed_ports(service)) for name, service in servers.items()}
    likely = http_ports(servers) or {name: port for name, port in exposed.items() if port}
    for name in filter(lambda name: ends_tls(servers[name]), servers):
        likely = sole_backend(name, services) | likely
    published = {name: set(_published_ports(service)) - {_HTTPS_PORT} for name, service in servers.items()}
    return likely or {name: max(ports) for name, ports in published.items() if ports}


def sole_server(services: Mapping[str, Model]) -> str | None:
    """Return the only built HTTP server, unless a route to it would bypass a proxy."""
    built = [name for name in http_ports(services) if "build" in services[name]]
    if len(built) != 1:
        return None
    others = (service for name, service in services.items() if name not in built and service.get("ports"))
    if any(_has_web_port(other) or _has_proxy_image(other) for other in others):
        return None
    return built[0]


def callers(name: str, services: Mapping[str, Model]) -> dict[str, int]:
    """Return the port of each other web server that depends on this one, and so may be its gateway."""
    ports = http_ports(services)
    return {other: port for other, port in ports.items() if name in services[other].get("depends_on", ())}


def clients_of(servers: Collection[str], services: Mapping[str, Model]) -> list[str]:
    """Return the services that depend on one of these servers, or have its address."""
    return [
        name
        for name, service in services.items()
        if any(server in service.get("depends_on", ()) for server in servers)
        or _addressed_by(name, servers, services)
    ]


def is_proxy(service: Model) -> bool:
    """An application that bundles its own web server has a longer name, such as nginx-php-fpm."""
    name = image_names(service)[-1]
    return bool(_PROXY.fullmatch(name.removesuffix("-unprivileged")))


def backends(name: str, services: Mapping[str, Model]) -> list[str]:
    """Return the services to which a public one passes its requests. Only a proxy has any."""
    proxy = services[name]
    is_gateway = "build" not in proxy and _has_web_port(proxy)
    if not (is_gateway or _has_proxy_image(proxy)):
        return []
    migrations = awaited_migrations(services)
    servers = (other for other in services if other != name and other not in migrations)
    others = [other for other in servers if not is_data_server(services[other])]
    if addressed := _addressed_by(name, others, services):
        return addressed
    # A proxy may also wait for a worker, which must not run twice.
    awaited = [other for other in others if other in proxy.get("depends_on", ())]
    if len(awaited) == 1 and is_proxy(proxy):
        return awaited
    return [other for other in awaited if services[other].get("ports") or services[other].get("expose")]


def ends_tls(service: Model) -> bool:
    ports = service.get("ports", ())
    numbers = {str(port.get(side)) for port in ports for side in ("published", "target")}
    return str(_HTTPS_PORT) in numbers and is_proxy(service)


def sole_backend(name: str, services: Mapping[str, Model]) -> dict[str, int]:
    """Return the service and port that can take a proxy's place, or nothing unless there is exactly one."""
    behind = backends(name, services)
    settings = settings_text(services[name])
    if len(behind) != 1 or _OTHER_PROTOCOL.search(settings):
        return {}
    backend = services[behind[0]]
    hosts = "|".join(map(re.escape, aliases_of(behind[0], backend)))
    addressed = re.findall(rf"(?<![\w.-])(?:{hosts}):(\d{{1,5}})\b", settings)
    port = _http_port(list(map(int, addressed)) or _published_ports(backend) or _exposed_ports(backend))
    return {behind[0]: port} if port else {}


def replaced_proxies(public: Collection[str], services: Mapping[str, Model]) -> list[str]:
    """Return the TLS proxies whose application is routed directly, and that no other service needs."""
    replaced = []
    for name, service in services.items():
        if not ends_tls(service) or name in public or service.get("profiles"):
            continue
        is_awaited = any(name in other.get("depends_on", ()) for other in services.values())
        is_called = any(_addressed_by(other, [name], services) for other in services)
        behind = set(backends(name, services))
        if behind and behind <= set(public) and not is_awaited and not is_called:
            replaced.append(name)
    return replaced


def local_sessions(service: Model) -> str:
    """Name the setting that keeps sessions in one task, or return an empty string."""
    stores: list[tuple[str, str]] = _SESSION_STORE.findall(variables_text(service))
    if stores:
        return next((name for name, store in stores if _LOCAL_STORE.fullmatch(store)), "")
    is_php = any("php" in name for name in image_names(service))
    if is_php and not _PHP_SHARED_SESSIONS.search(settings_text(service)):
        return "PHP's default session.save_handler"
    return ""


def has_health_check(service: Model, build: Model) -> bool:
    check = service.get("healthcheck") or {}
    if check.get("disable") or check.get("test") == ["NONE"]:
        return False
    return bool(check.get("test") or re.search(r"(?im)^[ \t]*HEALTHCHECK\s++(?!NONE)", instructions(build)))


def _addressed_by(caller: str, names: Collection[str], services: Mapping[str, Model]) -> list[str]:
    texts = {caller: settings_text(services[caller])}
    return [name for name in names if is_addressed(name, aliases_of(name, services[name]), texts)]


def aliases_of(name: str, service: Model) -> set[str]:
    aliases = {name, service.get("container_name", name), service.get("hostname", name)}
    for network in (service.get("networks") or {}).values():
        aliases.update((network or {}).get("aliases") or ())
    return aliases


def _has_proxy_image(service: Model) -> bool:
    return bool(_PROXY.search(image_names(service)[-1]))


def _has_web_port(service: Model) -> bool:
    return any(str(port.get("published")) in {"80", "443"} for port in service.get("ports", ()))


def _published_ports(service: Model) -> list[int]:
    return [int(port["target"]) for port in service.get("ports", ()) if port.get("protocol", "tcp") == "tcp"]


def _exposed_ports(service: Model) -> list[int]:
    entries = (str(entry).removesuffix("/tcp") for entry in service.get("expose", ()))
    ports = [int(entry) for entry in entries if entry.isdecimal()]
    if not ports and "build" in service:
        ports, _ = declarations(service["build"])
    return ports


def _http_port(ports: list[int]) -> int:
    for port in _HTTP_PORTS:
        if port in ports:
            return port
    return next((port for port in ports if port not in _OTHER_PORTS), 0)
