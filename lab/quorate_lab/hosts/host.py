"""Manage one lab host's disk, Linux namespaces and power state.

The disk is a subdirectory of the lab and survives power loss. Namespaces exist only while the host is on. The
outermost process is `unshare`, whose only child is the host's PID 1. Killing that child kills every process
on the host, which simulates power loss.
"""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import sys
import threading
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from shlex import quote
from typing import IO, Any

from quorate.contract.zone_types import ZoneId
from quorate.errors import Failed
from quorate_lab.checkout import ROOT
from quorate_lab.hosts import engines, namespaces, node_programs
from quorate_lab.hosts.fabric import (
    ECR_HOST,
    NAME_SERVER_ADDRESS,
    REGISTRY_ADDRESS,
    Fabric,
    NetworkAttachment,
)
from quorate_lab.hosts.file_system import ENGINE_DIRECTORY, shared_folder
from quorate_lab.hosts.fork_server import ForkedProgram, ForkServer
from quorate_lab.hosts.names import LAB_VARIABLE, UNIX_PATH_LIMIT, Names, hostname
from quorate_lab.hosts.namespaces import RUN_NETNS

PRIVATE = ("/var/lib", "/opt", "/tmp")  # noqa: S108 - private to each host, on its disk


@dataclass(frozen=True)
class HostSpec:
    """The instance properties that a host needs: its network attachment, role and zone."""

    plug: NetworkAttachment
    role: str
    zone_id: ZoneId

    @property
    def instance_id(self) -> str:
        return self.plug.instance_id

    @property
    def name(self) -> str:
        return hostname(self.plug.address)


