"""The lab CLI on a full cluster: interrupted at several steps, rerun, queried and taken down."""

from __future__ import annotations

import json
import os
import signal
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from quorate_lab.checkout import ROOT
from quorate_lab.hosts.engines import IMAGE_ENGINE
from quorate_lab.lab import Lab

COMMAND = str(ROOT / "scripts/lab")


@pytest.fixture
def folder(tmp_path: Path, left_behind) -> Iterator[Path]:
    folder = tmp_path / "lab"
    try:
        yield folder
    finally:
        Lab(folder).down()
    assert left_behind(Lab(folder).names) == []


def call(folder: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [COMMAND, *arguments[:1], "--directory", str(folder), *arguments[1:]],
        capture_output=True,
        text=True,
        timeout=240,
        check=False,
    )


def interrupted(folder: Path, after: str) -> tuple[int, str]:
    """Interrupt `up` once the step `after` is done. Return the exit code and the remaining output."""
    before = signal.signal(signal.SIGINT, signal.default_int_handler)  # a shell's background job ignores it
    try:
        running = subprocess.Popen(
            [COMMAND, "up", "--directory", str(folder)],
            stdout=subprocess.DEVNULL,
            stderr=subprocess.PIPE,
            text=True,
        )
    finally:
        signal.signal(signal.SIGINT, before)
    assert running.stderr is not None
    for line in running.stderr:
        if after in line:
            break
    os.kill(running.pid, signal.SIGINT)
    stderr = running.stderr.read()
    return running.wait(timeout=120), stderr


def test_lab_up_can_be_interrupted_at_any_step_and_rerun_to_a_healthy_cluster(folder):
    for step in ("local cloud", "Pulumi program", "engines"):
        code, stderr = interrupted(folder, after=step)
        assert code != 0
        assert "interrupted" in stderr
        assert "Traceback" not in stderr

    result = call(folder, "up")

    assert result.returncode == 0, result.stderr
    steps = [line for line in result.stderr.splitlines() if "Docker Engine" not in line]
    assert [line.split("  ")[1] for line in steps] == [
        *("local cloud", "Pulumi program", "engines", "joined", "managers reachable", "workers active"),
    ]
    engine = call(folder, "exec", "ip-10-20-0-4", "--", "dockerd", "--version").stdout
    assert ("default node image has" in result.stderr) == (f"version {IMAGE_ENGINE}." not in engine)
    assert "quorate-lab  healthy  5 managers 2-2-1, 3 workers" in result.stdout
    assert "may fail: any one zone / 2 nodes" in result.stdout
    assert max(map(len, result.stdout.partition("up in")[0].splitlines())) <= 80
    _documents_are_as_promised(folder)
    _commands_run_inside_hosts(folder)
    _a_second_run_changes_nothing(folder)
    assert call(folder, "down").returncode == 0
    gone = call(folder, "status")
    assert (gone.returncode, gone.stdout) == (1, "")
    assert gone.stderr.startswith("lab: no lab is running in") and gone.stderr.count("\n") == 1


def _documents_are_as_promised(folder: Path) -> None:
    hosts = json.loads(call(folder, "hosts", "--json").stdout)
    assert [host["role"] for host in hosts] == ["manager"] * 5 + ["worker"] * 3
    for host in hosts:
        assert host.keys() == {
            *("schema", "name", "role", "zone", "address", "docker_host", "instance_id", "state"),
        }
        info = ["docker", "-H", host["docker_host"], "info", "--format", "{{.Name}}"]
        assert subprocess.run(info, capture_output=True, text=True, check=True).stdout.strip() == host["name"]
    status = json.loads(call(folder, "status", "--json").stdout)
    assert status["schema"] == 1 and status["healthy"] is True
    assert status["leader"] in [manager["node"] for manager in status["managers"]]
    assert sorted(status["spread"].values()) == [1, 2, 2]
    assert status["tolerates"] == {"nodes": 2, "zones": 1}
    assert {worker["state"] for worker in status["workers"]} == {"ready"}


def _commands_run_inside_hosts(folder: Path) -> None:
    name = json.loads(call(folder, "hosts", "--json").stdout)[0]["name"]
    assert call(folder, "exec", name, "--", "hostname").stdout == f"{name}\n"
    assert call(folder, "exec", name, "--", "sh", "-c", "exit 7").returncode == 7
    assert call(folder, "exec", name, "--", "docker", "node", "ls").stdout.count("Ready") == 8


def _a_second_run_changes_nothing(folder: Path) -> None:
    before = call(folder, "hosts", "--json").stdout
    again = call(folder, "up")
    assert again.returncode == 0
    assert " unchanged" in again.stderr and "created" not in again.stderr
    assert call(folder, "hosts", "--json").stdout == before
    accepted = ("--config", "acceptExposure=true")
    preview = call(folder, "deploy", "--preview", "--config", "managers=3", *accepted)
    assert preview.returncode == 0, preview.stderr
    assert "manager" in preview.stdout and "none were applied" in preview.stdout


def test_lab_status_without_a_cluster_names_the_next_step(folder):
    assert call(folder, "start").returncode == 0

    status = call(folder, "status")

    assert status.returncode == 1
    assert "nothing is provisioned; next: `quorate lab deploy`" in status.stdout
    assert json.loads(call(folder, "status", "--json").stdout)["healthy"] is False
    unknown = call(folder, "exec", "nobody", "--", "true")
    assert (unknown.returncode, unknown.stderr.count("\n")) == (2, 1)
    assert "unknown host 'nobody'" in unknown.stderr


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        (["stats"], "unknown command 'stats' (did you mean 'status'?)"),
        (["exec", "ip-10-0-0-1"], "no command given"),
        (["up", "--patience", "soon"], "invalid value 'soon': expected a duration"),
        (["deploy", "--config", "managers"], "--config 'managers': expected KEY=VALUE"),
    ],
)
def test_invalid_lab_arguments_give_one_error_line_and_exit_code_2(folder, arguments, expected):
    result = call(folder, *arguments)

    assert (result.returncode, result.stdout, result.stderr.count("\n")) == (2, "", 1)
    assert expected in result.stderr
