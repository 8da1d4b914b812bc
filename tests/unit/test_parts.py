"""The runner behind `make test-all`."""

import os
import re
import signal
import subprocess
import sys
import time
from itertools import chain
from pathlib import Path
from unittest.mock import Mock

import pytest

from .. import parts
from ..conftest import pytest_collection_modifyitems

TESTS = Path(__file__).parents[1]


def test_the_test_runner_fails_for_a_failed_suite_only_after_running_the_others(monkeypatch, capfd):
    monkeypatch.setattr(parts, "command", lambda name: ["sh", "-c", f"echo ran {name}; [ {name} = pools ]"])

    assert parts.main(["data", "pools"]) == 1

    output, errors = capfd.readouterr()
    assert "ran pools" in output
    assert errors == "failed: data\n"


def test_the_test_runner_lists_the_valid_suites_when_given_an_unknown_one(capfd):
    assert parts.main(["data", "pols"]) == 2

    output, errors = capfd.readouterr()
    assert output == ""
    assert "'pols'" in errors and "pools" in errors


def test_a_part_with_jobs_runs_each_and_a_single_job_can_be_named(monkeypatch, capfd):
    monkeypatch.setattr(parts, "command", lambda name: ["echo", "ran", name])
    shard = parts.weekly_jobs()[0]

    assert parts.main(["engines", "debian-13", "image-mesh", shard]) == 0

    ran = re.findall(r"^ran (.+)", capfd.readouterr().out, re.MULTILINE)
    assert ran == ["debian-12", "docker-28", "debian-13", "image-mesh", shard]


def test_the_weekly_shards_of_a_part_run_each_of_its_tests_once():
    class Options(dict):
        getoption, hook = dict.get, Mock()

    def selected(job):
        command = " ".join(parts.command(job))
        items = list(collected)
        pytest_collection_modifyitems(Options(re.findall(r"--(part|shard)=(\S+)", command)), items)
        return items

    marks = [pytest.mark.part(name).mark for name in ("data", "pools", "data")] * 10
    collected = [Mock(**{"get_closest_marker.return_value": mark}) for mark in marks]

    shards = [selected(job) for job in parts.weekly_jobs() if job.startswith("data:")]

    assert all(shards) and len(selected("data")) == 20
    assert sorted(chain(*shards), key=collected.index) == selected("data")


def test_every_image_test_target_of_the_makefile_is_a_test_runner_suite():
    rules = subprocess.run(
        ["make", "-np", "help"], cwd=TESTS.parent, capture_output=True, text=True, check=True
    )
    targets = re.findall(r"^test-(image-[\w-]+):", rules.stdout, re.MULTILINE)

    assert set(targets) == set(parts.IMAGE_JOBS)


def test_ctrl_c_lets_the_current_test_suite_report_and_starts_no_other(tmp_path: Path) -> None:
    loop = "while :; do sleep 0.1; done"
    script = f"trap 'sleep 0.5; echo 1 failed; exit 2' INT; touch {tmp_path}/began; {loop}"
    program = (
        "signal.signal(signal.SIGINT, signal.default_int_handler)\n"
        f"parts.command = lambda name: ['bash', '-c', {script!r}]\n"
        "sys.exit(parts.main(['data', 'pools']))"
    )
    with subprocess.Popen(
        [sys.executable, "-c", f"import parts, signal, sys\n{program}"],
        cwd=Path(__file__).parents[1],
        stdout=subprocess.PIPE,
        text=True,
        start_new_session=True,
    ) as process:
        while not (tmp_path / "began").exists():
            time.sleep(0.02)
        os.killpg(process.pid, signal.SIGINT)
        output, _ = process.communicate(timeout=60)
    assert (process.returncode, output.splitlines()[1:]) == (130, ["1 failed"])
