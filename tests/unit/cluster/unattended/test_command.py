"""The options, output and exit code of `cluster upgrade --unattended`."""

import json
import time
from unittest.mock import Mock

import pytest

from quorate.cli.cluster import common, upgrade
from quorate.cluster.unattended.outcome import Outcome, Skipped
from quorate.cluster.unattended.run import UnattendedUpgrade
from quorate.contract.reports import Report
from quorate.errors import Refused, UsageError


@pytest.fixture
def runner(monkeypatch):
    monkeypatch.setattr(common, "open_table", Mock())
    monkeypatch.setattr(UnattendedUpgrade, "of", Mock())
    return UnattendedUpgrade.of.return_value


@pytest.mark.parametrize("option", ["--interrupt", "--force", "--delete-volumes", "--delete-volumes=db"])
def test_blanket_consent_is_refused(option):
    with pytest.raises(UsageError, match="cannot be used with --unattended"):
        upgrade.run(["--unattended", option])


def test_a_skipped_node_is_listed_with_its_remedy_and_fails_the_run(runner, capsys):
    runner.run.return_value = Outcome("nodes-outdated", "1 left", "", ["a"], {"b": Skipped("busy", "Wait")})
    assert upgrade.run(["--unattended"]) == 1
    assert capsys.readouterr().out == "Replaced 1 node: a\nSkipped b: Wait\n"


def test_a_check_does_not_run_the_upgrade(runner, capsys):
    runner.check.return_value = Outcome(replaced=["a"])
    assert upgrade.run(["--unattended", "--check", "--json"]) == 0
    document = json.loads(capsys.readouterr().out)
    assert (document["schema"], document["check"], document["replaced"]) == (1, True, ["a"])
    runner.run.assert_not_called()


def test_a_cluster_with_an_unsupported_agent_is_not_upgraded(monkeypatch):
    table = Mock(spec=["caller", "report", "node_list"])
    table.report.return_value = Report(time.time(), "swarm", "ip-0", 1, 1, "none", agent="0.7.0")
    monkeypatch.setattr(common, "open_table", lambda _: table)
    with pytest.raises(Refused, match=r"ip-0 \(0\.7\.0\)"):
        upgrade.run(["--unattended"])
