"""Runs the Pulumi CLI as an operator does, for the tests that need it."""

from __future__ import annotations

import json
import os
import re
import shutil
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache
from pathlib import Path
from time import monotonic, sleep
from typing import Any

import yaml

from quorate_lab.aws_services import AWS_SERVICES

ROOT = Path(__file__).parents[2]
LESS_GARBAGE_COLLECTION = {"GOGC": "400"}
"""Saves a fifth of the CLI's startup time. Each `quorate up` starts it many times."""


def set_up(*arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([ROOT / "scripts/setup", *arguments], capture_output=True, text=True, check=False)


@cache
def built_program() -> str:
    """Build the CLI and its language host if necessary, and return their directory."""
    result = set_up("pulumi")
    assert result.returncode == 0, result.stderr
    return result.stdout.splitlines()[-1]


def copy_project(source: Path, directory: Path) -> None:
    """Copy the files that `up` may modify, and symlink the ones that the program only reads."""
    directory.mkdir()
    for name in ("Pulumi.yaml", "__main__.py", "Pulumi.lab.yaml"):
        if (source / name).exists():
            shutil.copy(source / name, directory)
    for name in ("infra", "requirements", "scripts"):
        if (source / name).exists():
            (directory / name).symlink_to(source / name)
    # Otherwise Pulumi would spend a minute on a new environment.
    environment = source / ".venv"
    (directory / ".venv").symlink_to(environment if environment.exists() else sys.prefix)


def copy_source(target: Path) -> Path:
    """Copy the files of a fresh clone without using git, which a source archive does not have."""
    ignored = [line.strip("/") for line in (ROOT / ".gitignore").read_text().split()]
    return shutil.copytree(ROOT, target, ignore=shutil.ignore_patterns(".git", *ignored))


def installer_environment() -> dict[str, str]:
    """Return the variables that give pip and uv this user's index and caches under another HOME."""
    caches = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
    defaults = {
        "PIP_CONFIG_FILE": str(Path.home() / ".config/pip/pip.conf"),
        "PIP_CACHE_DIR": str(caches / "pip"),
        "UV_CACHE_DIR": str(caches / "uv"),
        "PIP_COMPILE": "false",  # Compiling all of pulumi_aws takes longer than installing it.
    }
    inherited = re.compile(r"(PIP|UV|SSL_CERT)_\w+|(HTTPS|NO)_PROXY", re.IGNORECASE)
    return defaults | {name: value for name, value in os.environ.items() if inherited.fullmatch(name)}


class PulumiCli:
    """Runs `pulumi` for a copy of one project, with its own backend."""

    def __init__(self, source: Path, directory: Path, endpoint: str, nonce: str) -> None:
        """Copy the project to `directory`, unless it is there. Create a stack for the lab at `endpoint`."""
        if source != directory:
            copy_project(source, directory)
        program = built_program()
        self.directory, self._program = directory, f"{program}/pulumi"
        self._environment = installer_environment() | {
            "PATH": os.pathsep.join(
                [
                    program,
                    str(ROOT / "scripts/lab-plugin"),
                    str(Path(sys.executable).parent),
                    os.environ["PATH"],
                ]
            ),
            "HOME": str(directory),
            "PULUMI_HOME": str(directory / ".pulumi-home"),
            "PULUMI_BACKEND_URL": f"file://{directory}",
            "PULUMI_CONFIG_PASSPHRASE": "",
            "PULUMI_SKIP_UPDATE_CHECK": "true",
            "PULUMI_SKIP_CONFIRMATIONS": "true",
            "PULUMI_STACK": "lab",
            "PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION": "true",
            "QUORATE_LAB_NONCE": nonce,
            "AWS_ENDPOINT_URL": endpoint,
            "AWS_ACCESS_KEY_ID": "lab",
            "AWS_SECRET_ACCESS_KEY": "lab",
        }
        self.configure(
            {
                "aws:region": "us-east-1",
                "aws:accessKey": "lab",
                "aws:secretKey": "lab",
                "aws:skipCredentialsValidation": True,
                "aws:endpoints": [dict.fromkeys(AWS_SERVICES, endpoint)],
            }
        )
        self("stack", "init", "lab")

    def configure(self, values: dict[str, Any]) -> None:
        """Set these keys in the stack's configuration file."""
        path = self.directory / "Pulumi.lab.yaml"
        stack = yaml.safe_load(path.read_text()) if path.exists() else {"config": {}}
        stack["config"] |= values
        path.write_text(yaml.safe_dump(stack))

    def __call__(self, *arguments: str, **environment: str) -> str:
        result = self._run([self._program, *arguments, "--non-interactive"], **environment)
        assert result.returncode == 0, result.stdout + result.stderr
        return result.stdout

    def fails(self, *arguments: str, **environment: str) -> str:
        """Run a command that must fail, and return its output."""
        result = self._run([self._program, *arguments, "--non-interactive"], **environment)
        assert result.returncode != 0
        return result.stdout + result.stderr

    def diagnostics(self, subcommand: str) -> tuple[bool, list[tuple[str, str]]]:
        """Run preview, up or destroy. Return whether it failed, and (severity, text) for each line."""
        log = self.directory / "events.jsonl"
        confirm = [] if subcommand == "preview" else ["--yes", "--skip-preview"]
        arguments = [
            self._program,
            subcommand,
            "--stack",
            "lab",
            *confirm,
            "--non-interactive",
            "--color",
            "never",
        ]
        log.write_text("")
        result = self._run([*arguments, "--event-log", str(log)], PULUMI_DEBUG_COMMANDS="true")
        events = [json.loads(line) for line in log.read_text().splitlines()]
        assert events, result.stdout + result.stderr
        diagnostics = [event["diagnosticEvent"] for event in events if "diagnosticEvent" in event]
        shown = [diagnostic for diagnostic in diagnostics if diagnostic["severity"] != "debug"]
        lines = [
            (diagnostic["severity"], line)
            for diagnostic in shown
            for line in diagnostic["message"].splitlines()
            if line
        ]
        return result.returncode != 0, lines

    def run(self, commands: str) -> str:
        """Run shell commands that must succeed, and return their standard output."""
        result = self._run(["bash", "-ec", commands])
        assert result.returncode == 0, result.stdout + result.stderr
        return result.stdout

    def delete_retained_data(self, *, missing_ok: bool = False) -> None:
        """Delete what the destroyed stack has left. In its project, `down` would look for a running lab."""
        cluster = "--cluster quorate-lab --region us-east-1 --account 123456789012"
        result = self._run(["bash", "-ec", f"cd / && quorate down --delete-data {cluster} --yes"])
        is_gone = missing_ok and "found nothing to delete" in result.stderr
        assert result.returncode == 0 or is_gone, result.stdout + result.stderr

    def _run(self, arguments: list[str], **environment: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            arguments,
            cwd=self.directory,
            env=self._environment | environment,
            capture_output=True,
            text=True,
            timeout=600,
            check=False,
        )

    @contextmanager
    def running_up(self) -> Iterator[subprocess.Popen[bytes]]:
        """Start `pulumi up` in a new process session, and wait for it to exit after the block."""
        arguments = [self._program, "up", "--stack", "lab", "--yes", "--skip-preview", "--non-interactive"]
        quiet = {"stdout": subprocess.DEVNULL, "start_new_session": True}
        with subprocess.Popen(arguments, cwd=self.directory, env=self._environment, **quiet) as up:
            yield up

    def kill_up_after(self, count: int) -> None:
        """Start `pulumi up`, and kill it and its plugins once the state has `count` resources."""
        checkpoint = self.directory / ".pulumi/stacks/quorate/lab.json"
        with self.running_up() as up:
            deadline = monotonic() + 240
            while len(re.findall(r'"custom": ?true', checkpoint.read_text())) < count:
                assert up.poll() is None and monotonic() < deadline
                sleep(0.02)
            os.killpg(up.pid, signal.SIGKILL)
        for file in (self.directory / ".pulumi").rglob("*.attrs"):
            if not file.stat().st_size:
                # Pulumi was killed while writing this file. docs/clusters/pulumi.md says to delete it.
                file.unlink()
        self("cancel", "--stack", "lab", "--yes")

    def adopt(self) -> str:
        """Run `scripts/stack adopt` and return its output."""
        return self.run("scripts/stack adopt --yes")

    def up(self) -> None:
        self("up", "--stack", "lab", "--yes", "--skip-preview")

    def plan(self) -> dict[str, set[str]]:
        """Run a preview and return the changed URNs by action. A replacement appears once."""
        steps = json.loads(self("preview", "--stack", "lab", "--json"))["steps"]
        arguments = {resource: resource for resource in ("create", "update", "delete", "replace")}
        arguments["create-replacement"] = "replace"
        changes: dict[str, set[str]] = {}
        for step in steps:
            if step["op"] in arguments and not step["urn"].split("::")[2].startswith("pulumi:"):
                changes.setdefault(arguments[step["op"]], set()).add(step["urn"])
        return changes

    def resources(self) -> dict[str, Any]:
        """The state's resources by URN."""
        deployment = json.loads(self("stack", "export", "--stack", "lab"))["deployment"]
        return {resource["urn"]: resource for resource in deployment["resources"] if resource["custom"]}

    def outputs(self) -> dict[str, Any]:
        return json.loads(self("stack", "output", "--stack", "lab", "--json"))
