"""Copy a running manager's state to a gzipped tar file, and unpack it.

The engine writes a snapshot's record to the write-ahead log (WAL) before it writes the snapshot. A WAL that
is copied after the snapshots therefore always covers them. The opposite order can crash the restoring engine.
"""

from __future__ import annotations

import gzip
import hashlib
import os
import re
import shutil
import tarfile
import time
import zlib
from collections.abc import Iterator
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import IO

from quorate.contract.backups import BackupError, BackupReason, Manifest
from quorate.swarm.backup.wal import records

KEY = "certificates/swarm-node.key"
"""Its PEM headers contain the key that encrypts the snapshots and the WAL."""
ROOT_CERTIFICATE = "certificates/swarm-root-ca.crt"
CERTIFICATES = (ROOT_CERTIFICATE, "certificates/swarm-node.crt", KEY)
SNAPSHOTS = "raft/snap-v3-encrypted"
WAL = "raft/wal-v3-encrypted"
RAFT_FILE = re.compile(rf"{SNAPSHOTS}/[0-9a-f-]{{33}}\.snap|{WAL}/[0-9a-f-]{{33}}\.wal")
ATTEMPTS = 20
RETRY_SECONDS = 0.2
RESERVED_BYTES = 256 * 2**20
"""Space for each engine's next two WAL segments. An engine crashes if it cannot allocate one."""


def require_copyable(swarm: Path, target: Path, copies: int) -> None:
    """Raise BackupError if a copy would be unusable, or `copies` of them in `target` could fill the disk."""
    if b"ENCRYPTED" in (swarm / KEY).read_bytes():
        raise BackupError(
            BackupReason.AUTOLOCK,
            "autolock is enabled, so the swarm's state cannot be started unattended. "
            "Run `docker swarm update --autolock=false`",
        )
    needed = RESERVED_BYTES
    free = shutil.disk_usage(target).free
    for name in _raft_files(swarm):
        with suppress(FileNotFoundError):
            needed += copies * (swarm / name).stat().st_size
    if free < needed:
        raise BackupError(
            BackupReason.DISK,
            f"copying the swarm's state needs {needed >> 20} MiB in {target}, but {free >> 20} MiB are free. "
            "Free disk space on this manager",
        )


def write_archive(swarm: Path, archive: Path) -> None:
    """Archive the state in the engine's `swarm` directory. Raises BackupError or OSError."""
    for _ in range(ATTEMPTS):
        try:
            if _try_archive(swarm, archive):
                return
        except FileNotFoundError:
            pass  # The engine deleted a file after it was listed.
        time.sleep(RETRY_SECONDS)
    raise BackupError(
        BackupReason.STATE_CHANGING,
        f"the files in {swarm} were missing or replaced during {ATTEMPTS} attempts to copy them",
    )


def _try_archive(swarm: Path, archive: Path) -> bool:
    """Write the archive, and return whether it is consistent."""
    certificates = _certificates(swarm)
    names = _raft_files(swarm)
    with ExitStack() as stack:
        # Open files stay readable if the engine deletes them, so a later snapshot does not affect the copy.
        files = {name: stack.enter_context((swarm / name).open("rb")) for name in (*CERTIFICATES, *names)}
        segments = [name for name in names if name.startswith(WAL)]
        if not segments or _raft_files(swarm) != names:
            return False
        target = stack.enter_context(_create(archive))
        # The state is encrypted, so only the WAL's preallocated space compresses.
        tar = stack.enter_context(tarfile.open(fileobj=target, mode="w:gz", compresslevel=1))
        for name, file in files.items():
            member = tarfile.TarInfo(name)
            member.mode, member.size = 0o600, os.fstat(file.fileno()).st_size
            if name == segments[-1]:
                # Beyond the last record, the copy could read zeros and then records written meanwhile.
                member.size = max((end for _, end in records(file)), default=0)
            tar.addfile(member, file)
    return _certificates(swarm) == certificates


def _certificates(swarm: Path) -> list[bytes]:
    return [(swarm / name).read_bytes() for name in CERTIFICATES]


def _raft_files(swarm: Path) -> list[str]:
    names = (f"{part}/{file.name}" for part in (SNAPSHOTS, WAL) for file in sorted((swarm / part).iterdir()))
    return [name for name in names if RAFT_FILE.fullmatch(name)]


def _create(path: Path) -> IO[bytes]:
    return os.fdopen(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "wb")


def sha256_of(archive: Path) -> str:
    with archive.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def check_archive(archive: Path, manifest: Manifest) -> None:
    """Raise BackupError unless the archive matches its manifest and contains only a manager's state."""
    if (found := sha256_of(archive)) != manifest.sha256:
        raise _damaged(f"its SHA-256 is {found}, but the manifest of {manifest.id} has {manifest.sha256:.64}")
    _read(archive, None)


def extract_archive(archive: Path, swarm: Path) -> None:
    """Unpack into a `swarm` directory that has no state yet. Raises BackupError or OSError."""
    for directory in ("", "certificates", "raft", SNAPSHOTS, WAL):
        (swarm / directory).mkdir(mode=0o700, parents=True, exist_ok=True)
    _read(archive, swarm)


def _read(archive: Path, swarm: Path | None) -> None:
    try:
        with gzip.open(archive) as stream, tarfile.open(fileobj=stream, mode="r|") as tar:
            for name, content in _members(tar):
                if swarm is not None:
                    with _create(swarm / name) as file:
                        shutil.copyfileobj(content, file)
                        file.flush()
                        os.fsync(file.fileno())
    except (tarfile.TarError, gzip.BadGzipFile, EOFError, zlib.error) as error:
        raise _damaged(str(error)) from error


def _members(tar: tarfile.TarFile) -> Iterator[tuple[str, IO[bytes]]]:
    names = set()
    for member in tar:
        expected = member.isreg() and (member.name in CERTIFICATES or RAFT_FILE.fullmatch(member.name))
        if not expected or (content := tar.extractfile(member)) is None:
            raise _damaged(f"unexpected entry {member.name!r:.100}")
        names.add(member.name)
        yield member.name, content
    if not names.issuperset(CERTIFICATES) or not any(name.startswith(WAL) for name in names):
        raise _damaged("the certificates or the Raft log are missing")


def _damaged(problem: str) -> BackupError:
    return BackupError(BackupReason.DAMAGED, f"the archive is damaged: {problem}. Choose another backup")
