"""Define the services of the packaged ingress, and decide whether a cluster can run them."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass, field
from pathlib import Path

from jinja2 import Template

from quorate.app.routes.labels import Route
from quorate.app.routes.router_config import MAP_FILE, OUTER_TIMEOUT_SECONDS, route_map, router_config
from quorate.app.routes.strict_checks import LUA_GUARD, health_checks, proxy_checks, router_checks
from quorate.contract.labels import INGRESS_IN, LABEL_APP_PREFIX, LABEL_INGRESS, LABEL_LINGERS, LABEL_ZONE
from quorate.contract.listeners import PlannedListener
from quorate.contract.plan import Plan
from quorate.contract.request_log import LOG_FORMAT, ROUTER_SERVICE
from quorate.deploy.edge_network import EDGE_NETWORK
from quorate.deploy.findings import Finding
from quorate.resources import resource_path
from quorate.suggestions import suggest
from quorate.swarm.state.ingress import published_ports
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.stacks import LABEL_STACK

INGRESS_STACK = "quorate-ingress"
ROUTER = ROUTER_SERVICE
PROXY = f"{INGRESS_STACK}_proxy"
HEALTH = f"{INGRESS_STACK}_health"
LABEL_DIGEST = f"{LABEL_APP_PREFIX}ingress"
"""Marks a service as ours, and identifies its definition."""
_PROXY_HTTPS_PORT = 8080
_PROXY_HTTP_PORT = 8081
_HEALTH_PORTS = {8404: 8404, 8405: 8405}
_ERROR_PAGE = "unavailable.html"
_GET_BACKEND = "routers:reused"
_SECOND = 10**9
_PID_FILE = "/dev/shm/haproxy.pid"  # noqa: S108 - in the container
_SYSCTLS = {"net.ipv4.tcp_retries2": "7"}
"""Ends a request that a failed node never acknowledged within about a minute, instead of 15.

Linux sends no keepalive probes on such a connection. Unlike `tcp-ut`, this lets a reader pause.
"""


@dataclass(frozen=True)
class IngressService:
    """An HAProxy service. It is global if it has `ports`, which map node ports to its own."""

    name: str
    image: str
    files: Mapping[str, str]
    container: Raw
    ports: Mapping[int, int] = field(default_factory=dict)
    placement: Raw = field(default_factory=dict)

    @property
    def digest(self) -> str:
        return hashlib.sha256(json.dumps(asdict(self)).encode()).hexdigest()[:12]

    @property
    def needs_lua(self) -> bool:
        return any(file.endswith(".lua") for file in self.files)

    def config_name(self, file: str) -> str:
        return f"{self.name}-{self.digest}-{file}"

    def spec(self, config_ids: Mapping[str, str], cookie_key: str = "") -> Raw:
        """Return the service's spec. Only the router uses `cookie_key`, for its sticky routes."""
        paths = {self.config_name(file): f"/etc/haproxy/{file}" for file in self.files}
        configuration = [path for path in paths.values() if path.endswith(".cfg")]
        access = {"UID": "0", "GID": "0", "Mode": 0o444}
        guard = LUA_GUARD if self.needs_lua else ()
        container = {
            "Image": self.image,
            # -W selects master-worker mode, and -db keeps HAProxy in the foreground.
            "Command": [*guard, "haproxy", "-W", "-db", "-p", _PID_FILE, "--", *configuration],
            "User": "65534:65534",  # nobody
            "Labels": {LABEL_STACK: INGRESS_STACK},
            "StopSignal": "SIGUSR1",
            "StopGracePeriod": 90 * _SECOND,
            "Configs": [
                {"ConfigID": config_ids[name], "ConfigName": name, "File": {"Name": path, **access}}
                for name, path in paths.items()
            ],
            **self.container,
        }
        if self.name == ROUTER and cookie_key:
            container["Env"] = [*self.container["Env"], f"COOKIE_KEY={cookie_key}"]
        # The delay lets each node become a healthy target before the next one is updated.
        order = {"Order": "stop-first", "Delay": 60 * _SECOND} if self.ports else {"Order": "start-first"}
        ports = [
            {"Protocol": "tcp", "PublishMode": "host", "PublishedPort": published, "TargetPort": target}
            for published, target in self.ports.items()
        ]
        return {
            "Name": self.name,
            "Labels": {LABEL_STACK: INGRESS_STACK, LABEL_DIGEST: self.digest},
            "Mode": {"Global": {}} if self.ports else {"Replicated": {"Replicas": 2}},
            "TaskTemplate": {
                "ContainerSpec": container,
                "Networks": [{"Target": EDGE_NETWORK}],
                "Placement": self.placement,
                "RestartPolicy": {"Delay": _SECOND},
            },
            "UpdateConfig": {"Parallelism": 1, "FailureAction": "rollback", **order},
            "RollbackConfig": {"Parallelism": 1, **order},
            "EndpointSpec": {"Mode": "dnsrr", "Ports": ports},
        }


