"""A durable volume outlives its node, its stack and the registry, on real engines."""

import pytest

from quorate.contract.durable_volumes import VOLUMES_ITEM
from quorate.contract.reports import Report

from ..waiting import eventually
from .database_cluster import SERVICE, VOLUME, database_cluster
from .operator_user import CLUSTER
from .restoring import RestoreWitness

pytestmark = pytest.mark.part("data")


def reported_volume(cluster):
    item = cluster.aws("dynamodb").get_item(TableName=CLUSTER, Key={"id": {"S": "report"}})["Item"]
    (volume,) = Report.from_json(item["document"]["S"]).volumes
    return volume


def volume_events(cluster):
    return [event["action"] for event in cluster.run("events")["events"] if event["kind"] == "volume"]


def test_a_volume_follows_a_drain_and_a_termination_and_survives_the_loss_of_its_records(tmp_path):
    with database_cluster(tmp_path) as cluster:
        client, table = cluster.client, cluster.aws("dynamodb")
        first = cluster.deploy_database()

        cluster.run(f"drain {first} --interrupt")
        second = client.wait_for_commit(not_on=first)
        cluster.run(f"undrain {first}")
        eventually(lambda: (volume := reported_volume(cluster)).instance == second and not volume.waiting)
        assert (reported_volume(cluster).name, reported_volume(cluster).services) == (VOLUME, (SERVICE,))

        # The registry is rebuilt from tags, without a restart of the database.
        session, key = client.commits[-1].session, {"id": {"S": VOLUMES_ITEM}}
        table.delete_item(TableName=CLUSTER, Key=key)
        eventually(lambda: "Item" in table.get_item(TableName=CLUSTER, Key=key))

        eventually(lambda: "registered" in volume_events(cluster), pause=2)
        assert (client.wait_for_commit(), client.commits[-1].session) == (second, session)

        cluster.aws("autoscaling").terminate_instance_in_auto_scaling_group(
            InstanceId=second, ShouldDecrementDesiredCapacity=True
        )
        assert client.wait_for_commit(not_on=second) == first
        eventually(lambda: second not in [host.instance_id for host in cluster.lab.hosts()])

        cluster.deploy_database(size=2)
        eventually(lambda: [volume["Size"] for volume in cluster.ebs_volumes()] == [2])

        client.assert_safe()
        assert "forced" not in volume_events(cluster)
        assert cluster.control("GET", "denials")["denials"] == []


def test_a_volume_on_a_single_manager_survives_its_replacement_and_a_swarm_restore(tmp_path):
    trial = {"workers": "[]", "managersSchedulable": "true", "backup": "true"}
    # A demoted leader takes about 20 s to reconnect, and must not be fenced meanwhile.
    with database_cluster(tmp_path, unresponsive=60, **trial) as cluster:
        client, site = cluster.client, RestoreWitness(cluster.lab)
        first = cluster.deploy_database()

        cluster.run(f"replace {first} --interrupt")
        second = client.wait_for_commit(not_on=first)
        eventually(lambda: [host.instance_id for host in cluster.lab.hosts()] == [second])
        assert "forced" not in volume_events(cluster)

        cluster.run("backup")
        site.recovery = site._user(cluster.outputs["recoveryPolicy"])
        site.lose_managers()
        site.restore("latest", "--yes")
        client.wait_for_commit(not_on=second)

        client.assert_safe()
        assert len(cluster.ebs_volumes()) == 1
