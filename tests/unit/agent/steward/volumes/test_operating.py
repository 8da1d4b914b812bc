"""Early warnings, the last good snapshot, the stack's tags, attachment limits and slow listings."""

import copy
import threading
from dataclasses import replace
from types import SimpleNamespace

import pytest

from quorate.agent.steward.monitoring.health import LeaderPass, health_metrics
from quorate.agent.steward.volumes.background import BackgroundMover
from quorate.agent.steward.volumes.listing import Listing
from quorate.agent.steward.volumes.snapshot_reader import SnapshotReader
from quorate.agent.steward.volumes.view import VolumeView
from quorate.contract.durable_volumes import TAG_DATA_OF, TAG_REQUEST, TAG_SNAPSHOTS, VolumeRegistry
from quorate.contract.metrics import Metric
from quorate.contract.volume_requests import VolumeRequest
from quorate.swarm.cloud.ebs import Ebs

from ...scenes import snapshot_of, whole
from .command_steps import start_new_stack
from .fake_aws import aws_error
from .world import VolumeWorld

HOUR = 3600
GIB = 2**30


def running(config=None, **options):
    world = VolumeWorld(tick=1)
    configure(world, **(config or {}))
    world.deploy(**options)
    world.run_until(world.host_of)
    return world


def configure(world, **config):
    world.plan = replace(world.plan, durable_volumes=replace(world.plan.durable_volumes, **config))


def respond(world, **fields):
    """Add these fields to the nodes' responses, and wait until the leader has read them."""
    world._follow = lambda host, grant: replace(VolumeWorld._follow(world, host, grant), **fields)
    advance(world, 80, tick=10)


def advance(world, seconds, tick):
    world.tick_seconds = tick
    world.run(seconds)


def disk(world):
    return world.aws.disks[world.volume().volume_id]


def metrics(world):
    snapshot = replace(snapshot_of(whole()), reported_volumes=world.leader.mover.status.volumes)
    return health_metrics(LeaderPass(snapshot, snapshot.plan, 0, True))


def take_scheduled_snapshot(world):
    tags = [{"Key": key, "Value": value} for key, value in disk(world).tags.items()]
    world.aws.create_snapshot(disk(world).id, [{"Tags": tags}])


@pytest.mark.parametrize(
    ("space", "inodes", "expected"),
    [(85, 85, ""), (86, 1, "86% of its space"), (1, 100, "100% of its inodes")],
)
def test_a_volume_that_is_nearly_out_of_space_or_inodes_is_reported(space, inodes, expected):
    world = running()
    respond(world, size_bytes=100 * GIB, used_bytes=space * GIB, inode_percent=inodes)

    assert list(world.warnings()) == ["volume-full"] * bool(expected)
    assert expected in world.warnings().get("volume-full", "")
    assert metrics(world)[Metric.VOLUME_DISK_PERCENT] == max(space, inodes)


def test_a_damaged_volume_is_reported_and_keeps_its_snapshots_until_it_mounts_cleanly():
    world = running()
    respond(world, size_bytes=GIB, damaged=True)
    assert "quorate cluster restart db" in world.warnings()["volume-damaged"]

    respond(world, damaged=True)
    advice = world.warnings()["volume-damaged"]
    assert disk(world).id.replace("-", "") in advice and f"shell {world.volume().holder}" in advice

    respond(world)
    world.remove("db")
    advance(world, 60, tick=5)
    assert (metrics(world)[Metric.DAMAGED_VOLUMES], disk(world).tags[TAG_SNAPSHOTS]) == (1, "prod/none")

    world.deploy()
    respond(world, size_bytes=GIB)
    advance(world, 80, tick=10)
    assert (world.warnings(), disk(world).tags[TAG_SNAPSHOTS]) == ({}, "prod/daily")