def router_service(image: str, routes: Iterable[Route], *, strict_checks: bool = False) -> IngressService:
    routes = list(routes)
    files = _example_files("common.cfg")
    if strict_checks:  # HAProxy must load the script before a backend names its action.
        files |= router_checks(routes)
    files |= {
        _ERROR_PAGE: _own_file(_ERROR_PAGE),
        MAP_FILE: route_map(routes),
        "router.cfg": router_config(routes, strict_checks=strict_checks),
    }
    # HAProxy writes the file once it has read its configuration and bound its port.
    check = {"Test": ["CMD-SHELL", f"test -s {_PID_FILE}"], "Interval": 2 * _SECOND, "Retries": 30}
    container = {
        "Env": ["ROUTER_ID={{.Service.ID}}"],
        "Healthcheck": check,
        "Labels": {LABEL_STACK: INGRESS_STACK, LABEL_LINGERS: "true"},
        "StopGracePeriod": 600 * _SECOND,
        "Sysctls": _SYSCTLS,
    }
    spread = {"Preferences": [{"Spread": {"SpreadDescriptor": f"node.labels.{LABEL_ZONE}"}}]}
    return IngressService(ROUTER, image, files, container, placement=spread)


def node_services(image: str, plan: Plan) -> list[IngressService]:
    """Return the proxy and the health service, which work as in examples/ingress."""
    hostname = "proxy-{{.Node.ID}}"
    strict_checks = wants_strict_checks(plan)
    routes: Template = Template(_own_file("proxy.cfg.j2"), trim_blocks=True, keep_trailing_newline=True)
    files = {
        **_example_files("common.cfg"),
        **(proxy_checks(ROUTER, ["others", _GET_BACKEND]) if strict_checks else {}),
        **_example_files("proxy.cfg"),
        _ERROR_PAGE: _own_file(_ERROR_PAGE),
        "routes.cfg": routes.render(strict_checks=strict_checks),
    }
    variables = [f"LINGER={_linger_seconds(plan)}s", "PROXY_FROM=", f"ROUTER={ROUTER}", "SCHEME=https"]
    variables += [f"LOG_FORMAT={LOG_FORMAT}", f"ROUTER_TIMEOUT={OUTER_TIMEOUT_SECONDS}s"]
    variables.append(f"GET_BACKEND={_GET_BACKEND}")
    if (listener := https_listener(plan)) and listener.http2:
        variables.append("CANCELS_GETS=true")
    if plan.trusted_proxies:
        files["trusted.txt"] = "".join(f"{block}\n" for block in sorted(plan.trusted_proxies))
        variables.append("TRUSTED_PROXIES_FILE=/etc/haproxy/trusted.txt")
    proxy = {"Hostname": hostname, "Env": variables, "Sysctls": _SYSCTLS}
    health_files = _example_files("common.cfg", "health.cfg")
    if strict_checks:
        health_files |= health_checks(PROXY)
    health = {"Env": [f"PROXY={hostname}"], "StopSignal": "SIGTERM"}
    in_service = {"Constraints": [f"node.labels.{LABEL_INGRESS}=={INGRESS_IN}"]}
    return [
        IngressService(PROXY, image, files, proxy, _proxy_ports(plan)),
        IngressService(HEALTH, image, health_files, health, _HEALTH_PORTS, in_service),
    ]


