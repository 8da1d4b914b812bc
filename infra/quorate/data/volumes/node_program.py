"""Archive, load, switch and delete a volume's directories. This file's text runs as root on a node.

The node's agent may be older, so it imports only the standard library. Its one argument is a JSON request.
It writes progress, notes and its error to standard error, as lines of JSON.

    PARENT/LIVE                                    the directory that tasks mount
    PARENT/.quorate-copies/LIVE/COPY               a complete copy
    PARENT/.quorate-copies/LIVE/.partial-RANDOM    being loaded or deleted
    PARENT/.quorate-copies/LIVE/.switch@...        being exchanged with the live directory

An archive travels in gzip format. A sender writes the gzip trailer only after tar has succeeded.
"""

from __future__ import annotations

import ctypes
import gzip
import hmac
import json
import os
import re
import secrets
import select
import signal
import socket
import stat
import subprocess
import sys
import tempfile
import threading
import time
import zlib
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import IO, NoReturn

CHUNK_BYTES = 2**18
_COPIES = Path(".quorate-copies")
_PARTIAL = ".partial-"
_SWITCH = ".switch@"
_END_OF_ARCHIVE = bytes(1024)
_GZIP_FORMAT = 16 + zlib.MAX_WBITS
_MAX_RESERVE_BYTES = 2 * 2**30
_CONNECT_SECONDS = 60.0
_SILENT_SECONDS = 900.0
_SAMPLED_NAMES = 5
_AT_FDCWD = -100
_RENAME_EXCHANGE = 2
_CHANGED = re.compile(
    r"file changed as we read it|File removed before we read it|File shrank by"
    r"|Cannot (stat|open|readlink): (Stale file handle|No such file)"  # Another NFS client has removed it.
)
_HARMLESS = re.compile(r"socket ignored|Exiting with failure status|Removing leading")
_SQLITE_HEADER = b"SQLite format 3\0"


class VolumeError(Exception):
    """The message is a cause, for the user. For a `code`, the command adds a remedy that names its target."""

    code = ""


class _ChangedDatabaseError(VolumeError):
    code = "changed-database"


class _FullDiskError(VolumeError):
    code = "full-disk"


class _EndedTaskError(VolumeError):
    code = "ended-task"


def pack(directory: Path, note: Callable[[str], None], *options: str) -> Iterator[bytes]:
    """Yield a directory as a tar archive, with GNU or BSD tar.

    Raises VolumeError if a file is unreadable, or if a SQLite database has changed meanwhile.
    """
    began_ns = time.time_ns()
    command = ["tar", "-cf", "-", "--numeric-owner", *options, "."]
    # Without the last variable, macOS adds a `._` file for each file with attributes.
    environment = {"PATH": os.environ.get("PATH", os.defpath), "LC_ALL": "C", "COPYFILE_DISABLE": "1"}
    with tempfile.TemporaryFile() as errors:
        with subprocess.Popen(
            command, cwd=directory, env=environment, stdout=subprocess.PIPE, stderr=errors
        ) as tar:
            assert tar.stdout
            while chunk := tar.stdout.read(CHUNK_BYTES):
                yield chunk
        changed = ""
        for line in _complaints(errors) if tar.returncode else ():
            if not _CHANGED.search(line) or line.startswith(".: Cannot"):
                raise VolumeError(f"tar reports {line}")
            changed = changed or line
    if tar.returncode < 0 or (tar.returncode and not changed):
        raise VolumeError(f"tar ended with status {tar.returncode}")
    if database := next(_changed_databases(directory, began_ns), None):
        raise _ChangedDatabaseError(
            f"the SQLite database {str(database.relative_to(directory))!r} changed while it was read, so its "
            "copy may be corrupt. Stop its writers first"
        )
    if changed:
        note(
            f"warning: files changed while they were read, and may be incomplete ({changed:.500}). "
            "For an exact copy, stop their writers first"
        )


def _changed_databases(directory: Path, since_ns: int) -> Iterator[Path]:
    """tar checks each file alone, but a database and its journal must be from the same moment."""
    for parent, _, names in os.walk(directory):
        for name in names:
            with suppress(OSError):  # The application may have removed the file.
                status = Path(parent, name).lstat()
                # A reader creates an empty journal.
                if status.st_ctime_ns > since_ns and status.st_size:
                    database = Path(parent, name.removesuffix("-wal").removesuffix("-journal"))
                    if _is_sqlite(database):
                        yield database


