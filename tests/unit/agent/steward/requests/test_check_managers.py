"""A name in a request to replace a manager selects exactly the node that the operator has seen."""

from dataclasses import replace

import pytest

from quorate.agent.steward.requests.check_managers import check_managers
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.memory import Memory
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.hostnames import hostname_of
from quorate.contract.requests import REPLACE, Request
from quorate.errors import Refused

from ...scenes import changed, snapshot_of, whole

ADDRESS = "10.0.0.99"


def chosen(name, **hosts):
    snapshot = snapshot_of(changed(whole((1, 1, 1)), {"hosts": hosts}))
    nodes = tuple(replace(node, hostname=hostname_of(node.address)) for node in snapshot.nodes)
    view = ClusterView(replace(snapshot, nodes=nodes), snapshot.plan, snapshot.groups)
    return list(check_managers(view, Request("r", REPLACE, (name,)), Draft(0.0, Memory())).chosen)


@pytest.mark.parametrize("name", [ADDRESS, hostname_of(ADDRESS)])
@pytest.mark.parametrize("node", ["", None], ids=["joined", "not joined"])
def test_a_name_that_a_dead_node_shares_with_a_new_instance_is_refused(name, node):
    new = {"address": ADDRESS, "node": node}
    dead = {"address": ADDRESS, "lifecycle": None, "ec2": None, "state": "down"}
    assert chosen(name, w1=new) == ["i-w1"]
    with pytest.raises(Refused, match="i-w1, i-w2"):
        chosen(name, w1=new, w2=dead)