class Host:
    """A simulated EC2 instance: powers it on and off, and starts programs on it. `units.py` chooses them."""

    def __init__(self, names: Names, fabric: Fabric, spec: HostSpec) -> None:
        self.names = names
        self.fabric = fabric
        self.spec = spec
        self.folder = names.hosts / spec.instance_id
        self.disk = self.folder / "disk"
        self.run = self.folder / "run"
        self.log = self.folder / "log"
        self._outermost: subprocess.Popen[str] | None = None
        self._started: list[subprocess.Popen[bytes]] = []
        self._switch = threading.Lock()

    @property
    def netns(self) -> str:
        return self.names.netns(self.spec.instance_id)

    @property
    def is_on(self) -> bool:
        process = self._outermost
        return process is not None and process.poll() is None

    @property
    def pid(self) -> int:
        """The PID of the `unshare` process that holds the host's namespaces. Raises Failed if it is off."""
        process = self._outermost
        if process is None or process.poll() is not None:
            raise Failed(f"host {self.spec.name} is switched off")
        return process.pid

    @property
    def socket(self) -> str:
        """The path of the engine's socket, for programs outside the host.

        It is in the host's folder, or under /proc/PID/root if that path is too long for a Unix socket.
        """
        path = str(self.run / "docker.sock")
        return path if len(os.fsencode(path)) <= UNIX_PATH_LIMIT else f"/proc/{self.pid}/root/run/docker.sock"

    def write_etc(self, files: Mapping[str, str]) -> None:
        """Write files to the host's /etc directory. Keys are paths relative to it."""
        for path, text in files.items():
            target = self.disk / "etc" / path
            target.parent.mkdir(parents=True, exist_ok=True)
            target.write_text(text)

    def power_on(self) -> None:
        """Create the host's namespaces, network link and mounts. Programs can be started on return.

        Raises Failed if the host is already on.
        """
        with self._switch:
            if self.is_on:
                raise Failed(f"host {self.spec.name} is already on")
            self._make_folders()
            try:
                self.fabric.plug_in(self.spec.plug)
                self._outermost = self._start_first_process()
            except BaseException:
                self.fabric.unplug(self.spec.plug)
                raise

    def cut(self) -> None:
        """Take down the host's network link. Its processes keep running."""
        self.fabric.cut([self.spec.plug])

    def power_off(self) -> None:
        """Power off the host abruptly. Safe to call more than once.

        The network link goes down first, so that the engine's peers see no connection close.
        """
        self.cut()
        self.kill()
        with self._switch:
            self.fabric.unplug(self.spec.plug)

    def kill(self) -> None:
        """Kill every process on the host, and wait until all have exited."""
        process = self._outermost
        if process is None:
            return
        if process.poll() is None:
            # The host's PID 1 exits only after its whole PID namespace, and `unshare` exits after that.
            for pid in namespaces.children(process.pid) or [process.pid]:
                with suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)
            # nsenter(1) suspends itself when its child is stopped, and would then never reap it.
            for started in self._started:
                started.send_signal(signal.SIGCONT)
        process.wait()
        self._started.clear()

    def remove(self) -> None:
        """Power off the host and delete its disk. Its logs move to the lab's log directory."""
        self.power_off()
        keep_logs(self.names, self.spec.instance_id)
        shutil.rmtree(self.folder, ignore_errors=True)

    def start(
        self, argv: Sequence[str], log: IO[Any] | int, environment: Mapping[str, str] | None = None
    ) -> subprocess.Popen[bytes]:
        """Start a program on the host. The returned process is `nsenter`, which exits with the program."""
        process = subprocess.Popen(
            namespaces.enter(self.pid, argv),
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=log,
            env={**unit_environment(self.names, self.spec.name), **(environment or {})},
            start_new_session=True,
        )
        self._started = [other for other in self._started if other.poll() is None] + [process]
        return process

    def fork(
        self, server: ForkServer, module: str, log: IO[Any], environment: Mapping[str, str]
    ) -> ForkedProgram:
        """Run `python -m module` on the host, forked from a process that has preloaded its imports."""
        return server.run(
            module,
            log=log.fileno(),
            environment={**unit_environment(self.names, self.spec.name), **environment},
            pid=self.pid,
        )

    def stop(self, process: subprocess.Popen[bytes], number: signal.Signals = signal.SIGKILL) -> None:
        """Send a signal to a program running on the host, and wait for it to exit."""
        self.signal(process, number)
        process.wait()

    def signal(self, process: subprocess.Popen[bytes] | ForkedProgram, number: signal.Signals) -> None:
        """Send a signal to a program running on the host, without waiting for it."""
        for pid in namespaces.children(process.pid) or [process.pid]:
            with suppress(ProcessLookupError):
                os.kill(pid, number)

    def _make_folders(self) -> None:
        """Create any missing directories on the host's disk, and an empty /run, as on every boot."""
        shutil.rmtree(self.run, ignore_errors=True)
        for folder in ("etc/docker", "etc/quorate", "var/lib/docker", "opt", "tmp"):
            (self.disk / folder).mkdir(parents=True, exist_ok=True)
        (self.disk / "tmp").chmod(0o1777)
        self.run.mkdir(parents=True)
        self.names.block_devices(self.spec.instance_id).mkdir(exist_ok=True)
        self.log.mkdir(parents=True, exist_ok=True)
        # Without Docker Hub's names, every lookup of an image would wait for DNS.
        registries = f"{ECR_HOST} docker.io registry-1.docker.io"
        hosts = f"127.0.0.1 localhost {self.spec.name}\n{REGISTRY_ADDRESS} {registries}\n"
        self.write_etc(
            {
                "hostname": f"{self.spec.name}\n",
                "hosts": hosts,
                "resolv.conf": f"nameserver {NAME_SERVER_ADDRESS}\n",
            }
        )

    def _start_first_process(self) -> subprocess.Popen[str]:
        process = subprocess.Popen(
            [
                "nsenter",
                f"--net={RUN_NETNS / self.netns}",
                "unshare",
                *("--mount", "--uts", "--ipc", "--pid", "--fork", "--kill-child", "--mount-proc"),
                *("sh", "-c", first_process(self.folder, self.names.directory)),
            ],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            env=unit_environment(self.names, self.spec.name),
            start_new_session=True,
        )
        assert process.stdout is not None and process.stderr is not None
        with process.stdout, process.stderr:
            if process.stdout.readline() != "on\n":
                process.kill()
                process.wait()
                message = process.stderr.read().strip() or "it exited without output"
                raise Failed(f"host {self.spec.name} cannot be switched on: {message}")
        return process


