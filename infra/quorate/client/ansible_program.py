"""Find this installation's Ansible, give it a working environment, and check that it starts."""

from __future__ import annotations

import contextlib
import os
import re
import subprocess
import sys
from collections.abc import Mapping, Sequence
from importlib import metadata
from pathlib import Path
from tempfile import TemporaryDirectory

from quorate.client.programs import crash_in
from quorate.errors import Explanation, Failed
from quorate.resources import resource_path

REINSTALL = "Reinstall Quorate as `quorate docs aws` describes"
START_SECONDS = 60


def find_ansible_playbook() -> Path:
    """Return the ansible-playbook that was installed with Quorate. pipx and uv do not put it on PATH."""
    with contextlib.suppress(metadata.PackageNotFoundError):
        for file in metadata.files("ansible-core") or ():
            if file.name == "ansible-playbook":
                return Path(file.locate()).resolve()
    raise Failed(Explanation("ansible-playbook is missing from this installation", REINSTALL))


def ansible_environment(inherited: Mapping[str, str], scratch: Path) -> dict[str, str]:
    """Add the variables that Ansible needs to `inherited`. Its temporary files go under `scratch`."""
    return {
        "ANSIBLE_CONFIG": str(resource_path("ansible/ansible.cfg")),
        **inherited,
        "ANSIBLE_NOCOLOR": "1",
        "PYTHON_COLORS": "0",  # Python colors its own tracebacks.
        "ANSIBLE_LOCAL_TEMP": str(scratch / "tmp"),
        # Ansible does not start without a UTF-8 locale.
        "LC_ALL": "en_US.UTF-8" if sys.platform == "darwin" else "C.UTF-8",
    }


def run_briefly(
    argv: Sequence[str | Path], environment: Mapping[str, str]
) -> subprocess.CompletedProcess[str]:
    """Run an ansible-playbook that executes no task. Raises Failed if it cannot start or does not end."""
    with TemporaryDirectory(prefix="quorate-") as scratch:
        try:
            return subprocess.run(
                argv,
                env=ansible_environment(environment, Path(scratch)),
                stdin=subprocess.DEVNULL,
                capture_output=True,
                errors="replace",
                timeout=START_SECONDS,
                check=False,
            )
        except (OSError, subprocess.TimeoutExpired) as error:
            raise _does_not_start(str(error)) from error


def ansible_version(program: Path) -> str:
    """Start an ansible-playbook and return its version. Raises Failed with the cause if it cannot start."""
    result = run_briefly([program, "--version"], os.environ)
    version = re.search(r"\d+(\.\d+)+", result.stdout)
    if result.returncode != 0 or version is None:
        cause = crash_in(result.stderr) or " ".join(result.stderr.split())[-300:]
        raise _does_not_start(cause or f"it printed no version, and exited with code {result.returncode}")
    return version[0]


def _does_not_start(cause: str) -> Failed:
    return Failed(Explanation(f"ansible-playbook does not start: {cause}", REINSTALL))
