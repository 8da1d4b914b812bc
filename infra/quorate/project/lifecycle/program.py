"""The steps of `quorate up` that make Pulumi run the Quorate that the user has installed.

The command is copied into the project as a wheel, and that wheel is installed into the virtual environment.
A later version stays, and so does a source that the user maintains. The checks warn about both.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

from quorate._version import __version__
from quorate.client.programs import output_of
from quorate.errors import Failed
from quorate.project.doctor.check import Check, Status
from quorate.project.doctor.program import CHECK, Environment, Program, check_program
from quorate.project.doctor.project_files import INSTALL_VENV
from quorate.project.github import vendoring
from quorate.project.github.wheel import WHEEL_NAME, is_unpacked
from quorate.project.init.requirement import DISTRIBUTION
from quorate.project.lifecycle.interfaces import Console
from quorate.project.lifecycle.pulumi_stack import PulumiStack
from quorate.project.lifecycle.steps import Step


@dataclass(frozen=True)
class ProgramUpdate:
    """The files to write into the project, and whether to install its requirements."""

    files: dict[str, bytes] = field(default_factory=dict)
    installs: bool = False

    def precedes_preview(self, root: Path) -> bool:
        """A preview creates a missing environment, which would keep the Quorate that the files replace."""
        environment = Environment.of(root)
        is_missing = environment.uses_pip and not environment.exists
        return self.installs or (bool(self.files) and is_missing)

    def fixes(self, check: Check) -> bool:
        if check.name == "requirements":
            return bool(self.files)
        return self.installs and check.name == CHECK and check.fix != INSTALL_VENV


def plan_update(root: Path, *, has_workflows: bool) -> ProgramUpdate:
    if not (root / "requirements.txt").is_file():
        return ProgramUpdate()
    environment = Environment.of(root)
    program = environment.program()
    if program and _would_downgrade(program, root):
        return ProgramUpdate()

    files = {}
    if has_workflows or _needs_copy(environment, program):
        files = vendoring.outdated_files(root)
    if program is None:
        return ProgramUpdate(files, installs=environment.uses_pip or environment.exists)
    if program.is_running or not environment.uses_pip:
        return ProgramUpdate(files)
    wheel = files.get(WHEEL_NAME) or vendoring.vendored_wheel(root)
    if not wheel:
        return ProgramUpdate(files, installs=bool(files))
    return ProgramUpdate(files, installs=not is_unpacked(wheel, program.package))


def _would_downgrade(program: Program, root: Path) -> bool:
    available = (__version__, vendoring.vendored_version(root))
    return all(vendoring.is_later(program.version, than=version) for version in available)


def _needs_copy(environment: Environment, program: Program | None) -> bool:
    """A project without a copy keeps its requirements while it runs the same Quorate as this command."""
    if vendoring.vendored_version(environment.root):
        return True
    return environment.uses_pip and not (program and program.matches_command())


def update_steps(update: ProgramUpdate, root: Path, pulumi: PulumiStack, console: Console) -> Iterator[Step]:
    if update.files:
        former = vendoring.local_source(root) or f"its copy of {vendoring.vendored_version(root)}"
        name = f"copy this Quorate {__version__} into the project, replacing {former}, for you to commit"
        yield name, partial(vendoring.update_files, root, update.files)
    if update.installs:
        environment = Environment.of(root)
        yield (
            f"install requirements.txt into {environment.folder}",
            partial(_install, environment, pulumi, console),
        )


def _install(environment: Environment, pulumi: PulumiStack, console: Console) -> None:
    wheel = vendoring.vendored_wheel(environment.root) if environment.uses_pip else b""
    if wheel and environment.exists:
        # pip would keep a package of the same version, even one that an interruption has left incomplete.
        with suppress(Failed):  # The environment may lack pip. The result is verified below.
            output_of([environment.python, "-Im", "pip", "uninstall", "--yes", DISTRIBUTION])
    pulumi.install()
    program = environment.program()
    if program is None or (wheel and not is_unpacked(wheel, program.package)):
        raise Failed(
            f"{environment.folder} lacks the project's Quorate after the installation. The cluster was not "
            f"changed. Check requirements.txt, and run `{environment.recreate_command}` in {environment.root}"
        )
    if not wheel and (check := check_program(environment)).status is not Status.OK:
        console.show_check(check)
