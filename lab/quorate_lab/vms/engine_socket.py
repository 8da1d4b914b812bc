"""Expose a VM's Docker Engine on a local Unix socket.

This avoids running the Docker CLI in the VM, where it takes seconds to start without KVM.
"""

from __future__ import annotations

import os
import signal
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager

from quorate_lab.hosts.names import LAB_VARIABLE
from quorate_lab.vms.fleet import Fleet, Vm

ENGINE_PORT = 2375
ENGINE_FILES = {
    "systemd/system/docker.socket.d/lab.conf": f"[Socket]\nListenStream=0.0.0.0:{ENGINE_PORT}\n",
    # With one thread the engine stands still, its gossip too, for as long as a program takes to start.
    "systemd/system/docker.service.d/lab.conf": "[Service]\nEnvironment=GOMAXPROCS=4\n",
}
"""Files below /run by which a VM's engine answers the fabric. No security group lets another VM in."""


@contextmanager
def engine_socket(fleet: Fleet, vm: Vm) -> Iterator[str]:
    """Yields the address for `docker -H` of a VM that has booted with `ENGINE_FILES`, or will."""
    path = vm.qemu.folder / "docker.sock"
    # -t: the CLI closes its half of a connection first, and then waits for the output of a command.
    relay = ["socat", "-t", "3600", f"UNIX-LISTEN:{path},fork", f"TCP:{vm.plug.address}:{ENGINE_PORT}"]
    with subprocess.Popen(
        fleet.fabric.inside_argv(relay),
        stdin=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
        env={"PATH": os.environ["PATH"], LAB_VARIABLE: fleet.names.lab_id},
        start_new_session=True,
    ) as process:
        try:
            yield f"unix://{path}"
        finally:
            os.killpg(process.pid, signal.SIGKILL)
