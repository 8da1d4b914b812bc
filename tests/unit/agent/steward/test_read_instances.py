"""A poll reuses only the descriptions of steady workers, and otherwise equals a poll that describes all."""

from collections import Counter
from dataclasses import replace

import pytest

from quorate.agent.steward import observe
from quorate.agent.steward.pins.home_rules import is_usable
from quorate.agent.steward.read_instances import STEADY_SECONDS
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.inventory import LocalMount, MountKind
from quorate.contract.items import REQUEST_ITEM
from quorate.contract.labels import LABEL_DRAIN_UNTIL, LABEL_UNNEEDED
from quorate.contract.requests import Request
from quorate.swarm.state.inventories import Inventories, NodeInventory, Replicas
from quorate.swarm.state.snapshot import Node

from ..model.cloud import ZONES
from .healthy_cluster import HealthyCluster

MANAGERS = {f"i-0{number}" for number in range(1, 6)}
PROBES = {"i-06", "i-07", "i-08"}  # the first worker of each zone
WORKER = "i-20"


@pytest.fixture
def cluster():
    cluster = HealthyCluster(workers=30)
    poll(cluster)
    assert set(described(cluster)) == cluster.nodes.keys()
    return cluster


def poll(cluster):
    return cluster.observer.poll("n-i-01")


def described(cluster):
    """Return the instances in the EC2 calls since the last time."""
    ids = [instance for _, arguments in cluster.aws.calls for instance in arguments.get("InstanceIds", ())]
    cluster.aws.calls.clear()
    return ids


def assert_current(cluster, snapshot):
    assert snapshot.zones == cluster.new_observer().poll("n-i-01").zones


def test_a_steady_poll_describes_only_the_managers_and_one_worker_in_each_zone(cluster):
    snapshot = poll(cluster)
    assert sorted(described(cluster)) == sorted(MANAGERS | PROBES)
    assert_current(cluster, snapshot)


def test_steady_workers_are_described_once_per_interval_and_never_all_at_once(cluster):
    counts, largest = Counter(), 0
    for _ in range(20):
        cluster.now += STEADY_SECONDS / 20
        poll(cluster)
        routine = set(described(cluster)) - MANAGERS - PROBES
        counts.update(routine)
        largest = max(largest, len(routine))
    assert counts == dict.fromkeys(cluster.nodes.keys() - MANAGERS - PROBES, 1)
    assert largest <= 6


def change_node(**changes):
    def change(cluster):
        node = cluster.nodes[WORKER]
        labels = {**node.labels, **changes.get("labels", {})}
        cluster.nodes[WORKER] = replace(node, **{**changes, "labels": labels})

    return change


def change_instance(**changes):
    return lambda cluster: vars(cluster.world.cloud.instances[WORKER]).update(changes)


def add_node_at_its_address(cluster):
    cluster.nodes["new"] = Node("n-new", cluster.nodes[WORKER].address)


def request_its_drain(cluster):
    request = Request("r1", "drain", nodes=(f"n-{WORKER}",)).to_json()
    cluster.world.cloud.table[REQUEST_ITEM] = {"id": {"S": REQUEST_ITEM}, "document": {"S": request}}


DOUBTS = {
    "node down": change_node(state="down"),
    "node unknown": change_node(state="unknown"),
    "node promoted": change_node(role="manager"),
    "node drained": change_node(availability="drain"),
    "node paused": change_node(availability="pause"),
    "node being drained": change_node(labels={LABEL_DRAIN_UNTIL: "1"}),
    "node unneeded": change_node(labels={LABEL_UNNEEDED: "true"}),
    "node at another address": change_node(address="10.9.9.9"),
    "node removed": lambda cluster: cluster.nodes.pop(WORKER),
    "second node": add_node_at_its_address,
    "termination hook": change_instance(lifecycle="Terminating:Wait"),
    "launch hook": change_instance(lifecycle="Pending:Wait"),
    "unhealthy": change_instance(healthy=False),
    "detached": change_instance(lifecycle=None),
    "request": request_its_drain,
}


@pytest.mark.parametrize("doubt", DOUBTS)
def test_a_worker_in_doubt_is_described_in_the_same_poll(cluster, doubt):
    DOUBTS[doubt](cluster)
    cluster.world.cloud.instances[WORKER].state = "stopped"
    snapshot = poll(cluster)
    assert set(described(cluster)) == {*MANAGERS, *PROBES, WORKER}
    assert_current(cluster, snapshot)


def test_a_new_instance_is_described_in_the_poll_that_first_lists_it(cluster):
    cloud = cluster.world.cloud
    cloud.groups[cloud.instances[WORKER].group].desired += 1
    (new,) = cloud.tick(0.0)
    poll(cluster)
    assert set(described(cluster)) == {*MANAGERS, *PROBES, new.id}


@pytest.mark.parametrize("code", ["marked-for-termination", "instance-terminated-by-experiment"])
def test_a_steady_spot_workers_interruption_is_seen_at_once_and_ends_its_reuse(cluster, code):
    cluster.world.spot = True
    cluster.world._write_plan((2, 2, 1))
    cluster.world.cloud.interrupt(WORKER, code, 0.0)
    assert poll(cluster).interrupted == {WORKER}
    described(cluster)
    poll(cluster)
    assert WORKER in described(cluster)


