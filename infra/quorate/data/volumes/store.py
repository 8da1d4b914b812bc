"""A volume's store. Each operation is one run of `node_program`."""

from __future__ import annotations

import json
import posixpath
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from pathlib import Path

from quorate.data.comparison import Comparison, abridged
from quorate.data.stores import Context, LeftOut, Progress, Source, Write
from quorate.data.volumes import node_program
from quorate.data.volumes.places import Place
from quorate.data.volumes.uploads import first_directory, upload
from quorate.deploy.stack_specs import mounts_of
from quorate.errors import Failed
from quorate.suggestions import suggest
from quorate.swarm.data.record import Data, Storage
from quorate.swarm.data.servers import Program, holds_pgdata, servers_named
from quorate.swarm.state.paused_services import is_paused
from quorate.swarm.state.stacks import LABEL_STACK

_VERBS = {"copies": "list the copies of", "delete": "delete a copy of", "send": "read", "receive": "load"}


@dataclass(frozen=True, eq=False)
class VolumeStore:
    """One volume of plain files. See `Store` for the methods' contracts."""

    data: Data
    name: str
    _context: Context
    _place: Callable[[], Place]

    def export(self, write: Write, progress: Progress) -> None:
        """An exit status does not prove that the output has arrived, so the node also reports its size."""
        self._warn_of_servers()
        sent: list[int] = []
        received = 0

        def receive(chunk: bytes) -> None:
            nonlocal received
            received += len(chunk)
            write(chunk)
            progress(len(chunk))

        self._run("export", {}, stdout=receive, on_sent=sent.append)
        if sent != [received]:
            raise Failed(
                f"cannot export volume {self.data.name}: {received} bytes have arrived, but its node has not "
                "confirmed that size"
            )

    def _warn_of_servers(self) -> None:
        for user in self.data.users:
            spec = self._context.specs[user.service]
            program = Program.of_spec(spec)
            is_server = bool(servers_named(user.image)) and program.runs_server
            if user.writes and not is_paused(spec) and (is_server or holds_pgdata(user.path, program.pgdata)):
                warning = f"the files of {user.service} may be inconsistent unless the application is stopped"
                self._context.say(self.name, f"warning: {warning}")

    def left_out(self) -> list[LeftOut]:
        return []

    def check(self, source: Source | None) -> None:
        for service in self._context.services:
            is_user = any(mount.get("Source") == self.data.name for mount in mounts_of(service.spec))
            if is_user and service.labels.get(LABEL_STACK) != self._context.stack:
                raise Failed(
                    f"cannot replace volume {self.name}: {service.name} also mounts it, and does not stop "
                    f"with {self._context.stack}. Give each stack its own volume"
                )
        if isinstance(source, Path):
            first_directory(source)

    def load(self, copy: str, source: Source, progress: Progress) -> None:
        if isinstance(source, Path):
            arguments = {"copy": copy, "wrapper": self._wrapper(source)}
            self._run("load", arguments, stdin=upload(source, progress, self._note), path=source)
        else:
            assert isinstance(source, VolumeStore)
            self._copy(copy, source, progress)

    def compare(self, copy: str) -> Comparison:
        samples = json.loads(self._run("compare", {"copy": copy}))
        parts = [
            f"{verb} {abridged(names, total=total)}"
            for verb, (total, names) in zip(("removes", "adds"), samples, strict=True)
            if total
        ]
        return Comparison([f"files at the top: {'; '.join(parts)}"] if parts else [])

    def location(self, copy: str) -> str:
        return f".quorate-copies/{posixpath.basename(self._place().directory)}/{copy}"

    def sessions(self, copy: str) -> list[str]:
        return []

    def switch(self, incoming: str, kept: str) -> None:
        self._run("switch", {"incoming": incoming, "kept": kept})

    def copies(self) -> list[str]:
        return list(json.loads(self._run("copies", {})))

    def delete(self, copy: str) -> None:
        self._run("delete", {"copy": copy})

    def _wrapper(self, source: Path) -> str:
        """Return the archive's first directory or a parent, if it is named like the volume or mount point."""
        directory = Path(first_directory(source))
        names = {self.name, "_data", *(posixpath.basename(user.path) for user in self.data.users)}
        return next((str(path) for path in (directory, *directory.parents) if path.name in names), "")

    def _copy(self, copy: str, source: VolumeStore, progress: Progress) -> None:
        """The receiver runs while the sender waits for it. A sender's failure looks like a truncation."""
        arguments = {"copy": copy, "address": source._place().python.address()}
        self._place()  # Its task may take longer to start than the sender waits.
        invitation = bytearray()
        failures: list[Failed] = []

        def receive(output: bytes) -> None:
            invitation.extend(output)
            if invitation.endswith(b"\n"):
                try:
                    self._run("receive", arguments, stdin=[bytes(invitation)], progress=progress)
                except Failed as error:
                    failures.append(error)

        source._run("send", {}, stdout=receive)
        if failures:
            raise failures[0]

    def _run(
        self,
        action: str,
        arguments: dict[str, str],
        *,
        stdin: Iterable[bytes] = (),
        path: Path | None = None,
        stdout: Write | None = None,
        progress: Progress = lambda _: None,
        on_sent: Callable[[int], None] = lambda _: None,
    ) -> bytes:
        place = self._place()
        request = {
            "action": action,
            "directory": place.directory,
            "container": place.container,
            "on_efs": self.data.storage is Storage.SHARED,
            **arguments,
        }
        causes: list[str] = []

        def on_event(line: str) -> None:
            match _event(line):
                case {"bytes": int(count)}:
                    progress(count)
                case {"sent": int(size)}:
                    on_sent(size)
                case {"note": str(text)}:
                    self._note(text)
                case {"error": str(cause), "code": "changed-database"} if action == "export":
                    causes.append(f"{cause}, with `{self._context.application.command('stop')}`")
                case {"error": str(cause), "code": "full-disk"}:
                    causes.append(f"{cause}. Enlarge the disk, or delete a copy that {suggest('data')} lists")
                case {"error": str(cause), "code": "ended-task"}:
                    causes.append(f"{cause}. Check {suggest('ps')}, and try again")
                case {"error": str(cause)}:
                    causes.append(cause)

        program = Path(node_program.__file__).read_text()
        argv = ["-I", "-S", "-c", program, json.dumps(request)]
        if path:
            result = place.python.load(argv, stdin=stdin, path=path, on_error_line=on_event)
        else:
            result = place.python.run(argv, stdin=stdin, stdout=stdout, on_error_line=on_event)
        if result.status:
            cause = causes[0] if causes else result.reason
            raise Failed(f"cannot {_VERBS.get(action, action)} volume {self.data.name}: {cause}")
        return result.output

    def _note(self, text: str) -> None:
        self._context.say(self.name, text)


def _event(line: str) -> object:
    try:
        return json.loads(line)
    except ValueError:  # The line is from ssh, sudo or a tool.
        return None
