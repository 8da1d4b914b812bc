"""Request routes from inside the cluster, through a node's proxy. DNS and firewalls play no part in that."""

from __future__ import annotations

import json
import shlex
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import ExitStack
from dataclasses import dataclass, field
from http import HTTPStatus

from quorate.errors import QuorateError, Unknown
from quorate.operations.app.routes.ingress_specs import INGRESS_STACK, PROXY
from quorate.operations.app.routes.labels import Route
from quorate.operations.app.routes.readiness import probed_address
from quorate.operations.cluster.access.engine_tunnel import EngineTunnel, engine_tunnel
from quorate.operations.cluster.access.find_nodes import named_node, running_nodes
from quorate.operations.cluster.request_table import RequestTable
from quorate.operations.cluster.verify.probe_image import PYTHON
from quorate.operations.deploy.leader_calls import LeaderCalls
from quorate.operations.waiting import eager_polls

NO_RESPONSE = 599
"""Stands for a request that has timed out, or that the router has no route for."""
_REQUEST_SECONDS = 30
_RETRY_SECONDS = 15.0
_PROXY_PORT = 8080
# A program for the node. It requests each HOST/PATH in a thread, and prints the statuses as a JSON list.
# It skips 1xx responses, and counts a status only if the response has the router's header.
_REQUESTS = rf"""
import socket, sys, threading
node, port, seconds, *addresses = sys.argv[1:]
statuses = dict.fromkeys(addresses, {NO_RESPONSE})
def request(address, connection):
    host, _, path = address.partition("/")
    headers = "User-Agent: quorate\r\nAccept: */*\r\nQuorate-Verify: 1\r\nConnection: close"
    connection.sendall(("GET /%s HTTP/1.1\r\nHost: %s\r\n%s\r\n\r\n" % (path, host, headers)).encode())
    for line in connection.makefile("rb"):
        if line.startswith(b"HTTP/"):
            status = int(line.split()[1])
        elif status >= 200 and line.lower().startswith(b"quorate-router:"):
            statuses[address] = status
        elif status >= 200 and not line.strip():
            return
connect = lambda: socket.create_connection((node, int(port)), float(seconds))
threads = [threading.Thread(target=request, args=(address, connect())) for address in statuses]
for thread in threads:
    thread.start()
for thread in threads:
    thread.join()
print([statuses[address] for address in addresses])
"""


def is_acceptable(route: Route, status: int, strict: Collection[str]) -> bool:
    is_strict = probed_address(route) in strict
    first_error = HTTPStatus.BAD_REQUEST if is_strict else HTTPStatus.INTERNAL_SERVER_ERROR
    return status < first_error


@dataclass
class InsideClient:
    """An HTTP client on a node that runs the proxy. It keeps its login until it is closed."""

    table: RequestTable
    leader: LeaderCalls
    _logins: ExitStack = field(default_factory=ExitStack)
    _proxy: tuple[EngineTunnel, int] | None = None
    _failures: int = 0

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
        statuses: dict[Route, int] = {}
        problem = ""
        for _ in eager_polls(3.0, _RETRY_SECONDS):
            self.leader.ask(lambda _: None)  # Any call renews the locks that the release holds.
            if self._proxy is None:
                nodes, port = self._find_proxies()  # Its errors are not retried.
            try:
                if self._proxy is None:
                    self._proxy = (self._log_in(nodes), port)
                tunnel, port = self._proxy
                statuses = dict(zip(routes, _send(tunnel, port, routes, seconds), strict=True))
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


def _send(tunnel: EngineTunnel, port: int, routes: Sequence[Route], seconds: float) -> list[int]:
    arguments = [tunnel.running_node.address, str(port), str(seconds), *map(probed_address, routes)]
    command = shlex.join([*PYTHON, "-", *arguments])
    output = tunnel.run(command, _REQUESTS.encode())
    return list(json.loads(output))
