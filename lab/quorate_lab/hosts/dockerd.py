"""Configure a host's Docker Engine and storage, and restart the engine if it hangs or exits."""

from __future__ import annotations

import json
import re
import resource
import signal
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

from quorate.errors import Failed
from quorate.resources import resource_path
from quorate.swarm.docker.local_socket import answers
from quorate_lab.hosts.fabric import ECR_HOST, REGISTRY_ADDRESS
from quorate_lab.hosts.file_system import ENGINE_DIRECTORY
from quorate_lab.hosts.host import Host
from quorate_lab.hosts.subprocesses import attempt

IMAGE_SETTINGS = resource_path("images/packer/rootfs/engine/etc/docker/daemon.json")
"""The node image's daemon.json (dockerd reference, "Daemon configuration file")."""
IMAGE_UNIT = resource_path("images/packer/rootfs/engine/etc/systemd/system/docker.service.d/10-quorate.conf")
"""The node image's drop-in for docker.service."""
REGISTRY_PORT = 5000
PATIENCE = 20.0
"""Seconds after which an unresponsive engine counts as hung.

A healthy engine responds within one second, and dockerd waits up to fifteen for containerd.
"""
MEMBER_PATIENCE = 60.0
"""`PATIENCE` for a swarm member. Without quorum, it waits 20 s for a leader before it responds."""
SHUTDOWN_SECONDS = 20.0
"""The timeout for an engine's graceful shutdown. Its containers get ten seconds of it."""
ENVIRONMENT = {"GOGC": "800"}
"""Makes Go collect garbage less often.

With the default of 100, a new engine and its short-lived subprocesses spend a quarter of their time on
garbage collection.
"""
RESTART_SECONDS = 0.5
"""The delay before restarting an engine that has exited."""


def engine_settings(cgroup: str, storage_driver: str) -> str:
    """Return a host's daemon.json: the node image's settings, adapted to run in namespaces."""
    settings = json.loads(IMAGE_SETTINGS.read_text())
    # If the lab itself runs in a container, an engine cannot raise the open file limit.
    files = settings["default-ulimits"]["nofile"]
    _soft, machine_limit = resource.getrlimit(resource.RLIMIT_NOFILE)
    for kind in ("Soft", "Hard"):
        files[kind] = min(files[kind], machine_limit)
    settings |= {
        # The lab directory's filesystem may not support overlays.
        "storage-driver": storage_driver,
        # A host has no systemd to manage cgroups. `down` finds them under the lab's own cgroup.
        "exec-opts": ["native.cgroupdriver=cgroupfs"],
        "cgroup-parent": cgroup,
        # The lab's registry and ECR use plain HTTP.
        "insecure-registries": [f"{REGISTRY_ADDRESS}:{REGISTRY_PORT}", ECR_HOST],
        # Hosts cannot reach Docker Hub.
        "registry-mirrors": [f"http://{REGISTRY_ADDRESS}:{REGISTRY_PORT}"],
    }
    return json.dumps(settings, indent=2)


def unit_variables(disk: Path) -> dict[str, str]:
    """Return the environment variables that the node image's Docker systemd unit sets for this host.

    The unit sets them directly, or from files on the host's disk.
    """
    unit = IMAGE_UNIT.read_text()
    lines = re.findall(r"^Environment=(.+)$", unit, re.MULTILINE)
    for name in re.findall(r"^EnvironmentFile=-/(.+)$", unit, re.MULTILINE):
        if (disk / name).exists():
            lines += (disk / name).read_text().splitlines()
    return dict(line.split("=", 1) for line in lines)


def storage_driver(folder: Path) -> str:
    """Return `overlay2` if the folder's filesystem can be an overlay's upper layer, otherwise `vfs`."""
    folder.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=folder, prefix="probe-") as probe:
        for name in ("lower", "upper", "work", "merged"):
            (Path(probe) / name).mkdir()
        script = (
            'cd "$1" && mount -t overlay overlay -o lowerdir=lower,upperdir=upper,workdir=work merged && '
            "mkdir merged/a && umount merged"
        )
        works = attempt(["unshare", "--mount", "--propagation", "private", "sh", "-c", script, "sh", probe])
    return "overlay2" if works else "vfs"


class Dockerd:
    """Keeps dockerd running on a host until the host is powered off.

    `up` is set from the engine's first response until it exits. `starts` counts how often it was started.
    """

    def __init__(
        self,
        host: Host,
        *,
        command: tuple[str, ...] = ("dockerd",),
        patience: float = PATIENCE,
        say: Callable[[str], None] = lambda _: None,
    ) -> None:
        self.host = host
        self.command = command
        self.patience = patience
        self.say = say
        self.up = threading.Event()
        self.starts = 0
        self._process: subprocess.Popen[bytes] | None = None

    def run(self, off: threading.Event) -> None:
        """Run the Docker Engine and restart it as needed, until the `off` event is set or power is lost."""
        while not off.is_set() and self.host.is_on:
            self.starts += 1
            with (self.host.log / "engine.log").open("ab") as log:
                try:
                    argv = [
                        "env",
                        f"--chdir={ENGINE_DIRECTORY}",
                        *self.command,
                        "-H",
                        "unix:///run/docker.sock",
                    ]
                    process = self.host.start(argv, log, ENVIRONMENT | unit_variables(self.host.disk))
                except Failed:
                    return
            self._process = process
            self._watch(process, off)
            self.up.clear()
            off.wait(RESTART_SECONDS)

    def shut_down(self) -> None:
        """Send the engine SIGTERM, and wait up to `SHUTDOWN_SECONDS` for it to exit.

        The caller must set `off` first, or the engine is restarted.
        """
        process = self._process
        if process is not None and process.poll() is None:
            self.host.signal(process, signal.SIGTERM)
            with suppress(subprocess.TimeoutExpired):
                process.wait(SHUTDOWN_SECONDS)

    def _watch(self, process: subprocess.Popen[bytes], off: threading.Event) -> None:
        if self._wait_until_responsive(process, off):
            self.up.set()
            code = process.wait()
        elif process.poll() is None and self.host.is_on and not off.is_set():
            waited = self._startup_timeout()
            self.say(f"{self.host.spec.name}: the engine did not respond within {waited:.0f} s; restarting")
            self.host.stop(process)
            return
        else:
            code = process.wait()
        if not off.is_set() and self.host.is_on:
            self.say(f"{self.host.spec.name}: the engine exited with code {code}; restarting")

    def _startup_timeout(self) -> float:
        member = (self.host.disk / "var/lib/docker/swarm/docker-state.json").exists()
        return max(self.patience, MEMBER_PATIENCE) if member else self.patience

    def _wait_until_responsive(self, process: subprocess.Popen[bytes], off: threading.Event) -> bool:
        deadline = time.monotonic() + self._startup_timeout()
        while time.monotonic() < deadline and process.poll() is None and not off.is_set():
            try:
                if answers(f"unix://{self.host.socket}"):
                    return True
            except Failed:
                return False
            off.wait(0.05)
        return False
