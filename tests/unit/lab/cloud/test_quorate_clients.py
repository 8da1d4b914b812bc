"""Quorate's AWS clients under stale reads, short pages, throttling and zone outages."""

import json
from datetime import UTC, datetime

import pytest

from quorate.client.access.find_nodes import running_nodes
from quorate.client.request_table import RequestTable
from quorate.cluster.pools.group import PoolGroup
from quorate.cluster.pools.group_states import group_states
from quorate.errors import Unknown
from quorate.image import amis
from quorate.image.publish import publish
from quorate.project.adopt.created_resources import CreatedResources
from quorate.swarm.cloud.aws import Aws
from quorate_lab.cloud import Fault
from quorate_lab.cloud.consistency import Mode
from quorate_lab.daemon.outages import disrupt_ec2

from .conftest import LAUNCHING, TERMINATING

GROUP = "shop-worker-general"
STALE = Mode(seconds=5, short_pages=False, throttle=0)
PAGED = Mode(seconds=0, throttle=0)


@pytest.fixture(autouse=True)
def table(aws, monkeypatch):
    monkeypatch.setenv("AWS_ENDPOINT_URL", aws.cloud.endpoint)
    monkeypatch.setenv("AWS_ACCESS_KEY_ID", "operator")
    monkeypatch.setenv("AWS_SECRET_ACCESS_KEY", "secret")
    monkeypatch.setattr("botocore.retries.standard.ExponentialBackoff.delay_amount", lambda *_: 0)
    return RequestTable("shop", "us-east-1")


def create_pool(aws, table, size, state="InService", **options):
    tags = [{"Key": "quorate:cluster", "Value": "shop", "PropagateAtLaunch": True}]
    aws.group(GROUP, desired=size, largest=9, Tags=tags, **options)
    return PoolGroup("shop", table.session, "general"), list(aws.wait_for_states([state] * size, GROUP))


def test_the_cli_sees_its_own_pool_changes_despite_eventually_consistent_aws_reads(aws, table):
    pool, (first, second) = create_pool(aws, table, 2, hooks={"down": TERMINATING})
    aws.cloud.consistency.set(STALE)
    pool.size()
    pool.set_desired(3)
    assert [pool.size().desired for _ in range(2)] == [3, 3]
    pool.end(first)
    assert pool.size().desired == 2
    pool.end(second, replaced=True)
    assert pool.size().staying.isdisjoint({first, second})


def test_the_cli_waits_for_ec2_to_list_a_pools_new_instance(aws, table):
    pool, ids = create_pool(aws, table, 1)
    aws.cloud.consistency.set(Mode(seconds=1.5, short_pages=False, throttle=0))
    assert [instance.id for instance in pool.instances()] == ids


def test_aws_clients_read_every_page_of_a_listing(aws, table):
    pool, ids = create_pool(aws, table, 2)
    aws.asg.put_warm_pool(AutoScalingGroupName=GROUP, MinSize=2, MaxGroupPreparedCapacity=2)
    aws.eventually(lambda: len(pool.warm_instances()) == 2)
    aws.cloud.consistency.set(PAGED)
    assert len(pool.warm_instances()) == 2
    assert {instance.id: instance.launch for instance in pool.instances()} == dict.fromkeys(
        ids, pool.next_launch()
    )
    assert CreatedResources(aws.client).find("aws:autoscaling/group:Group", {"name": GROUP}) == [GROUP]
    images = amis.ImageRegion("us-east-1", aws.ec2, aws.client("ssm")).images_in_use()
    assert images == {"ami-0123456789abcdef0": f"launch template {GROUP}-template"}


def test_a_command_succeeds_despite_a_burst_of_aws_throttling(aws, table):
    pool, _ = create_pool(aws, table, 1)
    aws.cloud.faults.add(Fault("throttle", times=3))
    assert pool.size().desired == 1


