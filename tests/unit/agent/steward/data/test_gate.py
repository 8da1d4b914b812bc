"""The termination gate, fed by the real collector."""

import re
from dataclasses import replace
from threading import Event
from unittest.mock import Mock

import pytest

from quorate.agent.steward.data import collector
from quorate.agent.steward.data.collector import in_thread
from quorate.agent.steward.data.termination_checker import TerminationChecker
from quorate.agent.steward.requests.check_termination import check_termination, missing_inventories
from quorate.agent.steward.requests.choose_instances import choose_instances
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.memory import Memory
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.inventory import LocalMount, MountKind, write_inventory
from quorate.contract.requests import Request
from quorate.errors import Unknown
from quorate.swarm.retry import Deadline
from quorate.swarm.rules.termination import Outcome
from quorate.swarm.state.snapshot import Requests

from ..autoscale import played_pools
from ..autoscale.played_pools import Fleet, PlayedPools

VOLUME = ({"Type": "volume", "Source": "rows", "Target": "/data"},)
REPLICATED = {"quorate.volumes.replicated": "true"}


@pytest.fixture
def cluster():
    cluster = PlayedPools(Fleet(desired=3, autoscale=False))
    cluster.run(20)
    return cluster


@pytest.fixture
def node(cluster):
    return cluster.workers()[0]


def one_pass(cluster, node, **options):
    snapshot, draft = cluster.collector.attach(cluster.snapshot()), Draft(cluster.now, Memory())
    verdict = TerminationChecker(ClusterView(snapshot, snapshot.plan, snapshot.groups), draft).check(
        node.id, **options
    )
    cluster.collector.step(snapshot, draft.refresh_inventories, 1)
    return verdict


def check(cluster, node, **options):
    """Return the verdict for a new check by an operator."""
    cluster.swarm.schedule(cluster.now)
    cluster.requests = Requests(last_check=cluster.requests.last_check + "+")
    first = one_pass(cluster, node, **options)
    return one_pass(cluster, node, **options) if first.pending else first


def fail(*_, **__):
    raise Unknown("timed out")


@pytest.mark.parametrize(
    ("consent", "reason"),
    [(None, "holds volume a, volume b"), (["a", "*"], "holds volume b"), (["a", "b"], ""), ([], "")],
)
def test_a_node_with_data_can_be_terminated_only_with_consent_to_delete_its_volumes(
    cluster, node, consent, reason
):
    assert check(cluster, node).allowed
    node.volumes = {"a": "", "b": ""}
    verdict = check(cluster, node, delete_volumes=consent)
    assert (verdict.reason, verdict.allowed, len(verdict.data)) == (reason, not reason, 2)


def test_consent_to_delete_volumes_does_not_override_scale_in_protection(cluster, node):
    cluster.machines[node.id].protected = True
    assert check(cluster, node, delete_volumes=[]).outcome is Outcome.PROTECTED


def test_a_refused_termination_lists_every_node_and_volume_that_blocks_it(cluster):
    cluster.swarm.deploy("db", None, mounts=VOLUME)
    cluster.run(45)
    instances = tuple(node.id for node in cluster.workers())
    snapshot = replace(cluster.snapshot(), occupancy=cluster.demand().occupancy)
    cluster.collector.step(snapshot, instances, 1)
    view = ClusterView(cluster.collector.attach(snapshot), snapshot.plan, snapshot.groups)
    request = Request("r", "roll", instances, count=1)
    forecast = check_termination(view, request, Draft(cluster.now, Memory()))
    assert re.search(r"(i-000\d holds volume rows.*){3}--delete-volumes", forecast.refused)


def test_a_node_with_unknown_volumes_needs_consent_to_delete_all_volumes(cluster, node):
    node.sampler = "timed out"
    assert check(cluster, node, delete_volumes=["a"]).outcome is Outcome.UNKNOWN
    assert check(cluster, node, delete_volumes=[]).allowed


@pytest.mark.parametrize("response", ["HTTP status 404", "connection refused"])
def test_a_ready_node_that_never_reported_its_volumes_does_not_count_as_empty(cluster, node, response):
    node.sampler, cluster.stored = response, {}
    cluster.elect()
    assert check(cluster, node).outcome is Outcome.UNKNOWN
    node.sampler = ""
    assert check(cluster, node).allowed


