"""The tags, network, variables and tasks that a project gives to its image builds."""

import json
import os
import shutil
from pathlib import Path
from unittest import mock

import pytest
import yaml
from tests.company_account import (
    TAGS,
    delete_default_vpc,
    has_tags,
    move_to_company_account,
    write_image_tasks,
)
from tests.image.build.host import free_port

from quorate.cli import image
from quorate.cli.lifecycle import up
from quorate.errors import Failed, UsageError
from quorate.image import build
from quorate.image.packer import Packer
from quorate.image.variables import read_variables, write_variables
from quorate_lab.cloud.ec2.machine_images import OWNER, PUBLIC_IMAGES

BUILD = ["build", "--without-ssm-agent"]
PARAMETER = {"ResourceType": "Parameter", "ResourceId": "/quorate/images/manager"}
STACK = Path("Pulumi.trial.yaml")
REAL_PACKER = shutil.which("packer")


def set_variables(**values):
    write_variables("region", Path("image.pkrvars.hcl"), values)


def set_tags(tags):
    stack = yaml.safe_load(STACK.read_text())
    stack["config"]["quorate:tags"] = tags
    STACK.write_text(json.dumps(stack))


def become_user_who_is_denied(operator, denied):
    iam = operator.client("iam")
    statements = [{"Effect": "Allow", "Action": "*"}, {"Effect": "Deny", **denied}]
    policy = {"Version": "2012-10-17", "Statement": [entry | {"Resource": "*"} for entry in statements]}
    iam.create_user(UserName="builder")
    iam.put_user_policy(UserName="builder", PolicyName="build", PolicyDocument=json.dumps(policy))
    key = iam.create_access_key(UserName="builder")["AccessKey"]
    os.environ.update(AWS_ACCESS_KEY_ID=key["AccessKeyId"], AWS_SECRET_ACCESS_KEY=key["SecretAccessKey"])


@pytest.fixture
def ec2(operator, monkeypatch):
    """EC2, for a project that has its pins and needs no downloads."""
    monkeypatch.setattr(build, "make_bundle", mock.Mock(return_value=mock.Mock(archive="bundle")))
    set_variables(
        source_ami_owner=OWNER,
        source_ami_name=f"quorate-lab-{PUBLIC_IMAGES[0]}",
        engine_version=read_variables("engine")["engine_version"],
        caller_cidr="127.0.0.1/32",
    )
    return operator.client("ec2")


def packer_variables():
    """Run a build up to the start of Packer, and return the variables that it gets."""
    stopped = mock.Mock(side_effect=Failed("stopped"))
    with mock.patch.object(Packer, "build", stopped), pytest.raises(Failed, match="stopped"):
        image.run(BUILD)
    return stopped.call_args.args[2]


def publish(ec2, tasks="none"):
    built = ec2.register_image(Name=os.urandom(4).hex(), Architecture="x86_64", RootDeviceName="/dev/xvda")
    tags = [{"Key": "quorate:image", "Value": "manager"}, {"Key": "quorate:tasks", "Value": tasks}]
    ec2.create_tags(Resources=[built["ImageId"]], Tags=tags)
    manifest = {"schema": 1, "role": "manager", "amis": {"us-east-1": built["ImageId"]}}
    Path("manifest.json").write_text(json.dumps(manifest))
    image.run(["publish", "manifest.json"])


@pytest.mark.slow
def test_a_build_uses_the_stacks_tags_and_subnet_and_the_sources_device(ec2):
    vpc = move_to_company_account(ec2, STACK)
    ec2.register_image(Name="own", Architecture="x86_64", RootDeviceName="/dev/sda1")
    set_variables(source_ami_owner="self", source_ami_name="own")

    given = packer_variables()
    assert json.loads(given["stack_tags"]) == TAGS
    assert (given["subnet_id"], given["request_public_address"]) == (vpc.public["use1-az1"], "true")
    assert given["root_device_name"] == "/dev/sda1"

    set_variables(ssh_interface="private_ip")
    given = packer_variables()
    assert (given["subnet_id"], given.get("request_public_address")) == (vpc.private["use1-az1"], None)


@pytest.mark.slow
def test_a_default_subnet_is_chosen_only_if_some_assign_no_addresses(ec2):
    assert "subnet_id" not in packer_variables()

    subnets = [subnet["SubnetId"] for subnet in ec2.describe_subnets()["Subnets"]]
    ec2.modify_subnet_attribute(SubnetId=subnets[0], MapPublicIpOnLaunch={"Value": False})
    given = packer_variables()
    assert given["subnet_id"] in subnets and given["request_public_address"] == "true"

    delete_default_vpc(ec2)
    with pytest.raises(Failed, match="Set subnet_id"):
        image.run(BUILD)


@pytest.mark.slow
def test_tags_that_a_build_cannot_use_are_omitted_with_a_warning(ec2, capsys):
    set_tags({f"key{number}": "value" for number in range(38)})
    assert len(json.loads(packer_variables()["stack_tags"])) == 36
    assert "omitting key36, key37" in capsys.readouterr().err

    set_tags({"key": {"secure": "v1:abc"}})
    assert packer_variables()["stack_tags"] == "{}"
    assert "the stack's tags are omitted" in capsys.readouterr().err


