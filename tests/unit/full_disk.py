"""Simulate a disk that has no space for a file's content."""

import errno
import os
import stat
from unittest.mock import patch


def full_disk():
    """Return a context in which synchronizing a file fails. Directories need no new space."""

    def fsync(descriptor):
        if stat.S_ISREG(os.fstat(descriptor).st_mode):
            raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))

    return patch("os.fsync", fsync)
