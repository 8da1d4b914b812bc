"""Fetch each node's usage history through the leader, because only managers can reach the samplers."""

from __future__ import annotations

import zlib
from collections.abc import Collection, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from urllib.parse import urlencode

from quorate.cluster.status.sampler_pages import LeaderShell, sampler_page
from quorate.contract.port_numbers import SAMPLES_PORT
from quorate.contract.usage_periods import (
    HISTORY_PATH,
    MAX_HISTORY_BYTES,
    PERIOD_SECONDS,
    UsagePeriod,
    read_period,
)
from quorate.errors import Unknown
from quorate.scaling.task_sizes import add_periods
from quorate.swarm.metrics.pages import PageAddress
from quorate.swarm.state.snapshot import Node

AT_ONCE = 16  # concurrent sessions on the shared SSH connection, one per node
NODE_SECONDS = 30
MAX_BYTES = 2 * MAX_HISTORY_BYTES  # allows for the file and the period that is not stored yet


@dataclass
class NodeHistories:
    """The usage periods of all nodes, by service name. `missing` maps node names to fetch errors."""

    periods: dict[str, list[UsagePeriod]] = field(default_factory=dict)
    missing: dict[str, str] = field(default_factory=dict)


def read_histories(
    shell: LeaderShell,
    nodes: Sequence[Node],
    hours: tuple[float, float],
    services: Collection[str] = (),
    port: int = SAMPLES_PORT,
) -> NodeHistories:
    """Return the usage periods between two Unix times for the given services, or for all.

    Raises Unknown if no node responds.
    """
    since, until = hours
    path = f"{HISTORY_PATH}?{urlencode({'since': int(since), 'service': sorted(services)}, doseq=True)}"

    def fetch(node: Node) -> bytes | str:
        return "the node is down" if node.down else _fetch(shell, PageAddress(node.address, port, path))

    found = NodeHistories()
    added: dict[tuple[str, int, float, float], UsagePeriod] = {}
    pool = ThreadPoolExecutor(AT_ONCE)
    try:
        for node, response in zip(nodes, pool.map(fetch, nodes), strict=True):
            if isinstance(response, str):
                found.missing[node.hostname_or_id] = response
                continue
            for period in filter(None, map(read_period, response.splitlines())):
                # A node's clock may be a little ahead.
                if since - PERIOD_SECONDS < period.start <= until + PERIOD_SECONDS:
                    key = period.service, period.start, period.cpu_limit, period.memory_limit
                    added[key] = add_periods(added[key], period) if key in added else period
    finally:
        pool.shutdown(wait=False, cancel_futures=True)
    if nodes and len(found.missing) == len(nodes):
        name, reason = next(iter(found.missing.items()))
        raise Unknown(
            f"no node returned its history on port {port} ({name}: {reason}). Check that the node image "
            "includes quorate-sampler, and run `pulumi up` to open the port"
        )
    for (service, *_), period in sorted(added.items()):
        found.periods.setdefault(service, []).append(period)
    return found


def _fetch(shell: LeaderShell, address: PageAddress) -> bytes | str:
    """Return a node's history lines, or an error message."""
    try:
        page = sampler_page(shell, address, NODE_SECONDS, MAX_BYTES)
        return page.trouble or zlib.decompressobj(wbits=31).decompress(page.body, MAX_BYTES)
    except (ValueError, zlib.error):
        return "invalid history response"
