"""The checks of `cluster restore` while EC2 describes only the instances outside a failed zone."""

from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from botocore.exceptions import ClientError

from quorate.contract.backups import ManifestNode
from quorate.contract.restore import RestoreFailed
from quorate.operations.cluster.restore.check import RestoreOptions, check_restore
from quorate.operations.cluster.restore.client import RestoreClient
from quorate.swarm.state.snapshot import Claim, Group, GroupInstance

FAILED, HEALTHY = "us-east-1a", "us-east-1b"
ACCEPTED = RestoreOptions("latest", "old-bucket", source_is_down=True)


class Region(RestoreClient):
    """Stack `old` took the backup. Its only manager is in the failed zone."""

    def __init__(self, cluster):
        self.cluster, self.claimed, self.instances = cluster, None, {}
        ec2 = SimpleNamespace(get_paginator=lambda _: SimpleNamespace(paginate=self.describe))
        self.session = SimpleNamespace(region_name="us-east-1", client=lambda *_, **__: ec2)
        self.add("i-old", "old-manager-use1-az1-1", FAILED)
        self.add("i-new", "new-manager-use1-az2-1", HEALTHY, "Pending:Wait")

    def add(self, instance, group, zone, lifecycle="InService"):
        self.instances[instance] = group, GroupInstance(instance, lifecycle, zone_name=zone)

    def describe(self, **query):
        ids = query.get("InstanceIds")
        if not ids or any(self.instances[instance][1].zone_name == FAILED for instance in ids):
            raise ClientError(
                {"Error": {"Code": "Unavailable", "Message": "overloaded"}}, "DescribeInstances"
            )
        found = [{"InstanceId": instance, "State": {"Name": "running"}} for instance in ids]
        return [{"Reservations": [{"Instances": found}]}]

    def groups(self, cluster, region=None):
        return [
            Group(name, 1, (instance,))
            for name, instance in self.instances.values()
            if name.startswith(cluster)
        ]

    def plan(self):
        return Mock(restore_from="old-bucket", backup=Mock(bucket=f"{self.cluster}-bucket"))

    def claim(self):
        return self.claimed

    def progress(self):
        return None

    def store(self, bucket):
        nodes = (ManifestNode("n", "i-old", "manager", "10.0.0.1"),)
        manifest = Mock(cluster="old", region="us-east-1", cluster_id="swarm", nodes=nodes)
        return Mock(bucket=bucket, manifest=lambda _: manifest)


def refusal(client, options):
    with pytest.raises(RestoreFailed) as raised:
        check_restore(client, options)
    return raised.value


@pytest.mark.parametrize("consent", [False, True])
def test_restoring_in_place_during_a_zone_outage_is_refused_with_next_steps(consent):
    error = refusal(Region("old"), RestoreOptions("latest", source_is_down=consent))
    assert error.code == "zone-outage"
    assert f"i-old because of a zone outage in {FAILED}" in str(error)
    assert "--from old-bucket --source-is-down" in str(error)


def test_a_restore_refused_in_a_zone_outage_names_the_managers_in_other_zones():
    client = Region("old")
    client.add("i-other", "old-manager-use1-az2-1", HEALTHY)
    error = refusal(client, RestoreOptions("latest"))
    assert error.code == "zone-outage"
    assert "i-other (running)" in str(error)


def test_restoring_into_a_new_stack_in_the_same_region_needs_consent_and_warns():
    assert refusal(Region("new"), RestoreOptions("latest", "old-bucket")).code == "source-unknown"

    preview = check_restore(Region("new"), ACCEPTED)

    assert preview.survivors.waiting == ("i-new",)
    (warning,) = preview.warnings
    assert "i-old" in warning


@pytest.mark.parametrize(
    ("group", "zone", "code"),
    [
        ("old-manager-use1-az2-1", HEALTHY, "managers-remain"),
        ("old-worker-general", HEALTHY, "workers-remain"),
        ("new-manager-use1-az1-1", FAILED, "zone-outage"),
    ],
)
def test_consent_to_restore_covers_only_the_old_stacks_instances_in_the_failed_zone(group, zone, code):
    client = Region("new")
    client.add("i-other", group, zone)
    assert refusal(client, ACCEPTED).code == code


def test_in_a_zone_outage_restore_is_refused_if_the_new_stack_already_ran_the_swarm():
    client = Region("new")
    client.claimed = Claim("READY", cluster_id="swarm")
    assert refusal(client, ACCEPTED).code == "zone-outage"
