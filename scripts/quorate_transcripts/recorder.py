"""Run a scenario in a temporary directory, and remove its lab afterwards."""

from __future__ import annotations

import os
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

from quorate.errors import Failed
from quorate_lab.hosts.engines import engine_root
from quorate_lab.lab import Lab
from quorate_transcripts import CHECKOUT
from quorate_transcripts.shell import Shell
from quorate_transcripts.steps import Run, Scenario, Show, Step, Wait
from quorate_transcripts.terminal import run_on_terminal

ENGINE = "26.1"
"""The Docker Engine of the default node image."""
WAIT_SECONDS = 400.0
_OWN_COMMANDS = Path(sys.executable).parent
_INHERITED = ("HOME", "XDG_CACHE_HOME", "PIP_", "UV_", "SSL_CERT_")
"""Prefixes of the variables that locate caches and package indexes."""


@dataclass(frozen=True)
class Result:
    """The complete output of a shown command, and when it started."""

    command: str
    output: str
    started: float


def record(scenario: Scenario, commands: Path = _OWN_COMMANDS) -> list[Result]:
    """Return a result for each `Show`, using the Quorate in `commands`. Raises Failed if a step fails."""
    with tempfile.TemporaryDirectory(prefix="quorate-") as name:
        directory = Path(name).resolve()
        shell = Shell(directory, _environment(commands))
        try:
            return [result for step in scenario if (result := perform(step, shell, directory))]
        finally:
            shell.close()
            for state in (*directory.glob("*/.lab"), *directory.glob("*/.quorate/.lab")):
                Lab(state).down()


def perform(step: Step, shell: Shell, directory: Path) -> Result | None:
    """Run one step. In the result, `directory` appears as the user's home."""
    print(f"$ {step.command}", file=sys.stderr, flush=True)
    started = time.time()
    command = f"{step.prefix} {step.command}" if isinstance(step, Show) else step.command
    if isinstance(step, Show) and step.terminal:
        code, output = run_on_terminal(shell, command)
    else:
        code, output = shell.run(command)
    while isinstance(step, Wait) and code and time.time() < started + WAIT_SECONDS:
        time.sleep(2)
        code, output = shell.run(step.command)
    expected = step.code if isinstance(step, Show) else 0
    if code != expected:
        raise Failed(f"`{step.command}` exited with {code} instead of {expected}. Its output:\n{output}")
    if isinstance(step, Run | Wait):
        return None
    print(output, end="", file=sys.stderr, flush=True)
    return Result(step.command, output.replace(str(directory), "~"), started)


def _environment(commands: Path) -> dict[str, str]:
    """Return an environment without the user's AWS account or cluster, so that only the lab is reachable."""
    path = [str(commands), str(engine_root(ENGINE) / "usr/bin"), os.environ["PATH"]]
    return {name: value for name, value in os.environ.items() if name.startswith(_INHERITED)} | {
        "PATH": os.pathsep.join(path),
        "CHECKOUT": str(CHECKOUT),
        "QUORATE_LAB_ENGINE": ENGINE,
        "QUORATE_LAB_OFFLINE": "1",
        "AWS_CONFIG_FILE": os.devnull,
        "AWS_SHARED_CREDENTIALS_FILE": os.devnull,
        "AWS_EC2_METADATA_DISABLED": "true",
        "CHECKPOINT_DISABLE": "1",
        "AWS_PAGER": "",
        "LANG": "C.UTF-8",
        "TERM": "xterm-256color",
        "PYTHONUNBUFFERED": "1",
    }
