"""Request routes from inside the cluster, through a node's proxy. DNS and firewalls play no part in that."""

from __future__ import annotations

import json
import shlex
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import ExitStack
from dataclasses import dataclass, field
from functools import cached_property
from http import HTTPStatus
from pathlib import Path

from quorate.app.routes.ingress_specs import INGRESS_STACK, PROXY
from quorate.app.routes.labels import Route
from quorate.app.routes.readiness import probed_address
from quorate.app.routes.stored_logins import StoredLogins
from quorate.client.access.engine_tunnel import EngineTunnel, engine_tunnel
from quorate.client.access.find_nodes import named_node, running_nodes
from quorate.client.access.leader_calls import LeaderCalls
from quorate.client.request_table import RequestTable
from quorate.client.waiting import eager_polls
from quorate.cluster.verify.probe_image import PYTHON
from quorate.errors import QuorateError, Unknown

NO_RESPONSE = 599
"""Stands for a request that has timed out, or that the router has no route for."""
_REQUEST_SECONDS = 30
_RETRY_SECONDS = 15.0
_PROXY_PORT = 8080


class BrokenRedirect(int):
    """The status of a redirect that leads nowhere. It counts as a 4xx status does, and `fault` says why."""

    fault: str


def with_fault(status: int, fault: str) -> int:
    if not fault:
        return status
    redirect = BrokenRedirect(status)
    redirect.fault = fault
    return redirect


def is_success(status: int) -> bool:
    return status < HTTPStatus.BAD_REQUEST and not isinstance(status, BrokenRedirect)


def is_acceptable(route: Route, status: int, strict: Collection[str]) -> bool:
    if probed_address(route) in strict:
        return is_success(status)
    return status < HTTPStatus.INTERNAL_SERVER_ERROR


@dataclass
class InsideClient:
    """An HTTP client on a node that runs the proxy. It keeps its login until it is closed."""

    table: RequestTable
    leader: LeaderCalls
    _logins: ExitStack = field(default_factory=ExitStack)
    _proxy: tuple[EngineTunnel, int] | None = None
    _failures: int = 0

    @cached_property
    def site_logins(self) -> StoredLogins:
        return StoredLogins(self.table)

    def close(self) -> None:
        self._proxy = None
        self._logins.close()

    def statuses(
        self,
        routes: Sequence[Route],
        is_final: Callable[[Route, int], bool],
        seconds: float = _REQUEST_SECONDS,
    ) -> Mapping[Route, int]:
        """Request the routes until each status is final, for a limited time.

        Raises NoProxy if no node can send them.
        """
        if not routes:
            return {}
        requests = {route: self.site_logins.authorization(route) for route in routes}
        statuses: dict[Route, int] = {}
        problem = ""
        for _ in eager_polls(3.0, _RETRY_SECONDS):
            self.leader.keep_locks()
            if self._proxy is None:
                nodes, port = self._find_proxies()  # Its errors are not retried.
            try:
                if self._proxy is None:
                    self._proxy = (self._log_in(nodes), port)
                tunnel, port = self._proxy
                statuses = dict(zip(requests, _send(tunnel, port, requests, seconds), strict=True))
            except (QuorateError, ValueError) as error:
                problem = str(error)
                self._failures += 1
                self.close()
                continue
            if all(is_final(route, status) for route, status in statuses.items()):
                break
        if not statuses:
            raise NoProxy(problem)
        return statuses

    def _find_proxies(self) -> tuple[list[str], int]:
        """Return the nodes that run the proxy, and its port on them."""
        state = self.leader.ask(lambda engine: engine.stack(INGRESS_STACK))
        for proxy in state.services:
            if proxy.name != PROXY:
                continue
            ports = {
                port["TargetPort"]: port["PublishedPort"] for port in proxy.spec["EndpointSpec"]["Ports"]
            }
            if nodes := [state.hostnames.get(task.node, "") for task in state.serving_tasks(proxy)]:
                return nodes, ports[_PROXY_PORT]
        raise NoProxy("no node runs the proxy")

    def _log_in(self, nodes: Sequence[str]) -> EngineTunnel:
        """Prefer the leader, which needs no further login. After a failure, take the next node."""
        open_tunnel = self.leader.connection
        if isinstance(open_tunnel, EngineTunnel) and open_tunnel.node in nodes and not self._failures:
            return open_tunnel
        node = named_node(nodes[self._failures % len(nodes)], running_nodes(self.table))
        return self._logins.enter_context(engine_tunnel(self.table.session, node))


class NoProxy(Unknown):
    """No node could send the requests, which says nothing about the application."""


def _send(tunnel: EngineTunnel, port: int, routes: Mapping[Route, str], seconds: float) -> list[int]:
    """`routes` has each route's Authorization header, which must stay out of the command line."""
    program = Path(__file__).with_name("visit.py").read_text()
    command = shlex.join([*PYTHON, "-c", program, tunnel.running_node.address, str(port), str(seconds)])
    requests = {probed_address(route): authorization for route, authorization in routes.items()}
    results = json.loads(tunnel.run(command, json.dumps(requests).encode()))
    return [with_fault(*results.get(probed_address(route), (NO_RESPONSE, ""))) for route in routes]
