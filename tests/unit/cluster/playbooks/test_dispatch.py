"""Ansible runs every change, and does not start for a check or for an unknown name."""

import json
import time
from unittest.mock import Mock

import pytest

from quorate.client.request_table import RequestTable
from quorate.cluster.managers import roll
from quorate.cluster.playbooks import dispatch, playbook_task, request_task
from quorate.cluster.playbooks.task_result import task_result
from quorate.contract.forecasts import DrainForecast
from quorate.contract.node_list import NODE_LIST_ITEM, ListedNode, NodeList
from quorate.contract.requests import ReasonCode
from quorate.errors import EXIT_FAILURE, EXIT_SUCCESS, Failed, UsageError

from ..moto_commands import CLUSTER, REGION, _aws, cluster

__all__ = ["_aws"]


@pytest.fixture
def ansible(monkeypatch):
    monkeypatch.setattr(dispatch, "run_playbook", playbook := Mock(return_value=(None, None)))
    return playbook


@pytest.fixture
def operation(monkeypatch):
    """What the task does in this process, once it has accepted its options."""
    monkeypatch.setattr(playbook_task, "run_operation", run := Mock())
    run.return_value = task_result(EXIT_SUCCESS, "done")
    return run


def list_nodes(omitted=0):
    nodes = NodeList(time.time(), (ListedNode("n1", "ip-1", "i-1", "10.0.0.1"),), omitted)
    RequestTable(CLUSTER, REGION).write(NODE_LIST_ITEM, document=nodes.to_document())


@pytest.mark.parametrize("command", ["scale nosuch=2", "scale nosuch=2 --check", "roll nosuch"])
def test_an_unknown_pool_is_refused_before_ansible_starts(ansible, command):
    with pytest.raises(UsageError, match="pool 'nosuch' not found in cluster quorate-test"):
        cluster(*command.split())

    ansible.assert_not_called()


@pytest.fixture
def no_such_node(monkeypatch):
    """The steward's response to a check."""
    check = Mock(return_value=DrainForecast("1", "no such node", code=ReasonCode.INVALID))
    monkeypatch.setattr(request_task, "forecast", check)
    monkeypatch.setattr(roll, "forecast", check)
    list_nodes()


@pytest.mark.parametrize("command", ["drain ip-1 nosuch", "undrain nosuch"])
def test_the_steward_refuses_an_unknown_node_before_ansible_starts(ansible, no_such_node, command, capsys):
    assert cluster(*command.split(), "--json") == EXIT_FAILURE

    answer = json.loads(capsys.readouterr().out)
    assert (answer["state"], answer["code"]) == ("refused", "invalid-request")
    assert answer["reason"] == "no such node"
    assert RequestTable(CLUSTER, REGION).request() is None
    ansible.assert_not_called()


def test_the_replacement_of_an_unknown_node_is_refused_before_ansible_starts(ansible, no_such_node):
    with pytest.raises(Failed, match="no such node"):
        cluster("replace", "nosuch")

    ansible.assert_not_called()


@pytest.mark.parametrize("command", ["drain", "undrain", "replace"])
def test_only_ansible_changes_a_node_that_joined_after_the_list(ansible, operation, command):
    list_nodes()

    assert cluster(command, "ip-2") == 0

    assert [call.args[1].check for call in operation.call_args_list] == [True]
    ansible.assert_called_once()


@pytest.mark.parametrize("command", ["roll \udcff", "scale \udcff=2 --check", "drain \udcff --check"])
def test_a_name_that_is_not_utf8_is_a_usage_error(ansible, operation, command):
    with pytest.raises(UsageError, match="expected UTF-8"):
        cluster(*command.split())


@pytest.mark.parametrize(("name", "omitted"), [("ip-1", 0), ("10.0.0.1", 0), ("ip-2", 1), ("ip-2", None)])
def test_ansible_drains_a_node_unless_a_complete_list_lacks_it(ansible, operation, name, omitted):
    if omitted is not None:
        list_nodes(omitted)

    assert cluster("drain", name) == 0

    ansible.assert_called_once()
    operation.assert_not_called()


@pytest.mark.parametrize(
    "command", ["drain a", "rebalance", "scale a=2 --rebalance", "roll --managers", "replace a", "upgrade"]
)
def test_a_check_starts_ansible_only_to_show_its_output(ansible, operation, command):
    assert cluster(*command.split(), "--check") == 0
    assert operation.call_args.args[1].check
    ansible.assert_not_called()

    assert cluster(*command.split(), "--check", "--verbose") == 0
    assert ansible.call_args.kwargs["check"]
