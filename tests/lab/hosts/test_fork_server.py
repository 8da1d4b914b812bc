"""Compares programs run by the fork server with the same programs started normally."""

from __future__ import annotations

import json
import signal
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from quorate_lab.hosts.fork_server import AGENTS, ForkServer
from quorate_lab.hosts.units import agent_environment

PROBE = """
import json, os, signal, sys, threading
from pathlib import Path
def links(folder):
    return {path.name: os.readlink(path) for path in sorted(Path(folder).iterdir()) if path.exists()}
print(json.dumps({
    "arguments": sys.argv, "path": sys.path, "name": __name__, "environment": dict(os.environ),
    "folder": os.getcwd(), "namespaces": links("/proc/self/ns"), "files": links("/proc/self/fd"),
    "shown line": Path("/proc/self/cmdline").read_text().rstrip(chr(0)).split(chr(0)),
    "shown environment": sorted(Path("/proc/self/environ").read_text().rstrip(chr(0)).split(chr(0))),
    "signals": [str(signal.getsignal(number)) for number in (signal.SIGINT, signal.SIGTERM, signal.SIGCHLD)],
    "threads": threading.active_count(), "user": os.getuid(), "leads no session": os.getsid(0) != os.getpid(),
}))
print("said", file=sys.stderr)
sys.exit(7)
"""


@pytest.fixture(scope="module")
def server() -> Iterator[ForkServer]:
    started = ForkServer.start(AGENTS)
    yield started
    started.close()


def test_a_preforked_lab_agent_sees_the_same_environment_as_a_normally_started_one(
    ground, server, tmp_path: Path
) -> None:
    host = ground.host(1)
    host.power_on()
    (host.disk / "opt/probe.py").write_text(PROBE)
    environment = {**agent_environment("http://aws"), "PYTHONPATH": "/opt"}

    def found(start: Any) -> dict[str, Any]:
        path = tmp_path / "output"
        with path.open("wb") as log:
            assert start(log).wait() == 7
        lines = path.read_text().splitlines()
        lines.remove("said")
        return json.loads(*lines)

    started = found(lambda log: host.start([sys.executable, "-m", "probe"], log, environment))
    forked = found(lambda log: host.fork(server, "probe", log, environment))

    assert forked == started


def test_a_preforked_lab_agent_exits_with_sigkill_if_killed_or_its_host_loses_power(
    ground, server, tmp_path: Path
) -> None:
    host = ground.host(1)
    host.power_on()
    (host.disk / "opt/sleeper.py").write_text("import time; print('awake', flush=True); time.sleep(100)")
    with (tmp_path / "output").open("wb") as log:
        first, other = (host.fork(server, "sleeper", log, {"PYTHONPATH": "/opt"}) for _ in range(2))
        host.signal(first, signal.SIGKILL)
        assert first.wait() == -9
        host.power_off()
        assert other.wait() == -9
