"""A worker that boots from the manager image has a steward unit, which systemd restarts on exit."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[4]
PROGRAM = """
import sys
from pathlib import Path
from quorate.agent.steward import __main__ as steward

steward.Metadata.wait_for = lambda *_: Path(sys.argv[1]).read_bytes()
sys.exit(steward.main())
"""


def test_the_steward_on_a_worker_logs_that_it_is_unused_and_idles_until_stopped() -> None:
    command = [sys.executable, "-c", PROGRAM, ROOT / "tests/contract/reader_1/user_data_worker.json"]
    environment = {**os.environ, "PYTHONPATH": str(ROOT / "infra")}
    with subprocess.Popen(
        command, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
    ) as steward:
        try:
            assert steward.stdout is not None
            assert "it runs only on managers" in steward.stdout.readline()
            with pytest.raises(subprocess.TimeoutExpired):
                steward.wait(0.5)
        finally:
            steward.terminate()
        assert steward.wait() == 0
