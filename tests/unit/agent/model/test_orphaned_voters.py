"""The steward reports and evicts a Raft member that has no node."""

from contextlib import closing
from pathlib import Path
from unittest.mock import Mock

import pytest

from quorate.agent.steward import leader
from quorate.agent.steward.membership import check_voters, orphaned_voters
from quorate.agent.steward.monitoring.health import LeaderPass, health_metrics
from quorate.agent.steward.reporting.report import Reporter
from quorate.agent.steward.state.actions import Evict
from quorate.cli.cluster.render.status import ClusterState, shown
from quorate.contract.metrics import Metric
from quorate.errors import Failed, Unknown
from quorate.swarm.docker.client import Engine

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
    monkeypatch.setattr(orphaned_voters, "_CHECK_SECONDS", 0.0)  # as if every pass were slow
    with closing(World((2, 2, 1), workers=0)) as world:
        add_orphan(world)
        assert "unhealthy: late is unreachable" in "".join(shown(status(world)))
        follower = next(node for node in world.cluster().members() if node.id != world.cluster().leader)
        world.do(do="end in order", where=follower.instance)
        world.do(do="expect whole")
        assert follower.id not in world.cluster().nodes


def test_a_failing_probe_of_a_working_voter_does_not_block_the_eviction(monkeypatch):
    with closing(World((1, 1, 1), workers=0)) as world, monkeypatch.context() as patch:
        world.do(do="launch")
        world.do(do="expect whole")
        follower = next(node for node in world.cluster().members() if node.id != world.cluster().leader)

        def probe(addresses, *_):
            if addresses == [f"{follower.address}:2377"]:
                raise Unknown("timed out")

        patch.setattr(check_voters, "has_node", probe)
        world.pass_by(120)
        assert not all(manager.reachable for manager in report(world).managers)
        world.do(do="orphan voter")
        world.pass_by(60)
        assert not world.cluster().orphans, report(world).notes


def record_reports(monkeypatch):
    """Return a list that receives the snapshot and the decision of each pass."""
    passes = []
    publish = Reporter.report

    def record(self, snapshot, decision, troubles):
        passes.append((snapshot, decision))
        return publish(self, snapshot, decision, troubles)

    monkeypatch.setattr(Reporter, "report", record)
    return passes


def test_an_evicted_voter_is_not_counted_by_later_passes(monkeypatch):
    passes = record_reports(monkeypatch)
    with closing(World((1, 1, 1), workers=0)) as world:
        add_orphan(world)
    assert sum(bool(snapshot.orphaned_voters) for snapshot, _ in passes) == 1


def test_a_failing_read_of_the_peers_follows_the_repair_and_stays_reported(monkeypatch):
    passes = record_reports(monkeypatch)
    calls = Mock()
    calls.peers.side_effect = Unknown("engine info: timed out")
    calls.repair.side_effect = leader.decide_membership
    monkeypatch.setattr(Engine, "raft_peers", calls.peers)
    monkeypatch.setattr(leader, "decide_membership", calls.repair)
    with closing(World((1, 1, 1), workers=0)) as world:
        world.do(do="launch")
        world.do(do="expect whole")
    warned = {"engine info" in str(decision.warnings) for _, decision in passes}
    first_call, _, _ = calls.mock_calls[0]
    assert (first_call, warned) == ("repair", {True})


def findings(monkeypatch, reads, raft_ids):
    """Return the orphans of passes that are a minute apart, one for each read of the peers."""
    monkeypatch.setattr(orphaned_voters, "read_raft_ids", lambda *_: raft_ids)
    snapshot = snapshot_of(whole())
    engine = Mock()
    found = []
    watch = orphaned_voters.OrphanWatch(engine, ADDRESS, Path("unused"), lambda: 60 * len(found))
    for peers in reads:
        engine.raft_peers.return_value = peers
        watch.refresh(snapshot, Mock())
        found.append(watch.attach(snapshot).orphaned_voters)
    return found


def test_an_eviction_needs_two_reads_and_spares_members_with_a_node(monkeypatch):
    peers = {"n-a1": ADDRESS, "n-b1": "", "late": ""}
    found = findings(monkeypatch, [peers, peers, {}], {"n-a1": 1, "late": 2, "new": 3, "n-b1": 4})
    assert found == [{}, {"late": 2}, {"late": 2}]


def test_a_stale_peer_that_has_left_raft_is_ignored(monkeypatch):
    assert findings(monkeypatch, [{"n-a1": ADDRESS, "late": ""}] * 2, {"n-a1": 1}) == [{}, {}]


@pytest.mark.parametrize("raft_ids", [{}, {"late": 2}], ids=["left", "evicted"])
def test_a_failed_read_does_not_turn_a_former_member_into_a_voter(monkeypatch, raft_ids):
    monkeypatch.setattr(orphaned_voters, "read_raft_ids", Mock(side_effect=[raft_ids, Unknown("timed out")]))
    snapshot = snapshot_of(whole())
    engine = Mock(raft_peers=lambda: {"n-a1": ADDRESS, "late": ""})
    watch = orphaned_voters.OrphanWatch(engine, ADDRESS, Path("unused"), lambda: 0)
    watch.refresh(snapshot, Mock())
    watch.refresh(snapshot, Mock())
    evictions = [Evict(node, raft_id) for node, raft_id in raft_ids.items()]
    watch.record(evictions, evictions)

    with pytest.raises(Unknown):
        watch.refresh(snapshot, Mock())

    assert watch.attach(snapshot).orphaned_voters == {}


def test_the_members_are_not_listed_if_that_would_change_the_leaders_address(monkeypatch):
    with pytest.raises(Unknown, match="Raft address"):
        findings(monkeypatch, [{"n-a1": "192.0.2.9:2377", "late": ""}] * 2, {})


def test_a_voter_without_a_node_lowers_the_quorum_margin():
    snapshot = snapshot_of(changed(whole((1, 1, 1)), {"orphans": ["late"]}))
    metrics = health_metrics(LeaderPass(snapshot, snapshot.plan, 0, writable=True))
    assert metrics[Metric.QUORUM_MARGIN] == metrics[Metric.SURVIVAL_GOAL_MET] == 0
