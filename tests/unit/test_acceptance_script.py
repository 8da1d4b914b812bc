"""The parts of scripts/acceptance that protect an account, against the lab's cloud."""

import json
import os
import signal
import subprocess
import sys
from pathlib import Path
from unittest import mock

import boto3
import pytest
from botocore.exceptions import EndpointConnectionError

from quorate_acceptance import access, cleanup, steps
from quorate_acceptance.__main__ import main
from quorate_acceptance.leftovers import find_leftovers
from quorate_acceptance.run import Run
from quorate_lab.cloud import Cloud

from ..lab.debian_13 import compose_environment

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


def test_acceptance_cleanup_removes_only_its_own_images_and_lists_the_rest(tmp_path, capsys):
    own = create_retained_resources(tmp_path / "own", "accept-11111111")
    other = create_retained_resources(tmp_path / "other", "accept-22222222")
    own.client("iam").create_role(RoleName=f"{own.cluster}-manager", AssumeRolePolicyDocument="{}")
    before = find_leftovers(other)
    assert [line.split()[0] for line in before] == ["parameter", "image", "durable", "bucket", "KMS"]

    assert main(["--cleanup", str(own.directory)]) == 1

    output = capsys.readouterr().out
    left = [line.split()[1] for line in output.splitlines() if "left:" in line or "failed" in line]
    assert left == ["role", "durable", "bucket", "KMS"]  # Data is for `quorate down`, which needs a stack.
    assert find_leftovers(other) == before


def test_acceptance_cleanup_removes_its_roles_and_lists_the_stacks_remaining_policies(tmp_path, monkeypatch):
    run = Run(tmp_path, "accept-11111111", ACCOUNT, "us-east-1", "trial")
    statement = {"Effect": "Allow", "Action": "ec2:DescribeVolumes", "Resource": "*"}
    document = json.dumps({"Version": "2012-10-17", "Statement": [statement]})
    outputs = json.dumps(dict.fromkeys(("operatorPolicy", "recoveryPolicy"), document))
    monkeypatch.setattr(run, "execute", lambda *_: outputs)
    access.create_roles(run)
    managed = run.client("iam").create_policy(PolicyName=f"{run.cluster}-volumes", PolicyDocument=document)
    schedule = {"CreateRule": {"Interval": 24}, "RetainRule": {"Count": 1}}
    lifecycle = run.client("dlm").create_lifecycle_policy(
        ExecutionRoleArn=f"arn:aws:iam::{ACCOUNT}:role/snapshots",
        Description=f"The daily snapshots of {run.cluster}",
        State="ENABLED",
        PolicyDetails={
            "ResourceTypes": ["VOLUME"],
            "TargetTags": [{"Key": "a", "Value": "b"}],
            "Schedules": [schedule],
        },
    )
    assert len(find_leftovers(run)) == 7

    cleanup.clean_up(run)

    assert find_leftovers(run) == [
        f"managed policy {managed['Policy']['Arn']}",
        f"snapshot policy {lifecycle['PolicyId']}",
    ]


def test_the_acceptance_script_refuses_another_account(tmp_path, capsys):
    assert main(["--account", "210987654321", "--yes", "--directory", str(tmp_path / "run")]) == 1
    assert f"account {ACCOUNT}, not 210987654321" in capsys.readouterr().err
    assert not (tmp_path / "run").exists()


def test_the_acceptance_script_states_the_cost_and_needs_consent(tmp_path, capsys):
    assert main(["--account", ACCOUNT, "--size", "production", "--directory", str(tmp_path / "run")]) == 1
    output, errors = capsys.readouterr()
    assert "costs about USD 0." in output and "--cleanup" in output and "Pass --yes" in errors
    assert not (tmp_path / "run").exists()


def test_the_snapshot_of_a_deregistered_image_is_still_listed_and_removed(tmp_path, monkeypatch):
    run = create_retained_resources(tmp_path, "accept-11111111")
    ec2 = run.client("ec2")
    (image,) = ec2.describe_images(Owners=["self"], Filters=[{"Name": "name", "Values": [run.name]}])[
        "Images"
    ]
    snapshot = image["BlockDeviceMappings"][0]["Ebs"]["SnapshotId"]
    with monkeypatch.context() as patch:
        patch.setattr(ec2, "delete_snapshot", mock.Mock(side_effect=EndpointConnectionError(endpoint_url="")))
        patch.setattr(Run, "client", lambda _, name: ec2 if name == "ec2" else boto3.client(name, run.region))
        cleanup.clean_up(run)

    assert f"snapshot {snapshot}" in find_leftovers(Run.load(tmp_path))
    main(["--cleanup", str(tmp_path)])
    assert f"snapshot {snapshot}" not in find_leftovers(Run.load(tmp_path))


