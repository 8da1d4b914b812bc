"""Builds an AMI with Packer and Ansible over SSH against moto, and publishes it to its SSM parameter."""

from __future__ import annotations

import base64
import json
import os
import shutil
import urllib.parse
from dataclasses import replace
from pathlib import Path
from typing import Any

import boto3

from quorate.client.programs import output_of
from quorate.image.amis import ImageRegion
from quorate.image.build import Workshop, build_ami
from quorate.image.build_paths import digest
from quorate.image.publish import publish, roll_back
from quorate.image.variables import write_variables
from quorate.resources import resource_path

from ...loopback import served
from .conftest import AMI, CALLER, DebianHost
from .packages import make_package


def test_an_ami_is_built_tagged_published_and_rolled_back(
    tmp_path: Path, aws: ImageRegion, debian_host: DebianHost, shop: Workshop
) -> None:
    # given a Debian chroot as the build instance, and no published AMI
    folder = Path(shutil.copytree(resource_path("images/packer/vars"), tmp_path / "vars"))
    shop = replace(shop, packer=replace(shop.packer, vars_folder=folder))
    ec2 = boto3.client("ec2", endpoint_url=os.environ["AWS_ENDPOINT_URL"], region_name="us-east-1")

    # when a worker AMI is built with the pinned SSM agent
    unit = {"lib/systemd/system/amazon-ssm-agent.service": "[Service]\nExecStart=/usr/bin/amazon-ssm-agent\n"}
    source = tmp_path / "source"
    source.mkdir()
    package = make_package(source, "amazon-ssm-agent", "3.3.1.0-1", unit)
    with served(source) as address:
        pin = {"ssm_agent_version": "3.3.1.0", "ssm_agent_url": f"{address}/{package.name}"}
        write_variables("access", folder, {**pin, "ssm_agent_sha256": digest(package)})
        manifest = build_ami(shop, "worker")

    # then there is a new AMI with the expected name and tags
    document = json.loads(manifest.read_text())
    ami = document["amis"]["us-east-1"]
    (image,) = ec2.describe_images(ImageIds=[ami])["Images"]
    tags = {tag["Key"]: tag["Value"] for tag in image["Tags"]}
    assert image["Name"] == document["name"] == f"quorate-worker-{document['build_time']}"
    assert tags["quorate:git"] == document["revision"] and tags["quorate:built"] == document["build_time"]
    assert tags["quorate:engine"] == document["engine_version"] and tags["quorate:restore"] == "true"
    assert ami != AMI

    # and encryption was requested (moto records the request, but does not apply it)
    copies = [form for form in recorded(tmp_path / "calls") if form.get("Action") == ["CopyImage"]]
    assert [(form["Encrypted"], form["KmsKeyId"]) for form in copies] == [(["true"], ["alias/aws/ebs"])]

    # and SSH was open only to the caller, and the build instance required IMDSv2
    assert_builder_was_locked_down(tmp_path / "calls", ec2)

    # and the instance was provisioned and sealed by the same steps as a local disk
    assert (debian_host.root / "opt/quorate/bin/python").exists()
    wants = debian_host.root / "etc/systemd/system/multi-user.target.wants"
    assert (wants / "amazon-ssm-agent.service").is_symlink() and tags["quorate:ssm"] == "3.3.1.0"
    assert (debian_host.root / "lib/systemd/system/amazon-ssm-agent.service").exists()
    assert (debian_host.root / "etc/machine-id").read_text() == ""
    remaining = {path.name for path in (debian_host.root / "home/admin").iterdir()}
    assert remaining <= {".bashrc", ".profile", ".bash_logout"}
    assert not list(debian_host.root.glob("opt/quorate/lib/python3*/site-packages/quorate/agent/steward"))

    # and its SBOM lists the packages that dpkg reports, and the agent's libraries
    sbom = json.loads(manifest.with_suffix(".sbom.cdx.json").read_text())
    listed = {(component["name"], component["version"]) for component in sbom["components"]}
    fields = "${Package} ${Version} ${db:Status-Status}\n"
    lines = output_of(["chroot", debian_host.root, "dpkg-query", "-W", "-f", fields]).splitlines()
    installed = {tuple(line.split()[:2]) for line in lines if line.endswith(" installed")}
    assert installed and installed <= listed
    assert "botocore" in {name for name, _ in listed - installed}

    # and the build left no instance and no Packer security group
    states = {
        instance["State"]["Name"]
        for reservation in ec2.describe_instances()["Reservations"]
        for instance in reservation["Instances"]
    }
    assert states <= {"terminated"}
    assert not [g for g in ec2.describe_security_groups()["SecurityGroups"] if "packer" in g["GroupName"]]

    # when it is published, then the parameter points to it, and publishing again changes nothing
    (outcome,) = publish([manifest], lambda _: aws)
    assert outcome["changed"] and aws.published("/quorate/images/worker").current == ami
    assert not publish([manifest], lambda _: aws)[0]["changed"]

    # when a second AMI is published and rolled back, then the parameter points to the first again
    second = _copy_ami(ec2, ami, tags)
    second_manifest = tmp_path / "second.json"
    second_manifest.write_text(json.dumps(document | {"amis": {"us-east-1": second}}))
    publish([second_manifest], lambda _: aws)
    assert aws.published("/quorate/images/worker").current == second
    roll_back(["worker"], aws)
    assert aws.published("/quorate/images/worker").current == ami


def assert_builder_was_locked_down(calls: Path, ec2: Any) -> None:
    forms = recorded(calls)
    opened = [form for form in forms if form.get("Action") == ["AuthorizeSecurityGroupIngress"]]
    assert [value for form in opened for name, value in form.items() if name.endswith("CidrIp")] == [[CALLER]]
    (reservation,) = ec2.describe_instances()["Reservations"]
    assert reservation["Instances"][0]["MetadataOptions"]["HttpTokens"] == "required"


def recorded(calls: Path) -> list[dict[str, list[str]]]:
    """Return the form parameters of every call that moto received."""
    bodies = (json.loads(line).get("body") or "" for line in calls.read_text().splitlines())
    return [urllib.parse.parse_qs(base64.b64decode(body).decode()) for body in bodies]


def _copy_ami(ec2: object, ami: str, tags: dict[str, str]) -> str:
    copied = ec2.copy_image(Name="second", SourceImageId=ami, SourceRegion="us-east-1")["ImageId"]  # type: ignore[attr-defined]
    ec2.create_tags(Resources=[copied], Tags=[{"Key": k, "Value": v} for k, v in tags.items()])  # type: ignore[attr-defined]
    return str(copied)
