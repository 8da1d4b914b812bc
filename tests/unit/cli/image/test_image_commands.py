"""`quorate image` in a generated project. moto is AWS; tests/package runs the real Packer."""

import json
from pathlib import Path
from unittest import mock

import boto3
import pytest
import yaml

from quorate.cli import image
from quorate.client import waiting
from quorate.errors import Failed, UsageError
from quorate.image import amis, build

from ....sampling import sampled
from .image_project import boots, project, register

__all__ = ["project"]

PINS = 'source_ami_name = "chosen"\nengine_version = "20.10.24"\n'


@pytest.mark.parametrize(
    "options", sampled(["", "--cluster shop-trial", "--stack shop-trial", "--stack trial"], every=4)
)
def test_image_publish_defaults_to_the_cluster_of_the_current_project(options, capsys):
    built = register()
    image.run(["publish", *options.split()])
    assert boots() == built
    assert "warning" not in capsys.readouterr().err


def test_publishing_an_image_for_an_unknown_cluster_warns(capsys):
    built = register()
    tags = [{"ResourceType": "instance", "Tags": [{"Key": "quorate:cluster", "Value": "other"}]}]
    boto3.client("ec2", "eu-west-1").run_instances(
        ImageId=built, MinCount=1, MaxCount=1, TagSpecifications=tags
    )

    image.run(["publish", "--stack", "prod", "--stack", "other"])

    account, warning = capsys.readouterr().err.splitlines()
    assert account.startswith("publishing images: account 123456789012, region ")
    assert "no cluster named prod is running in eu-west-1" in warning


@pytest.mark.parametrize("option", ["--check", "--no-cluster"])
def test_image_publish_as_a_dry_run_or_without_a_cluster_keeps_the_clusters_image(option):
    built = register()
    image.run(["publish", option])
    assert boots() is None
    assert boots("") == (built if option == "--no-cluster" else None)


@pytest.mark.slow
def test_image_rollback_uses_the_pulumi_stacks_region_cluster_and_node_roles():
    first = register()
    image.run(["publish"])
    second = register()
    image.run(["publish"])

    image.run(["roll-back", "--check"])
    image.run(["roll-back", "--from", first])
    assert boots() == second
    image.run(["roll-back", "--from", second])
    assert boots() == first
    assert image.run(["roll-back"]) == 0
    assert boots() == first


def test_image_publish_waits_for_parameter_store_to_validate_the_ami(monkeypatch):
    region = amis.ImageRegion.of("eu-west-1")
    put, pending = region._ssm.put_parameter, []
    monkeypatch.setattr(amis.ImageRegion, "of", lambda _: region)
    monkeypatch.setattr(region._ssm, "put_parameter", lambda **request: pending.append(request))
    monkeypatch.setattr(waiting, "time", mock.Mock(monotonic=lambda: 0, sleep=lambda _: put(**pending.pop())))
    built = register()
    image.run(["publish"])
    assert boots() == built


def test_an_image_build_dry_run_lists_only_unpinned_versions_and_writes_nothing(capsys):
    Path("image.pkrvars.hcl").write_text(PINS)
    image.run(["build", "--check", "--json"])
    plan = json.loads(capsys.readouterr().out)
    assert (plan["pins"], plan["roles"], plan["regions"]) == (["ssm-agent"], ["manager"], ["eu-west-1"])
    assert Path("image.pkrvars.hcl").read_text() == PINS and not Path(".images").exists()


def configure(**images):
    """Set image keys in a stack that has weekly patching."""
    images.setdefault("github", {"repository": "acme/shop"})
    stack = yaml.safe_load(Path("Pulumi.trial.yaml").read_text())
    stack["config"] |= {f"quorate:{key}": value for key, value in images.items() if value}
    Path("Pulumi.trial.yaml").write_text(yaml.safe_dump(stack))


@pytest.mark.parametrize(
    ("keys", "named", "roles"),
    [
        (["workerImage"], [], ["manager"]),
        (["workerImage"], ["worker"], ["worker"]),
        (["image"], [], ["manager"]),
    ],
)
def test_a_role_with_an_ami_id_is_built_only_by_name_or_as_the_only_one(keys, named, roles, capsys):
    configure(**dict.fromkeys(keys, "ami-785db401"))
    image.run(["build", *named, "--check", "--json"])
    assert json.loads(capsys.readouterr().out)["roles"] == roles


def test_a_stack_without_weekly_patching_still_builds_a_role_with_an_ami_id(capsys):
    configure(workerImage="ami-785db401", github=None)
    image.run(["build", "--check", "--json"])
    assert json.loads(capsys.readouterr().out)["roles"] == ["manager", "worker"]


@pytest.mark.slow
def test_weekly_patching_renews_the_managers_and_keeps_the_ami_of_a_warm_pool(monkeypatch):
    Path("image.pkrvars.hcl").write_text(PINS)
    ec2, worker = boto3.client("ec2", "eu-west-1"), register("worker")
    ec2.create_launch_template(LaunchTemplateName="warm", LaunchTemplateData={"ImageId": worker})
    configure(workerImage=worker)
    built = []

    def build_ami(_shop, role, **_):
        built.append(register(role))
        return Path(f".images/ami-{role}.json")

    monkeypatch.setattr(build, "build_ami", build_ami)
    for _week in range(2):
        assert image.run(["build", "--cluster=shop-trial", "--without-ssm-agent"]) == 0
        assert image.run(["prune", "--yes", "--built-for=shop-trial"]) == 0

    parameters = boto3.client("ssm", "eu-west-1").describe_parameters()["Parameters"]
    assert [parameter["Name"] for parameter in parameters] == ["/quorate/images/manager"]
    assert boots() == built[1] and ec2.describe_images(ImageIds=[worker])["Images"]
    assert image.run(["roll-back"]) == 0 and boots() == built[0]


def test_no_image_is_published_unless_the_manager_and_worker_images_both_build(monkeypatch):
    Path("image.pkrvars.hcl").write_text(PINS)
    register()
    outcomes = [Path(".images/ami-manager.json"), Failed("packer failed")]
    monkeypatch.setattr(build, "build_ami", mock.Mock(side_effect=outcomes))
    with pytest.raises(Failed, match="packer failed"):
        image.run(["build", "manager", "worker", "--without-ssm-agent"])
    assert boots() is None


def test_an_image_build_for_a_region_other_than_the_pulumi_stacks_is_refused():
    Path("image.pkrvars.hcl").write_text('region = "us-east-1"')
    with pytest.raises(UsageError, match="stack trial is in eu-west-1"):
        image.run(["build", "--check"])


def test_a_lab_project_does_not_build_images_on_aws():
    Path("Pulumi.trial.yaml").rename("Pulumi.lab.yaml")
    with pytest.raises(UsageError, match="does not need AMIs"):
        image.run(["build", "--check"])
