"""`quorate image` does not give a running cluster an image that would break it."""

import json
import os
import time
from pathlib import Path
from unittest import mock

import boto3
import pytest
from moto import mock_aws

from quorate import __version__
from quorate.cli import image
from quorate.contract.items import REPORT_ITEM
from quorate.contract.reports import Report, ReportedManager, ReportedVersions
from quorate.errors import Refused, Unknown
from quorate.image.amis import ImageRegion
from quorate.image.packer import Packer

REGION = "us-east-1"
OLD, NEW = "20.10.24+dfsg1-1+deb12u1", "26.1.5+dfsg1-9+deb13u1"


@pytest.fixture(autouse=True)
def running_image(tmp_path, monkeypatch):
    """Start the cluster `shop` on engine 20.10."""
    monkeypatch.chdir(tmp_path)
    environment = {"HOME": str(tmp_path), "MOTO_EC2_LOAD_DEFAULT_AMIS": "false", "AWS_DEFAULT_REGION": REGION}
    with mock.patch.dict(os.environ, environment, clear=True), mock_aws():
        ami = register(OLD)
        launch_manager(ami)
        boto3.client("dynamodb").create_table(
            TableName="shop",
            BillingMode="PAY_PER_REQUEST",
            KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
            AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
        )
        yield ami


def launch_manager(ami):
    tags = [{"Key": "quorate:cluster", "Value": "shop"}, {"Key": "quorate:slot", "Value": "a"}]
    boto3.client("ec2").run_instances(
        ImageId=ami, MinCount=1, MaxCount=1, TagSpecifications=[{"ResourceType": "instance", "Tags": tags}]
    )


def register(engine, role="manager", revision=__version__):
    ec2 = boto3.client("ec2")
    ami = ec2.register_image(Name=os.urandom(4).hex(), Architecture="x86_64")["ImageId"]
    tags = [{"Key": "quorate:image", "Value": role}, {"Key": "quorate:engine", "Value": engine}]
    ec2.create_tags(Resources=[ami], Tags=[*tags, {"Key": "quorate:git", "Value": revision}])
    return ami


def report_agents(*agents):
    """Write a report with one manager per agent version. The first is the leader."""
    managers = tuple(ReportedManager(f"m{n}", "", "", True, f"i-{n}") for n in range(len(agents)))
    versions = tuple(ReportedVersions("20.10.24", agent, (f"i-{n}",)) for n, agent in enumerate(agents))
    report = Report(
        time.time(), "id", "m0", 1, 1, "zone", managers=managers, agent=agents[0], versions=versions
    )
    item = {"id": {"S": REPORT_ITEM}, "document": {"S": report.to_json()}}
    boto3.client("dynamodb").put_item(TableName="shop", Item=item)


def publish(engine, *options, role="manager", revision=__version__):
    ami = register(engine, role, revision)
    Path("ami.json").write_text(json.dumps({"schema": 1, "role": role, "amis": {REGION: ami}}))
    image.run(["publish", "ami.json", "--cluster=absent", "--cluster=shop", *options])
    return ami


def published(cluster="", role="manager"):
    return ImageRegion.of(REGION).published(f"/quorate/images/{role}", cluster).current


@pytest.mark.parametrize("options", [[], ["--check"]])
def test_no_image_is_published_for_a_cluster_with_an_unsupported_agent(options):
    report_agents("0.8.0", "0.7.0")
    with pytest.raises(Refused, match=r"m1 \(0\.7\.0\)"):
        publish(OLD, *options)
    assert published() is None

    report_agents("0.8.0", "0.8.0")
    assert publish(NEW) == published("shop")


def test_an_image_is_published_for_a_cluster_without_a_report():
    assert publish(NEW) == published("shop")


def test_an_image_of_an_unsupported_release_is_not_published():
    with pytest.raises(Refused, match=r"image of Quorate 0\.7\.0"):
        publish(OLD, revision="0.7.0")
    assert published() is None
    assert publish(OLD, revision="0123abcd-dirty") == published("shop")


