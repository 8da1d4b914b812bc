"""A region with a backup whose cluster is in a failed zone."""

from types import SimpleNamespace
from unittest.mock import Mock

from botocore.exceptions import ClientError
from botocore.session import get_session

from quorate.cluster.restore.client import RestoreClient
from quorate.contract.backups import ManifestNode
from quorate.swarm.state.snapshot import Group, GroupInstance

FAILED, HEALTHY = "us-east-1a", "us-east-1b"
_EC2_META = SimpleNamespace(
    service_model=get_session().get_service_model("ec2"),
    method_to_api_mapping={"describe_instances": "DescribeInstances"},
)


class OutageRegion(RestoreClient):
    """Stack `old` took the backup. Its only manager is in the failed zone."""

    def __init__(self, cluster):
        self.cluster, self.claimed, self.instances = cluster, None, {}
        ec2 = SimpleNamespace(meta=_EC2_META, get_paginator=lambda _: SimpleNamespace(paginate=self.describe))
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

    def records(self, cluster, region):
        return Mock(listing=dict)

    def store(self, bucket):
        nodes = (ManifestNode("n", "i-old", "manager", "10.0.0.1"),)
        manifest = Mock(cluster="old", region="us-east-1", cluster_id="swarm", nodes=nodes, pins={})
        return Mock(bucket=bucket, manifest=lambda _: manifest)
