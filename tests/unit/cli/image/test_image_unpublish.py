"""`quorate image unpublish` releases a destroyed cluster's images."""

import json

import boto3
import pytest

from quorate.cli import image
from quorate.errors import Failed

from .image_project import boots, project, register

__all__ = ["project"]


def test_image_unpublish_removes_only_the_given_clusters_parameter_labels(capsys):
    for _ in range(2):
        built = register()
        image.run(["publish", "--cluster=shop-trial", "--cluster=other"])
    for options, labels, remains in ((["--check"], 2, built), ([], 2, None), ([], 0, None)):
        capsys.readouterr()
        image.run(["unpublish", "--json", *options])
        assert len(json.loads(capsys.readouterr().out)["labels"]) == labels
        assert (boots(), boots("other")) == (remains, built)


def test_image_unpublish_is_refused_for_a_cluster_that_can_still_launch_instances():
    built = register()
    image.run(["publish"])
    tags = [{"ResourceType": "launch-template", "Tags": [{"Key": "quorate:cluster", "Value": "shop-trial"}]}]
    boto3.client("ec2", "eu-west-1").create_launch_template(
        LaunchTemplateName="manager", LaunchTemplateData={"ImageId": built}, TagSpecifications=tags
    )
    with pytest.raises(Failed, match="still exists"):
        image.run(["unpublish"])
    assert boots() == built


@pytest.mark.slow
def test_image_unpublish_unblocks_an_ssm_parameter_that_is_at_its_version_limit(monkeypatch):
    monkeypatch.setattr("moto.ssm.models.PARAMETER_VERSION_LIMIT", 3)
    for cluster in ("old", "shop-trial", "shop-trial"):
        register()
        image.run(["publish", "--cluster", cluster])
    built = register()
    with pytest.raises(Failed, match="quorate image unpublish"):
        image.run(["publish"])
    image.run(["unpublish", "--cluster=old", "--region=eu-west-1"])
    image.run(["publish"])
    assert boots() == built