def test_the_volumes_of_a_dead_node_that_never_reported_come_from_service_specs(cluster, node):
    cluster.stored = {}
    cluster.silence([node])
    cluster.elect()
    cluster.swarm.deploy("db", 0, mounts=VOLUME, constraint=f"node.id!={node.id}")
    assert (verdict := check(cluster, node)).allowed and "never reported" in verdict.note
    cluster.swarm.deploy("db", 0, mounts=VOLUME)
    cluster.run(45)
    assert "holds volume rows (according to service specs" in str(check(cluster, node))


def test_status_warns_about_a_new_nodes_sampler_only_if_it_does_not_start(cluster, node):
    node.sampler, cluster.stored = "connection refused", {}
    cluster.elect()
    cluster.run(50)
    assert "are unknown" not in cluster.warnings
    cluster.run(50)
    assert f"the volumes on {node.id} are unknown" in cluster.warnings


def test_a_new_leader_knows_the_last_reported_volumes_of_unresponsive_nodes(cluster, node):
    empty = cluster.workers()[1]
    node.volumes["left"] = "removed"
    cluster.run(45)
    cluster.silence([node, empty])
    cluster.elect()
    assert "holds volume left (according to its last inventory)" in str(check(cluster, node))
    assert check(cluster, empty).allowed


def test_the_volume_of_a_task_started_since_the_last_volume_report_counts_as_data(cluster, node):
    cluster.swarm.deploy("db", None, mounts=VOLUME)
    cluster.swarm.schedule(cluster.now)
    node.ready = False
    assert check(cluster, node).outcome is Outcome.DATA


def test_unreadable_stored_volume_lists_are_neither_overwritten_nor_taken_as_empty(cluster, node):
    stored, cluster.load = cluster.stored, fail
    cluster.silence([node])
    cluster.elect()
    assert check(cluster, node).outcome is Outcome.UNKNOWN and cluster.stored is stored
    del cluster.load
    cluster.run(45)
    assert check(cluster, node).allowed


def test_a_dead_stateless_worker_may_terminate_while_services_cannot_be_read(cluster, node):
    cluster.services = fail
    cluster.silence([node])
    cluster.elect()
    assert check(cluster, node).allowed


def test_the_termination_check_of_a_hung_manager_does_not_wait_for_its_sampler(cluster, node):
    manager, release = cluster.swarm.nodes["i-0002"], Event()
    cluster.elect()
    cluster.collector.spawn, cluster.load = in_thread, lambda: release.wait() and {}
    cluster.silence([manager])
    try:
        assert check(cluster, node).pending and one_pass(cluster, manager).allowed
    finally:
        release.set()


def test_a_pass_waits_for_the_inventories_of_a_check_only_briefly_and_once(cluster, node, monkeypatch):
    release, deadline = Event(), Mock(return_value=Deadline(0.01))
    monkeypatch.setattr(collector, "Deadline", deadline)
    cluster.collector.spawn, cluster.collector.fetch = in_thread, lambda _: release.wait() and []
    cluster.requests = Requests(last_check="new")
    try:
        for _ in range(2):
            snapshot = cluster.collector.attach(cluster.snapshot())
            assert not cluster.collector.refresh(snapshot, {node.id}, 1).inventories.fresh
    finally:
        release.set()
    assert deadline.call_count == 1


def test_a_prompt_inventory_shows_a_new_volume_to_the_first_pass_of_a_check(cluster, node, monkeypatch):
    monkeypatch.setattr(collector, "_PROMPT_SECONDS", 60.0)  # for a busy machine
    cluster.collector.spawn, node.volumes = in_thread, {"late": ""}
    cluster.requests = Requests(check=Request("new", "terminate", (node.id,)), last_check="new")
    snapshot = cluster.collector.attach(cluster.snapshot())
    assert missing_inventories(snapshot) == {node.id}

    snapshot = cluster.collector.refresh(snapshot, {node.id}, 1)
    assert not missing_inventories(snapshot)
    assert [mount.name for mount in snapshot.inventories.nodes[node.id].data] == ["late"]


