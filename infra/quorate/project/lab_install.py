"""Whether the `lab` extra is installed, how to install it, and the Docker plugins that it provides."""

from __future__ import annotations

import os
import shlex
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path

from quorate.errors import QuorateError

REQUIRED = ("quorate_lab", "moto")
SOURCE = "URL is the git+https:// or file:// URL that you installed Quorate from"
_INSTALLERS = {"uv-receipt.toml": "uv tool install --force", "pipx_metadata.json": "pipx install --force"}
"""The file that each tool leaves in an environment that it manages, and its command."""


def _install_command(prefix: Path) -> str:
    """Return the command that adds the extra to this environment. The `pip` on PATH may belong to another."""
    pip = f"{shlex.quote(sys.executable)} -m pip install"
    installer = next((command for file, command in _INSTALLERS.items() if (prefix / file).exists()), pip)
    return f"{installer} 'quorate-swarm[lab] @ URL'"


INSTALL = _install_command(Path(sys.prefix))


def missing_module() -> str | None:
    return next((name for name in REQUIRED if find_spec(name) is None), None)


@contextmanager
def docker_plugins() -> Iterator[None]:
    """Use the lab's Compose and buildx, if this machine has none, before the lab is running."""
    saved = dict(os.environ)
    with tempfile.TemporaryDirectory(prefix="quorate-") as name:
        (programs := Path(name, "bin")).mkdir()
        with suppress(ImportError, OSError, QuorateError):  # The caller reports a missing plugin.
            os.environ.update(import_module("quorate_lab.docker_tools").docker_tools(Path(name)))
            os.environ["PATH"] = os.pathsep.join([str(programs), *os.get_exec_path()])
        try:
            yield
        finally:
            os.environ.clear()
            os.environ.update(saved)
