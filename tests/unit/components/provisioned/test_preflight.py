"""Preflight reports each missing prerequisite in the account, and no resource is created."""

from __future__ import annotations

import re
import shlex
from collections.abc import Callable, Iterator
from pathlib import Path
from threading import Barrier
from typing import Any

import pytest
import yaml
from moto.ec2.models import ec2_backends

from quorate.errors import Unknown
from quorate_lab.cloud import Fault
from quorate_lab.provider.provider import Provider

from ....provisioning.account import ENGINES, ProjectAccount, new_account
from ....provisioning.stack import ProvisionedStack
from ....pulumi_cli.command import ROOT

IPS, ON_DEMAND, SPOT = "L-0263D0A3", "L-1216C47A", "L-34B43A08"
WITH_OLD_ZONE = ["use1-az1", "use1-az2", "use1-az3"]
SMALLEST = {"managers": 1, "survive": "none", "zones": ["use1-az1"]}
LOOKUPS = {
    "ec2:DescribeInstanceTypeOfferings": "instance types",
    "ec2:DescribeImages": "images",
    "iam:GetRole": "Auto Scaling's role",
    "servicequotas:*": "quotas",
}


@pytest.fixture(params=ENGINES)
def account(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[ProjectAccount]:
    with new_account(tmp_path, request.param) as made:
        yield made


def pool(*types: str, **more: Any) -> list[dict[str, Any]]:
    return [{"name": "general", "min": 1, "max": 2, "instanceTypes": list(types), **more}]


def set_quota(account: ProjectAccount, code: str, value: int) -> None:
    account.aws("service-quotas").request_service_quota_increase(
        ServiceCode="ec2", QuotaCode=code, DesiredValue=value
    )


def register(account: ProjectAccount, region: str = "us-east-1", **given: str) -> str:
    fit = {"Name": "node", "Architecture": "x86_64", "RootDeviceName": "/dev/xvda"}
    return str(account.aws("ec2", region).register_image(**fit | given)["ImageId"])


def delete_role(account: ProjectAccount) -> None:
    account.aws("iam").delete_service_linked_role(RoleName="AWSServiceRoleForAutoScaling")


# Zones


def test_preflight_refuses_a_zone_without_the_instance_types_and_lists_alternatives(
    account: ProjectAccount,
) -> None:
    managers, workers = account.refused(zones=WITH_OLD_ZONE)

    assert managers.startswith("quorate:managerInstanceType = t3.small: must be offered in use1-az3; ")
    assert managers.endswith("zones among use1-az1, use1-az2, use1-az4, use1-az5, use1-az6")
    assert workers.startswith(
        'quorate:workers[0].instanceTypes = ["t3.small", "t3a.small"]: must have a type'
    )


def test_a_zone_needs_only_one_instance_type_of_each_pool_that_uses_it(account: ProjectAccount) -> None:
    workers = [*pool("t3.small", "t2.small"), *pool("t3.small", name="other", zones=["use1-az1"])]

    assert account.warned(zones=WITH_OLD_ZONE, layout=[1, 0, 0], survive="none", workers=workers) == []


def test_a_manager_zone_must_offer_at_least_one_of_the_manager_types(account: ProjectAccount) -> None:
    old = {**SMALLEST, "zones": ["use1-az3"], "workers": []}

    assert account.warned(**old, managerInstanceTypes=["t3.small", "t2.small"]) == []
    (line,) = account.refused(**old, managerInstanceTypes=["t3.small", "t3a.small"])
    assert line.startswith('quorate:managerInstanceTypes = ["t3.small", "t3a.small"]: must have a type')


def test_preflight_only_warns_of_an_unavailable_instance_type_if_another_is_offered(
    account: ProjectAccount,
) -> None:
    (line,) = account.warned(**SMALLEST, workers=pool("t3.small", "t3.smal"))

    assert line.startswith("quorate:workers[0].instanceTypes[1] = t3.smal: is not offered in us-east-1")


def test_a_zone_without_nat_gateways_is_refused_unless_egress_uses_endpoints(account: ProjectAccount) -> None:
    image = register(account, "ap-northeast-1")
    tokyo = {"region": "ap-northeast-1", "zones": ["apne1-az1", "apne1-az3"], "image": image, "workers": []}
    keys = {**tokyo, "layout": [1, 0], "survive": "none"}

    (line,) = account.refused(**keys)

    assert line.startswith("quorate:zones[1] = apne1-az3: must support NAT gateways with egress: per-zone; ")
    assert account.warned(**keys, egress="endpoints") == []
    # Without preflight, AWS would reject the gateway.
    assert "NotAvailableInZone" in " ".join(account.run("up", **keys, preflight="warn").errors)


# Images


def pending(account: ProjectAccount) -> str:
    image = register(account)
    ec2_backends["123456789012"]["us-east-1"].amis[image].state = "pending"
    return image


def deregistered(account: ProjectAccount) -> str:
    image = register(account)
    account.aws("ssm").put_parameter(Name="/node", Value=image, Type="String")
    account.aws("ec2").deregister_image(ImageId=image)
    return "resolve:ssm:/node:1"


def published_elsewhere(account: ProjectAccount) -> str:
    image = register(account, "eu-central-1")
    account.aws("ssm", "eu-central-1").put_parameter(Name="/node", Value=image, Type="String")
    return "resolve:ssm:/node"


def encrypted(account: ProjectAccount) -> str:
    account.aws("ssm").put_parameter(Name="/node", Value="a-password", Type="SecureString")
    return "resolve:ssm:/node:1"


BAD_IMAGES: dict[str, tuple[Callable[[ProjectAccount], str], str]] = {
    "a parameter of another region": (published_elsewhere, "must be a parameter in us-east-1; "),
    "an id of another region": (lambda account: register(account, "eu-central-1"), "must be an image in us-"),
    "a parameter whose image is gone": (deregistered, "must be an image in us-east-1; "),
    "a parameter with a secret": (encrypted, "must be an image in us-east-1; "),
    "pending": (pending, "must be available; "),
    "for arm64": (lambda account: register(account, Architecture="arm64"), "must be for x86_64"),
    "another root device": (lambda account: register(account, RootDeviceName="/dev/sda1"), "has /dev/sda1"),
}


@pytest.mark.parametrize(("make", "message"), BAD_IMAGES.values(), ids=BAD_IMAGES)
def test_an_image_that_no_node_could_boot_is_refused(
    account: ProjectAccount, make: Callable[[ProjectAccount], str], message: str
) -> None:
    image = make(account)

    managers, workers = account.refused(image=image, workerImage=image)

    assert managers.startswith(f"quorate:image = {image}: ") and message in managers
    assert workers.startswith(f"quorate:workerImage = {image}: ") and message in workers
    assert "a-password" not in managers


def test_graviton_types_require_an_arm64_image(account: ProjectAccount) -> None:
    graviton = {**SMALLEST, "managerInstanceType": "t4g.small", "workers": []}

    (line,) = account.refused(**graviton, image=register(account))

    assert 'set architecture = "arm64"' in line
    assert account.warned(**graviton, image=register(account, Name="arm", Architecture="arm64")) == []


def tagged(account: ProjectAccount, engine: str) -> str:
    image, tags = register(account, Name=f"engine {engine}"), [{"Key": "quorate:engine", "Value": engine}]
    if engine:
        account.aws("ec2").create_tags(Resources=[image], Tags=tags)
    return image


def launch_manager(account: ProjectAccount, image: str) -> str:
    tags = [{"Key": "quorate:cluster", "Value": "shop"}, {"Key": "quorate:slot", "Value": "manager-a-1"}]
    launched = account.aws("ec2").run_instances(
        ImageId=image, MinCount=1, MaxCount=1, TagSpecifications=[{"ResourceType": "instance", "Tags": tags}]
    )
    return str(launched["Instances"][0]["InstanceId"])


def test_an_image_with_an_older_major_engine_than_all_managers_is_refused(account: ProjectAccount) -> None:
    keys = {**SMALLEST, "workers": [], "cluster": "shop"}
    old, current = tagged(account, "20.10.24+dfsg1-1"), tagged(account, "26.1.5+dfsg1-9")
    account.aws("ec2").stop_instances(InstanceIds=[launch_manager(account, current)])

    (line,) = account.refused(**keys, image=old)

    assert line.startswith(f"quorate:image = {old}: must not have an older major engine version")
    assert account.warned(**keys, image=tagged(account, "")) == []
    # An unfinished upgrade can be rolled back.
    launch_manager(account, old)
    assert account.warned(**keys, image=old) == []


# The role and quotas


def test_preflight_refuses_a_missing_auto_scaling_role_and_says_how_to_create_it(
    account: ProjectAccount,
) -> None:
    delete_role(account)

    (line,) = account.refused(**SMALLEST)

    command = shlex.split(line.split("`")[-2])
    assert command[:4] == ["aws", "iam", "create-service-linked-role", "--aws-service-name"]
    account.aws("iam").create_service_linked_role(AWSServiceName=command[4])
    assert account.warned(**SMALLEST) == []


def test_preflight_refuses_a_quota_below_the_initial_size_and_warns_below_the_max(
    account: ProjectAccount,
) -> None:
    """Five managers and three workers have two vCPUs each, and can grow to six of each."""
    set_quota(account, IPS, 2)
    set_quota(account, ON_DEMAND, 15)
    addresses, vcpus = account.refused()
    assert addresses.startswith("the quota of 2 Elastic IPs in us-east-1: must be at least 3; ")
    assert "15 vCPUs for standard On-Demand Instances in us-east-1: must be at least 16; " in vcpus
    assert f"--quota-code {ON_DEMAND} --desired-value 24`" in vcpus

    set_quota(account, IPS, 3)
    set_quota(account, ON_DEMAND, 16)
    (warning,) = account.warned()
    assert "should be at least 24" in warning


def test_spot_and_gpu_instances_are_checked_against_their_own_quotas(
    account: ProjectAccount,
) -> None:
    set_quota(account, SPOT, 3)

    spot, gpus = account.refused(workers=[*pool("c5.xlarge", spot=True), *pool("g4dn.xlarge", name="gpu")])

    assert spot.startswith(
        "the quota of 3 vCPUs for standard Spot Instances in us-east-1: must be at least 4"
    )
    assert gpus.startswith(
        "the quota of 0 vCPUs for G and VT On-Demand Instances in us-east-1: must be at le"
    )


def test_a_quota_that_service_quotas_does_not_list_uses_its_documented_default(
    account: ProjectAccount,
) -> None:
    account.cloud.faults.add(Fault("error", "servicequotas:*", code="NoSuchResourceException", status=400))

    (line,) = account.refused()

    assert line.startswith(
        "the quota of 5 vCPUs for standard On-Demand Instances in us-east-1 (its default): "
    )


# Failed lookups, and several problems at once


def lack_everything(account: ProjectAccount) -> dict[str, Any]:
    delete_role(account)
    set_quota(account, ON_DEMAND, 1)
    return {**SMALLEST, "zones": ["use1-az3"], "image": "ami-00000000", "workers": []}


@pytest.mark.parametrize("denied", LOOKUPS)
def test_a_denied_preflight_lookup_is_a_warning_and_other_checks_still_apply(
    account: ProjectAccount, denied: str
) -> None:
    keys = lack_everything(account)
    account.deny(denied)

    outcome = account.run("up", **keys)

    assert len(outcome.errors) == len(LOOKUPS) - 1
    (warning,) = outcome.warnings
    assert f"could not check {LOOKUPS[denied]} (" in warning and "not authorized" in warning


@pytest.mark.parametrize("kind", ["denied", "error", "throttle", "cut"])
def test_preflight_warns_once_and_continues_if_every_lookup_fails(account: ProjectAccount, kind: str) -> None:
    keys = lack_everything(account)
    for action in LOOKUPS:
        if kind == "denied":
            account.deny(action)
        else:
            account.cloud.faults.add(Fault(kind, action))

    (warning,) = account.warned(**keys)

    assert "could not check Auto Scaling's role, images, instance types, quotas (" in warning


def test_preflight_reports_all_problems_at_once_or_as_warnings_if_set_to_warn(
    account: ProjectAccount,
) -> None:
    keys = lack_everything(account)

    lines = account.refused(**keys)

    assert len(lines) == 4
    assert sorted(account.warned(**keys, preflight="warn")) == sorted(lines)


def test_the_lab_stack_passes_preflight_without_warnings(account: ProjectAccount) -> None:
    assert account.warned() == []


def test_the_example_stack_finds_images_in_the_default_region_of_image_builds(
    account: ProjectAccount,
) -> None:
    """The images are published as `scripts/build-image publish --stack` does, in the region of the build."""
    variables = (ROOT / "images/packer/vars/region.pkrvars.hcl").read_text()
    (built_in,) = re.findall(r'^region *= "(.+)"', variables, re.MULTILINE)
    example = yaml.safe_load((ROOT / "Pulumi.aws-example.yaml").read_text())["config"]
    keys = {key.split(":")[1]: value for key, value in example.items()}
    ssm = account.aws("ssm", built_in)
    for role in ("manager", "worker"):
        name = f"/quorate/images/{role}"
        ssm.put_parameter(Name=name, Value=register(account, built_in, Name=role), Type="String")
        ssm.label_parameter_version(Name=name, Labels=["stack.quorate-lab"])

    before = sum(account.cloud.calls().values())
    assert account.warned(**keys) == []

    # Besides preflight, a preview looks up the zones, the caller, the plan and each image's label.
    lookups = sum(account.cloud.calls().values()) - before - 5
    assert lookups <= len(keys["zones"]) + len(keys["workers"]) + len(keys["managerInstanceTypes"]) + 8


def test_preflight_lookups_run_concurrently(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """None of the five lookups returns until all have started."""
    together, invoke = Barrier(5, timeout=60), Provider.invoke

    def waiting(provider: Provider, token: str, arguments: Any) -> Any:
        is_scaling_role = arguments.get("name") == "AWSServiceRoleForAutoScaling"
        if is_scaling_role or token.endswith(("Offerings", "getAmi", "getServiceQuota")):
            together.wait()
        return invoke(provider, token, arguments)

    monkeypatch.setattr(Provider, "invoke", waiting)
    with new_account(tmp_path, "in process") as account:
        delete_role(account)
        (line,) = account.refused()
    assert "AWSServiceRoleForAutoScaling" in line and not together.broken


def test_a_failed_account_id_lookup_stops_pulumi_up_before_any_change(tmp_path: Path) -> None:
    with new_account(tmp_path, "in process") as account:
        account.cloud.faults.add(Fault("error", "sts:GetCallerIdentity"))
        with pytest.raises(Unknown, match="the account ID"):
            ProvisionedStack(ROOT, tmp_path / "state.json", account.cloud).up()
        assert account.writes() == {}
