"""`status` shows the age of the nodes' images, and warns about old ones."""

import json
import time

import boto3
import pytest

from quorate.cli.cluster.render.status import ClusterState, shown
from quorate.cluster import read_status
from quorate.cluster.pools import group_states
from quorate.cluster.status import image_ages as ages_module
from quorate.cluster.status.image_ages import image_ages
from quorate.errors import Unknown
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.state.image_age import age_days

from ..moto_commands import CLUSTER, REGION, _aws, cluster

__all__ = ["_aws"]
DAY = 86400


def register(name):
    return boto3.client("ec2", region_name=REGION).register_image(Name=name)["ImageId"]


def built(days_ago):
    return register(time.strftime("quorate-worker-%Y%m%dT%H%M%SZ", time.gmtime(time.time() - days_ago * DAY)))


def launch(image):
    ec2 = boto3.client("ec2", region_name=REGION)
    return ec2.run_instances(ImageId=image, MinCount=1, MaxCount=1)["Instances"][0]["InstanceId"]


def test_status_dates_an_ami_by_its_build_time_or_else_its_creation_or_launch_time():
    copied, custom, deleted = built(days_ago=1.5), register("custom"), built(days_ago=100)
    instances = [launch(image) for image in (copied, copied, custom, deleted)]
    boto3.client("ec2", region_name=REGION).deregister_image(ImageId=deleted)
    now = time.time() + 45.2 * DAY

    ages = image_ages(boto3.Session(region_name=REGION), instances, now)

    state = ClusterState(CLUSTER, now, None, [], images=ages)
    assert {
        f"image {copied} on 2 nodes is 46 days old",
        f"image {custom} on 1 node is 45 days old",
        f"image {deleted} on 1 node is at least 45 days old",
    } == {age.description for age in ages}
    times = Aws(REGION).image_build_times(instances)
    assert [age_days(times[instance], now) for instance in instances] == [46, 46, 45, 45]
    assert "oldest image 46 days old" in shown(state)
    assert [(warning.code, warning.subject) for warning in state.warnings] == [("old-image", copied)]
    assert image_ages(boto3.Session(region_name=REGION), [], now) == ()


@pytest.mark.parametrize("readable", [True, False])
def test_status_reports_the_age_of_the_nodes_amis_only_if_it_can_describe_them(readable, capsys, monkeypatch):
    image = built(days_ago=60)
    group = group_states.GroupState("nodes", 1, {"InService": 1}, ids=(launch(image),))
    monkeypatch.setattr(read_status, "group_states", lambda *_: (group,))

    def deny(*_, **__):
        raise Unknown("access denied")

    if not readable:
        monkeypatch.setattr(ages_module, "describe_images", deny)

    cluster("status", "--json")

    status = json.loads(capsys.readouterr().out)
    assert [warning["subject"] for warning in status["warnings"]] == [image] * readable
    assert status["images"][0]["age_days"] == 60 if readable else status["images"] is None
