"""The runner behind `make test-all`."""

import os
import re
import signal
import subprocess
import sys
import time
from pathlib import Path

from .. import parts

TESTS = Path(__file__).parents[1]


def test_the_test_runner_fails_for_a_failed_suite_only_after_running_the_others(monkeypatch, capfd):
    monkeypatch.setattr(parts, "command", lambda name: ["sh", "-c", f"echo ran {name}; [ {name} = boots ]"])

    assert parts.main(["kills", "boots"]) == 1

    output, errors = capfd.readouterr()
    assert "ran boots" in output
    assert errors == "failed: kills\n"


def test_the_test_runner_lists_the_valid_suites_when_given_an_unknown_one(capfd):
    assert parts.main(["kills", "bots"]) == 2

    output, errors = capfd.readouterr()
    assert output == ""
    assert "'bots'" in errors and "boots" in errors


def test_every_image_test_target_of_the_makefile_is_a_test_runner_suite():
    rules = subprocess.run(
        ["make", "-np", "help"], cwd=TESTS.parent, capture_output=True, text=True, check=True
    )
    targets = re.findall(r"^test-(image-[\w-]+):", rules.stdout, re.MULTILINE)

    assert set(targets) == {name for name in parts.PARTS if name.startswith("image-")}


def test_ctrl_c_lets_the_current_test_suite_report_and_starts_no_other(tmp_path: Path) -> None:
    loop = "while :; do sleep 0.1; done"
    script = f"trap 'sleep 0.5; echo 1 failed; exit 2' INT; touch {tmp_path}/began; {loop}"
    program = (
        "signal.signal(signal.SIGINT, signal.default_int_handler)\n"
        f"parts.command = lambda name: ['bash', '-c', {script!r}]\n"
        "sys.exit(parts.main(['kills', 'boots']))"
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
