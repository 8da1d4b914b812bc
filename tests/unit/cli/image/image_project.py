"""A project with AMIs in moto, for tests of `quorate image`."""

import json
import os
from pathlib import Path
from unittest import mock

import boto3
import pytest
from moto import mock_aws

from quorate.cli import init
from quorate.image import amis
from quorate.image.packer import Packer


@pytest.fixture(autouse=True)
def project(tmp_path, monkeypatch, capsys):
    init.run([str(tmp_path / "shop"), "--region=eu-west-1", "--zones=euw1-az1"])
    monkeypatch.chdir(tmp_path / "shop")
    monkeypatch.setattr(Packer, "require_programs", lambda _: None)
    capsys.readouterr()
    environment = {"HOME": str(tmp_path), "MOTO_EC2_LOAD_DEFAULT_AMIS": "false", "AWS_REGION": "us-west-2"}
    with mock.patch.dict(os.environ, environment, clear=True), mock_aws():
        yield


def register(role="manager"):
    """Create an AMI and its manifest, as a build does."""
    ec2 = boto3.client("ec2", "eu-west-1")
    image_id = ec2.register_image(Name=os.urandom(4).hex(), Architecture="x86_64")["ImageId"]
    ec2.create_tags(Resources=[image_id], Tags=[{"Key": "quorate:image", "Value": role}])
    Path(".images").mkdir(exist_ok=True)
    manifest = {"schema": 1, "role": role, "amis": {"eu-west-1": image_id}}
    Path(f".images/ami-{role}.json").write_text(json.dumps(manifest))
    return image_id


def boots(cluster="shop-trial"):
    return amis.ImageRegion.of("eu-west-1").published("/quorate/images/manager", cluster).current