@pytest.mark.parametrize(
    ("policy", "expected"),
    [
        ({"State": "ERROR", "StatusMessage": "cannot assume the role"}, "ERROR (cannot assume the role)"),
        ({"State": "DISABLED"}, "DISABLED"),
        (None, "no longer exists"),
    ],
)
def test_a_snapshot_policy_that_is_not_running_is_reported_before_a_snapshot_is_overdue(policy, expected):
    world = running()
    configure(world, policies=(("daily", "policy-1"), ("hourly", "policy-unused")))
    policies = {"policy-1": policy}

    def get_policy(PolicyId):
        if not policies.get(PolicyId):
            raise aws_error("ResourceNotFoundException")
        return {"Policy": policies[PolicyId]}

    world.aws.get_lifecycle_policy = get_policy
    advance(world, 400, tick=50)
    assert expected in world.warnings()["snapshot-policy"] and metrics(world)[Metric.OVERDUE_SNAPSHOTS] == 1

    policies["policy-1"] = {"State": "ENABLED"}
    advance(world, 400, tick=50)
    assert (world.warnings(), metrics(world)[Metric.OVERDUE_SNAPSHOTS]) == ({}, 0)


def test_the_last_snapshot_does_not_expire_until_the_leader_has_replaced_it():
    world = running({"retention_days": 3})
    take_scheduled_snapshot(world)
    create = world.aws.create_snapshot

    def reject(**_):
        raise aws_error("SnapshotLimitExceeded")

    world.aws.create_snapshot = reject
    advance(world, 58 * HOUR, tick=HOUR)
    assert disk(world).tags[TAG_SNAPSHOTS] == "prod/daily"
    advance(world, 6 * HOUR, tick=HOUR)
    assert disk(world).tags[TAG_SNAPSHOTS] == "prod/none" and "snapshot-overdue" in world.warnings()

    world.aws.create_snapshot = create
    advance(world, 400, tick=10)
    advance(world, 100 * HOUR, tick=5 * HOUR)
    _, replacement = world.aws.snapshots.values()
    assert TAG_REQUEST in {tag["Key"] for tag in replacement["Tags"]}
    assert disk(world).tags[TAG_SNAPSHOTS] == "prod/daily"


def test_the_last_snapshot_of_a_damaged_volume_is_not_replaced_when_it_would_expire():
    world = running({"retention_days": 1}, snapshots="hourly")
    take_scheduled_snapshot(world)
    respond(world, size_bytes=GIB, damaged=True)
    advance(world, 30 * HOUR, tick=3 * HOUR)
    assert len(world.aws.snapshots) == 1 and disk(world).tags[TAG_SNAPSHOTS] == "prod/none"


def test_new_volumes_and_snapshots_are_created_with_the_stacks_tags():
    world = running({"tags": (("Cost Center", "7"),), "retention_days": 1}, snapshots="hourly")
    take_scheduled_snapshot(world)
    advance(world, 14 * HOUR, tick=HOUR)

    ((_, request),), tag = world.aws.tokens.values(), {"Key": "Cost Center", "Value": "7"}
    _, by_leader = world.aws.snapshots.values()
    assert tag in request["TagSpecifications"][0]["Tags"] and tag in by_leader["Tags"]


def test_an_existing_volume_gets_a_tag_that_is_added_to_the_stack():
    world = running()
    configure(world, tags=(("team", "shop"),))
    world.run(5)
    assert disk(world).tags["team"] == "shop"


def test_the_grant_carries_the_owner_option_of_the_newest_task():
    world = running(owner="1000:1000")
    assert [grant.owner for grant in world.host_of().grants.grants] == ["1000:1000"]
    world.deploy(owner="70:70")
    world.run(15)
    assert [grant.owner for grant in world.host_of().grants.grants] == ["70:70"]


def test_a_task_is_refused_on_a_node_that_has_reached_its_attachment_limit():
    world = VolumeWorld(tick=1)
    attach = world.aws.attach_volume

    def attach_unless_full(**request):
        if request["InstanceId"] == "i-1":
            raise aws_error("AttachmentLimitExceeded")
        return attach(**request)

    world.aws.attach_volume, world.hosts["i-2"].availability = attach_unless_full, "drain"
    world.deploy()
    world.run_until(lambda: world.refusals)
    assert "i-1 has reached its instance type's limit" in world.refusals[0]

    world.hosts["i-2"].availability = "active"
    world.run_until(world.host_of)
    assert world.host_of().id == "i-2"


