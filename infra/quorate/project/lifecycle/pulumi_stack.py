"""Run the Pulumi CLI for one stack, and recover from a run on this machine that was killed.

Pulumi inherits a local lock, because it can outlive a killed command. The lock file holds the process ID of
a command that writes state, until it exits by itself. Without that evidence, a locked stack or a pending
operation may belong to an update that is running elsewhere, and is left alone.
"""

from __future__ import annotations

import fcntl
import hashlib
import json
import os
import re
import shlex
import signal
import socket
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any

from quorate.client.aws.delegated_credentials import pulumi_environment
from quorate.client.find_cluster import QUORATE
from quorate.client.programs import output_of
from quorate.client.stack_clusters import StackCluster, owned_clusters
from quorate.client.stack_state import CREATING, State
from quorate.contract.cluster_names import TAG_CLUSTER
from quorate.contract.cost_report import REPORT_VARIABLE
from quorate.contract.hook_times import DESTROY_PARALLELISM
from quorate.errors import Failed, Unknown
from quorate.project.lifecycle.preview import Preview, parse_preview
from quorate.pulumi_project import Stack

_LOCK_HOLDER = re.compile(r"created by .*@(\S+) \(pid (\d+)\)")
_CLOUD_CONFLICT = "Another update is currently in progress"
_WITHOUT_STATE_WRITES = ("preview", "install", "config")
_POLL_SECONDS = 3


@dataclass(frozen=True)
class StackState:
    """The output of `pulumi stack export`."""

    document: State
    exists: bool = True

    @property
    def resources(self) -> list[dict[str, Any]]:
        return list(self.document["deployment"].get("resources") or ())

    @property
    def pending_creates(self) -> list[dict[str, Any]]:
        pending = self.document["deployment"].get("pending_operations") or ()
        return [entry["resource"] for entry in pending if entry["type"] == CREATING]

    @property
    def entries(self) -> list[dict[str, Any]]:
        """The resources, and those that a killed update may have created."""
        return [*self.resources, *self.pending_creates]

    @property
    def clusters(self) -> list[StackCluster]:
        return owned_clusters(self.entries)

    @property
    def outputs(self) -> dict[str, Any]:
        return next((entry.get("outputs") or {} for entry in self.of_type("pulumi:pulumi:Stack")), {})

    @property
    def region(self) -> str:
        """The deployed region, or "". A first update that did not finish has no outputs."""
        providers = (entry for entry in self.of_type("pulumi:providers:aws") if "::default" in entry["urn"])
        regions = (entry.get("inputs", {}).get("region") for entry in providers)
        return str(self.outputs.get("region") or next(regions, None) or "")

    def cluster(self, expected: str) -> str:
        """Return the deployed cluster's name, or "". Of a program's several clusters, prefer `expected`."""
        if names := [cluster.name for cluster in self.clusters]:
            return expected if expected in names else names[0]
        if "cluster" in self.outputs:
            return str(self.outputs["cluster"])
        tags = (entry.get("inputs", {}).get("tags") for entry in self.entries)
        names = [found[TAG_CLUSTER] for found in tags if isinstance(found, dict) and TAG_CLUSTER in found]
        if not names and not self.outputs:
            names = [entry["inputs"].get("name", "") for entry in self.of_type("aws:dynamodb/table:Table")]
        return expected if expected in names else str(next(iter(names), ""))

    def of_type(self, name: str) -> list[dict[str, Any]]:
        return [entry for entry in self.entries if entry["type"] == name]


