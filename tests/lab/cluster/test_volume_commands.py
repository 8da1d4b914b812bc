"""`quorate cluster volume` with real PostgreSQL, under the exported policies."""

import pytest

from quorate.contract.durable_volumes import TAG_DATA_OF

from ..waiting import eventually
from .database_cluster import SERVICE, VOLUME, database_cluster
from .postgres import push_postgres

pytestmark = pytest.mark.part("volumes")


def allow_recovery(cluster):
    policy = cluster.outputs["recoveryPolicy"]
    cluster.aws("iam").put_user_policy(UserName="operator", PolicyName="recovery", PolicyDocument=policy)


def test_a_new_stack_adopts_the_volume_of_a_destroyed_one(tmp_path):
    with database_cluster(tmp_path, workers="[]", managersSchedulable="true") as cluster:
        ec2 = cluster.lab.aws.client("ec2")
        cluster.deploy_database()
        snapshot = cluster.run(f"volume snapshot {VOLUME}")["snapshot"]

        cluster.lab.destroy()
        (volume,) = cluster.ebs_volumes()
        # A lab has one cluster name, so the destroyed stack is given another one.
        ec2.create_tags(Resources=[volume["VolumeId"], snapshot], Tags=[{"Key": TAG_DATA_OF, "Value": "old"}])
        cluster.outputs = cluster.lab.deploy(cluster.config)
        cluster.lab.wait_healthy(240)
        cluster.deployer.image = push_postgres(cluster.manager())

        assert "recoveryPolicy" in cluster.run("volume adopt --from old --yes", 1)
        allow_recovery(cluster)
        try:
            cluster.run("volume adopt --from old --yes")
            cluster.deploy_database()
            cluster.client.assert_safe()
            assert [found["VolumeId"] for found in cluster.ebs_volumes()] == [volume["VolumeId"]]

            cluster.run(f"volume detach {VOLUME} --force --yes")
            cluster.client.wait_for_commit()
            cluster.client.assert_safe()

            cluster.docker(cluster.manager(), "service", "rm", SERVICE)
            final = eventually(lambda: cluster.run(f"volume delete {VOLUME} --yes"))["snapshot"]
            eventually(lambda: cluster.ebs_volumes() == [])
            assert [found["id"] for found in cluster.run("volume snapshots")["snapshots"]] == [
                snapshot,
                final,
            ]
        finally:
            cluster.aws("iam").delete_user_policy(UserName="operator", PolicyName="recovery")