def test_a_failover_does_not_wait_for_a_listing_of_snapshots_but_a_new_volume_does():
    world, jobs = running(), []
    observer = world.leader.mover.observer
    observer.snapshots = SnapshotReader(lambda: observer.ebs, jobs.append, observer.clock)
    world.calls.clear()
    world.deploy("queue")
    world.partition(lost := world.host_of())

    assert world.run_until(lambda: world.host_of() not in (None, lost)) < 30
    assert "describe_snapshots" not in world.calls and len(jobs) == 2 and not world.volume("queue")

    for job in jobs:
        job()
    world.run_until(lambda: world.host_of("queue"))


def restored_swarm(*, with_snapshot):
    """Return a new stack whose search for `db` is under way, and the jobs that complete it."""
    world, jobs = running(), []
    if with_snapshot:
        take_scheduled_snapshot(world)
    world.remove("db")
    advance(world, 60, tick=5)
    start_new_stack(world)
    observer = world.leader.mover.observer
    observer.snapshots = SnapshotReader(lambda: observer.ebs, jobs.append, observer.clock)
    world.deploy()
    advance(world, 40, tick=1)
    return world, jobs


def test_a_volume_that_is_adopted_during_a_search_is_not_hidden_by_an_empty_one():
    world, (search,) = restored_swarm(with_snapshot=False)
    (adopted,) = world.aws.disks.values()
    world.calls.clear()
    world.run_until(lambda: "describe_volumes" in world.calls)

    adopted.tags[TAG_DATA_OF] = "prod"
    search()
    world.run(5)
    assert list(world.aws.disks.values()) == [adopted] and disk(world) is adopted


def test_snapshots_that_are_adopted_during_a_search_are_not_hidden_by_an_empty_volume():
    world, (search,) = restored_swarm(with_snapshot=True)
    describe = world.aws.describe_snapshots
    world.aws.disks.clear()

    def describe_and_adopt(**call):
        found = copy.deepcopy(describe(**call))
        world.aws.create_tags(list(world.aws.snapshots), [{"Key": TAG_DATA_OF, "Value": "prod"}])
        return found

    world.aws.describe_snapshots = describe_and_adopt
    search()
    world.run(5)
    assert not world.aws.disks and world.refusals


def test_a_search_lists_only_the_snapshots_of_the_names_that_it_needs():
    world, filters = running(), []
    describe = world.aws.describe_snapshots
    world.aws.describe_snapshots = lambda **call: filters.append(call["Filters"][-1]) or describe(**call)
    world.deploy("queue")
    world.run_until(lambda: world.host_of("queue"))
    assert filters and all(entry == {"Name": "tag:quorate:volume", "Values": ["queue"]} for entry in filters)


def test_a_listing_that_began_before_its_query_was_last_asked_is_discarded():
    jobs = []
    listing = Listing(jobs.append, lambda: 0.0)
    listing.poll("db", 10, lambda: "old")
    listing.clear()
    assert listing.poll("db", 10, lambda: "new") is None and len(jobs) == 1
    jobs.pop()()
    assert listing.poll("db", 10, lambda: "new") is None
    jobs.pop()()
    assert listing.has_news and listing.poll("db", 10, lambda: "newer") == "new"


def test_a_request_never_uses_the_listing_of_an_earlier_one():
    jobs, ebs = [], SimpleNamespace(snapshots_of=lambda _cluster, names: names)
    reader = SnapshotReader(lambda: ebs, jobs.append, lambda: 0.0)

    def search(request):
        view = VolumeView(0, 0, "prod", VolumeRegistry(1), VolumeRequest(request, "restore", "db"))
        return reader.search(view, 10, restored=False)

    search("first")
    jobs.pop()()
    assert search("first") == (("db",), {}) and search("second") is None
    jobs.pop()()
    assert search("third") is None


def test_a_steward_lists_snapshots_in_another_thread(monkeypatch):
    registry, threads, listed = running().registry, [], threading.Event()
    monkeypatch.setattr(Ebs, "snapshots", lambda *_: threads.append(threading.get_ident()) or listed.set())
    user_data, metadata = (
        SimpleNamespace(region="r", table="t"),
        SimpleNamespace(endpoint="", instance_arn=""),
    )
    mover = BackgroundMover(user_data, "unused", metadata, None, None, None)._mover

    mover.observer.snapshots.history(VolumeView(0, 0, "prod", registry))

    assert listed.wait(30) and threading.get_ident() not in threads