@pytest.mark.slow
def test_an_image_is_rolled_back_whatever_the_release_of_the_agents_and_the_image():
    previous, _ = publish(OLD), publish(OLD)
    boto3.client("ec2").create_tags(Resources=[previous], Tags=[{"Key": "quorate:git", "Value": "0.7.0"}])
    report_agents("0.7.0")
    image.run(["roll-back", "manager", "--cluster=shop"])
    assert published("shop") == previous


def test_a_refused_build_changes_no_file(monkeypatch):
    monkeypatch.setattr(Packer, "require_programs", lambda _: None)
    report_agents("0.7.0")
    Path("vars.hcl").write_text("")
    with pytest.raises(Refused, match="agent is too old"):
        image.run(["build", "--cluster=shop", "--vars=vars.hcl", "--directory=."])
    assert Path("vars.hcl").read_text() == ""


@pytest.mark.slow
def test_publishing_and_a_rollback_work_if_the_table_cannot_be_read():
    boto3.client("dynamodb").delete_table(TableName="shop")
    previous, _ = publish(OLD), publish(OLD)
    image.run(["roll-back", "manager", "--cluster=shop"])
    assert published("shop") == previous


@pytest.mark.slow
@pytest.mark.parametrize(
    ("variables", "bound"),
    [(f'engine_version = "{NEW}"', "agent is too old"), ('architecture = "arm64"', "must be for x86_64")],
)
def test_an_incompatible_image_build_is_refused_before_it_starts(variables, bound, monkeypatch):
    monkeypatch.setattr(Packer, "version", lambda _: (1, 6, 6))
    report_agents("")
    Path("vars.hcl").write_text(variables)
    with pytest.raises(Refused, match=bound):
        image.run(["build", "--check", "--cluster=shop", "--vars=vars.hcl", "--directory=."])


@pytest.mark.slow
def test_only_workers_can_return_to_an_older_engine_after_managers_upgrade(running_image):
    report_agents("1.0.0")
    publish(OLD)
    old_worker, _ = publish(OLD, role="worker"), publish(NEW, role="worker")
    launch_manager(new := publish(NEW))
    assert image.run(["roll-back", "--cluster=shop", "--check"]) == 0

    boto3.resource("ec2").instances.filter(
        Filters=[{"Name": "image-id", "Values": [running_image]}]
    ).terminate()

    with pytest.raises(Refused, match="must not be older"):
        image.run(["roll-back", "--cluster=shop"])
    with pytest.raises(Refused, match="must not be older"):
        publish(OLD)
    image.run(["roll-back", "worker", "--cluster=shop"])
    assert (published("shop"), published("shop", "worker")) == (new, old_worker)
    assert publish(OLD, role="worker") == published("shop", "worker")


@pytest.mark.slow
def test_an_image_rollback_to_the_same_engine_works_if_managers_cannot_be_listed():
    previous, _ = publish(OLD), publish(OLD)
    with mock.patch("quorate.image.compatibility._manager_images", side_effect=Unknown("outage")):
        image.run(["roll-back", "manager", "--cluster=shop"])
    assert published("shop") == previous


def test_an_image_build_that_would_downgrade_the_managers_engine_is_refused(monkeypatch):
    monkeypatch.setattr(Packer, "version", lambda _: (1, 6, 6))
    boto3.resource("ec2").instances.terminate()
    launch_manager(register(NEW))
    Path("vars.hcl").write_text(f'engine_version = "{OLD}"')
    with pytest.raises(Refused, match="must not be older"):
        image.run(["build", "--check", "--cluster=shop", "--vars=vars.hcl", "--directory=."])


@pytest.mark.parametrize(("agent", "debian"), [("99.0.0", "12"), (__version__, "13")])
def test_keep_versions_refuses_another_agent_or_major_engine_version(agent, debian, monkeypatch):
    def build(agent, debian):
        report_agents(agent)
        Path("image.pkrvars.hcl").write_text(f'debian_release = "{debian}"\n')
        return image.run(
            ["build", "--check", "--keep-versions", "--cluster=shop", "--vars=image.pkrvars.hcl"]
        )

    monkeypatch.setattr(Packer, "version", lambda _: (1, 14, 0))
    assert build(__version__, "12") == 0
    with pytest.raises(Refused, match="allows only patches"):
        build(agent, debian)
