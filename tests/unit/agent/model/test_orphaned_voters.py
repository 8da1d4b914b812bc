"""The steward reports and evicts a Raft member that has no node."""

from contextlib import closing
from pathlib import Path
from unittest.mock import Mock

import pytest

from quorate.agent.steward.membership import orphaned_voters
from quorate.agent.steward.monitoring.health import LeaderPass, health_metrics
from quorate.cli.cluster.render.status import ClusterState, shown
from quorate.contract.metrics import Metric
from quorate.errors import Failed, Unknown

from ..scenes import changed, snapshot_of, whole
from . import gateways
from .upgrade_steps import report
from .world import World

ADDRESS = "192.0.2.1:2377"


def add_orphan(world):
    world.do(do="launch")
    world.do(do="expect whole")
    world.do(do="orphan voter")
    world.pass_by(60)


def status(world):
    return ClusterState("q", report(world).at, report(world), [])


def test_a_voter_without_a_node_is_evicted():
    with closing(World((1, 1, 1), workers=0)) as world:
        add_orphan(world)
        assert not world.cluster().orphans
        assert not status(world).trouble


@pytest.mark.parametrize("call", ["_orphans", "_remove_member"])
def test_a_failing_eviction_is_unhealthy_and_does_not_block_a_replacement(monkeypatch, call):
    monkeypatch.setattr(gateways, call, Mock(side_effect=Failed("refused")))
    with closing(World((2, 2, 1), workers=0)) as world:
        add_orphan(world)
        assert "unhealthy: late is unreachable" in "".join(shown(status(world)))
        follower = next(node for node in world.cluster().members() if node.id != world.cluster().leader)
        world.do(do="end in order", where=follower.instance)
        world.do(do="expect whole")
        assert follower.id not in world.cluster().nodes


def findings(monkeypatch, reads, raft_ids):
    """Return the orphans of passes that are a minute apart, one for each read of the peers."""
    monkeypatch.setattr(orphaned_voters, "read_raft_ids", lambda *_: raft_ids)
    snapshot = snapshot_of(whole())
    engine = Mock()
    found = []
    watch = orphaned_voters.OrphanWatch(engine, ADDRESS, Path("unused"), lambda: 60 * len(found))
    for peers in reads:
        engine.raft_peers.return_value = peers
        watch.refresh(snapshot)
        found.append(watch.attach(snapshot).orphaned_voters)
    return found


def test_an_eviction_needs_two_reads_and_leaves_the_next_pass_free(monkeypatch):
    peers = {"n-a1": ADDRESS, "late": ""}
    found = findings(monkeypatch, [peers, peers, peers, {}, peers], {"n-a1": 1, "late": 2, "new": 3})
    assert found == [{}, {"late": 2}, {"late": None}, {"late": None}, {"late": 2}]


def test_a_stale_peer_that_has_left_raft_is_ignored(monkeypatch):
    assert findings(monkeypatch, [{"n-a1": ADDRESS, "late": ""}] * 2, {"n-a1": 1}) == [{}, {}]


def test_the_members_are_not_listed_if_that_would_change_the_leaders_address(monkeypatch):
    with pytest.raises(Unknown, match="Raft address"):
        findings(monkeypatch, [{"n-a1": "192.0.2.9:2377", "late": ""}] * 2, {})


def test_a_voter_without_a_node_lowers_the_quorum_margin():
    snapshot = snapshot_of(changed(whole((1, 1, 1)), {"orphans": ["late"]}))
    metrics = health_metrics(LeaderPass(snapshot, snapshot.plan, 0, writable=True))
    assert metrics[Metric.QUORUM_MARGIN] == metrics[Metric.SURVIVAL_GOAL_MET] == 0
