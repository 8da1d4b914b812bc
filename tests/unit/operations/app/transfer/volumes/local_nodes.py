"""Run the volumes' node program on this machine."""

import sys

from quorate.operations.app.transfer.shell import Shell
from quorate.operations.app.transfer.volumes.places import Locator, Place

PYTHON = Shell(lambda argv: [sys.executable, *argv], address=lambda: "127.0.0.1")


def local_volumes(monkeypatch, root):
    """Keep each volume in `root`, under its name in the swarm. The test creates those directories."""
    monkeypatch.setattr(Locator, "place", lambda self: Place(PYTHON, str(root / self._data.name)))
