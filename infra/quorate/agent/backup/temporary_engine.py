"""Run a second Docker Engine that cannot affect the node.

It has its own network, mount and PID namespaces. Without a network or an image it can neither reach the
swarm nor start a task. Its private /run and /etc/docker hide the node's containerd, plugins and systemd, so
it starts its own containerd.
"""

from __future__ import annotations

import json
import os
import signal
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from quorate.contract.backups import BackupError, BackupReason
from quorate.swarm.docker.local_socket import answers
from quorate.swarm.retry import Deadline

START_SECONDS = 180.0
ISOLATE = (
    *("setpriv", "--pdeathsig", "KILL"),
    *("unshare", "--net", "--mount", "--pid", "--mount-proc", "--fork", "--kill-child"),
)
START = """set -e
mount -n -t tmpfs tmpfs /run
mount -n -t tmpfs tmpfs /etc/docker
ip link set lo up
exec dockerd --config-file "$1"
"""
SETTINGS = {
    "storage-driver": "vfs",
    "bridge": "none",
    "iptables": False,
    "ip6tables": False,
    "ip-forward": False,
    "ip-masq": False,
    "exec-opts": ["native.cgroupdriver=cgroupfs"],
    "log-level": "error",
}


@contextmanager
def temporary_engine(directory: Path) -> Iterator[str]:
    """Start an engine with the data root `directory`/data, and yield its address. Raises BackupError."""
    address = f"unix://{directory}/docker.sock"
    config = directory / "daemon.json"
    log = directory / "log"
    config.write_text(json.dumps({**SETTINGS, "data-root": str(directory / "data"), "hosts": [address]}))
    # With `container` set, the engine leaves the node's AppArmor profiles alone.
    environment = {"PATH": os.environ.get("PATH", os.defpath), "container": "quorate"}
    with log.open("wb") as output:
        process = subprocess.Popen(
            [*ISOLATE, "sh", "-c", START, "sh", config],
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=output,
            env=environment,
        )
    try:
        deadline = Deadline(START_SECONDS)
        while not answers(address):
            if process.poll() is not None or deadline.passed:
                last = "".join(log.read_text(errors="replace").strip().splitlines()[-1:])
                raise BackupError(
                    BackupReason.VERIFICATION,
                    f"the temporary engine did not start: {last[-300:] or 'no error was logged'}",
                )
            time.sleep(0.1)
        yield address
    finally:
        _stop(process)


def _stop(process: subprocess.Popen[bytes]) -> None:
    """Kill the namespace's first process. `unshare` then exits after all processes in it have."""
    if process.poll() is None:
        with suppress(OSError, ValueError, subprocess.TimeoutExpired):
            os.kill(int(Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text()), signal.SIGKILL)
            process.wait(30)
    process.kill()
    process.wait()
