"""The steward restarts a forced engine exactly once, before it leads."""

import os
import signal
import subprocess
from unittest.mock import Mock

import pytest

from quorate.agent import engine_process, forced_engine
from quorate.agent.environment import Environment
from quorate.agent.forced_engine import ForcedEngine
from quorate.agent.steward.follower import Follower, LocalNode
from quorate.errors import Unknown


@pytest.fixture
def environment(tmp_path):
    return Environment(f"unix://{tmp_path}/docker.sock", "", tmp_path, tmp_path, tmp_path / "node.crt")


@pytest.fixture
def dockerd(environment, monkeypatch):
    monkeypatch.setattr(forced_engine, "answers", lambda _: True)
    monkeypatch.setattr(forced_engine, "RESTART_SECONDS", 0)
    monkeypatch.setattr(engine_process, "EXIT_SECONDS", 0.2)
    with subprocess.Popen(["sleep", "60"]) as process:
        (environment.run / "docker.pid").write_text(str(process.pid))
        ForcedEngine(environment).mark()
        yield process
        process.kill()


def test_after_force_new_cluster_the_steward_restarts_the_engine_before_leading(environment, dockerd):
    follower = Follower(Mock(), Mock(), Mock(), environment, Mock(), Mock())
    follower.look, follower._lead = lambda: LocalNode("node", True), Mock(side_effect=SystemExit)
    with pytest.raises(Unknown):
        follower.run(lambda: False)
    assert dockerd.wait(10) == -signal.SIGTERM
    follower._lead.assert_not_called()

    (environment.run / "docker.pid").unlink()

    with pytest.raises(SystemExit):
        follower.run(lambda: False)


def test_the_restart_after_force_new_cluster_spares_a_new_engine_with_the_same_pid(environment, dockerd):
    os.utime(environment.run / "docker.pid", (1, 1))
    ForcedEngine(environment).restart()
    dockerd.kill()
    assert dockerd.wait(10) == -signal.SIGKILL
