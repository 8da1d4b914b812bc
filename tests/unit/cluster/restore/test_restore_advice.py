"""What `cluster restore` reports about images, stalled restores and the restored manager."""

import json
import time
from unittest.mock import Mock

import boto3
import pytest
from botocore.stub import Stubber

from quorate.cli.cluster import restore
from quorate.cluster.restore import client as clients
from quorate.cluster.restore import run
from quorate.cluster.restore.check import RestoreOptions, check_restore
from quorate.contract.restore import Phase, RestoreFailed, RestoreProgress, RestoreRequest
from quorate.errors import Unknown
from quorate.swarm.data.record import DataRecord
from quorate.swarm.retry import Deadline
from quorate.swarm.state.fencing import Survivors

OLD_AGENT = {"quorate:built": "1", "quorate:engine": "26.1.5+dfsg1-9"}
CURRENT = OLD_AGENT | {"quorate:restore": "true"}
OLD_ENGINE = CURRENT | {"quorate:engine": "5:20.10.24-1"}


@pytest.fixture
def client():
    client = Mock(cluster="shop", claim=lambda: None)
    client.report.return_value = None
    client.records().listing.return_value = {}
    client.store().manifest.return_value = Mock(
        cluster="shop", region=client.session.region_name, nodes=(), engine_version="26.1.5", pins={}
    )
    client.survivors.return_value = Survivors({}, {"i-w": "running"}, ("i-a", "i-b"))
    client.restore_request.return_value = RestoreRequest("r", time.time(), backup="b")
    client.progress.return_value = RestoreProgress("r", "a", "i-a")
    return client


def test_a_restore_dry_run_fails_if_every_new_manager_has_an_older_engine(client):
    client.image_tags.return_value = {"i-a": OLD_ENGINE, "i-b": OLD_ENGINE}
    with pytest.raises(RestoreFailed) as raised:
        check_restore(client, RestoreOptions("latest"))
    assert raised.value.code == "older-engine"


@pytest.mark.parametrize(
    ("tags", "named"),
    [
        ({"i-a": CURRENT, "i-b": {}, "i-w": OLD_ENGINE}, []),
        ({"i-a": OLD_ENGINE, "i-b": CURRENT}, ["i-a"]),
        ({"i-b": OLD_AGENT, "i-w": OLD_AGENT}, ["i-b", "i-w"]),
        (Unknown("AccessDenied"), ["AccessDenied"]),
    ],
)
def test_a_restore_dry_run_warns_about_images_with_an_old_agent_or_engine(client, tags, named):
    client.image_tags.side_effect = [tags]
    warnings = check_restore(client, RestoreOptions("latest")).warnings
    assert all(name in warning for name, warning in zip(named, warnings, strict=True))


def test_a_restore_by_managers_that_cannot_hold_services_needs_skip_data_check(client):
    client.store().manifest().services = ["shop_db"]
    client.records.return_value = Mock(listing=lambda: {"shop": DataRecord(())})
    client.image_tags.return_value = {"i-a": CURRENT, "i-b": CURRENT | {"quorate:records": "true"}}
    with pytest.raises(
        RestoreFailed, match=r"has left since the backup: i-a\. .*--skip-data-check"
    ) as raised:
        check_restore(client, RestoreOptions("latest"))
    assert raised.value.code == "data-unchecked"
    assert check_restore(client, RestoreOptions("latest", skip_data_check=True)).warnings == ()


def test_managers_that_cannot_hold_services_may_restore_a_cluster_without_data_records(client):
    client.image_tags.return_value = {"i-a": CURRENT, "i-b": CURRENT}
    assert check_restore(client, RestoreOptions("latest")).warnings == ()


def test_checking_a_backup_restore_tolerates_an_instance_whose_ami_is_deregistered():
    ec2 = boto3.Session("none", "none", region_name="us-east-1").client(
        "ec2", endpoint_url="http://127.0.0.1:1"
    )
    client = Mock(_instances=lambda *_: {"i-a": {"ImageId": "ami-1"}, "i-b": {"ImageId": "ami-2"}})
    client.session.client.return_value = ec2
    with Stubber(ec2) as stub:
        stub.add_response(
            "describe_images",
            {"Images": [{"ImageId": "ami-1", "Tags": [{"Key": "k", "Value": "v"}]}]},
            {"Filters": [{"Name": "image-id", "Values": ["ami-1", "ami-2"]}]},
        )
        assert clients.RestoreClient.image_tags(client, ["i-a", "i-b"]) == {"i-a": {"k": "v"}, "i-b": {}}


@pytest.mark.parametrize(
    ("progress", "advice"),
    [
        (RestoreProgress("r", "a", "i-a", Phase.STARTING), "terminate i-a"),
        (RestoreProgress("r", "a", "i-a", Phase.STOPPING, waiting_for=("i-w",)), "--give-up"),
        (RestoreProgress("earlier", "a", "i-a"), "terminate i-a"),
        (RestoreProgress("r", "a", "i-a", Phase.FAILED), "another backup"),
        (RestoreProgress("r", "a", "i-a", Phase.DONE), "quorate cluster status"),
        (None, "can launch instances"),
    ],
)
def test_every_stalled_restore_suggests_a_next_step(client, progress, advice):
    client.progress.return_value, client.report.return_value = progress, None
    with pytest.raises(RestoreFailed, match=advice):
        run.RestoreFollower(client, client.restore_request(), Deadline(0), Mock()).run()


def test_restoring_a_second_backup_explains_how_to_abandon_the_pending_restore(client):
    client.withdraw_command.return_value = "WITHDRAW"
    with pytest.raises(RestoreFailed, match=r"terminate i-a.*WITHDRAW"):
        run.find_active(client, RestoreOptions("other"))


def test_the_json_output_of_restore_names_the_restored_manager(client, monkeypatch, capsys):
    monkeypatch.setattr(restore.common, "target", lambda _: ())
    monkeypatch.setattr(clients, "RestoreClient", lambda: client)
    monkeypatch.setattr(run.RestoreFollower, "run", lambda _: client.progress())
    restore.run(["latest", "--json"])
    printed = capsys.readouterr()
    assert json.loads(printed.out)["manager"] == "i-a"
