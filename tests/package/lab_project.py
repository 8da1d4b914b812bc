"""A project from `quorate init --lab`, driven only through an installation's commands."""

import json
import shlex
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from .installation import Installation


@dataclass(frozen=True)
class LabProject:
    installation: Installation
    root: Path

    def quorate(self, arguments, **options):
        return self.installation.run("quorate", *shlex.split(arguments), cwd=self.root, **options).stdout

    def status(self):
        return json.loads(self.quorate("lab status --json", code=None))

    def shell(self, script, **options):
        """Run a script in a shell that `quorate lab env` has set up."""
        script = f'exports=$(quorate lab env); eval "$exports"; {script}'
        return self.installation.run("sh", "-ec", script, cwd=self.root, **options).stdout


@contextmanager
def lab_project(installation, parent):
    """Create the project `mine`, and take its lab down afterwards."""
    installation.run("quorate", "init", "mine", "--lab", cwd=parent)
    project = LabProject(installation, parent / "mine")
    try:
        yield project
    finally:
        project.quorate("lab down")
