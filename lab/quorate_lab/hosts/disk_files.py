"""Store the contents of EBS volumes and snapshots in sparse files."""

from __future__ import annotations

import hashlib
import os
from pathlib import Path

from quorate_lab.hosts.subprocesses import run

GIB = 1 << 30
_NOISE_BYTES = 1 << 16


class DiskFiles:
    """Stores each EBS volume or snapshot in a file named by its ID. A blank volume needs no file yet."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder

    def sized(self, volume_id: str, size_gib: int) -> Path:
        """Return the path of an EBS volume's backing file, after creating or resizing it to `size_gib`."""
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
