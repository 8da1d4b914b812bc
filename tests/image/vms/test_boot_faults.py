"""A VM that boots under faults either joins the swarm or prints the reason on its console."""

from __future__ import annotations

import base64
import json
from collections.abc import Iterator
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from functools import partial

import pytest

from quorate.client.programs import output_of
from quorate.image.build_paths import BuildPaths
from quorate_lab.cloud.faults import Fault
from quorate_lab.vms.fleet import Vm
from quorate_lab.vms.qemu import VmSpec

from .conftest import BOOTS, FaultyMetadataService, VmSite, nodes, wait_for, whole

BAD_SECONDS = 60.0
FIRST_BYTE = 2**20
"""The offset of the root partition."""


@pytest.fixture
def follower(swarm: VmSite) -> Iterator[Vm]:
    """A manager that is not the leader. The swarm is healthy before and after the test."""
    first = swarm.managers()[0]
    rows = wait_for(lambda: whole(first), "three managers")
    (address, *_) = [row["address"] for row in rows.values() if row["leader"] != "true"]
    vm = next(manager for manager in swarm.managers() if manager.plug.address == address)
    yield vm
    witness = next(manager for manager in swarm.managers() if manager is not vm)
    wait_for(lambda: whole(witness), "three managers again")


def joined(vm: Vm) -> bool:
    return vm.qemu.console.attempt("systemctl is-active quorate-join")[0] == 0


@pytest.mark.parametrize("statuses", [(401, 404, 503), (None,)])
def test_a_node_rejoins_after_the_metadata_service_fails_for_a_minute(
    swarm: VmSite, follower: Vm, statuses: tuple[int | None, ...]
) -> None:
    # given a metadata service that returns each of these statuses, or nothing, for one minute in total
    service = follower.metadata
    assert isinstance(service, FaultyMetadataService)
    service.status, service.silent = statuses[0], statuses[0] is None
    swarm.reboot(follower)
    shell = follower.qemu.console
    wait_for(lambda: "agent.join" in shell.attempt("pgrep -af quorate.agent.join")[1], "join at work")
    for status in statuses:
        service.status = status
        seconds = BAD_SECONDS / len(statuses)
        shell.run(f"sleep {seconds}", seconds + 300)
        assert not joined(follower)
    # when it recovers, then the node rejoins the swarm
    service.status, service.silent = None, False
    wait_for(lambda: joined(follower), "a member")


@pytest.mark.parametrize("hours", [1, -1])
def test_a_clock_that_is_an_hour_off_is_corrected_before_the_node_joins(
    swarm: VmSite, follower: Vm, hours: int
) -> None:
    wrong = datetime.now(UTC) + timedelta(hours=hours)
    swarm.reboot(follower, clock=wrong.strftime("%Y-%m-%dT%H:%M:%S"))
    wait_for(lambda: joined(follower), "a member")
    now = int(follower.qemu.console.run("date +%s"))
    assert abs(now - datetime.now(UTC).timestamp()) < 300
    follower.qemu.spec = replace(follower.qemu.spec, clock="utc")


STEPS = ("dynamodb:GetItem", "ssm:GetParameter", "autoscaling:CompleteLifecycleAction")
"""A new node's AWS calls, in order: read the claim, read the join token, complete the launch hook."""


def test_a_new_node_joins_even_if_its_join_process_is_killed_at_each_step(
    swarm: VmSite, follower: Vm
) -> None:
    # given a replacement instance whose metadata requests and AWS calls all fail
    witness = next(manager for manager in swarm.managers() if manager is not follower)
    known = set(swarm.fleet.vms())
    follower.qemu.power_off()
    swarm.client("autoscaling").set_instance_health(
        InstanceId=follower.view.id, HealthStatus="Unhealthy", ShouldRespectGracePeriod=False
    )
    new: Vm = wait_for(
        lambda: next((vm for name, vm in swarm.fleet.vms().items() if name not in known), None), "a new VM"
    )
    cloud, service = swarm.cloud, new.metadata
    assert isinstance(service, FaultyMetadataService)
    service.silent = True
    fault_ids = {
        action: cloud.faults.add(Fault("error", action, f"*/{new.view.id}", seconds=5)) for action in STEPS
    }

    def was_called(action: str) -> bool:
        return any(
            principal.endswith(new.view.id) and called == action for principal, called in cloud.calls()
        )

    # when its join is killed while waiting for user data, and then during each of these calls
    shell = new.qemu.console
    kill = "systemctl kill --kill-whom=main -s KILL quorate-join"
    wait_for(lambda: "agent.join" in shell.attempt("pgrep -af quorate.agent.join")[1], "join at work")
    shell.run(kill)
    service.silent = False
    for action, fault in fault_ids.items():
        wait_for(partial(was_called, action), action)
        assert not joined(new)
        shell.run(kill)
        cloud.faults.remove(fault)
    # then it still joins the swarm, after one restart per kill
    wait_for(lambda: joined(new), "a member")
    assert int(shell.run("systemctl show -p NRestarts --value quorate-join")) == 1 + len(STEPS)
    rows = wait_for(lambda: whole(witness), "three managers")
    assert new.plug.address in rows


