"""Installs Quorate the way users do, and runs commands against that installation alone."""

import os
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

from quorate_lab.hosts import node_programs

from .bytecode import reuse_bytecode

CHECKOUT = Path(__file__).parents[2]
LOCK = CHECKOUT / "requirements/dev.txt"
SYSTEM_PATH = f"/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:{node_programs.DIRECTORY}"
"""Users of AWS have a Docker CLI. The last directory has one for a machine that does not."""
SYSTEM_PYTHON = "/usr/bin/python3"
"""Any user can run it, unlike an interpreter in root's home directory."""


def run(*argv, code=0, **options):
    """Run a program and assert its exit code, unless `code` is None."""
    result = subprocess.run(argv, capture_output=True, text=True, check=False, umask=0o022, **options)
    assert code in (None, result.returncode), (
        f"{argv} exited {result.returncode}:\n{result.stdout}{result.stderr}"
    )
    return result


def uv(*arguments, cwd=None, **variables):
    """Run uv with the locked versions, so that a new release of a dependency cannot fail a test."""
    locked = {"UV_CONSTRAINT": LOCK.name, "UV_BUILD_CONSTRAINT": LOCK.name}
    if cwd:  # A project has its own lock.
        locked = {}
    return run(
        sys.executable, "-m", "uv", *arguments, cwd=cwd or LOCK.parent, env=os.environ | locked | variables
    )


def install_into_venv(prefix, *requirements, cwd=None):
    uv("venv", "--no-project", "--python", SYSTEM_PYTHON, prefix)
    uv("pip", "install", "--python", prefix / "bin/python", *requirements, cwd=cwd)
    reuse_bytecode(prefix)


@dataclass(frozen=True)
class Installation:
    prefix: Path
    commands: Path
    """The directory that the user has on PATH."""
    home: Path

    @property
    def python(self):
        return self.prefix / "bin/python"

    def run(self, *argv, env=None, cwd=None, **options):
        """Run a command in a new user's environment, plus the variables in `env`."""
        return run(*argv, env=self.environment | (env or {}), cwd=cwd or self.home, **options)

    @property
    def environment(self):
        return {
            "PATH": f"{self.commands}:{SYSTEM_PATH}",
            "HOME": str(self.home),
            "QUORATE_LAB_OFFLINE": "1",
            "LANG": "C.UTF-8",
            # A command that fails to find the lab must not reach AWS.
            "AWS_ENDPOINT_URL": "http://127.0.0.1:1",
            "AWS_EC2_METADATA_DISABLED": "true",
        }

    def snapshot(self):
        """Return every directory, and every file with its mode and time. Python's bytecode is excluded."""
        entries = set()
        for folder, children, files in os.walk(self.prefix):
            children[:] = [name for name in children if name != "__pycache__"]
            entries.add(folder)
            for name in files:
                status = os.lstat(f"{folder}/{name}")
                entries.add(f"{folder}/{name} {status.st_mode:o} {status.st_mtime_ns}")
        return entries
