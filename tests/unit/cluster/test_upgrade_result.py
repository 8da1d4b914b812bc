"""`quorate cluster upgrade` succeeds only if it has seen that no node is outdated."""

import json
import time
from unittest.mock import Mock

import pytest

from quorate import __version__
from quorate.client.request_table import RequestTable
from quorate.cluster.playbooks import upgrade_task
from quorate.contract.reports import Report
from quorate.errors import Unknown

from .moto_commands import _aws, cluster

__all__ = ["_aws"]


@pytest.fixture
def last_check(monkeypatch):
    """The rolls find nothing to replace. Return the lookup of outdated workers that follows them."""
    report = Report(time.time(), "swarm", "m0", 1, 1, "none", agent=__version__)
    monkeypatch.setattr(RequestTable, "report", lambda _: report)
    monkeypatch.setattr(upgrade_task, "outdated_by_pool", Mock(return_value={}))
    return upgrade_task.outdated_by_pool


def test_an_upgrade_succeeds_if_no_node_is_outdated(last_check, capsys):
    assert cluster("upgrade") == 0
    assert "All nodes run the current image" in capsys.readouterr().out


def test_an_upgrade_fails_if_another_image_was_published_during_it(last_check, capsys):
    last_check.return_value = {"general": ("i-1", "i-2")}
    assert cluster("upgrade", "--json") == 1
    printed = capsys.readouterr()
    assert json.loads(printed.out)["code"] == "nodes-outdated"
    assert "2 nodes still outdated" in printed.err


def test_an_upgrade_whose_result_cannot_be_checked_is_not_a_success(last_check, capsys):
    last_check.side_effect = Unknown("Throttling")
    assert cluster("upgrade") == 3
    assert "Throttling" in capsys.readouterr().err
