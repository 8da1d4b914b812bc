"""`quorate up` refuses an unsupported warm pool before it builds an image."""

from pathlib import Path

import pytest

from quorate.cli.lifecycle import up
from quorate.errors import Failed

from .account_resources import create_group, publish

GROUP = "shop-trial-worker-ready"


def add_warm_pool(**keys):
    file = Path("Pulumi.trial.yaml")
    lines = [line for line in file.read_text().splitlines() if "quorate:workers:" not in line]
    keys["workers"] = "[{name: ready, min: 0, max: 2, warm: 1, instanceTypes: [t3.small]}]"
    file.write_text("\n".join([*lines, *(f"  quorate:{key}: {value}" for key, value in keys.items()), ""]))


@pytest.mark.parametrize("option", ["--check", "--yes"])
def test_up_refuses_a_new_warm_pool_with_a_parameter_before_the_image_build(operator, capsys, option):
    add_warm_pool()
    with pytest.raises(Failed, match="1 check did not pass"):
        up.run([option])
    assert "set quorate:workerImage to an AMI ID" in " ".join(capsys.readouterr().out.split())
    assert (operator.writes(), operator.pulumi_calls()) == ({}, [])


def test_up_accepts_a_warm_pool_with_an_ami_id_and_builds_only_the_manager_image(operator, capsys):
    add_warm_pool(workerImage="ami-785db401")
    up.run(["--check"])
    steps = capsys.readouterr().out
    assert "build the manager image" in steps and "build the worker image" not in steps


@pytest.mark.slow
def test_up_accepts_the_pair_only_if_the_group_already_has_both(operator):
    publish(operator)
    add_warm_pool()
    create_group(operator, "shop-trial", GROUP, 0)
    scaling = operator.client("autoscaling")
    scaling.put_warm_pool(AutoScalingGroupName=GROUP, MinSize=0)
    with pytest.raises(Failed, match="1 check did not pass"):
        up.run(["--check"])

    data = {"ImageId": "resolve:ssm:/quorate/images/manager", "InstanceType": "t3.small"}
    operator.client("ec2").create_launch_template_version(LaunchTemplateName=GROUP, LaunchTemplateData=data)
    template = {"LaunchTemplateName": GROUP, "Version": "2"}
    scaling.update_auto_scaling_group(AutoScalingGroupName=GROUP, LaunchTemplate=template)

    up.run(["--check"])