@pytest.mark.slow
@pytest.mark.parametrize("may_tag", [True, False])
def test_a_new_image_parameter_has_the_stacks_tags_or_a_warning(operator, ec2, may_tag, capsys):
    set_tags(TAGS)
    ssm = operator.client("ssm")
    if not may_tag:
        become_user_who_is_denied(operator, {"Action": "ssm:AddTagsToResource"})
    publish(ec2)
    publish(ec2)
    assert has_tags(ssm.list_tags_for_resource(**PARAMETER)["TagList"]) == may_tag
    assert capsys.readouterr().err.count("without the stack's tags") == (0 if may_tag else 1)


@pytest.mark.slow
@pytest.mark.parametrize("may_tag", [True, False])
def test_packer_launches_with_the_stacks_tags_or_a_warning(operator, ec2, may_tag, capsys):
    assert REAL_PACKER, "packer is missing. Run scripts/setup package"
    os.environ.update(PATH=f"{Path(REAL_PACKER).parent}:{os.defpath}", LANG="C.UTF-8")
    vpc = move_to_company_account(ec2, STACK)
    network = vpc.description()
    set_variables(ssh_host="127.0.0.1", ssh_port=str(free_port()), ssh_timeout="1s")
    if not may_tag:
        operator.cloud.organization.required_tags = ()
        condition = {"Null": {"aws:RequestTag/CostCenter": "false"}}
        become_user_who_is_denied(operator, {"Action": "ec2:CreateTags", "Condition": condition})

    judge = operator.cloud.judge = mock.Mock(wraps=operator.cloud.judge)
    with pytest.raises(Failed, match="SSH did not become available"):
        image.run(BUILD)

    *_, launch = (
        call.args[1].parameters for call in judge.mock_calls if call.args[1].action == "RunInstances"
    )
    assert launch["NetworkInterface.1.AssociatePublicIpAddress"] == "true"
    assert launch["BlockDeviceMapping.1.Ebs.DeleteOnTermination"] == "true"
    assert launch["BlockDeviceMapping.1.Ebs.KmsKeyId"] == "alias/aws/ebs"  # Whatever the account's default.
    (reservation,) = ec2.describe_instances()["Reservations"]
    assert has_tags(reservation["Instances"][0]["Tags"]) == may_tag
    assert ("without the stack's tags" in capsys.readouterr().err) != may_tag
    assert vpc.description() == network


@pytest.mark.slow
def test_a_build_warns_about_misspelled_variables_and_task_files(ec2, capsys):
    set_variables(kms_key="alias/mine")
    Path("image").mkdir()
    Path("image/tasks.yaml").touch()
    assert image.run([*BUILD, "--check"]) == 0
    variable, file = capsys.readouterr().err.splitlines()
    assert "unknown variable kms_key is ignored (did you mean kms_key_id?)" in variable
    assert "did you mean image/tasks.yml?" in file


@pytest.mark.slow
@pytest.mark.parametrize(
    "place",
    ["image/tasks.yml", "images/tasks.yml", ".quorate/images/tasks.yml", ".quorate/image/tasks/main.yml"],
)
def test_an_application_is_told_the_full_path_of_misplaced_tasks(ec2, place, capsys):
    files = list(Path().glob("*.*"))
    Path(".quorate").mkdir()
    for file in filter(Path.is_file, files):
        file.rename(".quorate" / file)
    Path(place).parent.mkdir(parents=True, exist_ok=True)
    Path(place).touch()

    assert image.run([*BUILD, "--check"]) == 0
    assert f"warning: {place} is ignored (did you mean .quorate/image/tasks.yml?)" in capsys.readouterr().err

    Path(".quorate/image").mkdir(exist_ok=True)
    Path(place).rename(".quorate/image/tasks.yml")
    assert image.run([*BUILD, "--check"]) == 0
    assert "is ignored" not in capsys.readouterr().err


@pytest.mark.slow
def test_a_build_stops_at_tasks_that_ansible_rejects(ec2):
    write_image_tasks(Path())
    Path("image/tasks.yml").write_text("- example.tuning.sysctl: {name: vm.swappiness}")
    with pytest.raises(UsageError, match=r"tasks\.yml, line 1: .*example\.tuning\.sysctl"):
        image.run([*BUILD, "--check"])


@pytest.mark.slow
@pytest.mark.parametrize("cluster_exists", [True, pytest.param(False, marks=pytest.mark.slow)])
def test_up_warns_while_the_published_image_has_other_tasks(ec2, cluster_exists, capsys):
    def warnings():
        capsys.readouterr()
        up.run(["--check", "--json"])
        return str(json.loads(capsys.readouterr().out)["warnings"])

    if cluster_exists:
        tags = [
            {"ResourceType": "launch-template", "Tags": [{"Key": "quorate:cluster", "Value": "shop-trial"}]}
        ]
        data = {"InstanceType": "t3.small"}
        ec2.create_launch_template(
            LaunchTemplateName="nodes", LaunchTemplateData=data, TagSpecifications=tags
        )
    write_image_tasks(Path())
    publish(ec2, packer_variables()["tasks_digest"])
    Path("image/.DS_Store").touch()
    Path("image/files/loop").symlink_to("..")
    assert "tasks.yml" not in warnings()

    Path("image/files/motd").write_text("Changed\n")
    assert "lacks a change to image/tasks.yml" in warnings()

    shutil.rmtree("image")
    assert "that this project does not have" in warnings()
