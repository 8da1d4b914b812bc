"""Read the CPU, memory and out-of-memory kills of an application's services from the nodes' samplers."""

from __future__ import annotations

import math
import zlib
from collections import Counter
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial
from urllib.parse import urlencode

from quorate.cluster.status.sampler_pages import LeaderShell, sampler_page
from quorate.contract.port_numbers import SAMPLES_PORT
from quorate.contract.samples import METRICS_PATH, SERIES_CPU, SERIES_MEMORY
from quorate.contract.usage_periods import HISTORY_PATH, HISTORY_SECONDS, MAX_HISTORY_BYTES, read_period
from quorate.swarm.metrics.pages import FetchedPage, PageAddress
from quorate.swarm.metrics.prometheus import read_series
from quorate.swarm.state.services import ServiceTask
from quorate.swarm.state.snapshot import Node

_SESSIONS = 16
_REQUESTS_PER_NODE = 2
_SAMPLE_LIMIT = 2**60
_GZIP_WBITS = 31
_NODE_SECONDS = 3
_MAX_BYTES = 2 * MAX_HISTORY_BYTES


@dataclass(frozen=True)
class ServiceUsage:
    """The sums over a service's running tasks, and its kills of the last day. None means unknown."""

    cpu_cores: float | None = None
    memory_bytes: int | None = None
    oom_kills: int | None = None


def read_task_usage(
    shell: LeaderShell, nodes: Sequence[Node], tasks: Mapping[str, Sequence[ServiceTask]], now: float
) -> tuple[dict[str, ServiceUsage], dict[str, ServiceUsage], dict[str, str]]:
    """Return the usage by service name, the usage by task ID, and the errors by node name."""
    used = {task.node for own in tasks.values() for task in own}
    # Swarm forgets old tasks, so a small cluster's other nodes are queried too.
    is_small = len(nodes) * _REQUESTS_PER_NODE <= _SESSIONS
    queried = [node for node in nodes if node.ready and (is_small or node.id in used)]
    query = urlencode({"since": int(now - HISTORY_SECONDS), "service": sorted(tasks)}, doseq=True)
    with ThreadPoolExecutor(_SESSIONS) as pool:
        pages = pool.map(partial(_fetch, shell, METRICS_PATH), queried)
        histories = pool.map(partial(_fetch, shell, f"{HISTORY_PATH}?{query}"), queried)
        responses = list(zip(queried, pages, histories, strict=True))
    samples = dict[tuple[str, str, str], float]()
    kills = Counter[str]()
    errors = {}
    for node, page, history in responses:
        if trouble := page.trouble or history.trouble:
            errors[node.hostname_or_id] = trouble
        text = page.body.decode(errors="replace")
        for series, labels, value in read_series(text, {SERIES_CPU, SERIES_MEMORY}):
            if 0 <= value < _SAMPLE_LIMIT:
                samples[series, node.id, labels.get("task", "")] = value
        for line in history.body.splitlines():
            if period := read_period(line):
                kills[period.service] += int(period.oom_kills)

    def total(series: str, own: Sequence[ServiceTask]) -> float | None:
        keys = [(series, task.node, task.id) for task in own]
        if not keys or any(key not in samples for key in keys):
            return None
        return math.fsum(samples[key] for key in keys)

    def summed(own: Sequence[ServiceTask], oom_kills: int | None = None) -> ServiceUsage:
        memory = total(SERIES_MEMORY, own)
        return ServiceUsage(total(SERIES_CPU, own), None if memory is None else int(memory), oom_kills)

    usage = {}
    for service, own in tasks.items():
        # A node that has not responded may have had kills, so zero is not certain.
        count = None if errors and not kills[service] else kills[service]
        usage[service] = summed([task for task in own if task.state == "running" and task.stays], count)
    by_task = {task.id: summed([task]) for own in tasks.values() for task in own if task.alive}
    return usage, by_task, errors


def _fetch(shell: LeaderShell, path: str, node: Node) -> FetchedPage:
    try:
        page = sampler_page(shell, PageAddress(node.address, SAMPLES_PORT, path), _NODE_SECONDS, _MAX_BYTES)
        if page.trouble or path == METRICS_PATH:
            return page
        return FetchedPage(body=zlib.decompressobj(wbits=_GZIP_WBITS).decompress(page.body, _MAX_BYTES))
    except (ValueError, zlib.error):
        return FetchedPage(trouble="invalid response")
