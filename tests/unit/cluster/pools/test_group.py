"""A pool asks EC2 only about instances whose description can still change."""

import time
from datetime import UTC, datetime

import boto3
import pytest
from botocore.stub import Stubber

from quorate.cluster.pools.group import PoolGroup
from quorate.errors import Unknown

NOW = datetime(2026, 1, 1, tzinfo=UTC)


@pytest.fixture
def clock(monkeypatch):
    """Stop the wall clock, and provide a list of the seconds by which it has moved."""
    steps = []
    monkeypatch.setattr(time, "time", lambda: NOW.timestamp() + sum(steps))
    return steps


@pytest.fixture
def list_pool(clock):
    """Provide a function that lists a pool in the given states, and expects EC2 to be asked about `ids`."""
    session = boto3.Session("key", "secret", region_name="us-east-1")
    pool = PoolGroup("shop", session, "general")

    def list_instances(states, ids, address="10.0.0.4", error=""):
        pool._describe = lambda: {
            "Instances": [{"InstanceId": name, "LifecycleState": state} for name, state in states.items()]
        }
        raw = {"ImageId": "ami-1", "LaunchTime": NOW, "Placement": {"AvailabilityZone": "us-east-1a"}}
        raw |= {"PrivateIpAddress": address} if address else {}
        with Stubber(pool._ec2) as ec2:
            if error:
                ec2.add_client_error("describe_instances", error, expected_params={"InstanceIds": ids})
            elif ids:
                response = {"Reservations": [{"Instances": [{**raw, "InstanceId": name} for name in ids]}]}
                ec2.add_response("describe_instances", response, {"InstanceIds": ids})
            found = pool.instances()
            ec2.assert_no_pending_responses()
        return {instance.id: instance.host for instance in found}

    return list_instances


def test_a_pool_describes_an_instance_in_service_only_once(list_pool):
    list_pool({"i-1": "InService"}, ["i-1"])

    both = list_pool({"i-1": "InService", "i-2": "InService"}, ["i-2"], "10.0.0.5")

    assert both == {"i-1": "ip-10-0-0-4", "i-2": "ip-10-0-0-5"}
    assert list_pool({"i-1": "Terminating:Wait", "i-2": "InService"}, []) == {"i-2": "ip-10-0-0-5"}


@pytest.mark.parametrize(("state", "address"), [("Pending:Wait", "10.0.0.4"), ("InService", "")])
def test_a_pool_describes_an_instance_again_until_it_is_in_service(list_pool, state, address):
    list_pool({"i-1": state}, ["i-1"], address)

    assert list_pool({"i-1": "InService"}, ["i-1"], "10.0.0.5") == {"i-1": "ip-10-0-0-5"}


def test_a_pool_describes_an_instance_again_after_it_leaves_service(list_pool):
    list_pool({"i-1": "InService"}, ["i-1"])

    assert list_pool({"i-1": "Standby"}, ["i-1"], "10.0.0.5") == {"i-1": "ip-10-0-0-5"}


@pytest.mark.parametrize("seconds", [6, 3600, -3600])
def test_listing_a_pool_fails_once_one_of_its_zones_is_disrupted(list_pool, clock, seconds):
    list_pool({"i-1": "InService"}, ["i-1"])
    clock.append(seconds)

    with pytest.raises(Unknown, match="Unavailable"):
        list_pool({"i-1": "InService"}, ["i-1"], error="Unavailable")


def test_frequent_listings_do_not_keep_an_old_description_in_use(list_pool, clock):
    both = {"i-1": "InService", "i-2": "InService"}
    list_pool({"i-1": "InService"}, ["i-1"])
    clock.append(4)
    list_pool(both, ["i-2"])
    clock.append(4)

    assert list_pool(both, ["i-1", "i-2"], "") == {"i-1": "", "i-2": ""}
