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
ENGINE_THREADS = {"systemd/system/docker.service.d/lab.conf": "[Service]\nEnvironment=GOMAXPROCS=4\n"}
"""A file under /run. With one thread, the engine and its gossip stall whenever it starts a program."""
ENGINE_FILES = {
    "systemd/system/docker.socket.d/lab.conf": f"[Socket]\nListenStream=0.0.0.0:{ENGINE_PORT}\n",
    **ENGINE_THREADS,
}
"""Files under /run that expose a VM's engine to the simulated VPC. Security groups keep other VMs out."""


@contextmanager
def engine_socket(fleet: Fleet, vm: Vm) -> Iterator[str]:
    """Yield the `docker -H` address of a VM's Docker Engine, which need not be running yet.

    The VM must boot with the files in `ENGINE_FILES`.
    """
    path = vm.qemu.folder / "docker.sock"
    # -t: the CLI half-closes the connection, and then waits for the command's output.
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
