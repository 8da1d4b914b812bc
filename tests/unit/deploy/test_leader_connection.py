"""Tasks on the leader's node are inspected without a second login."""

from contextlib import nullcontext
from types import SimpleNamespace

import pytest

from quorate.client.access import node_engine
from quorate.client.access.engine_tunnel import EngineTunnel
from quorate.client.access.leader_calls import LeaderCalls
from quorate.deploy.read.cluster import cluster_readers

from ...memory_swarm.cluster import DOCKER_HOST


@pytest.mark.parametrize(
    ("hostname", "exit_code", "expected"),
    [("leader", None, []), ("leader", 255, ["leader"]), ("worker", None, ["worker"])],
)
def test_only_an_open_connection_to_the_same_node_is_reused(
    cluster, monkeypatch, hostname, exit_code, expected
):
    logins, ssh = [], SimpleNamespace(poll=lambda: exit_code)
    monkeypatch.setattr(node_engine, "named_node", lambda name, _: logins.append(name))
    tunnel = EngineTunnel(SimpleNamespace(name="leader"), DOCKER_HOST, (), ssh, ())
    leader = LeaderCalls(lambda: nullcontext(tunnel), print)
    leader.ask(lambda _: None)

    found = cluster_readers(cluster.table, leader).inspect_tasks(hostname, ["gone"])

    assert (found, logins) == ({"gone": {}}, expected)
