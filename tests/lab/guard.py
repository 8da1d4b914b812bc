"""Takes down the labs that a test run leaves behind if it is killed, or interrupted while one starts.

It runs as a separate process, reads one lab directory per line, and cleans up when its input closes.
"""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Callable
from contextlib import suppress
from typing import Any

import pytest

from quorate_lab.checkout import PYTHON_PATH
from quorate_lab.hosts.names import Names
from quorate_lab.hosts.sweep import find
from quorate_lab.lab import Lab

PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"


def watch(patch: pytest.MonkeyPatch) -> Callable[[], None]:
    """Guard every lab that this process creates from now on. Return a function that stops the guard."""
    guard = subprocess.Popen(
        [sys.executable, __file__],
        stdin=subprocess.PIPE,
        env={"PYTHONPATH": PYTHON_PATH, "PATH": PATH},
        text=True,
        start_new_session=True,
    )
    assert guard.stdin is not None
    folders, initialize = guard.stdin, Lab.__init__

    def guarded(lab: Lab, *args: Any, **kwargs: Any) -> None:
        initialize(lab, *args, **kwargs)
        folders.write(f"{lab.directory}\n")
        folders.flush()

    patch.setattr(Lab, "__init__", guarded)

    def end() -> None:
        folders.close()
        guard.wait()

    return end


def main() -> None:
    folders = [line.rstrip("\n") for line in sys.stdin]
    for folder in dict.fromkeys(folders):
        with suppress(Exception):  # continue with the other labs
            if find(Names.of(folder)):
                Lab(folder).down()


if __name__ == "__main__":
    main()