class PulumiStack:
    """A locked stack. `say` receives each command that changes something."""

    def __init__(
        self, root: Path, name: str, lock: IO[str], say: Callable[[str], None], stack: Stack | None = None
    ) -> None:
        self._selection = (stack.region, stack.profile) if stack else ()
        self._root = root
        self._name = name
        self._lock = lock
        self._say = say
        lock.seek(0)
        self._unfinished = lock.read().split()

    @property
    def was_interrupted(self) -> bool:
        return bool(self._unfinished)

    def backend(self) -> str:
        """Return the URL of the state backend. Raises Failed if the user has not chosen one."""
        return str(json.loads(self._read("whoami", "--json"))["url"])

    def state(self) -> StackState:
        backend = self.backend()  # Without a login, other Pulumi commands may choose a backend themselves.
        if self.was_interrupted and backend.startswith("file://"):
            # An empty metadata file from a killed write makes the intact state unreadable.
            folder = self._root / Path(backend.removeprefix("file://")).expanduser()
            for file in folder.glob(f".pulumi/stacks/*/{self._name.rpartition('/')[2]}.json*.attrs"):
                if not file.stat().st_size:
                    file.unlink()
        try:
            return StackState(json.loads(self._read("stack", "export", "--stack", self._name)))
        except Failed as error:
            if "no stack named" not in str(error):
                raise
        return StackState({"deployment": {}}, exists=False)

    def changes(self) -> list[str]:
        """Return a line for each resource that `pulumi up` would change."""
        return list(map(str, self.preview().changes))

    def preview(self, if_refused: Callable[[Preview], None] = lambda _: None) -> Preview:
        """Before a refusal is shown, `if_refused` gets what the program has reported until then."""
        # Without the second option, the deletion that ends an earlier replacement is not listed.
        argv = self._argv("preview", "--json", "--show-replacement-steps")
        with tempfile.TemporaryFile() as output:
            try:
                self._run(argv, output)
            except Failed:
                output.seek(0)
                with suppress(Unknown):
                    if_refused(parse_preview(output.read().decode(errors="replace")))
                self.run("preview")  # This shows the reason as text.
                raise
            output.seek(0)
            return parse_preview(output.read().decode(errors="replace"))

    def install(self) -> None:
        self._run(["pulumi", "install", "--non-interactive"])

    def run(self, *arguments: str, meanwhile: Callable[[], None] = lambda: None) -> None:
        """Run a Pulumi command, and call `meanwhile` every few seconds until it ends."""
        self._run(self._argv(*arguments), meanwhile=meanwhile)

    def apply(
        self, operation: str, meanwhile: Callable[[], None] = lambda: None, *, removed_clusters: int = 0
    ) -> None:
        """Run `pulumi up` or `pulumi destroy`, including the resources that a killed update has created."""
        self.adopt_pending()
        options = ["--parallel", str(DESTROY_PARALLELISM * removed_clusters)] if removed_clusters else []
        self.run(operation, "--yes", "--skip-preview", *options, meanwhile=meanwhile)
        self._lock.truncate(0)

    def adopt_pending(self) -> None:
        """Add the resources that a killed update of this machine has created to the state."""
        if not self.state().pending_creates:
            return
        if not self.was_interrupted:
            raise Failed(
                f"stack {self._name} has unfinished operations, so an update may be running elsewhere. "
                f"If not, run `pulumi cancel --stack {self._name}` and "
                f"`quorate stack adopt --yes --stack {self._name}` in {self._root}"
            )
        self._run(["quorate", "stack", "adopt", "--yes", "--stack", self._name])

    def _argv(self, *arguments: str) -> list[str]:
        return ["pulumi", *arguments, "--non-interactive", "--stack", self._name]

    def _read(self, *arguments: str) -> str:
        with pulumi_environment(*self._selection) as environment:
            return output_of(
                ["pulumi", *arguments, "--non-interactive", "--cwd", self._root], env=environment
            )

    def _run(
        self, argv: list[str], output: IO[bytes] | int = 2, meanwhile: Callable[[], None] = lambda: None
    ) -> None:
        code, errors = self._execute(argv, output, meanwhile)
        holders = _LOCK_HOLDER.findall(errors)
        if code and holders and self.was_interrupted and all(self._has_died(*holder) for holder in holders):
            self.run("cancel", "--yes")
            code, _ = self._execute(argv, output, meanwhile)
        if code and _CLOUD_CONFLICT in errors:
            raise Failed(
                f"Pulumi Cloud counts another update of stack {self._name} as running. If it was killed or "
                f"lost its connection, run `pulumi cancel --stack {self._name}` in {self._root}, and then "
                "this command again"
            )
        if code:
            raise Failed(
                f"`{shlex.join(argv)}` failed with exit code {code}. Correct the error above, and run this "
                "command again to continue"
            )

    def _has_died(self, host: str, pid: str) -> bool:
        try:
            with suppress(PermissionError):
                os.kill(int(pid), 0)
        except ProcessLookupError:
            return host == socket.gethostname()
        return host == socket.gethostname() and pid in self._unfinished  # a zombie

    def _execute(
        self, argv: list[str], output: IO[bytes] | int, meanwhile: Callable[[], None]
    ) -> tuple[int, str]:
        self._say(f"$ {shlex.join(argv)}")
        length = self._lock.seek(0, os.SEEK_END)
        errors = b""
        delegated = pulumi_environment(*self._selection, kept_in=Path(f"{self._lock.name}.profiles"))
        with delegated as environment, tempfile.TemporaryFile() as log:
            if argv[1] == "preview" and "--json" in argv:
                environment[REPORT_VARIABLE] = "1"
            # In its own session, Pulumi gets one interrupt. A second one would make it abandon resources.
            process = subprocess.Popen(
                [*QUORATE, *argv[1:]] if argv[0] == "quorate" else argv,
                cwd=self._root,
                env=environment,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=log,
                start_new_session=True,
                pass_fds=[self._lock.fileno()],
            )
            try:
                if argv[1] not in _WITHOUT_STATE_WRITES:
                    print(process.pid, file=self._lock, flush=True)
                while process.returncode is None:
                    try:
                        process.wait(_POLL_SECONDS)
                    except subprocess.TimeoutExpired:
                        meanwhile()
                    errors += (new := os.pread(log.fileno(), 1 << 20, len(errors)))
                    sys.stderr.write(new.decode(errors="replace"))
            except KeyboardInterrupt:
                process.send_signal(signal.SIGINT)
                self._say("Interrupted. Waiting for Pulumi to finish its current operations")
                with suppress(Failed):
                    if process.wait() >= 0 and not self.state().pending_creates:
                        self._lock.truncate(length)
                raise
        if process.returncode >= 0:  # It was not killed.
            self._lock.truncate(length)
        return process.returncode, errors.decode(errors="replace")


@contextmanager
def open_stack(
    root: Path, name: str, say: Callable[[str], None], stack: Stack | None = None
) -> Iterator[PulumiStack]:
    """Wait until no other `quorate up` or `quorate down` of this user uses the stack."""
    folder = Path(os.environ.get("XDG_STATE_HOME") or Path.home() / ".local/state") / "quorate"
    try:
        folder.mkdir(parents=True, exist_ok=True)
        lock = (folder / f"{hashlib.sha256(bytes(root / name)).hexdigest()[:16]}.lock").open("a+")
    except OSError as error:
        raise Failed(f"cannot write to {folder}: {error.strerror}. Set XDG_STATE_HOME") from error
    with lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            say(f"Waiting for an earlier command on stack {name}, which still holds {lock.name}")
            fcntl.flock(lock, fcntl.LOCK_EX)
        yield PulumiStack(root, name, lock, say, stack)
