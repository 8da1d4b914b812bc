"""`quorate cluster volume` with real PostgreSQL, under the exported policies."""

import secrets

import pytest

from quorate.contract.durable_volumes import TAG_DATA_OF

from ..waiting import eventually
from .database_cluster import SERVICE, VOLUME, database_cluster
from .local_volume_files import ADD_FILES, LOCAL
from .postgres import DATA, push_postgres

pytestmark = pytest.mark.part("data")

ZONES = ["use1-az2", "use1-az4"]


class Killed(Exception):
    pass


def kill_at(cluster, command, text):
    def kill(line):
        if text in line:
            raise Killed

    with pytest.raises(Killed):
        cluster.run(command, on_line=kill)


def add_files(cluster, instance):
    """Add files with special metadata to the local volume. Return their content and their description."""
    content = secrets.token_hex()
    assert cluster.lab.exec(instance, ["python3", "-c", ADD_FILES, LOCAL, content]).returncode == 0
    return content, added_files(cluster, instance)


def added_files(cluster, instance):
    """Describe the added files where the database's container sees them."""
    host = cluster.lab.host(instance)
    container = cluster.docker(host.docker_host, "ps", "--quiet", f"--filter=name={SERVICE}").strip()
    pid = cluster.docker(host.docker_host, "inspect", "--format={{.State.Pid}}", container).strip()
    extra = f"/proc/{pid}/root{DATA}/extra"
    listed = ["find", extra, "-printf", "%P %U %G %m %n %l %y\n"]
    read = "import os, sys; print(open(sys.argv[1]).read(), os.getxattr(sys.argv[1], 'user.origin'))"
    found = cluster.lab.exec(instance, listed).stdout.splitlines()
    content = cluster.lab.exec(instance, ["python3", "-c", read, f"{extra}/hard"]).stdout
    assert len(found) == 4 and content
    return sorted(found), content


def listed(cluster):
    volumes = cluster.run("volume list")["volumes"]
    return [(volume["storage"], volume["zone"]) for volume in volumes if volume["name"] == VOLUME]


def allow_recovery(cluster):
    policy = cluster.outputs["recoveryPolicy"]
    cluster.aws("iam").put_user_policy(UserName="operator", PolicyName="recovery", PolicyDocument=policy)


def test_a_database_is_imported_moved_and_restored_after_the_loss_of_its_zone(tmp_path):
    with database_cluster(tmp_path, pool={"zones": ZONES}) as cluster:
        client = cluster.client
        assert cluster.hosts("manager")[0].zone not in ZONES
        source = cluster.deploy_database(volume={})
        home = cluster.lab.host(source).zone
        (other,) = set(ZONES) - {home}
        _, files = add_files(cluster, source)

        kill_at(cluster, f"volume import {VOLUME} --size 1 --yes", "copying")
        assert cluster.run(f"volume import {VOLUME} --size 1 --yes")["zone"] == home
        assert added_files(cluster, client.wait_for_commit()) == files
        assert cluster.lab.exec(source, ["test", "-e", LOCAL]).returncode == 1
        assert "without its driver" in cluster.deployer.deploy(cluster.compose_file({})).said

        cluster.run(f"volume move {VOLUME} --zone {other} --yes")
        assert cluster.lab.host(client.wait_for_commit()).zone == other
        client.assert_safe()

        saved = {commit.number for commit in client.commits}
        snapshot = cluster.run(f"volume snapshot {VOLUME}")["snapshot"]
        cluster.lab.switches.zone_down(other)
        assert cluster.run(f"volume restore {VOLUME} --zone {home} --yes")["snapshot"] == snapshot
        assert cluster.lab.host(client.wait_for_commit()).zone == home
        assert saved <= client.rows()
        assert {("durable", home), ("retired", home), ("retired", other)} <= set(listed(cluster))
        assert cluster.control("GET", "denials")["denials"] == []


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
