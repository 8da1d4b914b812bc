"""The part of `volume import` that runs through the operator's logins.

File contents pass only through SSH. No container carries them, so they reach no log.
"""

from __future__ import annotations

import json
import math
import os
import shlex
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import partial
from typing import IO

from quorate.client.access.engine_tunnel import EngineTunnel, engine_tunnel
from quorate.client.access.find_nodes import named_node, running_nodes
from quorate.client.access.ssh import require_ssh
from quorate.client.waiting import polls
from quorate.cluster.volumes.client import PROGRESS_SECONDS, VolumeClient
from quorate.contract.volume_requests import COPY_STEP, REMOVE_STEP, VolumeOperation, VolumeRequest
from quorate.errors import Failed, Unknown
from quorate.plurals import counted
from quorate.suggestions import suggest
from quorate.swarm.volume_copy import digest_command, pack_command, receive_command

MIN_DEFAULT_GIB = 10
OVERHEAD = 1.15  # ext4's journal, inode tables and reserved blocks
UNUSED_SECONDS = 60.0  # Swarm removes the containers of stopped tasks in the background
_STREAM_BYTES_PER_SECOND = 700_000  # Session Manager pauses after each KiB, on any instance type
_MIB = 2**20
_GIB = 2**30
_MAX_ERROR_LENGTH = 300
_CHUNK_BYTES = 2**16
_RECEIVER_BUSY = "another import is writing"  # The receiver of an interrupted run has not ended yet.
_STOPPED = frozenset({"created", "exited", "dead"})
_CONTAINER = '{{.Names}} {{.State}} {{.Label "com.docker.swarm.task.id"}}'


@dataclass(frozen=True)
class _Container:
    name: str
    state: str
    task: str = ""


@dataclass(frozen=True)
class _LocalVolume:
    login: EngineTunnel
    name: str

    def exists(self) -> bool:
        return self.name in self._docker("volume", "ls", "--quiet", "--filter=driver=local").split()

    def directory(self) -> str:
        if not self.exists():
            raise Failed(
                f"{self.login.node} has no local volume {self.name}. Check {suggest('cluster volume list')}"
            )
        (volume,) = json.loads(self._docker("volume", "inspect", self.name))
        if "device" in (volume.get("Options") or {}):
            raise Failed(f"volume {self.name} only points to other storage, so there is nothing to import")
        return str(volume["Mountpoint"])

    def size(self) -> int:
        # du also fails if a running task deletes a file.
        command = f"{_as_root(['du', '-sk', self.directory()])} 2>&1 | tail -n 1"
        output = self.login.run(command, b"").decode(errors="replace")
        kibibytes = output.partition("\t")[0]
        if not kibibytes.isdecimal():
            raise Unknown(f"cannot measure {self.name} on {self.login.node}: {output.strip():.200}")
        return int(kibibytes) * 1024

    def kept_copies(self) -> list[str]:
        """Return the copies that `quorate data` has kept. Docker deletes them with the volume."""
        copies = f"{self.directory()}/../.quorate-copies/_data"
        command = _as_root(["sh", "-c", 'if [ -d "$0" ]; then ls -A "$0"; fi', copies])
        names = self.login.run(command, b"").decode(errors="replace").split()
        return [name for name in names if not name.startswith(".partial-")]

    def containers(self) -> list[_Container]:
        listed = self._docker("ps", "--all", f"--filter=volume={self.name}", f"--format={_CONTAINER}")
        return [_Container(*line.split()[:3]) for line in listed.splitlines()]

    def await_unused(self) -> None:
        for _ in polls(1.0, UNUSED_SECONDS):
            running = [container for container in self.containers() if container.state not in _STOPPED]
            if not running:
                return
        raise Failed(f"container {running[0].name} on {self.login.node} is using {self.name}. Stop it")

    def remove(self) -> None:
        for elapsed in polls(1.0):
            try:
                for container in self.containers():
                    if container.task and container.state in _STOPPED:
                        self._docker("rm", container.name)
                if self.exists():
                    self._docker("volume", "rm", self.name)
            except Unknown:
                if elapsed >= UNUSED_SECONDS or self.login.lost:
                    raise
            else:
                return

    def _docker(self, *arguments: str) -> str:
        return self.login.run(shlex.join(["docker", *arguments]), b"").decode(errors="replace")


def measure(client: VolumeClient, request: VolumeRequest) -> int:
    """Return the local volume's size in bytes. Raises Failed if it cannot be imported."""
    with _login(client, request.node) as login:
        volume = _LocalVolume(login, request.name)
        size = volume.size()
        other = next((container.name for container in volume.containers() if not container.task), "")
        if other:
            raise Failed(f"container {other} on {login.node} has {request.name} mounted. Remove that first")
        if copies := volume.kept_copies():
            raise Failed(
                f"the import would delete the kept copies of {request.name}: {', '.join(copies)}. First run "
                f"{suggest('data delete COPY')} for each"
            )
    if request.is_streamed:
        with _login(client, request.target) as target:  # A denied login must not cost the service a stop.
            target.run(_as_root(["true"]), b"")
    return size


def describe_stream(used_bytes: int) -> str:
    """Describe how long a streamed import keeps its service stopped."""
    return (
        f"the copy takes about {_approximately(used_bytes / _STREAM_BYTES_PER_SECOND)}, or less if the data "
        f"compresses, because Session Manager carries {_STREAM_BYTES_PER_SECOND / 10**6} MB/s. The service "
        "is stopped meanwhile, and this machine must stay connected"
    )


def _approximately(seconds: float) -> str:
    minutes = max(1, math.ceil(seconds / 60))
    return counted(minutes, "minute") if minutes < 120 else counted(round(minutes / 60), "hour")


