"""scripts/acceptance against the lab, with the real Pulumi CLI."""

import json
import os
import signal
import subprocess
from contextlib import contextmanager
from pathlib import Path

import pytest

from quorate_acceptance.site_steps import STEPS

from .waiting import eventually

pytestmark = pytest.mark.part("operations")
SCRIPT = Path(__file__).parents[2] / "scripts/acceptance"


@contextmanager
def running(directory, *arguments):
    command = [SCRIPT, "--lab", "--directory", directory, *arguments]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
        try:
            yield process
        finally:
            process.kill()
            subprocess.run([SCRIPT.with_name("quorate"), "lab", "down"], cwd=directory / "lab", check=False)


def read_until(process, text):
    lines = []
    for line in process.stdout:
        lines.append(line)
        if text in line:
            return
    pytest.fail("".join(lines))


def statuses(directory):
    return {
        step["name"]: step["status"] for step in json.loads((directory / "run.json").read_text())["steps"]
    }


@pytest.mark.parametrize("size", ["trial", "production"])
def test_the_acceptance_script_passes_and_leaves_nothing(tmp_path, size):
    with running(tmp_path / "run", "--size", size) as process:
        output = process.stdout.read()
        print(output)
        assert process.wait() == 0 and output.endswith("Nothing is left.\n")
    steps = statuses(tmp_path / "run")
    assert steps["quorate cluster verify"] == steps["volume restore"] == steps["quorate down"] == "ok"
    assert ("quorate cluster drill" in steps) is ("database failover" in steps) is (size == "production")
    assert json.loads((tmp_path / "run/verify.json").read_text())["schema"] == 1


def test_with_a_domain_the_script_runs_the_rehearsal_and_reports_no_names(tmp_path):
    with running(tmp_path / "run", "--domain", "example.com") as process:
        output = process.stdout.read()
        print(output)
        assert process.wait() == 0
    report = (tmp_path / "run/report.txt").read_text()
    assert output.endswith(report) and report.startswith("Quorate acceptance test: passed\n")
    assert statuses(tmp_path / "run").keys() > STEPS.keys()
    assert "build the application's images" in report and "release the application" in report
    assert [name for name in ("example.com", "accept-", "123456789012") if name in report] == []


def test_the_acceptance_script_removes_a_partly_created_stack_after_an_interrupt(tmp_path):
    state = tmp_path / "run/.pulumi/stacks"
    with running(tmp_path / "run") as process:
        read_until(process, "quorate up")
        eventually(
            lambda: any("aws:s3/bucket:Bucket" in file.read_text() for file in state.glob("*/test.json")), 300
        )
        process.send_signal(signal.SIGTERM)
        output = process.stdout.read()
        assert process.wait() == 130 and output.endswith("Nothing is left.\n"), output
    assert statuses(tmp_path / "run")["quorate down"] == "ok"


def test_the_cleanup_option_removes_the_cluster_of_a_killed_acceptance_run(tmp_path):
    with running(tmp_path / "run") as process:
        read_until(process, "pulumi preview")
        os.kill(process.pid, signal.SIGKILL)
        command = [SCRIPT, "--cleanup", tmp_path / "run"]
        result = subprocess.run(command, capture_output=True, text=True, check=False)
    assert result.returncode == 0 and result.stdout.endswith("Nothing is left.\n"), result
    assert statuses(tmp_path / "run")["quorate down"] == "ok"
