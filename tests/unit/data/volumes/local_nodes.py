"""Run the volumes' node program on this machine, with the system's Python, as a node does."""

from quorate.data.shell import Shell
from quorate.data.volumes.places import Locator, Place

# On EFS, the working directory is in another mount namespace, where getcwd fails.
WITHOUT_GETCWD = "import os, sys; os.getcwd = lambda: os.stat(''); exec(sys.argv.pop(1))"


def _command(argv):
    *options, program, request = argv
    return ["/usr/bin/python3", *options, WITHOUT_GETCWD, program, request]


PYTHON = Shell(_command, address=lambda: "127.0.0.1")


def local_volumes(monkeypatch, root):
    """Keep each volume in `root`, under its name in the swarm. The test creates those directories."""
    monkeypatch.setattr(Locator, "place", lambda self: Place(PYTHON, str(root / self._data.name)))
