"""The parts of scripts/acceptance that protect an account, against the lab's cloud."""

import json
import os
import signal
import sys
from pathlib import Path
from unittest import mock

import boto3
import pytest

from quorate_acceptance.__main__ import main
from quorate_acceptance.leftovers import find_leftovers
from quorate_acceptance.run import Run
from quorate_lab.cloud import Cloud

pytestmark = pytest.mark.slow
ACCOUNT = "123456789012"


@pytest.fixture(autouse=True)
def cloud(tmp_path, monkeypatch):
    monkeypatch.setattr(signal, "signal", lambda *_: None)
    monkeypatch.setattr(boto3, "DEFAULT_SESSION", None)
    with Cloud() as running:
        environment = {"PATH": str(Path(sys.executable).parent), "HOME": str(tmp_path)}
        environment |= {"AWS_ENDPOINT_URL": running.endpoint, "AWS_REGION": "us-east-1"}
        environment |= {"AWS_ACCESS_KEY_ID": "lab", "AWS_SECRET_ACCESS_KEY": "lab"}
        with mock.patch.dict(os.environ, environment, clear=True):
            yield


def create_retained_resources(directory, name):
    """Create what outlives a stack, and return its run."""
    run = Run(directory, name, ACCOUNT, "us-east-1", "trial")
    (run.project / ".images").mkdir(parents=True)
    run.save()
    ec2, s3, bucket = run.client("ec2"), run.client("s3"), f"{run.cluster}-backups-1a2b"
    s3.create_bucket(Bucket=bucket)
    s3.put_bucket_versioning(Bucket=bucket, VersioningConfiguration={"Status": "Enabled"})
    s3.put_object(Bucket=bucket, Key="a", Body=b"a")
    s3.delete_object(Bucket=bucket, Key="a")
    run.client("kms").create_key(Tags=[{"TagKey": "quorate:cluster", "TagValue": run.cluster}])
    tags = [{"ResourceType": "volume", "Tags": [{"Key": "quorate:data-of", "Value": run.cluster}]}]
    ec2.create_volume(AvailabilityZone="us-east-1a", Size=1, TagSpecifications=tags)
    image = ec2.register_image(Name=name)["ImageId"]
    (run.project / ".images/ami-manager.json").write_text(json.dumps({"amis": {"us-east-1": image}}))
    run.client("ssm").put_parameter(Name=f"{run.image_prefix}/manager", Value=image, Type="String")
    return run


def test_acceptance_cleanup_removes_only_its_own_resources_and_lists_the_rest(tmp_path, capsys):
    own = create_retained_resources(tmp_path / "own", "accept-11111111")
    other = create_retained_resources(tmp_path / "other", "accept-22222222")
    own.client("iam").create_role(RoleName=f"{own.cluster}-manager", AssumeRolePolicyDocument="{}")
    before = find_leftovers(other)
    assert [line.split()[0] for line in before] == ["parameter", "image", "durable", "bucket", "KMS"]

    assert main(["--cleanup", str(own.directory)]) == 1

    output = capsys.readouterr().out
    assert [line for line in output.splitlines() if "left:" in line or "failed" in line] == [
        f"left: role {own.cluster}-manager"
    ]
    assert find_leftovers(other) == before


def test_the_acceptance_script_refuses_another_account(tmp_path, capsys):
    assert main(["--account", "210987654321", "--yes", "--directory", str(tmp_path / "run")]) == 1
    assert f"account {ACCOUNT}, not 210987654321" in capsys.readouterr().err
    assert not (tmp_path / "run").exists()


def test_the_acceptance_script_states_the_cost_and_needs_consent(tmp_path, capsys):
    assert main(["--account", ACCOUNT, "--size", "production", "--directory", str(tmp_path / "run")]) == 1
    output, errors = capsys.readouterr()
    assert "costs about USD 0." in output and "--cleanup" in output and "Pass --yes" in errors
    assert not (tmp_path / "run").exists()