def test_a_pools_launch_failure_is_reported_even_with_other_launches_in_progress(aws, table):
    began = datetime.now(UTC)
    pool, _ = create_pool(aws, table, 5, "Pending:Wait", hooks={"up": LAUNCHING})
    aws.cloud.close_zone("use1-az1")
    pool.set_desired(6)
    aws.eventually(lambda: len(aws.asg.describe_scaling_activities()["Activities"]) > 5)
    aws.asg.suspend_processes(AutoScalingGroupName=GROUP, ScalingProcesses=["Launch"])
    assert aws.asg.describe_scaling_activities()["Activities"][0]["StatusCode"] == "MidLifecycleAction"
    for mode in (None, PAGED):
        aws.cloud.consistency.set(mode)
        assert "capacity" in group_states("shop", table.session)[0].failure
        assert "capacity" in pool.launch_failure(began)
        assert "capacity" in Aws("us-east-1").launch_failure(GROUP, began.timestamp())
        assert pool.launch_failure(datetime.now(UTC)) == ""


@pytest.fixture
def outage(aws, table):
    """Return an instance in a healthy zone, and one in a disrupted zone."""
    create_pool(aws, table, 2, zones=("use1-az1", "use1-az2"))
    disrupt_ec2(aws.cloud, "use1-az2")
    return [instance.id for instance in sorted(aws.cloud.instances(), key=lambda instance: instance.zone_id)]


def test_the_cli_finds_the_nodes_of_healthy_zones_during_an_outage(outage, table):
    assert [node.instance for node in running_nodes(table)] == outage[:1]


def test_the_agent_reads_healthy_zones_and_treats_a_lost_zone_as_unknown(outage):
    healthy, lost = outage
    agent = Aws("us-east-1")
    vanished = [f"i-{number:017x}" for number in range(450)]
    assert list(agent.instances(healthy, [*vanished, "not an ID"])) == [healthy]
    with pytest.raises(Unknown, match="Unavailable"):
        agent.instances(healthy, [lost])


def test_an_ec2_query_for_many_addresses_stays_within_the_filter_value_limit(aws, table):
    _, (own,) = create_pool(aws, table, 1)
    raw, addresses = aws.instance(own), [f"10.9.0.{host}" for host in range(199)]
    assert list(Aws("us-east-1").instances_at(own, raw["PrivateIpAddress"], raw["VpcId"], addresses)) == [own]


def test_the_agent_discards_its_cached_aws_responses_after_a_write(aws, table):
    create_pool(aws, table, 1)
    agent, counter = Aws("us-east-1"), ("operator", "autoscaling:DescribeAutoScalingGroups")
    agent.reuse_seconds, before = 60, aws.cloud.calls()[counter]
    assert agent.groups([GROUP]) == agent.groups([GROUP])
    assert aws.cloud.calls()[counter] == before + 1
    agent.set_desired(GROUP, 2)
    assert agent.groups([GROUP])[GROUP].desired == 2
    aws.asg.set_desired_capacity(AutoScalingGroupName=GROUP, DesiredCapacity=3)
    agent.reuse_seconds = 0
    assert agent.groups([GROUP])[GROUP].desired == 3


def test_image_publish_labels_the_new_ami_despite_eventually_consistent_reads(aws, tmp_path, monkeypatch):
    monkeypatch.setattr(amis, "POLL_SECONDS", 0)
    ssm, manifest = aws.client("ssm"), tmp_path / "ami-worker.json"
    for name in ("first", "second"):
        image = aws.ec2.register_image(Name=name)["ImageId"]
        aws.ec2.create_tags(Resources=[image], Tags=[{"Key": "quorate:image", "Value": "worker"}])
        manifest.write_text(json.dumps({"schema": 1, "role": "worker", "amis": {"us-east-1": image}}))
        aws.cloud.consistency.set(STALE)
        publish([manifest], lambda region: amis.ImageRegion(region, aws.ec2, ssm), stacks=["shop"])
        aws.cloud.consistency.set(None)
        assert ssm.get_parameter(Name="/quorate/images/worker:stack.shop")["Parameter"]["Value"] == image
