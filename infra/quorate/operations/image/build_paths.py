"""Names the files of builds: where they write, and what a finished disk is made of."""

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
"""With less than this free whatever fails has failed of it: not every program says so."""


def digest(path: Path) -> str:
    """Returns the file's SHA-256 in hexadecimal."""
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


@dataclass(frozen=True)
class BuildPaths:
    """Names the folders of builds; everything that a build writes is below `top`."""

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
        """Lets one build run at a time, with room for it; removes what a killed one left in `work`."""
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
        """Returns the real reason of a failure if nothing more could be written, None if there is room."""
        free = shutil.disk_usage(self.top).free
        if free >= FULL_BYTES and getattr(error, "errno", None) != errno.ENOSPC:
            return None
        return Failed(
            f"{self.top} ran out of space during the build: {free / 2**20:.0f} MiB are free. The partial "
            f"build was removed. Free up space ({needed / 2**30:.1f} GiB required), or build elsewhere with "
            f"--directory ({error})"
        )

    def require_room(self, needed: int = NEEDED_BYTES) -> None:
        """Raises Refused when the filesystem has less free than a build takes."""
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
    """A folder with a disk and, beside it, the kernel and initial ramdisk that boot it.

    It is there complete or not at all: a build makes it elsewhere and renames it.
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
        """The SSH key that opens the account for as long as a build lasts; it is on no finished disk."""
        return self.folder / "build-key"

    @property
    def recipe(self) -> Path:
        """Everything that the disk was made from, as text: where it differs the disk is made anew."""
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