def test_the_termination_check_finishes_even_if_the_leader_polls_very_slowly(cluster, node):
    assert one_pass(cluster, node).pending
    cluster.now += 60
    assert one_pass(cluster, node).allowed


def test_nodes_with_replicated_data_terminate_one_at_a_time_while_it_is_healthy(cluster, node):
    other = cluster.workers()[1]
    cluster.swarm.deploy("db", 3, most_a_node=1, mounts=VOLUME, labels=REPLICATED)
    cluster.run(45)
    assert check(cluster, node).allowed
    assert check(cluster, node, leaving=[other.id]).outcome is Outcome.WAIT
    cluster.silence([other])
    assert "db has 2 of 3 healthy tasks" in check(cluster, node, delete_volumes=[]).reason
    assert check(cluster, other).allowed, "the dead member's node has to be replaced first"


def test_a_global_service_with_a_dead_replica_is_not_healthy_enough_to_lose_another(cluster, node):
    dead = cluster.workers()[1]
    cluster.swarm.deploy("db", None, mounts=VOLUME, labels=REPLICATED)
    cluster.run(45)
    cluster.silence([dead])
    assert check(cluster, node).outcome is Outcome.WAIT and check(cluster, dead).allowed


@pytest.mark.parametrize("replicas", [1, 0])
def test_a_volume_labelled_as_replicated_is_protected_if_it_has_no_second_replica(cluster, node, replicas):
    node.volumes["rows"] = "db"
    cluster.swarm.deploy("db", replicas, mounts=VOLUME, labels=REPLICATED)
    assert check(cluster, node).outcome is Outcome.DATA


def test_one_service_cannot_mark_the_volume_of_another_as_disposable(cluster, node):
    node.volumes["rows"] = "db"
    cluster.swarm.deploy("backup", 0, mounts=VOLUME, labels={"quorate.volumes.disposable": "true"})
    assert check(cluster, node).outcome is Outcome.DATA


@pytest.mark.parametrize("consent", [None, []])
@pytest.mark.parametrize("state", [{"availability": "drain"}, {"ready": False}])
def test_scale_in_prefers_nodes_without_data_even_over_drained_or_down_nodes(cluster, node, consent, state):
    workers = cluster.workers()
    node.volumes["rows"] = "db"
    cluster.run(45)
    vars(node).update(state)
    verdicts = {worker.id: check(cluster, worker, delete_volumes=consent) for worker in workers}
    snapshot = replace(cluster.snapshot(), occupancy=cluster.demand().occupancy)
    chosen = choose_instances(snapshot, Request("r", "scale-in", tuple(verdicts), count=2), verdicts)
    assert set(chosen) == verdicts.keys() - {node.id}


def test_status_says_that_every_restart_deletes_a_tasks_anonymous_volume(cluster, monkeypatch):
    owners = {"db:/data": "db", "standalone:/data": ""}
    mounts = [LocalMount(MountKind.ANONYMOUS, name, (owner,)) for name, owner in owners.items()]
    monkeypatch.setattr(played_pools, "write_inventory", lambda _: write_inventory(mounts))
    cluster.swarm.deploy("db", 1)
    cluster.run(60)
    assert all(f"anonymous volume {name} on" in cluster.warnings for name in owners)
    assert cluster.warnings.count("Every update or restart of its task also deletes it") == 1


def test_status_warns_about_unreplicated_data_failed_samplers_and_bad_volume_labels(cluster, node):
    node.volumes["left"], cluster.workers()[1].sampler = "removed", "timed out"
    cluster.swarm.deploy("db", None, mounts=VOLUME, labels=REPLICATED)
    cluster.swarm.deploy("cache", 1, labels={"quorate.volumes.disposable": ""})
    cluster.run(60)
    assert f"volume left on {node.id} exists on one disk only" in cluster.warnings
    assert "the volumes on i-0005 are unknown" in cluster.warnings and "rows" not in cluster.warnings
    assert cluster.warnings.count("invalid label quorate.volumes.disposable") == 1
