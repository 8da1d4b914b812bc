"""Check each target at its group's interval. Source: "Health checks for your target groups"."""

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
    """The checks of all targets. Lives in an event loop whose thread is in the fabric's namespace."""

    def __init__(self, balancers: BalancerAccess, checked: Callable[[], None]) -> None:
        """`checked` is called in the loop whenever the cloud has got a result."""
        self._balancers = balancers
        self._checked = checked
        self._wanted: dict[_Target, tuple[NodePort, TargetView]] = {}
        self._tasks: dict[_Target, asyncio.Task[None]] = {}

    def follow(self, balancers: Iterable[BalancerView], lost_zones: Collection[str]) -> None:
        """Checks the targets that the nodes of these load balancers know from now on, and no others."""
        self._wanted = {}
        for balancer in balancers:
            nodes = [node for node in balancer.nodes if node.zone_id not in lost_zones] or balancer.nodes
            for listener in balancer.listeners:
                for target in (one for one in listener.targets if one.known):
                    node = next((one for one in nodes if one.zone_id == target.zone_id), nodes[0])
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
            following = clock() + port.listener.check.interval
            passed = await _passes(port, target)
            await asyncio.to_thread(self._balancers.record_check, *key, passed=passed)
            self._checked()
            await asyncio.sleep(following - clock())


async def _passes(port: NodePort, target: TargetView) -> bool:
    try:
        async with asyncio.timeout(port.listener.check.timeout):
            return await _ask(port, target)
    except (OSError, ValueError):
        return False


async def _ask(port: NodePort, target: TargetView) -> bool:
    """Makes one check. Raises OSError without an answer, ValueError for one that is not HTTP."""
    node, listener = port.node, port.listener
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
        return version.startswith(b"HTTP/1.") and _is_among(int(status), listener.check.codes)
    finally:
        writer.close()


def _is_among(status: int, codes: str) -> bool:
    """Says whether a status is one of `200,202` or `200-399`."""
    ranges = (part.split("-") for part in codes.split(","))
    return any(int(ends[0]) <= status <= int(ends[-1]) for ends in ranges)