@pytest.mark.parametrize("zone", ZONES)
def test_a_zone_of_steady_workers_is_unknown_as_soon_as_ec2_fails_for_it(cluster, zone):
    for manager in MANAGERS - {"i-01"}:
        del cluster.nodes[manager], cluster.world.cloud.instances[manager]
    cluster.aws.silent = {zone}
    assert poll(cluster).zones.keys() == set(ZONES) - {zone}
    cluster.aws.silent = set()
    cluster.world.cloud.instances[WORKER].state = "stopped"
    snapshot = poll(cluster)
    in_zone = {instance.id for instance in cluster.world.cloud.instances.values() if instance.zone == zone}
    assert in_zone <= set(described(cluster))
    assert snapshot.zones.keys() == set(ZONES)


def test_workers_that_terminate_before_swarm_notices_are_all_described(cluster):
    for instance in cluster.world.cloud.instances.values():
        if instance.zone == ZONES[1] and instance.id not in MANAGERS:
            instance.state = "shutting-down"
    assert_current(cluster, poll(cluster))


def test_a_worker_that_holds_a_replica_is_described_before_it_counts_as_a_copy(cluster):
    cluster.world.cloud.instances[WORKER].state = "shutting-down"
    mount = LocalMount(kind=MountKind.VOLUME, name="data", services=("db",))
    inventories = Inventories(
        nodes={"i-21": NodeInventory(replicated=(mount,))},
        replicas={"db": Replicas(2, ("n-i-21", f"n-{WORKER}")), "web": Replicas(1, ("n-i-22",))},
    )
    snapshot = cluster.observer.with_current_replicas(replace(poll(cluster), inventories=inventories))
    assert_current(cluster, snapshot)
    described(cluster)
    cluster.world.cloud.instances[WORKER].state = "running"
    cluster.observer.with_current_replicas(replace(poll(cluster), inventories=inventories))
    assert sorted(described(cluster)) == sorted({*MANAGERS, *PROBES, WORKER, "i-21"})


def with_inventories(cluster, snapshot, holder=WORKER):
    """Complete a poll in which i-21 and `holder` hold the replicas of a volume."""
    mount = LocalMount(kind=MountKind.VOLUME, name="data", services=("db",))
    inventories = Inventories(
        nodes={"i-21": NodeInventory(replicated=(mount,))},
        replicas={"db": Replicas(2, ("n-i-21", f"n-{holder}"))},
    )
    return cluster.observer.with_current_replicas(replace(snapshot, inventories=inventories))


def test_a_replica_that_moves_in_a_zone_outage_causes_no_second_query_of_that_zone(cluster):
    # Each such query can take two timeouts, and membership repair waits for it.
    instances = cluster.world.cloud.instances
    (lost,) = set(ZONES) - {instances[WORKER].zone, instances["i-21"].zone}
    cluster.aws.silent = {lost}
    snapshot = poll(cluster)
    described(cluster)
    snapshot = with_inventories(cluster, snapshot)
    assert set(described(cluster)) == {"i-01", "i-21", WORKER}
    assert (snapshot.zones.keys(), len(cluster.observer.troubles)) == (set(ZONES) - {lost}, 1)


def test_a_terminated_probe_in_a_zone_outage_causes_no_second_query_of_that_zone(cluster):
    instances = cluster.world.cloud.instances
    lost = instances["i-07"].zone
    cluster.aws.silent, instances["i-06"].state = {lost}, "shutting-down"
    snapshot = poll(cluster)
    assert len(cluster.observer.troubles) == 1
    assert_current(cluster, snapshot)


def test_a_zone_is_unknown_if_its_replica_holder_cannot_be_described_again(cluster):
    snapshot, zone = poll(cluster), cluster.world.cloud.instances[WORKER].zone
    cluster.aws.silent = {zone}
    assert with_inventories(cluster, snapshot).zones.keys() == set(ZONES) - {zone}


def test_an_error_in_the_search_for_data_holders_ends_the_reuse_but_not_the_pass(cluster, monkeypatch):
    cluster.world.cloud.instances[WORKER].state = "shutting-down"
    monkeypatch.setattr(observe, "find_data_holders", lambda snapshot: 1 / 0)
    assert_current(cluster, cluster.observer.with_current_replicas(poll(cluster)))
    assert "ZeroDivisionError" in cluster.observer.troubles[0]


@pytest.mark.parametrize(
    ("pin_volumes", "replicas", "noticed"),
    [
        (True, {"db": Replicas(1, (f"n-{WORKER}",))}, True),
        (True, {}, True),
        (True, {"db": Replicas(1, (f"n-{WORKER}",), is_global=True)}, False),
        (False, {"db": Replicas(1, (f"n-{WORKER}",))}, False),
    ],
)
def test_the_termination_of_a_worker_with_pinnable_data_is_noticed_at_once(
    cluster, pin_volumes, replicas, noticed
):
    cluster.world.cloud.instances[WORKER].state = "shutting-down"
    mount = LocalMount(kind=MountKind.VOLUME, name="data", services=("db",))
    inventories = Inventories(nodes={WORKER: NodeInventory(data=(mount,))}, replicas=replicas)
    snapshot = poll(cluster)
    plan = replace(snapshot.plan, pin_volumes=pin_volumes)
    snapshot = cluster.observer.with_current_replicas(replace(snapshot, plan=plan, inventories=inventories))
    assert is_usable(ClusterView(snapshot, plan, snapshot.groups), WORKER) != noticed


def test_a_steady_spot_worker_that_a_user_terminates_is_not_taken_for_interrupted(cluster):
    cluster.world.spot = True
    cluster.world._write_plan((2, 2, 1))
    vars(cluster.world.cloud.instances[WORKER]).update(
        state="terminated", request="instance-terminated-by-user"
    )
    snapshot = poll(cluster)
    assert snapshot.interrupted == frozenset()
    assert_current(cluster, snapshot)
