"""Run the load balancers' health checks on their targets. Source: "Health checks for your target groups"."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Collection, Iterable

from quorate_lab.balancing.node_connections import connect_from
from quorate_lab.balancing.proxy_header import WITHOUT_CLIENT
from quorate_lab.balancing.target_choice import NodePort
from quorate_lab.cloud.balancer_access import BalancerAccess
from quorate_lab.cloud.balancer_views import BalancerView, TargetView

_Target = tuple[str, str, int]
"""The ARN of a target group, and a target's instance and port."""


class HealthChecker:
    """Runs all load balancer health checks, in an event loop in the simulated VPC's network namespace."""

    def __init__(self, balancers: BalancerAccess, checked: Callable[[], None]) -> None:
        """Create a health checker that calls `checked` in the event loop after recording each result."""
        self._balancers = balancers
        self._checked = checked
        self._wanted: dict[_Target, tuple[NodePort, TargetView]] = {}
        self._tasks: dict[_Target, asyncio.Task[None]] = {}

    def follow(self, balancers: Iterable[BalancerView], lost_zones: Collection[str]) -> None:
        """Run health checks on the targets of these load balancers, and stop checking all other targets."""
        self._wanted = {}
        for balancer in balancers:
            nodes = [node for node in balancer.nodes if node.zone_id not in lost_zones] or balancer.nodes
            for listener in balancer.listeners:
                for target in (candidate for candidate in listener.targets if candidate.known):
                    node = next(
                        (candidate for candidate in nodes if candidate.zone_id == target.zone_id), nodes[0]
                    )
                    key = (listener.target_group, target.instance_id, target.port)
                    self._wanted[key] = NodePort(node, listener), target
        for key in self._tasks.keys() - self._wanted.keys():
            self._tasks.pop(key).cancel()
        for key in self._wanted.keys() - self._tasks.keys():
            self._tasks[key] = asyncio.create_task(self._watch(key))

    async def _watch(self, key: _Target) -> None:
        clock = asyncio.get_running_loop().time
        while True:
            port, target = self._wanted[key]
            next_check = clock() + port.listener.check.interval
            passed = await _passes(port, target)
            await asyncio.to_thread(self._balancers.record_check, *key, passed=passed)
            self._checked()
            await asyncio.sleep(next_check - clock())


async def _passes(port: NodePort, target: TargetView) -> bool:
    try:
        async with asyncio.timeout(port.listener.check.timeout):
            return await _probe(port, target)
    except (OSError, ValueError):
        return False


async def _probe(port: NodePort, target: TargetView) -> bool:
    """Run one health check. Raise OSError if the connection fails, or ValueError for invalid HTTP."""
    node = port.node
    listener = port.listener
    reader, writer = await connect_from(node, target.address, target.health_port)
    try:
        if listener.proxy_protocol:
            writer.write(WITHOUT_CLIENT)
        if listener.check.path is None:
            return True
        writer.write(
            f"GET {listener.check.path} HTTP/1.1\r\nHost: {node.private_address}:{listener.port}\r\n"
            "User-Agent: ELB-HealthChecker/2.0\r\nConnection: close\r\n\r\n".encode()
        )
        version, status, *_ = (await reader.readline()).split()
        return version.startswith(b"HTTP/1.") and _status_matches(int(status), listener.check.codes)
    finally:
        writer.close()


def _status_matches(status: int, codes: str) -> bool:
    """Return whether an HTTP status matches a code list such as `200,202` or `200-399`."""
    ranges = (part.split("-") for part in codes.split(","))
    return any(int(bounds[0]) <= status <= int(bounds[-1]) for bounds in ranges)
