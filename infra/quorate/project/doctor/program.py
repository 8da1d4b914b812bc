"""Compare the Quorate in a project's virtual environment, which Pulumi runs, with this command.

Many commits share a version number, so the files are compared.
"""

from __future__ import annotations

import os
import shlex
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import unquote

from quorate._version import __version__
from quorate.project.doctor.check import Check, Status
from quorate.project.doctor.tools import run_tool
from quorate.project.github.vendoring import has_copy_or_local_source, is_later, vendored_version
from quorate.project.github.wheel import build_wheel, is_unpacked
from quorate.pulumi_project import find_project
from quorate.resources import PACKAGE

CHECK = "virtual environment"
_DESCRIBE = """
import importlib.metadata, urllib.parse, pulumi, quorate._version
importlib.metadata.version("pulumi_aws")
print(quorate._version.__version__, urllib.parse.quote(quorate.__path__[0]))
"""


@dataclass(frozen=True)
class Program:
    """An installed `quorate` package."""

    version: str
    package: Path

    @property
    def is_running(self) -> bool:
        return self.package.resolve() == PACKAGE

    def matches_command(self) -> bool:
        return self.is_running or (self.version == __version__ and is_unpacked(build_wheel(), self.package))


@dataclass(frozen=True)
class Environment:
    """The virtual environment of a project. `folder` is "" if Pulumi.yaml names none."""

    root: Path
    folder: str
    toolchain: str

    @classmethod
    def of(cls, root: Path) -> Environment:
        options = project.runtime_options if (project := find_project(root)) else {}
        return cls(root, str(options.get("virtualenv") or ""), str(options.get("toolchain") or ""))

    @property
    def python(self) -> Path:
        return self.root / self.folder / "bin/python"

    @property
    def exists(self) -> bool:
        return bool(self.folder) and os.path.exists(self.python)  # noqa: PTH110 - never raises

    @property
    def uses_pip(self) -> bool:
        return bool(self.folder) and self.toolchain in ("", "pip")

    @property
    def recreate_command(self) -> str:
        """`pulumi install` alone keeps an installed Quorate of the same version."""
        return f"rm -r {shlex.quote(self.folder)} && pulumi install"

    def program(self) -> Program | None:
        """Return the installed Quorate, or None if the environment is missing or incomplete."""
        if not self.exists:
            return None
        succeeded, output = run_tool([str(self.python), "-Ic", _DESCRIBE])
        version, _, package = output.partition(" ")
        return Program(version, Path(unquote(package))) if succeeded else None


def check_program(environment: Environment) -> Check:
    """Pulumi installs the requirements only if `python` is missing, so it never repairs or updates them."""
    folder = environment.folder
    program = environment.program()
    if program is None:
        fix = f"Run `{environment.recreate_command}`"
        return Check(CHECK, Status.FAILED, f"{folder} lacks Quorate or Pulumi's packages", fix)
    message = f"{folder} has Quorate {program.version:.40}"
    if program.matches_command():
        return Check(CHECK, Status.OK, message)

    if program.version == __version__:
        message += ", but its files differ from this command's"
    else:
        message += f", but this command is {__version__}"
    if is_later(program.version) or is_later(vendored_version(environment.root)):
        fix = "Install the project's version as your command"
    elif environment.uses_pip and has_copy_or_local_source(environment.root):
        fix = "Run `quorate up`, which installs this Quorate before it updates the cluster"
    else:
        fix = f"Update Quorate's source in requirements.txt, then run `{environment.recreate_command}`"
    return Check(CHECK, Status.WARNING, f"{message}. Pulumi runs the one in {folder}", fix)
