"""A poll of a healthy cluster makes one EC2 call, with the same result as one call per zone."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

import pytest

from quorate.agent.steward.state.view import ClusterView
from quorate.contract.items import REQUEST_ITEM
from quorate.contract.labels import LABEL_MOVING
from quorate.contract.requests import Request
from quorate.errors import Unknown
from quorate.swarm.cloud.errors import Absent
from quorate.swarm.state.services import SwarmService
from quorate.swarm.state.snapshot import Claim, Node

from ..model.cloud import ZONES
from .healthy_cluster import ME, HealthyCluster


@pytest.fixture
def cluster() -> HealthyCluster:
    return HealthyCluster()


def test_polling_a_healthy_cluster_needs_one_ec2_call_instead_of_one_per_zone(
    cluster: HealthyCluster,
) -> None:
    once = cluster.look()
    assert cluster.aws.count_ec2_calls() == 1
    assert once == cluster.poll_by_zone()
    assert cluster.aws.count_ec2_calls() == 3
    assert {zone: len(instances) for zone, instances in once.zones.items()} == dict(
        zip(ZONES, (3, 3, 1), strict=True)
    )


@pytest.mark.parametrize("zone", ZONES)
def test_the_steward_treats_an_unresponsive_zone_as_unknown_and_reads_the_others(
    cluster: HealthyCluster, zone: str
) -> None:
    before = cluster.look()
    cluster.aws.count_ec2_calls()
    cluster.aws.silent = {zone}
    after = cluster.look()
    assert cluster.aws.count_ec2_calls() == 1 + 3
    assert after == cluster.poll_by_zone()
    assert after.zones == {name: instances for name, instances in before.zones.items() if name != zone}
    assert [trouble.split(":")[0] for trouble in cluster.observer.troubles] == [f"zone {zone}"]
    # While the zone stays unresponsive, the combined call is skipped.
    cluster.aws.count_ec2_calls()
    cluster.look()
    assert cluster.aws.count_ec2_calls() == 3
    cluster.aws.silent = set()
    assert cluster.look() == before
    cluster.aws.count_ec2_calls()
    assert cluster.look() == before
    assert cluster.aws.count_ec2_calls() == 1


def test_the_steward_marks_a_request_as_seen_even_if_the_auto_scaling_call_fails(
    cluster: HealthyCluster,
) -> None:
    """The leader polls at once for an unseen request, so it would otherwise poll in a busy loop."""
    cluster.look()
    request = Request("r1", "drain", nodes=("i-02",)).to_json()
    cluster.world.cloud.table[REQUEST_ITEM] = {"id": {"S": REQUEST_ITEM}, "document": {"S": request}}
    assert cluster.observer.asked()
    cluster.aws.failing = {"describe_auto_scaling_groups"}
    assert cluster.look().groups is None
    assert not cluster.observer.asked()


def go_down(cluster: HealthyCluster) -> None:
    cluster.nodes["i-02"] = replace(cluster.nodes["i-02"], state="down")


def start_terminating(cluster: HealthyCluster) -> None:
    cluster.world.cloud.begin_end("i-02", 0.0)


def leave_the_swarm(cluster: HealthyCluster) -> None:
    del cluster.nodes["i-02"]


def be_terminated(cluster: HealthyCluster) -> None:
    cluster.world.cloud.instances["i-02"].state = "terminated"


def vanish(cluster: HealthyCluster) -> None:
    cluster.world.cloud.instances["i-02"].visible = False


def be_unhealthy(cluster: HealthyCluster) -> None:
    cluster.world.cloud.instances["i-02"].healthy = False


KNOWN_BEFORE_EC2_CALL = (go_down, start_terminating, leave_the_swarm, be_unhealthy)
KNOWN_FROM_EC2_RESPONSE = (be_terminated, vanish)


@pytest.mark.parametrize("change", [*KNOWN_BEFORE_EC2_CALL, *KNOWN_FROM_EC2_RESPONSE])
def test_any_unhealthy_node_or_instance_makes_the_steward_query_ec2_zone_by_zone(
    cluster: HealthyCluster, change: Callable[[HealthyCluster], None]
) -> None:
    change(cluster)
    snapshot = cluster.look()
    repeated = 2 if change is vanish else 0  # without the ID that EC2 does not know
    assert cluster.aws.count_ec2_calls() == (3 if change in KNOWN_BEFORE_EC2_CALL else 1 + 3) + repeated
    assert snapshot == cluster.poll_by_zone()
    assert set(snapshot.zones) == set(ZONES)


def test_each_steward_poll_reads_all_table_items_in_one_consistent_read(cluster: HealthyCluster) -> None:
    snapshot = cluster.look()
    assert (
        snapshot.claim == Claim("READY", cluster_id="c")
        and snapshot.claim_known
        and snapshot.dissolve is None
    )
    reads = [arguments for operation, arguments in cluster.aws.calls if "item" in operation]
    (read_request,) = (read["RequestItems"]["q"] for read in reads)
    assert read_request["ConsistentRead"] is True
    assert {key["id"]["S"] for key in read_request["Keys"]} == {
        "plan",
        "claim",
        "dissolve",
        "request#change",
        "answer#change",
        "request#check",
        "answer#check",
    }
    del cluster.world.cloud.table["claim"]
    cluster.world.cloud.table["dissolve"] = {"id": {"S": "dissolve"}, "cluster_id": {"S": "c"}}
    snapshot = cluster.look()
    assert snapshot.claim is None and snapshot.claim_known and snapshot.dissolve == "c"


def test_an_unreadable_table_item_does_not_stop_the_steward_reading_the_others(
    cluster: HealthyCluster,
) -> None:
    cluster.world.cloud.table["claim"] = {"id": {"S": "claim"}, "state": {"S": "ready"}}
    snapshot = cluster.look()
    assert snapshot.plan is not None and snapshot.groups is not None
    assert not snapshot.claim_known
    assert [trouble.split(":")[0] for trouble in cluster.observer.troubles] == ["claim"]


def test_a_missing_table_or_plan_is_reported_with_the_command_that_recreates_it(
    cluster: HealthyCluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    del cluster.world.cloud.table["plan"]
    assert cluster.look().plan is None
    assert cluster.observer.troubles == [
        "plan: not found in the table: run `pulumi up --refresh` to recreate it"
    ]

    def refuse(*_: object) -> None:
        raise Absent("dynamodb batch_get_item: AWS said ResourceNotFoundException")

    monkeypatch.setattr(cluster.aws, "get_items", refuse)
    assert cluster.look().plan is None
    assert cluster.observer.troubles == [
        "table: table q does not exist: run `pulumi up --refresh` to recreate it"
    ]


def test_a_node_that_joins_during_a_steward_poll_is_seen_in_that_poll(cluster: HealthyCluster) -> None:
    """Its instance may already be in service, and would otherwise be reported as having no node."""
    late = cluster.nodes.pop("i-07")
    reads = iter([tuple(cluster.nodes.values()), (*cluster.nodes.values(), late)])
    cluster.observer.engine.nodes = lambda: next(reads)  # type: ignore[method-assign]
    assert late in cluster.look().nodes


def test_a_terminated_instance_is_found_though_its_node_has_lost_its_labels(cluster: HealthyCluster) -> None:
    cluster.nodes["i-02"] = replace(cluster.nodes["i-02"], labels={}, state="down")
    cluster.world.cloud.terminate("i-02", 0.0)
    snapshot = cluster.look()
    assert snapshot.plan is not None and snapshot.groups is not None
    view = ClusterView(snapshot, snapshot.plan, snapshot.groups)
    assert [node.id for node in snapshot.nodes if view.gone(node)] == ["n-i-02"]


def test_instance_lookups_by_address_are_limited_to_the_cluster_vpc(cluster: HealthyCluster) -> None:
    cluster.nodes["stranger"] = Node("n-x", "10.0.0.99", state="down")
    assert cluster.look().instances_at == {"10.0.0.99": frozenset()}
    (filters,) = (
        arguments["Filters"]
        for operation, arguments in cluster.aws.calls
        if operation == "describe_instances" and "Filters" in arguments
    )
    assert filters[1] == {"Name": "vpc-id", "Values": ["vpc-1"]}


def test_the_steward_tells_a_leader_without_a_group_from_an_empty_aws_response(
    cluster: HealthyCluster,
) -> None:
    cluster.world.cloud.instances[ME].lifecycle = None
    groups = cluster.look().groups
    assert groups is not None and cluster.observer.troubles == []
    del cluster.world.cloud.groups[next(iter(groups))]
    assert cluster.look().groups is None and cluster.observer.unlisted
    for instance in cluster.world.cloud.instances.values():
        instance.lifecycle = None
    assert cluster.look().groups is None and not cluster.observer.unlisted


def test_the_steward_queries_spot_requests_only_of_running_nodes_in_responsive_zones(
    cluster: HealthyCluster,
) -> None:
    """The two spot workers are in different zones."""
    cluster.look()
    assert "describe_spot_instance_requests" not in dict(cluster.aws.calls)
    cluster.world.spot = True
    cluster.world._write_plan((2, 2, 1))
    workers = {
        instance.id: instance
        for instance in cluster.world.cloud.instances.values()
        if "worker" in instance.group
    }
    first, second = workers
    cluster.world.cloud.interrupt(second, "instance-terminated-no-capacity", 0.0)
    assert cluster.look().interrupted == {second}
    cluster.aws.silent = {workers[first].zone}
    cluster.aws.calls.clear()
    assert cluster.look().interrupted == {second}
    arguments = dict(cluster.aws.calls)["describe_spot_instance_requests"]
    assert arguments["Filters"][0] == {"Name": "instance-id", "Values": [second]}


def test_the_steward_reads_an_interrupted_spot_nodes_tasks_even_if_ec2_fails(
    cluster: HealthyCluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Otherwise the node would look empty, and be drained with all its tasks still running."""

    def refuse(*_: object) -> None:
        raise Unknown("ec2 describe_spot_instance_requests: AWS did not answer")

    queried: list[list[str]] = []
    cluster.observer.engine.tasks = lambda nodes: queried.append(nodes) or []  # type: ignore[method-assign]
    cluster.world.spot = True
    cluster.world._write_plan((2, 2, 1))
    worker = next(
        instance.id for instance in cluster.world.cloud.instances.values() if "worker" in instance.group
    )
    cluster.world.cloud.interrupt(worker, "marked-for-termination", 0.0)
    assert cluster.look().interrupted == {worker}
    monkeypatch.setattr(cluster.aws, "interrupted", refuse)
    assert cluster.look().interrupted is None
    assert queried == [[f"n-{worker}"]] * 2


def test_a_failed_spot_request_query_is_reported_and_the_steward_poll_continues(
    cluster: HealthyCluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    def refuse(*_: object) -> None:
        raise Unknown("ec2 describe_spot_instance_requests: AWS did not answer")

    cluster.world.spot = True
    cluster.world._write_plan((2, 2, 1))
    monkeypatch.setattr(cluster.aws, "interrupted", refuse)
    snapshot = cluster.look()
    assert snapshot.interrupted is None and snapshot.groups is not None
    assert [trouble.split(":")[0] for trouble in cluster.observer.troubles] == ["spot requests"]


def test_the_steward_caches_aws_responses_only_while_tasks_move_and_nodes_are_stable(cluster):
    def reuse(polls=2):
        for _ in range(polls):
            cluster.look()
        return cluster.aws.reuse_seconds

    assert reuse() == 0
    cluster.observer.engine.services = lambda **_: [SwarmService("web", 1, {"Labels": {LABEL_MOVING: "{}"}})]
    cluster.observer.engine.tasks = lambda **_: []
    assert reuse() == 2
    assert reuse(1) == 2
    cluster.nodes["i-07"] = replace(cluster.nodes["i-07"], state="down")
    assert reuse(1) == reuse() == 0
