"""Compares pgbench through the database relay, on HAProxy 3.0, with a direct connection.

Everything runs on loopback in one network namespace, with TLS and without fsync. No network or disk delay
hides the relay's own cost.
"""

from __future__ import annotations

import os
import re
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from tests.lab.https.stand_in_images import haproxy_rootfs
from tests.lab.router.haproxy_pair import HaproxyPair, haproxy_pair
from tests.lab.waiting import eventually

from pairs import Figure
from quorate.app import database
from quorate_lab.databases.server import Server, ServerFolder

SECONDS = 5
RUNS = 3
_RELAY = "127.0.1.1"
_SERVER = "127.0.2.1"
_USER = "bench"
_PASSWORD = "a-password-for-the-benchmark"
_WORKLOADS = {
    "reads, 1 client": ("--select-only", "--client=1"),
    "reads, 8 clients": ("--select-only", "--client=8"),
    "TPC-B, 8 clients": ("--client=8",),
}


def figures(seconds: int = SECONDS, runs: int = RUNS) -> Iterator[Figure]:
    with tempfile.TemporaryDirectory() as directory:
        folder = Path(directory)
        (folder / "root").mkdir()
        with (
            haproxy_pair(haproxy_rootfs(folder), folder / "root") as host,
            _postgres(folder / "servers", host.namespace),
            _relay(host),
        ):
            eventually(lambda: _pgbench(host, _RELAY, "--initialize", "--scale=8"), 30)
            for name, workload in _WORKLOADS.items():
                options = (*workload, f"--time={seconds}")
                pairs = [(_rate(host, _RELAY, *options), _rate(host, _SERVER, *options)) for _ in range(runs)]
                relayed, direct = zip(*pairs, strict=True)
                yield Figure(f"`pgbench` through the relay / directly: {name}", relayed, direct, None, "tps")


@contextmanager
def _postgres(directory: Path, namespace: str) -> Iterator[None]:
    folder = ServerFolder(directory, lab_id=namespace)
    server = Server(folder, folder.path / "data", namespace)
    server.initialize(_USER)
    try:
        sizes = {"shared_buffers": "256MB", "max_wal_size": "1GB"}
        server.start({"listen_addresses": _SERVER, "log_min_messages": "fatal", **sizes})
        server.sql(f"ALTER ROLE {_USER} PASSWORD '{_PASSWORD}'")
        yield
    finally:
        server.kill()


@contextmanager
def _relay(host: HaproxyPair) -> Iterator[None]:
    """Run the packaged configuration. It binds one address here, because the server has the same port."""
    config = Path(database.__file__).with_name("relay.cfg").read_text()
    (host.root / "relay.cfg").write_text(config.replace("bind :", f"bind {_RELAY}:"))
    (host.root / "etc/resolv.conf").write_text("nameserver 127.0.0.11\n")
    enter = ["ip", "netns", "exec", host.namespace, "chroot", host.root]
    command = [*enter, "/usr/local/sbin/haproxy", "-db", "-f", "/relay.cfg"]
    with subprocess.Popen(command, env={**os.environ, "DATABASE_HOST": _SERVER}) as process:
        try:
            yield
        finally:
            process.terminate()


def _rate(host: HaproxyPair, address: str, *options: str) -> float:
    (rate,) = re.findall(r"^tps = ([0-9.]+)", _pgbench(host, address, *options).stdout, re.MULTILINE)
    return float(rate)


def _pgbench(host: HaproxyPair, address: str, *options: str) -> subprocess.CompletedProcess[str]:
    login = {"PGHOST": address, "PGUSER": _USER, "PGPASSWORD": _PASSWORD, "PGSSLMODE": "require"}
    command = ["ip", "netns", "exec", host.namespace, "pgbench", *options, "postgres"]
    result = subprocess.run(command, env={**os.environ, **login}, capture_output=True, text=True, check=False)
    assert result.returncode == 0, result.stderr
    return result