def wants_strict_checks(plan: Plan) -> bool:
    listener = https_listener(plan)
    return listener is not None and listener.strict_checks


def _linger_seconds(plan: Plan) -> int:
    """Return how long a stopping proxy accepts connections.

    Idle connections keep it running until Docker kills it after 90 seconds, and its successor needs its port.
    On a single node, nothing else accepts connections meanwhile.
    """
    is_single_node = len(plan.slots) == 1 and not plan.pools
    return 80 if is_single_node else 45


def has_fixed_timeout(live: Mapping[str, Raw]) -> bool:
    """Return whether version 0.4.0 installed the running proxy."""
    if PROXY not in live:
        return False
    variables = live[PROXY]["TaskTemplate"]["ContainerSpec"].get("Env") or ()
    return not any(variable.startswith("ROUTER_TIMEOUT=") for variable in variables)


def https_listener(plan: Plan | None) -> PlannedListener | None:
    return _listener(plan, "tls", 443)


def ingress_obstacle(plan: Plan | None, live: Mapping[str, Raw]) -> Finding | None:
    """Return the reason why the packaged ingress cannot run. `live` has the specs of all services."""
    if (listener := https_listener(plan)) is None:
        remedy = f"Add one with `domains` to `quorate:ingress`, and run {suggest('up')}"
        return Finding("no-listener", INGRESS_STACK, "the cluster has no tls listener on port 443", remedy)
    if listener.client_address == "proxy-protocol":
        cause = f"the listener {listener.name} sends PROXY headers, which Quorate's proxy does not accept"
        return Finding(
            "no-listener", INGRESS_STACK, cause, f"Remove `clientAddress`, and run {suggest('up')}"
        )
    needed = {*_proxy_ports(plan), *_HEALTH_PORTS}
    for name, spec in sorted(live.items()):
        service = SwarmService(id="", version=0, spec=spec)
        ports = needed & {port.port for port in published_ports(service) if port.protocol == "tcp"}
        is_ours = LABEL_DIGEST in service.labels
        uses_stack_name = service.labels.get(LABEL_STACK) == INGRESS_STACK
        if not is_ours and (ports or uses_stack_name):
            used = f"node port {min(ports)}" if ports else f"the stack name {INGRESS_STACK}"
            cause = f"{name} uses {used}, which Quorate's proxy needs"
            remedy = (
                "To keep your own proxy, remove the labels quorate.host and quorate.port. To switch, remove "
                "its services, which interrupts its sites until they are deployed with those labels"
            )
            return Finding("ingress-conflict", name, cause, remedy)
    return None


def _proxy_ports(plan: Plan | None) -> dict[int, int]:
    """Map node ports to the proxy's own. If both listeners have the same target, HTTPS gets it."""
    ports = {}
    if http := _listener(plan, "tcp", 80):
        ports[http.target] = _PROXY_HTTP_PORT
    if https := https_listener(plan):
        ports[https.target] = _PROXY_HTTPS_PORT
    return ports


def _listener(plan: Plan | None, protocol: str, port: int) -> PlannedListener | None:
    listeners = plan.listeners if plan else ()
    return next((entry for entry in listeners if (entry.protocol, entry.port) == (protocol, port)), None)


def _example_files(*names: str) -> dict[str, str]:
    return {name: resource_path(f"examples/ingress/{name}").read_text() for name in names}


def _own_file(name: str) -> str:
    return Path(__file__).with_name(name).read_text()