def test_the_cleanup_waits_for_a_command_that_has_outlived_its_script(tmp_path, monkeypatch):
    run = Run(tmp_path, "accept-11111111", ACCOUNT, "us-east-1", "trial")
    run.save()
    started = []
    with monkeypatch.context() as patch:
        patch.setattr(subprocess.Popen, "wait", lambda process: started.append(process) or sys.exit())
        with pytest.raises(SystemExit):
            run.execute(sys.executable, "-Sc", "import time; time.sleep(1); open('done', 'w')", cwd=tmp_path)
    seen = []
    monkeypatch.setattr(
        "quorate_acceptance.__main__._finish", lambda _: seen.append((tmp_path / "done").exists())
    )

    main(["--cleanup", str(tmp_path)])

    assert (started[0].wait(), seen) == (0, [True])


def test_an_account_id_with_a_leading_zero_stays_text_in_the_stack_file(tmp_path):
    """Pulumi reads an unquoted 012345678989 as the number 12345678989."""
    run = Run(tmp_path, "accept-11111111", "012345678989", "us-east-1", "trial")
    run.project.mkdir()
    (file := run.project / "Pulumi.test.yaml").write_text("config: {}")
    steps._configure(run)
    assert '"012345678989"' in file.read_text()


def test_the_chosen_engine_is_in_the_image_variables_before_the_cluster_is_created(tmp_path, monkeypatch):
    run, execute = Run(tmp_path, "engine", ACCOUNT, "us-east-1", "trial"), Run.execute

    def stop_at_up(self, *argv, **options):
        if "up" in argv:
            raise KeyboardInterrupt
        return execute(self, *argv, **options)

    monkeypatch.setattr(Run, "execute", stop_at_up)
    with pytest.raises(KeyboardInterrupt):
        steps.run_steps(run, "docker")
    lines = (run.project / steps.PROJECT_FILE).read_text().splitlines()
    assert [line.split()[-1] for line in lines if line.startswith("engine_source")] == ['"docker"']


def test_the_cleanup_removes_only_the_validation_record_of_its_own_subdomain(tmp_path):
    run = Run(tmp_path, "accept-11111111", ACCOUNT, "us-east-1", "trial", domain="example.com")
    route53 = run.client("route53")
    (zone,) = route53.list_hosted_zones()["HostedZones"]
    others = {"_a.example.com.", f"_a.not-{run.subdomain}.", "_a.accept-22222222.example.com."}
    for name in (f"_a.{run.subdomain}.", *others):
        record = {"Name": name, "Type": "CNAME", "TTL": 60, "ResourceRecords": [{"Value": "a.example."}]}
        batch = {"Changes": [{"Action": "CREATE", "ResourceRecordSet": record}]}
        route53.change_resource_record_sets(HostedZoneId=zone["Id"], ChangeBatch=batch)
    assert find_leftovers(run) == [f"DNS record _a.{run.subdomain}."]

    cleanup.clean_up(run)

    records = route53.list_resource_record_sets(HostedZoneId=zone["Id"])["ResourceRecordSets"]
    assert {record["Name"] for record in records if record["Type"] == "CNAME"} == others


def test_with_a_domain_the_script_names_the_public_site_before_it_asks(tmp_path, capsys):
    os.environ.update(compose_environment(tmp_path / "docker"))  # The `cloud` fixture restores it.
    arguments = ["--account", ACCOUNT, "--domain", "Example.com.", "--directory", str(tmp_path / "run")]

    assert main([*arguments, "--check"]) == 0

    output = capsys.readouterr().out
    assert ".example.com.\nIt costs less than USD 0." in output
    assert not (tmp_path / "run").exists()


def test_a_failed_down_fails_the_run_although_nothing_is_left(tmp_path, monkeypatch):
    def create(run, _):
        with run.step("quorate up"):
            pass

    monkeypatch.setattr("quorate_acceptance.__main__.run_steps", create)

    assert main(["--account", ACCOUNT, "--yes", "--directory", str(tmp_path / "run")]) == 1

    report = (tmp_path / "run/report.txt").read_text()
    assert report.startswith("Quorate acceptance test: failed\n") and report.endswith("Nothing is left.\n")
