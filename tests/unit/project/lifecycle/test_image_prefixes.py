"""Image commands follow each cluster's own parameter prefix."""

from pathlib import Path

import pytest

from quorate.cli import image
from quorate.image.amis import ImageRegion

from .account_resources import build


@pytest.mark.slow
def test_an_image_that_two_clusters_got_survives_pruning_and_can_be_restored(operator, monkeypatch):
    def publish(owner, *others):
        built = build(operator, **{"for": owner})
        image.run(
            ["publish", ".images/ami-manager.json", *(f"--cluster={name}" for name in (owner, *others))]
        )
        return built

    text, parameter = Path("Pulumi.trial.yaml").read_text(), "/quorate/shop-prod/images/manager"
    for stack in ("trial", "prod"):
        Path(f"Pulumi.{stack}.yaml").write_text(
            text.replace("/quorate/images", f"/quorate/shop-{stack}/images")
        )
    monkeypatch.setenv("PULUMI_STACK", "trial")
    shared, region = publish("shop-trial", "shop-prod"), ImageRegion.of("us-east-1")
    template = {"ImageId": f"resolve:ssm:{parameter}:stack.shop-prod"}
    operator.client("ec2").create_launch_template(LaunchTemplateName="shop-prod", LaunchTemplateData=template)
    _expired, *kept = map(publish, ["shop-trial"] * 3 + ["shop-prod"])

    for options in (["--built-for=shop-trial"], []):
        image.run(["prune", "--yes", "--days=0", "--newest=0", *options])
        assert {entry.id for entry in region.images()} == {shared, *kept}

    monkeypatch.chdir("..")
    image.run(["roll-back", "manager", "--cluster=shop-prod", "--region=us-east-1"])
    assert region.published(parameter, "shop-prod").current == shared


def test_prune_deletes_images_only_with_yes_and_without_check(operator):
    built = build(operator)
    for options, left in (([], [built]), (["--yes", "--check"], [built]), (["--yes"], [])):
        image.run(["prune", "--days=0", "--newest=0", *options])
        assert [entry.id for entry in ImageRegion.of("us-east-1").images()] == left
