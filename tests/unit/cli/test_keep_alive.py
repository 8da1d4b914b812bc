"""A long operation shows a line whenever it has been silent for a while."""

import json
import time
from queue import SimpleQueue
from threading import Event
from unittest.mock import Mock

import pytest

from quorate.cli import keep_alive
from quorate.cli.cluster import common, main
from quorate.cluster.playbooks import dispatch
from quorate.cluster.unattended.outcome import Outcome
from quorate.cluster.unattended.run import UnattendedUpgrade


def test_the_limit_leaves_time_to_start_the_command_within_15_seconds():
    assert keep_alive.QUIET_SECONDS <= 10


def test_a_silence_is_filled_repeatedly_until_the_block_ends(monkeypatch):
    monkeypatch.setattr(keep_alive, "QUIET_SECONDS", 0.01)
    lines = SimpleQueue()

    with keep_alive.never_silent("upgrade", lines.put):
        assert all("  upgrade  still waiting" in lines.get(timeout=30) for _ in range(3))

    shown = lines.qsize()
    time.sleep(0.05)
    assert lines.qsize() == shown


def test_an_operation_that_reports_progress_gets_no_other_lines():
    lines = []
    with keep_alive.never_silent("upgrade", lines.append) as report:
        report("launched")
    assert lines == ["launched"]


@pytest.mark.parametrize("command", ["upgrade", "roll general", "roll --managers", "replace ip-10-0-0-1"])
def test_a_command_that_replaces_nodes_is_not_silent_while_its_playbook_is(monkeypatch, command):
    spoke = Event()

    def silent_playbook(*_, **__):
        assert spoke.wait(30), "the command was silent"
        return None, None

    monkeypatch.setattr(keep_alive, "QUIET_SECONDS", 0.01)
    monkeypatch.setattr(common, "target", lambda _: ("shop", "us-east-1"))
    monkeypatch.setattr(dispatch, "dispatch", silent_playbook)
    monkeypatch.setattr("sys.stderr.write", lambda text: "still waiting" in text and spoke.set())

    assert main.run(command.split()) == 0


def test_an_unattended_upgrade_is_not_silent_and_prints_only_json_to_standard_output(monkeypatch, capsys):
    spoke = Event()

    def silent_run():
        assert spoke.wait(5), "the command was silent"
        return Outcome()

    monkeypatch.setattr(keep_alive, "QUIET_SECONDS", 0.01)
    monkeypatch.setattr(common, "open_table", lambda _: Mock(caller=lambda: "operator"))
    monkeypatch.setattr(UnattendedUpgrade, "of", lambda *_: Mock(run=silent_run))
    monkeypatch.setattr("sys.stderr.write", lambda text: "still waiting" in text and spoke.set())

    main.run(["upgrade", "--unattended", "--json"])

    assert json.loads(capsys.readouterr().out)["schema"] == 1
