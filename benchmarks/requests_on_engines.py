"""Measures how near two minutes of full load bring two real engines to the kernel's connection limits.

wrk runs on the manager and requests that node's proxy, because the lab's load balancer would be the
bottleneck. The only task runs on the worker. Every request therefore crosses the overlay network, and the
connections share as few addresses as possible. A failed request fails the benchmark.
"""

from __future__ import annotations

import os
import sys
import tempfile
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import redirect_stdout
from dataclasses import dataclass
from pathlib import Path
from unittest import mock

from tests.lab.app.two_nodes import TwoNodes
from tests.lab.example_stacks import wait_running
from tests.lab.https.stand_in_images import push_haproxy

from pairs import Figure
from quorate.app.routes.ingress_specs import ROUTER
from quorate_lab.hosts.namespaces import RUN_NETNS
from quorate_lab.lab import Lab
from wrk import run_wrk

SECONDS = 120
_SAMPLE_SECONDS = 10
_PAGE = "x" * 1000
_NGINX = f"""
daemon off;
pid /tmp/nginx.pid;
events {{ worker_connections 1000; }}
http {{
    access_log off;
    server {{ listen 8000; return 200 {_PAGE}; }}
}}
"""
_START = f"mkdir -p /var/lib/nginx; echo '{_NGINX}' >/tmp/nginx.conf; exec nginx -e stderr -c /tmp/nginx.conf"
_KERNEL_FILES = (
    "/proc/sys/net/ipv4/ip_local_port_range",
    "/proc/sys/net/ipv4/tcp_max_tw_buckets",
    "/proc/sys/net/netfilter/nf_conntrack_count",
    "/proc/sys/net/netfilter/nf_conntrack_max",
    "/proc/net/tcp",
)
_TIME_WAIT = "06"


@dataclass(frozen=True)
class _Usage:
    """The use of one resource in a network namespace. Each limit applies to every namespace separately."""

    resource: str
    unit: str
    used: int
    limit: int


def figures(seconds: int = SECONDS) -> Iterator[Figure]:
    with tempfile.TemporaryDirectory() as folder, TwoNodes.start(Path(folder)) as site:
        _serve(site)
        for method in ("GET", "POST"):
            yield from _full_load(site.ingress.lab, method, seconds)


def _serve(site: TwoNodes) -> None:
    engine = site.ingress.witness.manager()
    web = {
        "image": site.ingress.lab.image("web"),
        "command": ["sh", "-c", _START],
        "deploy": {
            "labels": {"quorate.port": "8000"},
            "placement": {"constraints": ["node.role==worker"]},
            "update_config": {"order": "start-first"},
        },
    }
    image = push_haproxy(engine, site.folder)
    with mock.patch.dict(os.environ, QUORATE_INGRESS_IMAGE=image), redirect_stdout(sys.stderr):
        assert site.release("shop", web=web) == {"converged"}
    wait_running(engine, ROUTER, 2)
    site.wait_healthy()


def _full_load(lab: Lab, method: str, seconds: int) -> Iterator[Figure]:
    (manager,) = (host for host in lab.hosts() if host.role == "manager")
    prefix = ["nsenter", f"--net={RUN_NETNS / lab.names.netns(manager.instance_id)}"]
    url = f"http://{manager.address}/"
    namespaces = list(_namespaces(lab))
    samples: list[_Usage] = []
    with ThreadPoolExecutor() as pool:
        load = pool.submit(
            run_wrk, prefix, url, seconds=seconds, headers=["Host: shop.example.com"], method=method
        )
        while not load.done():
            wait([load], _SAMPLE_SECONDS)
            for host, namespace in namespaces:
                samples += _usage(lab, host, namespace)
    print(f"{method} for {seconds} s, without a failure: {load.result()}", file=sys.stderr)
    for resource in dict.fromkeys(sample.resource for sample in samples):
        own = [sample for sample in samples if sample.resource == resource]
        peak = max(own, key=lambda sample: sample.used / sample.limit)
        yield Figure(
            f"Peak of {resource} under full {method} load / limit",
            (peak.used,),
            (peak.limit,),
            None,
            peak.unit,
        )
        assert peak.used < peak.limit, f"{resource} are exhausted"


def _namespaces(lab: Lab) -> Iterator[tuple[str, str]]:
    """Yield the host and the path of the network namespaces of all nodes, containers and overlay networks."""
    for host in lab.hosts():
        yield host.name, "/proc/self/ns/net"
        mounts = _output(lab, host.name, "findmnt", "--raw", "--types=nsfs", "--output=TARGET")
        paths = [path for path in mounts if path.startswith("/run/docker/netns/")]
        assert paths, mounts
        for path in paths:
            yield host.name, path


def _usage(lab: Lab, host: str, namespace: str) -> list[_Usage]:
    lines = _output(lab, host, "nsenter", f"--net={namespace}", "cat", *_KERNEL_FILES)
    port_range, time_wait_limit, tracked, tracked_limit, _heading, *sockets = lines
    first, last = map(int, port_range.split())
    ephemeral = range(first, last + 1)
    ports = set()
    waiting = 0
    for line in sockets:
        _number, local, _remote, state, _rest = line.split(maxsplit=4)
        ports.add(int(local.partition(":")[2], 16))
        waiting += state == _TIME_WAIT
    return [
        _Usage("ephemeral ports", "ports", sum(port in ephemeral for port in ports), len(ephemeral)),
        _Usage("TIME_WAIT sockets", "sockets", waiting, int(time_wait_limit)),
        _Usage("conntrack entries", "entries", int(tracked), int(tracked_limit)),
    ]


def _output(lab: Lab, host: str, *argv: str) -> list[str]:
    result = lab.exec(host, argv)
    assert result.returncode == 0, result.stderr
    return result.stdout.splitlines()
