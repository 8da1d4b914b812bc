"""A node that joins Raft during its removal does not stay a voter."""

import json
import sys

from quorate.swarm.docker.client import Engine
from quorate_lab.checkout import agent_path

from ..waiting import eventually
from .services import docker

LIST_MEMBERS = """
import pathlib, sys
from quorate.swarm.docker.raft_members import read_raft_ids
read_raft_ids(sys.argv[1], pathlib.Path("/var/lib/docker/swarm/certificates/swarm-root-ca.crt"))
"""


def test_a_node_that_joins_raft_during_its_removal_is_evicted(cluster):
    # The plan keeps its five slots, so the cluster is short of managers and promotes as early as it may.
    cluster.layout.spread = (1, 1, 1)
    cluster.layout.pools = {}
    managers = cluster.form()
    leader = cluster.leading_host()
    engine = Engine(leader.docker_host)
    follower = next(node for node in managers if not node.leader)

    def iptables(arguments):
        result = cluster.lab.exec(leader.instance_id, ["iptables", *arguments.split()])
        assert result.returncode == 0, result.stderr
        return result.stdout

    def voters():
        peers = json.loads(docker(cluster, "info", "--format={{json .Swarm.RemoteManagers}}"))
        return {peer["NodeID"] for peer in peers}

    # The leader connects back to a joining node before it adds the node. Hold up that connection.
    iptables("-N JOINS")
    iptables(f"-A JOINS -d {','.join(node.address for node in managers)} -j RETURN")
    iptables("-A JOINS -j DROP")
    iptables("-I OUTPUT -p tcp --syn --dport 2377 -j JOINS")
    cluster.terminate(follower.instance)
    eventually(lambda: "-c 0 0" not in iptables("-v -S JOINS").splitlines()[-1])
    late = next(node for node in engine.nodes() if node.role == "manager" and node.reachability is None)
    engine.remove_node(late.id)
    iptables("-F JOINS")
    eventually(lambda: late.id in voters())
    cluster.terminate(late.instance)

    eventually(cluster.is_whole)
    eventually(lambda: voters() == {node.id for node in engine.nodes()})
    assert cluster.leader().address == leader.address
    eventually(lambda: f"evict {late.id} from Raft" in cluster.said("steward"))

    # A follower does not forward the join that lists the members, so a former leader cannot add itself back.
    other = next(node for node in managers if not node.leader and node != follower)
    host = next(host for host in cluster.managers() if host.address == other.address)
    python = ["env", f"PYTHONPATH={agent_path()}", sys.executable]
    result = cluster.lab.exec(host.instance_id, [*python, "-c", LIST_MEMBERS, f"{host.address}:2377"])
    assert "gRPC status 8" in result.stderr
