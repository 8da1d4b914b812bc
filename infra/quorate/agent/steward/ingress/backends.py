"""Find the services that a proxy's routes reach.

On a network, a service also has its short name from the Compose file. Two stacks that both have a `web`
therefore share `tasks.web`, and a proxy sends requests to both.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence

from quorate.contract.published_ports import ProxyBackend
from quorate.swarm.state.ingress import published_ports
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.stacks import LABEL_STACK

_ROUTES_FILE = "/etc/haproxy/routes.cfg"
_SERVER = re.compile(
    # Captures `web` in a line such as `server-template app 10 tasks.web:80`.
    r"^[ \t]*server(?:-template)?[ \t]"  # the keyword
    r'[^#\n]*?[ \t"]'  # the arguments before the address, outside a comment
    r"(?:tasks\.)?([\w.-]+):",  # the address, up to its port
    re.MULTILINE,
)
_VARIABLE = re.compile(r"\$\{(\w+)\}")  # ${NAME}


def find_backends(
    services: Sequence[SwarmService], read_config: Callable[[str], bytes]
) -> Iterator[ProxyBackend]:
    """Yield the names in the routes of each ingress stack. `read_config` takes a config's ID."""
    for proxy in filter(published_ports, services):
        networks = {attachment.get("Target") for attachment in _attachments(proxy)}
        for name in dict.fromkeys(_SERVER.findall(_routes(proxy, read_config))):
            matches = [service for service in services if _has_name(service, name, networks)]
            stacks = {
                service.labels.get(LABEL_STACK, service.name) for service in matches if service.replicas != 0
            }
            names = tuple(sorted(service.name for service in matches))
            yield ProxyBackend(proxy.name, name, names, ambiguous=len(stacks) > 1)


def _routes(proxy: SwarmService, read_config: Callable[[str], bytes]) -> str:
    """Return the routes with the proxy's variables expanded, or an empty string for another service."""
    container = proxy.template.get("ContainerSpec") or {}
    variables = {}
    for entry in container.get("Env") or ():
        name, _, value = entry.partition("=")
        variables[name] = value
    for config in container.get("Configs") or ():
        if (config.get("File") or {}).get("Name") == _ROUTES_FILE:
            text = read_config(config["ConfigID"]).decode(errors="replace")
            return _VARIABLE.sub(lambda match: variables.get(match[1], ""), text)
    return ""


def _has_name(service: SwarmService, name: str, networks: set[object]) -> bool:
    if service.run_of:
        return False
    for attachment in _attachments(service):
        if attachment.get("Target") not in networks:
            continue
        aliases = attachment.get("Aliases") or ()
        if any(alias.lower() == name.lower() for alias in (service.name, *aliases)):
            return True
    return False


def _attachments(service: SwarmService) -> Sequence[Raw]:
    return service.template.get("Networks") or service.spec.get("Networks") or ()
