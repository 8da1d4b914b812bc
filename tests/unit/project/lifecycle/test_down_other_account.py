"""`down --delete-data` deletes nothing in an account that never had the stack's cluster."""

from pathlib import Path

import pytest
import yaml

from quorate.cli.lifecycle import down
from quorate.client.aws import credentials
from quorate.client.request_table import RequestTable
from quorate.errors import Failed, UsageError

from .account_resources import CLUSTER, create_data, resource

OWN_ACCOUNT = "210987654321"
SIMULATED_ACCOUNT = "123456789012"
STACK_FILE = Path("Pulumi.trial.yaml")


def test_the_data_of_an_equally_named_cluster_in_another_account_stays(operator, monkeypatch):
    operator.set_state(cluster=CLUSTER, region="us-east-1", arn=f"arn:aws:iam::{OWN_ACCOUNT}:role/manager")
    with monkeypatch.context() as own:
        own.setattr(RequestTable, "caller", lambda _: f"arn:aws:iam::{OWN_ACCOUNT}:user/operator")
        own.setattr(credentials, "_account", lambda *_: OWN_ACCOUNT)
        down.run(["--yes"])
    # From here on, the credentials are those of the simulated account, which has another ID.
    foreign = create_data(operator, CLUSTER)

    with pytest.raises(Failed, match=f"is in AWS account {OWN_ACCOUNT}"):
        down.run(["--delete-data", "--yes"])

    volumes = operator.client("ec2").describe_volumes()["Volumes"]
    snapshots = operator.client("ec2").describe_snapshots(OwnerIds=["self"])["Snapshots"]
    kept = {entry["VolumeId"] for entry in volumes if entry["State"] != "deleting"}
    kept |= {entry["SnapshotId"] for entry in snapshots}
    assert {foreign["volume"], foreign["snapshot"]} <= kept


@pytest.mark.parametrize("is_removed_first", [False, True])
def test_a_state_without_an_arn_does_not_vouch_for_the_credentials(operator, is_removed_first):
    """An interrupted `pulumi destroy`, or an update that its checks refused, leaves such a state."""
    operator.set_state(resource("pulumi:providers:aws", "default"))
    create_data(operator, CLUSTER)
    if is_removed_first:
        down.run(["--yes"])
    before = operator.writes()

    with pytest.raises(Failed, match="Set `aws:allowedAccountIds"):
        down.run(["--delete-data", "--yes"])

    assert operator.writes() == before


def configure(line):
    STACK_FILE.write_text(STACK_FILE.read_text().replace("config:\n", f"config:\n  {line}\n", 1))


@pytest.mark.parametrize("line", ["", f"aws:allowedAccountIds: ['{OWN_ACCOUNT}', '{SIMULATED_ACCOUNT}']"])
def test_a_removed_stack_must_name_its_one_account(operator, line):
    original = STACK_FILE.read_text()
    configure(line)
    Path("state.json").write_text('{"deployment": {}}')
    create_data(operator, CLUSTER)
    down.run(["--yes"])
    before = operator.writes()

    with pytest.raises(Failed, match="Set `aws:allowedAccountIds") as refusal:
        down.run(["--delete-data", "--yes"])
    assert operator.writes() == before

    STACK_FILE.write_text(original)
    configure(str(refusal.value).split("`")[1].replace("ID", SIMULATED_ACCOUNT))
    down.run(["--delete-data", "--yes"])
    assert operator.client("s3").list_buckets()["Buckets"] == []


@pytest.mark.parametrize(
    ("line", "option", "recorded"),
    [
        ("", "--yes", [SIMULATED_ACCOUNT]),
        ("", "--check", None),
        (f"aws:assumeRoles: [{{roleArn: 'arn:aws:iam::{SIMULATED_ACCOUNT}:role/a'}}]", "--yes", None),
        (f"aws:forbiddenAccountIds: ['{OWN_ACCOUNT}']", "--yes", None),
    ],
)
def test_down_records_the_account_unless_the_stack_restricts_it(operator, line, option, recorded):
    configure(line)
    operator.set_state(cluster=CLUSTER, region="us-east-1")

    down.run([option])

    assert yaml.safe_load(STACK_FILE.read_text())["config"].get("aws:allowedAccountIds") == recorded


def test_a_named_cluster_needs_the_account_of_the_credentials(operator):
    create_data(operator, CLUSTER)
    named = ["--delete-data", "--yes", f"--cluster={CLUSTER}", "--region=us-east-1"]
    before = operator.writes()

    for arguments, error, message in (
        (named, UsageError, "needs --account ID"),
        ([*named, "--account="], UsageError, "12 digits"),
        ([*named, f"--account={OWN_ACCOUNT}"], Failed, f"credentials are for account {SIMULATED_ACCOUNT}"),
        (["--delete-data", "--yes", f"--account={OWN_ACCOUNT}"], UsageError, "needs --cluster"),
    ):
        with pytest.raises(error, match=message):
            down.run(arguments)

    assert operator.writes() == before
