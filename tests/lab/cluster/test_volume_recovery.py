"""The ways back for a real PostgreSQL: after a denied delete, a wrong restore, and the loss of its zone."""

import json
from dataclasses import replace

import pytest

from quorate.contract.backups import manifest_key
from quorate.contract.durable_volumes import TAG_DATA_OF
from quorate.swarm.backup.store import BackupStore

from ...outage_runbook import runbook_commands
from ..waiting import eventually
from .database_cluster import SERVICE, VOLUME, database_cluster

pytestmark = pytest.mark.part("data")

SINGLE_NODE = {"workers": "[]", "managersSchedulable": "true"}
HEALTHY_ZONES = ["use1-az5", "use1-az6"]


def grant(cluster, *outputs):
    for output in outputs:
        name = "quorate" if output == "operatorPolicy" else "recovery"
        policy = cluster.outputs[output]
        cluster.aws("iam").put_user_policy(UserName="operator", PolicyName=name, PolicyDocument=policy)


def leave_old_cluster_in(cluster, zone, snapshots):
    """Replace the stack with what another cluster leaves in a failed zone, because a lab has one stack."""
    bucket, ec2, s3 = cluster.outputs["backup"]["bucket"], cluster.aws("ec2"), cluster.aws("s3")
    cluster.lab.destroy()
    (volume,) = [found["VolumeId"] for found in cluster.ebs_volumes() if is_current(found)]
    names = {z["ZoneId"]: z["ZoneName"] for z in ec2.describe_availability_zones()["AvailabilityZones"]}
    placement = {"AvailabilityZone": names[zone]}
    launched = ec2.run_instances(ImageId="ami-785db401", MinCount=1, MaxCount=1, Placement=placement)
    manager = launched["Instances"][0]["InstanceId"]
    eventually(lambda: ec2.attach_volume(VolumeId=volume, InstanceId=manager, Device="/dev/sdf"))
    resources = [*(found["VolumeId"] for found in cluster.ebs_volumes()), *snapshots]
    ec2.create_tags(Resources=resources, Tags=[{"Key": TAG_DATA_OF, "Value": "old"}])
    manifest = BackupStore(s3, bucket).manifest("latest")
    old = replace(manifest, cluster="old", nodes=tuple(replace(n, instance=manager) for n in manifest.nodes))
    s3.put_object(Bucket=bucket, Key=manifest_key(old.id), Body=old.to_json())
    return bucket


def is_current(volume):
    return {"Key": "quorate:state", "Value": "ready"} in volume["Tags"]


def test_a_database_survives_a_denied_delete_a_wrong_restore_and_a_zone_outage(tmp_path):
    with database_cluster(tmp_path, unresponsive=120, backup="true", **SINGLE_NODE) as cluster:
        client = cluster.client
        zone = cluster.lab.host(cluster.deploy_database()).zone
        early = cluster.run(f"volume snapshot {VOLUME}")["snapshot"]

        cluster.docker(cluster.manager(), "service", "rm", SERVICE)
        eventually(lambda: cluster.run(f"volume delete {VOLUME} --check"))
        assert "recoveryPolicy" in cluster.run(f"volume delete {VOLUME} --yes", 1)
        cluster.deploy_database()
        client.assert_safe()

        before_restore = client.rows()
        assert cluster.run(f"volume restore {VOLUME} --snapshot latest --yes")["snapshot"] == early
        assert not before_restore <= client.rows()
        assert not cluster.run(f"volume restore {VOLUME} --snapshot latest --yes")["changed"]
        retired = cluster.run(f"volume snapshot {VOLUME} --retired")["snapshot"]
        cluster.run(f"volume restore {VOLUME} --snapshot {retired} --yes")
        assert before_restore <= client.rows()

        saved = client.rows()
        cluster.run(f"volume snapshot {VOLUME}")
        cluster.run(f"volume snapshot {VOLUME} --retired")  # The latest snapshot has outdated data.
        cluster.run("backup")
        snapshots = [found["id"] for found in cluster.run("volume snapshots")["snapshots"]]
        bucket = leave_old_cluster_in(cluster, zone, snapshots)
        cluster.lab.switches.zone_down(zone)
        new = {
            "quorate:zones": json.dumps(HEALTHY_ZONES),
            "quorate:backup": json.dumps({"restoreFrom": bucket}),
        }
        cluster.outputs = cluster.lab.deploy(cluster.config | new)
        (manager,) = eventually(lambda: [host for host in cluster.lab.hosts() if host.docker_host])
        grant(cluster, "operatorPolicy", "recoveryPolicy")
        try:
            values = {"OLD_BUCKET": bucket, "OLD_CLUSTER": "old", "LOST_VOLUME": VOLUME, "ZONE": manager.zone}
            for command in runbook_commands(**values)[:-1]:
                if "HEALTHY_VOLUME" not in command:
                    cluster.run(f"{command.removesuffix(' --stack NEW_STACK')} --yes --timeout 150s")
        finally:
            cluster.aws("iam").delete_user_policy(UserName="operator", PolicyName="recovery")
        assert client.wait_for_commit() == manager.instance_id and saved <= client.rows()