def first_process(folder: Path, hidden: Path) -> str:
    """Return the script of a host's PID 1, which mounts the host's disk and then only reaps children.

    The machine's mounts under the host's private directories are unmounted, because they would otherwise stay
    busy. Paths there that the agent needs are bind-mounted back. The lab's directory is hidden, so that no
    host sees another's disk. Only durable volumes need the private /sys/block, so a host boots without it.
    Ignoring SIGCHLD makes the kernel reap orphans.
    """
    shown = _shown_folders()
    needed = [folder, *shown]
    shared = quote(str(shared_folder(hidden)))
    programs = quote(str(node_programs.DIRECTORY))
    return "\n".join(
        [
            "set -e",
            "mount --make-rprivate /",
            f"cd {quote(str(folder / 'disk'))}",
            'hostname "$(cat etc/hostname)"',
            # Parents go first. With systemd's shared mounts, /run/netns hides a copy of each mount in it.
            *(_drop(point) for point in sorted(_dropped_mounts(needed))),
            *(
                f"mkdir -p {quote(f'.{path}')}; mount --bind {quote(str(path))} {quote(f'.{path}')}"
                for path in shown
            ),
            'mount -t overlay overlay -o "lowerdir=$PWD/etc:/etc" /etc',
            "[ ! -d usr/local ] || "
            'mount -t overlay overlay -o "lowerdir=$PWD/usr/local:/usr/local" /usr/local',
            f"[ ! -d {programs} ] || "
            f"(cd {programs} && mount -t overlay overlay -o lowerdir=.:/usr/bin /usr/bin)",
            "mount -c --bind etc/docker /etc/docker",
            "mount -c --bind etc/quorate /etc/quorate",
            "mount -c --bind ../run /run",
            f"mkdir -p {ENGINE_DIRECTORY} {shared}; mount -c --bind {shared} {ENGINE_DIRECTORY}",
            "mount -c --bind ../block /sys/block || true",
            *(f"mount -c --rbind {path[1:]} {path}" for path in PRIVATE),
            f"cover={quote(str(hidden))}",
            '[ ! -d "$cover" ] || mount -t tmpfs -o size=4k,mode=0500 hidden "$cover"',
            "echo on",
            "cd /",
            "exec </dev/null >/dev/null 2>&1",
            "exec env --ignore-signal=CHLD sleep infinity",
        ]
    )


def _drop(point: str) -> str:
    """Return an unmount command that succeeds if the mount is already gone, such as another lab's."""
    unmount = f"umount -l {quote(point)}"
    return f"{unmount} 2>/dev/null || ! mountpoint -q {quote(point)} || {unmount}"


def _shown_folders() -> list[Path]:
    """Return the source and Python directories to mount into a host, whose own mounts would hide them."""
    needed = {ROOT, Path(sys.prefix).resolve(), Path(sys.base_prefix).resolve()}
    if engines.CACHE.exists():
        needed.add(engines.CACHE)
    return sorted(path for path in needed if any(path.is_relative_to(place) for place in PRIVATE))


def _dropped_mounts(needed: Sequence[Path]) -> list[str]:
    return [
        point
        for point in namespaces.mount_points()
        if any(Path(point).is_relative_to(place) and point != place for place in (*PRIVATE, "/run"))
        and not any(path.is_relative_to(point) for path in needed)
    ]


def keep_logs(names: Names, instance_id: str = "*") -> None:
    """Move the logs of one host, or of all hosts, to the lab's log directory."""
    for log in names.hosts.glob(f"{instance_id}/log"):
        destination = names.logs / log.parent.name
        shutil.rmtree(destination, ignore_errors=True)
        names.logs.mkdir(parents=True, exist_ok=True)
        log.rename(destination)


def unit_environment(names: Names, hostname: str) -> dict[str, str]:
    """Return the environment of a systemd unit on a node. Nothing is inherited from the operator."""
    return {
        "PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
        "HOME": "/root",
        "LANG": "C.UTF-8",
        "HOSTNAME": hostname,
        LAB_VARIABLE: names.lab_id,
    }
