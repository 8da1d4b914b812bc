"""Which managers offer themselves to `quorate cluster recover`."""

from unittest.mock import Mock

import pytest

from quorate.agent.backup import leader_watch, survivor
from quorate.agent.join.restore_wait import RestoreWait
from quorate.errors import Unknown


def info(state):
    return 200, {"Swarm": {"LocalNodeState": state, "NodeID": "me"}}


NO_LEADER = (503, {})


@pytest.fixture
def manager(tmp_path, monkeypatch):
    """A manager with Raft state that has rebooted, and whose join is still running."""
    node = Mock()
    node.user_data.manages = node.hook.was_completed = True
    node.environment.certificate = tmp_path / "certificates/swarm-node.crt"
    (tmp_path / "raft/wal-v3-encrypted").mkdir(parents=True)
    monkeypatch.setattr(survivor, "survivor_on_node", lambda *_: node.survivor)
    monkeypatch.setattr(leader_watch, "ask", node.ask)
    monkeypatch.setattr(leader_watch, "answers", lambda _: True)
    monkeypatch.setattr(leader_watch, "LEADERLESS_SECONDS", 0)
    return node


@pytest.mark.parametrize(
    ("responses", "offered"),
    [
        ([info("pending"), NO_LEADER], True),
        ([Unknown("timed out")], True),
        ([info("active"), (200, {"ManagerStatus": {}})], False),
        ([info("error"), NO_LEADER], False),
        ([info("locked"), NO_LEADER], False),
    ],
)
def test_a_rebooted_manager_that_finds_no_leader_reports_itself_for_quorum_recovery(
    manager, responses, offered
):
    manager.ask.side_effect = responses
    assert not RestoreWait(manager, manager.hook)()
    assert manager.survivor.poll.called == offered


def test_a_manager_keeps_rejoining_if_iam_denies_its_quorum_recovery_report(manager):
    manager.ask.return_value = NO_LEADER
    manager.survivor.poll.side_effect = Unknown("AccessDenied")
    assert not RestoreWait(manager, manager.hook)()
    assert manager.survivor.poll.called


def test_the_check_for_lost_quorum_does_not_delay_an_ordinary_manager_reboot(manager, monkeypatch):
    monkeypatch.setattr(leader_watch, "LEADERLESS_SECONDS", 3600)
    assert not RestoreWait(manager, manager.hook)()
    assert not manager.ask.called