@dataclass
class _Progress:
    """Reports a stream's progress at intervals. `total` is an estimate, because tar adds headers."""

    report: Callable[[str], None]
    total: int
    clock: Callable[[], float] = time.monotonic

    def __post_init__(self) -> None:
        self._started = self._reported = self.clock()

    def __call__(self, sent: int) -> None:
        now = self.clock()
        if now - self._reported < PROGRESS_SECONDS:
            return
        self._reported = now
        total = max(self.total, sent)
        elapsed = now - self._started
        left = _approximately(elapsed * (total - sent) / sent)
        self.report(f"sent {sent / _MIB:,.0f} of {total / _MIB:,.0f} MiB; about {left} left")


def choose_size(used_bytes: int, given: int | None) -> int:
    """Return the new volume's size in GiB."""
    needed = math.ceil(used_bytes * OVERHEAD / _GIB)
    if given is not None and given < needed:
        raise Failed(
            f"--size {given} is too small for {used_bytes / _GIB:.1f} GiB of data. Pass at least {needed}"
        )
    return given or max(MIN_DEFAULT_GIB, math.ceil(2 * used_bytes / _GIB))


@dataclass
class ImportSteps:
    """The operator's steps of an import. Call it with each state; it performs each step once."""

    client: VolumeClient
    _done: str = ""

    def __call__(self, operation: VolumeOperation) -> None:
        request = operation.request
        if operation.step == self._done or request.cancel:
            return
        if operation.step == COPY_STEP and request.is_streamed:
            self._copy(request)
        elif operation.step == REMOVE_STEP:
            self._remove(request)
        self._done = operation.step

    def _copy(self, request: VolumeRequest) -> None:
        try:
            stream(self.client, request)
        except (Failed, Unknown) as error:
            # An earlier run may have completed the copy, or the leader may have given up.
            operation = self.client.registry().operation
            if operation and operation.request.id == request.id and operation.step == COPY_STEP:
                self.client.amend(request, cancel=True)
                cancelled = self.client.wait(request)
                self.client.acknowledge(cancelled.request)
                raise Failed(
                    f"{error}. The import was cancelled, and the local volume is unchanged"
                ) from error

    def _remove(self, request: VolumeRequest) -> None:
        try:
            remove_local(self.client, request)
        except (Failed, Unknown) as error:
            raise Failed(
                f"the data is imported, but the local volume cannot be removed: {error}. Repeat the command, "
                f"or start the service with {suggest('cluster volume cancel')}"
            ) from error
        self.client.amend(request, local_removed=True)


def remove_local(client: VolumeClient, request: VolumeRequest) -> None:
    with _login(client, request.node) as login:
        _LocalVolume(login, request.name).remove()


def stream(client: VolumeClient, request: VolumeRequest) -> None:
    """Pipe the local volume to the target node, which verifies it against the original's digest."""
    with _login(client, request.node) as source:
        volume = _LocalVolume(source, request.name)
        directory = volume.directory()
        volume.await_unused()
        size = volume.size()
        digest = source.run(_as_root(digest_command(directory)), b"").decode().strip()
        with _login(client, request.target) as target:
            client.report(request.name, f"streaming from {source.node} to {target.node}")
            pack = pack_command(directory)
            receive = receive_command(request.name, digest)
            for _ in polls(2.0, UNUSED_SECONDS):
                progress = _Progress(partial(client.report, request.name), size)
                error = _pipe(source.argv(_as_root(pack)), target.argv(_as_root(receive)), progress)
                if _RECEIVER_BUSY not in error:
                    break
    if error:
        raise Failed(error)


def _pipe(
    sender: Sequence[str], receiver: Sequence[str], progress: Callable[[int], None] = lambda _: None
) -> str:
    """Return why the copy failed, or an empty string. The receiver's digest covers the sender's errors."""
    with (
        tempfile.TemporaryFile() as send_errors,
        tempfile.TemporaryFile() as receive_errors,
        subprocess.Popen(
            sender, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=send_errors
        ) as send,
        subprocess.Popen(
            receiver, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=receive_errors
        ) as receive,
    ):
        assert send.stdout is not None and receive.stdin is not None
        try:
            _forward(send.stdout, receive.stdin, progress)
            code = receive.wait()
        finally:
            send.terminate()
            receive.terminate()
        if code == 0:
            return ""
        errors = (_last_line(receive_errors), _last_line(send_errors))
        message = "; ".join(error for error in errors if error)
        return message or f"the copy ended with exit code {code}"


def _forward(source: IO[bytes], target: IO[bytes], progress: Callable[[int], None]) -> None:
    """Copy until either side ends, and close the target. `progress` receives the bytes sent so far."""
    sent = 0
    with suppress(BrokenPipeError), target:
        while chunk := os.read(source.fileno(), _CHUNK_BYTES):
            target.write(chunk)
            target.flush()
            sent += len(chunk)
            progress(sent)


def _last_line(file: IO[bytes]) -> str:
    file.seek(0)
    text = file.read().decode(errors="replace").strip()
    last_line = text.rpartition("\n")[2]
    return last_line[:_MAX_ERROR_LENGTH]


def _as_root(argv: Sequence[str]) -> str:
    return shlex.join(["sudo", "-n", *argv])


@contextmanager
def _login(client: VolumeClient, instance: str) -> Iterator[EngineTunnel]:
    require_ssh()
    nodes = running_nodes(client.table)
    if instance not in {node.instance for node in nodes}:
        raise Unknown(f"{instance} is not running")
    with engine_tunnel(client.table.session, named_node(instance, nodes)) as login:
        yield login