def _is_sqlite(path: Path) -> bool:
    if not stat.S_ISREG(path.lstat().st_mode):
        return False
    with os.fdopen(os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb") as file:
        return file.read(len(_SQLITE_HEADER)) == _SQLITE_HEADER


def compressed(chunks: Iterable[bytes], level: int = zlib.Z_DEFAULT_COMPRESSION) -> Iterator[bytes]:
    compressor = zlib.compressobj(level, wbits=_GZIP_FORMAT)
    yield from filter(None, map(compressor.compress, chunks))
    yield compressor.flush()


@dataclass(frozen=True)
class _Volume:
    """Paths are relative to the working directory, which keeps their file system mounted.

    On EFS, that directory is in a task's mount namespace, so no path can be made absolute.
    """

    live: Path
    on_efs: bool
    container: int
    """The ID of a process of the volume's writer, or 0."""

    @property
    def _copies(self) -> Path:
        return _COPIES / self.live

    def copies(self) -> None:
        names = [path.name for path in self._copies.glob("[!.]*")]
        names += map(_copy_name, self._copies.glob(f"{_SWITCH}*"))
        sys.stdout.write(json.dumps(sorted(names)))

    def compare(self, copy: str) -> None:
        """Print the names at the top that only the live directory has, and those that only the copy has."""
        live = _names_in(self.live)
        loaded = _names_in(self._copies / copy)
        sys.stdout.write(json.dumps([_sample(live - loaded), _sample(loaded - live)]))

    def export(self) -> None:
        size = 0
        for chunk in compressed(self._pack()):
            sys.stdout.buffer.write(chunk)
            size += len(chunk)
        _report(sent=size)

    def send(self) -> None:
        """Serve the archive once, to the client that knows the token. Print the port and the token first."""
        token = secrets.token_hex()
        with socket.create_server(("", 0)) as server:
            server.settimeout(_CONNECT_SECONDS)
            sys.stdout.write(f"{server.getsockname()[1]} {token}\n")
            sys.stdout.flush()
            connection, _ = server.accept()
        connection.settimeout(_SILENT_SECONDS)
        # A receiver that hangs up reports its own cause.
        with suppress(ConnectionError), connection, connection.makefile("rb") as reader:
            if not hmac.compare_digest(reader.read(len(token)), token.encode()):
                raise VolumeError("another client connected to the transfer's port")
            # The network between nodes is faster than compression.
            for chunk in compressed(self._pack(), zlib.Z_NO_COMPRESSION):
                connection.sendall(chunk)

    def receive(self, copy: str, address: str) -> None:
        """Load from `send`, whose output is on standard input."""
        port, token = sys.stdin.read().split()
        with socket.create_connection((address, int(port)), _CONNECT_SECONDS) as connection:
            connection.settimeout(_SILENT_SECONDS)
            connection.sendall(token.encode())
            with connection.makefile("rb") as stream:
                self._load(copy, stream, wrapper="")

    def load(self, copy: str, wrapper: str) -> None:
        """Load from standard input. `wrapper` is a directory of the archive that may stand for the volume."""
        self._load(copy, sys.stdin.buffer, wrapper)

    def switch(self, incoming: str, kept: str) -> None:
        new = self._copies / incoming
        old = self._copies / kept
        for interrupted in list(self._copies.glob(f"{_SWITCH}*")):
            interrupted.rename(self._copies / _copy_name(interrupted))
        found = {path for path in (self.live, new, old) if path.exists()}
        if found == {self.live, new} and self.on_efs:
            self.live.rename(old)  # NFS cannot exchange two directories.
            new.rename(self.live)
        elif found == {old, new}:
            new.rename(self.live)
        elif found == {self.live, new}:
            self._exchange(new, old)
        elif found != {self.live, old}:
            names = ", ".join(sorted(path.name for path in found)) or "nothing"
            raise VolumeError(f"expected the directories {self.live} and {incoming}, but found {names}")
        _flush_directory(self._copies)
        _flush_directory(self.live.parent)

    def delete(self, copy: str) -> None:
        for path in [*self._copies.glob(f"{_PARTIAL}*"), self._copies / copy]:
            self._remove(path)

    def _exchange(self, incoming: Path, kept: Path) -> None:
        """The live directory always exists, because the plugin does not mount a durable volume without it."""
        name = f"{_SWITCH}{incoming.stat().st_ino}@{incoming.name}@{kept.name}"
        directory = incoming.rename(self._copies / name)
        rename = ctypes.CDLL(None, use_errno=True).renameat2
        if rename(_AT_FDCWD, bytes(directory), _AT_FDCWD, bytes(self.live), _RENAME_EXCHANGE):
            raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
        directory.rename(kept)

    def _pack(self) -> Iterator[bytes]:
        return pack(self.live, _note, "--sparse", "--blocking-factor=512")

    def _load(self, copy: str, stream: IO[bytes], wrapper: str) -> None:
        user = _user_of(self.container)
        _COPIES.mkdir(mode=0o700, exist_ok=True)
        self._copies.mkdir(exist_ok=True)
        if (self._copies / copy).exists():
            raise VolumeError(f"it already has a copy named {copy}")
        for abandoned in list(self._copies.glob(f"{_PARTIAL}*")):
            self._remove(abandoned)
        partial = self._partial_path()
        partial.mkdir(mode=0o700)
        try:
            self._unpack(stream, partial)
            root = self._without_wrapper(partial, Path(wrapper))
            _report_missing_files(root)
            self._give_to_application(root, user)
            subprocess.run(["sync", "--file-system", root], check=True)
            root.rename(self._copies / copy)
            _flush_directory(self._copies)
        finally:
            self._remove(partial)

    def _unpack(self, stream: IO[bytes], directory: Path) -> None:
        """In an empty directory, GNU tar writes through no `..`, absolute name or link that leads outside."""
        command = ["tar", "-xf", "-", "--numeric-owner", "--same-permissions", "--delay-directory-restore"]
        command += ["--ignore-zeros", "--blocking-factor=512", "--warning=none"]
        end = b""
        with tempfile.TemporaryFile() as errors, gzip.open(stream) as archive:
            tar = subprocess.Popen(command, cwd=directory, stdin=subprocess.PIPE, stderr=errors)
            assert tar.stdin
            try:
                for chunk in _with_progress(iter(lambda: archive.read(CHUNK_BYTES), b"")):
                    self._require_space()
                    tar.stdin.write(chunk)
                    end = (end + chunk)[-len(_END_OF_ARCHIVE) :]
            except (EOFError, zlib.error, gzip.BadGzipFile) as error:
                raise VolumeError(f"the archive is truncated or damaged ({error})") from error
            except BrokenPipeError as error:
                raise VolumeError(f"tar reports {next(_complaints(errors), error)}") from error
            finally:
                with suppress(BrokenPipeError):
                    tar.stdin.close()
                tar.wait()
            if end != _END_OF_ARCHIVE:  # tar accepts an archive that is cut between two files.
                raise VolumeError("the archive is truncated: it has no end-of-archive marker")
            if tar.returncode:
                raise VolumeError(f"tar reports {next(_complaints(errors), f'status {tar.returncode}')}")

    def _require_space(self) -> None:
        if self.on_efs:
            return  # It has no limit, and each question is a request.
        disk = os.statvfs(".")
        reserve = min(disk.f_blocks * disk.f_frsize // 10, _MAX_RESERVE_BYTES)
        if disk.f_bavail * disk.f_frsize < reserve:
            raise _FullDiskError(f"not enough space: {reserve >> 20} MiB of its disk must stay free")
        if disk.f_favail < disk.f_files // 20:
            raise _FullDiskError("too many files: 5% of its disk's inodes must stay free")

    def _without_wrapper(self, root: Path, wrapper: Path) -> Path:
        """`tar -cf uploads.tar uploads` archives the directory itself, instead of its contents."""
        if (self.live / wrapper).exists():
            return root
        directory = root
        for name in wrapper.parts:
            names = {path.name for path in directory.iterdir()} - {f"._{name}"}
            if names != {name} or (directory / name).is_symlink():
                return root
            directory /= name
        _note(f"the archive has only the directory {wrapper}, whose contents become the volume")
        return directory

    def _give_to_application(self, root: Path, user: tuple[int, int] | None) -> None:
        """Change only what differs, because each change is a request to EFS."""
        live = self.live.stat()
        owner = user or self._likely_owner(root)
        for path, status in _walk(root):
            if stat.S_ISCHR(status.st_mode) or stat.S_ISBLK(status.st_mode):
                raise VolumeError(f"{path.relative_to(root)} is a device. Leave it out of the archive")
            mode = status.st_mode
            if owner and status.st_uid != owner[0]:
                os.lchown(path, *owner)
                mode = (mode | stat.S_IRUSR | stat.S_IWUSR) & ~stat.S_ISUID
            if stat.S_ISDIR(mode):
                # On EFS, the directories of a new volume are also open to all of its services' users.
                mode |= 0o777 if self.on_efs else stat.S_IRWXU
            if mode != status.st_mode and not stat.S_ISLNK(mode):
                path.chmod(stat.S_IMODE(mode))
        if live.st_uid:
            os.chown(root, live.st_uid, live.st_gid)
        elif owner:
            os.chown(root, *owner)
        root.chmod(stat.S_IMODE(live.st_mode))

    def _likely_owner(self, root: Path) -> tuple[int, int] | None:
        """Find the user that a service drops its root privileges to. None keeps the archive's owners."""
        owner = self.live.stat()
        with os.scandir(self.live) as entries:
            while not owner.st_uid and (entry := next(entries, None)):
                with suppress(FileNotFoundError):  # The application is running.
                    owner = entry.stat(follow_symlinks=False)
        if not owner.st_uid or any(status.st_uid == owner.st_uid for _, status in _walk(root)):
            return None
        return owner.st_uid, owner.st_gid

    def _remove(self, directory: Path) -> None:
        """The rename ensures that nothing takes a half-deleted directory for a complete one."""
        with suppress(FileNotFoundError):
            renamed = directory.rename(self._partial_path())
            subprocess.run(["rm", "-rf", "--one-file-system", renamed], check=True)

    def _partial_path(self) -> Path:
        return self._copies / f"{_PARTIAL}{secrets.token_hex(8)}"


def _copy_name(directory: Path) -> str:
    """Return the copy in the directory of an interrupted exchange. The inode shows if that took place."""
    _, inode, incoming, kept = directory.name.split("@")
    return incoming if directory.stat().st_ino == int(inode) else kept


def _names_in(directory: Path) -> set[str]:
    with os.scandir(directory) as entries:
        return {f"{entry.name}/" if entry.is_dir(follow_symlinks=False) else entry.name for entry in entries}


def _sample(names: set[str]) -> tuple[int, list[str]]:
    """A directory can have millions of files."""
    first = sorted(names)[:_SAMPLED_NAMES]
    return len(names), [os.fsencode(name).decode(errors="replace") for name in first]


def _walk(root: Path) -> Iterator[tuple[Path, os.stat_result]]:
    pending = [root]
    while pending:
        with os.scandir(pending.pop()) as entries:
            for entry in entries:
                yield Path(entry), entry.stat(follow_symlinks=False)
                if entry.is_dir(follow_symlinks=False):
                    pending.append(Path(entry))


def _report_missing_files(root: Path) -> None:
    """A link's files have arrived only if it leads to something inside the directory."""
    has_files = False
    broken = None
    for path, status in _walk(root):
        has_files = has_files or stat.S_ISREG(status.st_mode)
        if stat.S_ISLNK(status.st_mode) and not broken:
            target = Path(os.path.normpath(path.parent / path.readlink()))
            if not (target.is_relative_to(root) and path.exists()):
                broken = path.relative_to(root)
    if not has_files:
        _note("warning: the source has no files. Symbolic links are not followed")
    elif broken:
        _note(
            f"warning: the source lacks the targets of symbolic links, such as {str(broken)!r}. "
            "If the application needs them in the volume, import an archive from `tar -h`"
        )


def _user_of(process: int) -> tuple[int, int] | None:
    """Return the user and group of a process, unless it runs as root."""
    if not process:
        return None
    status = Path(f"/proc/{process}/status").read_bytes()
    user, group = map(int, re.findall(rb"^[UG]id:\s+(\d+)", status, re.MULTILINE))
    return (user, group) if user else None


def _flush_directory(directory: Path) -> None:
    descriptor = os.open(directory, os.O_RDONLY)
    os.fsync(descriptor)
    os.close(descriptor)


def _complaints(errors: IO[bytes]) -> Iterator[str]:
    errors.seek(0)
    lines = (line.decode(errors="replace").strip().removeprefix("tar: ") for line in errors)
    return (line for line in lines if not _HARMLESS.search(line))


def _with_progress(chunks: Iterable[bytes]) -> Iterator[bytes]:
    """A report fails once the client is gone, which also ends a transfer between nodes."""
    unreported = 0
    reported_at = time.monotonic()
    for chunk in chunks:
        yield chunk
        unreported += len(chunk)
        if time.monotonic() - reported_at > 1:
            _report(bytes=unreported)
            unreported = 0
            reported_at = time.monotonic()
    _report(bytes=unreported)


def _note(text: str) -> None:
    _report(note=text)


def _report(**event: object) -> None:
    sys.stderr.write(json.dumps(event) + "\n")


def _end_with(process: int) -> None:
    """End when a container does. Its successor cannot mount a durable volume that is still open here."""
    handle = os.pidfd_open(process)
    main_thread = threading.get_ident()

    def fail(*_: object) -> NoReturn:
        raise _EndedTaskError("the task that mounts it has ended")

    def watch() -> None:
        select.select([handle], [], [])
        signal.pthread_kill(main_thread, signal.SIGUSR1)

    signal.signal(signal.SIGUSR1, fail)
    threading.Thread(target=watch, daemon=True).start()


def _main(action: str, directory: str, container: int, *, on_efs: bool, **arguments: str) -> int:
    try:
        if container:
            _end_with(container)
        os.chdir(Path(directory).parent)
        getattr(_Volume(Path(Path(directory).name), on_efs, container), action)(**arguments)
    except (VolumeError, OSError, subprocess.CalledProcessError) as error:
        _report(error=str(error)[:1000], code=error.code if isinstance(error, VolumeError) else "")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(_main(**json.loads(sys.argv[1])))
