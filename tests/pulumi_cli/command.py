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


def set_up(*words: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([ROOT / "scripts/setup", *words], capture_output=True, text=True, check=False)


@cache
def built_program() -> str:
    """Builds the CLI where it is not there yet, and returns its folder."""
    done = set_up("pulumi")
    assert done.returncode == 0, done.stderr
    return done.stdout.splitlines()[-1]


def copy_project(source: Path, directory: Path) -> None:
    """Copies what `up` may write to, and links what the program reads."""
    directory.mkdir()
    for name in ("Pulumi.yaml", "__main__.py", "Pulumi.lab.yaml"):
        if (source / name).exists():
            shutil.copy(source / name, directory)
    for name in ("infra", "requirements", "scripts", ".venv"):
        if (source / name).exists():
            (directory / name).symlink_to(source / name)


class PulumiCli:
    """Runs `pulumi` for a copy of one project, with its own backend."""

    def __init__(self, source: Path, directory: Path, endpoint: str, nonce: str) -> None:
        """Copies the project into a new directory and makes its stack, on the lab with this endpoint."""
        copy_project(source, directory)
        program = built_program()
        self.directory, self._program = directory, f"{program}/pulumi"
        self._environment = {
            "PATH": os.pathsep.join(
                [
                    program,
                    str(ROOT / "scripts/lab-plugin"),
                    str(Path(sys.executable).parent),
                    os.environ["PATH"],
                    # Where Pulumi's own language host is installed, it is found before this one.
                    str(ROOT / "tests/pulumi_cli"),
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
        """Writes these keys into the stack's file, as an editor does."""
        path = self.directory / "Pulumi.lab.yaml"
        stack = yaml.safe_load(path.read_text()) if path.exists() else {"config": {}}
        stack["config"] |= values
        path.write_text(yaml.safe_dump(stack))

    def __call__(self, *words: str) -> str:
        done = self._run([self._program, *words, "--non-interactive"])
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def fails(self, *words: str, **environment: str) -> str:
        """Runs the command, which must fail, and returns what it printed."""
        done = self._run([self._program, *words, "--non-interactive"], **environment)
        assert done.returncode != 0
        return done.stdout + done.stderr

    def diagnostics(self, verb: str) -> tuple[bool, list[tuple[str, str]]]:
        """Runs preview, up or destroy; returns whether it failed, and each line shown with its severity."""
        log = self.directory / "events.jsonl"
        sure = [] if verb == "preview" else ["--yes", "--skip-preview"]
        words = [self._program, verb, "--stack", "lab", *sure, "--non-interactive", "--color", "never"]
        log.write_text("")
        done = self._run([*words, "--event-log", str(log)], PULUMI_DEBUG_COMMANDS="true")
        events = [json.loads(line) for line in log.read_text().splitlines()]
        assert events, done.stdout + done.stderr
        said = [event["diagnosticEvent"] for event in events if "diagnosticEvent" in event]
        shown = [one for one in said if one["severity"] != "debug"]
        lines = [(one["severity"], line) for one in shown for line in one["message"].splitlines() if line]
        return done.returncode != 0, lines

    def run(self, commands: str) -> str:
        """Runs commands as an operator would type them, and returns what they said."""
        done = self._run(["bash", "-ec", commands])
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def _run(self, words: list[str], **environment: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            words,
            cwd=self.directory,
            env=self._environment | environment,
            capture_output=True,
            text=True,
            timeout=300,
            check=False,
        )

    @contextmanager
    def begun_up(self) -> Iterator[subprocess.Popen[bytes]]:
        """Starts an `up` in a session of its own, and waits for its end after the block."""
        words = [self._program, "up", "--stack", "lab", "--yes", "--skip-preview", "--non-interactive"]
        quiet = {"stdout": subprocess.DEVNULL, "start_new_session": True}
        with subprocess.Popen(words, cwd=self.directory, env=self._environment, **quiet) as up:
            yield up

    def kill_up_after(self, count: int) -> None:
        """Starts an `up` and kills it, its plugins too, once its state has so many resources."""
        checkpoint = self.directory / ".pulumi/stacks/quorate/lab.json"
        with self.begun_up() as up:
            end = monotonic() + 240
            while len(re.findall(r'"custom": ?true', checkpoint.read_text())) < count:
                assert up.poll() is None and monotonic() < end
                sleep(0.02)
            os.killpg(up.pid, signal.SIGKILL)
        for file in (self.directory / ".pulumi").rglob("*.attrs"):
            if not file.stat().st_size:
                # The kill came while Pulumi wrote it, and docs/guides/pulumi.md says to delete it.
                file.unlink()
        self("cancel", "--stack", "lab", "--yes")

    def adopt(self) -> str:
        """Runs `scripts/stack adopt` and returns what it said."""
        return self.run("scripts/stack adopt --yes")

    def up(self) -> None:
        self("up", "--stack", "lab", "--yes", "--skip-preview")

    def plan(self) -> dict[str, set[str]]:
        """Previews with the CLI and counts the changes by action, each replacement once."""
        steps = json.loads(self("preview", "--stack", "lab", "--json"))["steps"]
        words = {each: each for each in ("create", "update", "delete", "replace")}
        words["create-replacement"] = "replace"
        found: dict[str, set[str]] = {}
        for step in steps:
            if step["op"] in words and not step["urn"].split("::")[2].startswith("pulumi:"):
                found.setdefault(words[step["op"]], set()).add(step["urn"])
        return found

    def resources(self) -> dict[str, Any]:
        """The state's resources by URN."""
        deployment = json.loads(self("stack", "export", "--stack", "lab"))["deployment"]
        return {each["urn"]: each for each in deployment["resources"] if each["custom"]}

    def outputs(self) -> dict[str, Any]:
        return json.loads(self("stack", "output", "--stack", "lab", "--json"))
