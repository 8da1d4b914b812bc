"""Directories for labs and database servers. They are in memory if the machine has room.

Engines and PostgreSQL create, flush and delete thousands of files. A simulated power loss never drops the
machine's page cache, so those flushes do not affect a test.
"""

import os
import shutil
import tempfile
from contextlib import contextmanager
from pathlib import Path

from quorate_lab.hosts.dockerd import storage_driver

MEMORY = Path("/dev/shm")
ROOM_BYTES = 8 << 30
DISK_VARIABLE = "QUORATE_TEST_ON_DISK"


@contextmanager
def scratch_directory():
    """Yield a new directory with a short path, and delete it afterwards."""
    directory = Path(tempfile.mkdtemp(prefix="ql-", dir=MEMORY if _fits_in_memory() else None))
    try:
        yield directory
    finally:
        shutil.rmtree(directory)


def _fits_in_memory():
    if os.environ.get(DISK_VARIABLE) or not MEMORY.is_dir():
        return False
    restricted = os.statvfs(MEMORY).f_flag & (os.ST_NOEXEC | os.ST_NOSUID | os.ST_NODEV | os.ST_RDONLY)
    if restricted or shutil.disk_usage(MEMORY).free < ROOM_BYTES:
        return False
    return storage_driver(MEMORY) == "overlay2"