def test_a_rebooted_node_rejoins_even_if_join_is_killed_repeatedly(swarm: VmSite, follower: Vm) -> None:
    swarm.reboot(follower)
    shell = follower.qemu.console
    for seconds in (0, 2, 5, 9):
        wait_for(
            lambda: "activating" in shell.attempt("systemctl is-active quorate-join")[1] or joined(follower),
            "join",
        )
        shell.run(f"sleep {seconds}; systemctl kill -s KILL quorate-join || true")
    wait_for(lambda: joined(follower), "a member")
    assert shell.attempt("systemctl is-active quorate-steward")[1].strip() in {"active", "activating"}


@pytest.fixture(scope="module")
def partitioned(tmp_path_factory: pytest.TempPathFactory) -> Iterator[VmSpec]:
    """The manager's disk as in an AMI: a partition on a larger volume."""
    disk = BuildPaths().disk("manager")
    size = json.loads(output_of(["qemu-img", "info", "--output=json", disk.image]))["virtual-size"]
    raw = tmp_path_factory.mktemp("partitioned") / "volume.raw"
    with raw.open("wb") as file:
        file.truncate(FIRST_BYTE + size + 2 * 2**30)
    table = raw.with_suffix(".table")
    table.write_text(f"label: gpt\nstart={FIRST_BYTE // 512}, size={size // 512}, type=linux\n")
    output_of(["sh", "-c", 'sfdisk -q "$1" <"$2"', "sfdisk", raw, table])
    options = f"driver=raw,offset={FIRST_BYTE},size={size},file.driver=file,file.filename={raw}"
    output_of(["qemu-img", "convert", "-n", "--target-image-opts", disk.image, options])
    volume = raw.with_suffix(".qcow2")
    output_of(["qemu-img", "convert", "-O", "qcow2", raw, volume])
    raw.unlink()
    yield VmSpec(volume, disk.kernel, disk.initrd, root="/dev/vda1")
    volume.unlink()


def launch_with_bad_user_data(swarm: VmSite, group: str, *, hook: bool) -> Vm:
    """Launch a VM with invalid user data, in a new group that the managers' role may manage like a slot."""
    ec2, scaling = swarm.client("ec2"), swarm.client("autoscaling")
    view = swarm.managers()[0].view
    document = json.dumps({"schema": 1, "role": "manger", "group": group})
    ec2.create_launch_template(
        LaunchTemplateName=group,
        LaunchTemplateData={
            "ImageId": view.image_id,
            "InstanceType": "t3.small",
            "UserData": base64.b64encode(document.encode()).decode(),
            "IamInstanceProfile": {"Arn": view.profile_arn},
            "MetadataOptions": {"HttpTokens": "required", "InstanceMetadataTags": "disabled"},
        },
    )
    allow = {"Effect": "Allow", "Action": "autoscaling:CompleteLifecycleAction"}
    resource = f"arn:aws:autoscaling:*:*:autoScalingGroup:*:autoScalingGroupName/{group}"
    policy = {"Version": "2012-10-17", "Statement": [{**allow, "Resource": resource}]}
    swarm.client("iam").put_role_policy(
        RoleName=view.role_name, PolicyName=group, PolicyDocument=json.dumps(policy)
    )
    hooks = [
        {
            "LifecycleHookName": "quorate-launch",
            "LifecycleTransition": "autoscaling:EC2_INSTANCE_LAUNCHING",
            "HeartbeatTimeout": 7200,
            "DefaultResult": "ABANDON",
        }
    ]
    scaling.create_auto_scaling_group(
        AutoScalingGroupName=group,
        MinSize=0,
        MaxSize=1,
        DesiredCapacity=1,
        VPCZoneIdentifier=view.subnet_id,
        LaunchTemplate={"LaunchTemplateName": group, "Version": "$Latest"},
        LifecycleHookSpecificationList=hooks if hook else [],
    )
    launched: Vm = wait_for(
        lambda: next((v for v in swarm.fleet.vms().values() if v.view.group == group), None), "a VM"
    )
    return launched


def terminate(swarm: VmSite, vm: Vm) -> None:
    group = vm.view.group
    swarm.client("autoscaling").update_auto_scaling_group(AutoScalingGroupName=group, DesiredCapacity=0)
    wait_for(lambda: not [v for v in swarm.fleet.vms().values() if v.view.group == group], "the group's end")


def test_invalid_user_data_is_printed_on_the_console_and_abandons_the_launch_hook(swarm: VmSite) -> None:
    bad = launch_with_bad_user_data(swarm, "bad", hook=True)
    # when it boots, then it prints the reason and abandons its launch hook long before the timeout
    wait_for(lambda: "user-data" in bad.qemu.log, "its reason")
    wait_for(lambda: bad.view.id not in swarm.fleet.vms(), "the end of the instance")
    terminate(swarm, bad)
    # and it never joined the swarm
    assert bad.plug.address not in nodes(swarm.managers()[0])


def test_the_root_filesystem_grows_to_fill_the_volume(swarm: VmSite, partitioned: VmSpec) -> None:
    BOOTS["volume"] = partitioned
    vm = launch_with_bad_user_data(swarm, "volume", hook=False)
    shell = vm.qemu.console
    wait_for(lambda: shell.attempt("systemctl is-active quorate-grow-root")[0] == 0, "it has grown")
    volume = int(shell.run("cat /sys/block/vda/size")) * 512
    root = int(shell.run("df --output=size -B1 / | tail -n 1"))
    assert root > 0.95 * volume > 7 * 2**30
    terminate(swarm, vm)
