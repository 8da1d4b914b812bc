"""Paths of build directories and output files."""

from __future__ import annotations

import contextlib
import errno
import fcntl
import hashlib
import shutil
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

from quorate.errors import Failed, QuorateError, Refused
from quorate.resources import source_checkout

NEEDED_BYTES = 6 * 2**30
AMI_BYTES = 2**29
"""An AMI build stores only the bundle, the SSM agent and logs on this machine."""
FULL_BYTES = 8 * 2**20
"""Below this much free space, a failure is attributed to a full disk. Not all programs report that."""


def digest(path: Path) -> str:
    """Return the file's SHA-256 in hexadecimal."""
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


@dataclass(frozen=True)
class BuildPaths:
    """The build directories. A build writes only under `top`."""

    top: Path = field(default_factory=lambda: (source_checkout() or Path.cwd()) / ".images")

    @property
    def base(self) -> Path:
        return self.top / "base"

    @property
    def work(self) -> Path:
        return self.top / "work"

    def disk(self, role: str) -> NodeDisk:
        return NodeDisk(self.top / role)

    @contextlib.contextmanager
    def one_build(self, needed: int = NEEDED_BYTES) -> Iterator[None]:
        """Take the build lock, check free space, and remove files that a killed build left in `work`."""
        try:
            self.top.mkdir(parents=True, exist_ok=True)
            lock = (self.top / "lock").open("w")
        except OSError as error:
            raise Failed(
                f"cannot write to {self.top}: {error.strerror}. Choose another --directory"
            ) from error
        with lock:
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError as error:
                raise Failed(f"another build is running in {self.top}. Wait for it to finish") from error
            shutil.rmtree(self.work, ignore_errors=True)
            self.require_room(needed)
            self.work.mkdir()
            try:
                yield
            except (OSError, QuorateError) as error:
                if full := self._full(error, needed):
                    raise full from error
                raise
            finally:
                shutil.rmtree(self.work, ignore_errors=True)

    def _full(self, error: Exception, needed: int) -> Failed | None:
        """Return an out-of-space error if the disk is full, otherwise None."""
        free = shutil.disk_usage(self.top).free
        if free >= FULL_BYTES and getattr(error, "errno", None) != errno.ENOSPC:
            return None
        return Failed(
            f"{self.top} ran out of space during the build: {free / 2**20:.0f} MiB are free. The partial "
            f"build was removed. Free up space ({needed / 2**30:.1f} GiB required), or build elsewhere with "
            f"--directory ({error})"
        )

    def require_room(self, needed: int = NEEDED_BYTES) -> None:
        """Raise Refused if there is not enough free space for a build."""
        free = shutil.disk_usage(self.top).free
        if free < needed:
            raise Refused(
                f"a build in {self.top}",
                f"requires {needed / 2**30:.1f} GiB, but only {free / 2**30:.1f} GiB are free",
                "the build would fail when the disk fills up",
                "Free up space, or build elsewhere with --directory",
            )


@dataclass(frozen=True)
class DiskFolder:
    """A directory with a disk and the kernel and initrd that boot it.

    A build creates it atomically by renaming a temporary directory.
    """

    folder: Path

    @property
    def kernel(self) -> Path:
        return self.folder / "vmlinuz"

    @property
    def initrd(self) -> Path:
        return self.folder / "initrd"


class BaseDisk(DiskFolder):
    """The disk that local builds start from."""

    @property
    def image(self) -> Path:
        return self.folder / "base.qcow2"

    @property
    def key(self) -> Path:
        """The SSH key used during builds. It is removed from finished disks."""
        return self.folder / "build-key"

    @property
    def recipe(self) -> Path:
        """A record of the disk's build inputs. The disk is rebuilt when they change."""
        return self.folder / "recipe"


class NodeDisk(DiskFolder):
    """The finished disk of a role, with its manifest and bill of materials."""

    @property
    def image(self) -> Path:
        return self.folder / "disk.qcow2"

    @property
    def manifest(self) -> Path:
        return self.folder / "manifest.json"

    @property
    def bill_of_materials(self) -> Path:
        return self.folder / "sbom.cdx.json"
