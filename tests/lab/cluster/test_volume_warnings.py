"""A task that is not root fills its volume, and `status` reports that and a disabled snapshot policy."""

import json

import pytest

from ..waiting import eventually
from .database_cluster import VOLUME, database_cluster

pytestmark = pytest.mark.part("data")
# Docker gives an empty volume the owner of the image's directory, which is root.
FILL = "busybox fallocate -l 900M /usr/share/data && exec sleep 9999"


def test_status_reports_a_full_volume_and_a_snapshot_policy_that_is_not_running(tmp_path):
    trial = {"workers": "[]", "managersSchedulable": "true", "tags": json.dumps({"Cost Center": "7"})}
    with database_cluster(tmp_path, **trial) as cluster:
        policy = cluster.outputs["durableVolumes"]["snapshotPolicies"]["hourly"]
        cluster.aws("dlm").update_lifecycle_policy(PolicyId=policy, State="DISABLED")
        service = {
            "image": cluster.deployer.image,
            "user": "1000:1000",
            "command": ["sh", "-c", FILL],
            "volumes": ["data:/usr/share"],
            "deploy": {"endpoint_mode": "dnsrr"},
        }
        options = {"size": 1, "owner": "1000:1000", "snapshots": "hourly"}
        volumes = {"data": {"driver": "quorate-ebs", "driver_opts": options}}
        (file := tmp_path / "full.yaml").write_text(
            json.dumps({"version": "3.9", "services": {"db": service}, "volumes": volumes})
        )
        result = cluster.deployer.deploy(str(file))
        assert result.code == 0, result.said

        expected = (f"volume {VOLUME} has used 9", f"{policy} is in the state DISABLED")
        eventually(
            lambda: all(text in cluster.operator.cluster("status").stdout for text in expected), 240, pause=10
        )
        assert {"Key": "Cost Center", "Value": "7"} in cluster.ebs_volumes()[0]["Tags"]
        assert cluster.control("GET", "denials")["denials"] == []
