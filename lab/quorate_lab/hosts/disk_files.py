"""Store the contents of EBS volumes and snapshots in sparse files."""

from __future__ import annotations

import hashlib
import os
from pathlib import Path

from quorate_lab.hosts.subprocesses import run

GIB = 1 << 30
_NOISE_BYTES = 1 << 16


class DiskFiles:
    """One file per volume or snapshot, named by its ID. A volume that was never attached has none."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder

    def sized(self, volume_id: str, size_gib: int) -> Path:
        """Return a volume's file, after creating or enlarging it."""
        file = self._folder / volume_id
        if not file.exists():
            self._folder.mkdir(parents=True, exist_ok=True)
            # A blank EBS volume may read as pseudorandom data. These bytes match no file system's signature.
            file.write_bytes(hashlib.shake_128().digest(_NOISE_BYTES))
        os.truncate(file, size_gib * GIB)
        return file

    def copy(self, source_id: str, target_id: str) -> None:
        source = self._folder / source_id
        if source.exists():
            run(["cp", "--sparse=always", str(source), str(self._folder / target_id)], timeout=300)

    def delete(self, disk_id: str) -> None:
        (self._folder / disk_id).unlink(missing_ok=True)
