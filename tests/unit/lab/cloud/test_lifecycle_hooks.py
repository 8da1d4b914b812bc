"""Tests lifecycle hooks against "Amazon EC2 Auto Scaling lifecycle hooks" and its sub-pages."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

import pytest
from botocore.exceptions import ClientError

from .conftest import LAUNCHING, TERMINATING, Aws

BOTH = {"up": LAUNCHING, "down": TERMINATING}
RETAIN = {"InstanceLifecyclePolicy": {"RetentionTriggers": {"TerminateHookAbandon": "retain"}}}


@dataclass(frozen=True)
class Case:
    """A list of steps for a group of one instance.

    A step is an action, its arguments, and the group's lifecycle states afterwards. Actions apply to the
    instance that was launched first.
    """

    hooks: dict[str, str]
    steps: tuple[tuple[str, tuple[Any, ...], list[str]], ...]
    default: str = "ABANDON"
    first_lives: bool = True
    retains: bool = False


SCENARIOS = {
    "without hooks an instance is in service at once": Case({}, (("look", (), ["InService"]),)),
    "a launch waits for its hook and CONTINUE brings it into service": Case(
        {"up": LAUNCHING},
        (("look", (), ["Pending:Wait"]), ("complete", ("up", "CONTINUE"), ["InService"])),
    ),
    "an abandoned launch is terminated and replaced": Case(
        {"up": LAUNCHING},
        (("look", (), ["Pending:Wait"]), ("complete", ("up", "ABANDON"), ["Pending:Wait"])),
        first_lives=False,
    ),
    "a launch with two hooks waits for both": Case(
        {"up": LAUNCHING, "up-too": LAUNCHING},
        (
            ("complete", ("up", "CONTINUE"), ["Pending:Wait"]),
            ("complete", ("up-too", "CONTINUE"), ["InService"]),
        ),
    ),
    "one ABANDON of two launch hooks is enough": Case(
        {"up": LAUNCHING, "up-too": LAUNCHING},
        (("complete", ("up", "ABANDON"), ["Pending:Wait"]),),
        first_lives=False,
    ),
    "a launch hook that times out abandons by default": Case(
        {"up": LAUNCHING},
        (("wait", (59,), ["Pending:Wait"]), ("wait", (1,), ["Pending:Wait"])),
        first_lives=False,
    ),
    "a launch hook that times out continues where that is the default result": Case(
        {"up": LAUNCHING},
        (("wait", (59,), ["Pending:Wait"]), ("wait", (1,), ["InService"])),
        default="CONTINUE",
    ),
    "a heartbeat starts the timeout anew": Case(
        {"up": LAUNCHING},
        (
            ("wait", (50,), ["Pending:Wait"]),
            ("heartbeat", ("up",), ["Pending:Wait"]),
            ("wait", (59,), ["Pending:Wait"]),
            ("complete", ("up", "CONTINUE"), ["InService"]),
        ),
    ),
    "a scale-in waits for the termination hook": Case(
        {"down": TERMINATING},
        (("scale", (0,), ["Terminating:Wait"]), ("complete", ("down", "CONTINUE"), [])),
        first_lives=False,
    ),
    "ABANDON of a termination hook ends the instance as well": Case(
        {"down": TERMINATING},
        (("scale", (0,), ["Terminating:Wait"]), ("complete", ("down", "ABANDON"), [])),
        first_lives=False,
    ),
    "two termination hooks both have to continue": Case(
        {"down": TERMINATING, "down-too": TERMINATING},
        (
            ("scale", (0,), ["Terminating:Wait"]),
            ("complete", ("down", "CONTINUE"), ["Terminating:Wait"]),
            ("complete", ("down-too", "CONTINUE"), []),
        ),
        first_lives=False,
    ),
    "ABANDON of one termination hook stops the other": Case(
        {"down": TERMINATING, "down-too": TERMINATING},
        (("scale", (0,), ["Terminating:Wait"]), ("complete", ("down", "ABANDON"), [])),
        first_lives=False,
    ),
    "a termination hook that times out lets the instance end": Case(
        {"down": TERMINATING},
        (
            ("scale", (0,), ["Terminating:Wait"]),
            ("wait", (59,), ["Terminating:Wait"]),
            ("wait", (1,), []),
        ),
        default="CONTINUE",
        first_lives=False,
    ),
    "a termination that times out with ABANDON retains the instance beside its replacement": Case(
        {"down": TERMINATING},
        (
            ("terminate", (False,), ["InService", "Terminating:Wait"]),
            ("wait", (60,), ["InService", "Terminating:Retained"]),
            ("wait", (100_000,), ["InService", "Terminating:Retained"]),
        ),
        retains=True,
    ),
    "a retained instance goes through its termination hook again when it is to end": Case(
        {"down": TERMINATING},
        (
            ("scale", (0,), ["Terminating:Wait"]),
            ("complete", ("down", "ABANDON"), ["Terminating:Retained"]),
            ("terminate", (False,), ["Terminating:Wait"]),
            ("complete", ("down", "ABANDON"), ["Terminating:Retained"]),
            ("terminate", (False,), ["Terminating:Wait"]),
            ("complete", ("down", "CONTINUE"), []),
        ),
        first_lives=False,
        retains=True,
    ),
    "a termination that times out with CONTINUE ends also where instances are retained": Case(
        {"down": TERMINATING},
        (("scale", (0,), ["Terminating:Wait"]), ("wait", (60,), [])),
        default="CONTINUE",
        first_lives=False,
        retains=True,
    ),
    "an instance stopped through EC2 is retained with its disk when nobody answers its hook": Case(
        {"down": TERMINATING},
        (
            ("stop", (), ["InService", "Terminating:Wait"]),
            ("wait", (60,), ["InService", "Terminating:Retained"]),
        ),
        retains=True,
    ),
    "an instance ended through EC2 goes through its termination hook while its replacement launches": Case(
        BOTH,
        (
            ("complete", ("up", "CONTINUE"), ["InService"]),
            ("kill", (), ["Pending:Wait", "Terminating:Wait"]),
            ("complete", ("down", "CONTINUE"), ["Pending:Wait"]),
        ),
        first_lives=False,
    ),
    "an instance stopped through EC2 is replaced": Case(
        BOTH,
        (
            ("complete", ("up", "CONTINUE"), ["InService"]),
            ("stop", (), ["Pending:Wait", "Terminating:Wait"]),
        ),
        first_lives=True,
    ),
    "an instance ended through EC2 while it waits for launch is replaced": Case(
        BOTH,
        (("kill", (), ["Pending:Wait", "Terminating:Wait"]),),
        first_lives=False,
    ),
    "an unhealthy instance keeps running until its termination hook is done": Case(
        BOTH,
        (
            ("complete", ("up", "CONTINUE"), ["InService"]),
            ("unhealthy", (), ["Pending:Wait", "Terminating:Wait"]),
        ),
        first_lives=True,
    ),
    "an unhealthy instance ends after its termination hook": Case(
        BOTH,
        (
            ("complete", ("up", "CONTINUE"), ["InService"]),
            ("unhealthy", (), ["Pending:Wait", "Terminating:Wait"]),
            ("complete", ("down", "CONTINUE"), ["Pending:Wait"]),
        ),
        first_lives=False,
    ),
    "termination by request without decrement is a replacement": Case(
        BOTH,
        (
            ("complete", ("up", "CONTINUE"), ["InService"]),
            ("terminate", (False,), ["Pending:Wait", "Terminating:Wait"]),
        ),
    ),
    "termination by request with decrement is not replaced": Case(
        BOTH,
        (
            ("complete", ("up", "CONTINUE"), ["InService"]),
            ("terminate", (True,), ["Terminating:Wait"]),
            ("complete", ("down", "CONTINUE"), []),
        ),
        first_lives=False,
    ),
    "an abandoned launch goes through the termination hook": Case(
        BOTH,
        (
            ("complete", ("up", "ABANDON"), ["Pending:Wait", "Terminating:Wait"]),
            ("complete", ("down", "CONTINUE"), ["Pending:Wait"]),
        ),
        first_lives=False,
    ),
    "deleting a launch hook abandons the launches that wait for it": Case(
        {"up": LAUNCHING},
        (("unhook", ("up",), ["InService"]),),
        first_lives=False,
    ),
    "deleting a termination hook lets the terminations go on": Case(
        {"down": TERMINATING},
        (("scale", (0,), ["Terminating:Wait"]), ("unhook", ("down",), [])),
        first_lives=False,
    ),
}


def _do(aws: Aws, first: str, action: str, arguments: tuple[Any, ...]) -> None:
    match action, arguments:
        case "look", ():
            pass
        case "complete", (hook, result):
            aws.complete(first, hook, result)
        case "heartbeat", (hook,):
            aws.asg.record_lifecycle_action_heartbeat(
                AutoScalingGroupName="group", LifecycleHookName=hook, InstanceId=first
            )
        case "wait", (seconds,):
            aws.pass_time(seconds)
        case "scale", (size,):
            aws.asg.set_desired_capacity(AutoScalingGroupName="group", DesiredCapacity=size)
        case "kill", ():
            aws.ec2.terminate_instances(InstanceIds=[first])
        case "stop", ():
            aws.ec2.stop_instances(InstanceIds=[first])
        case "unhealthy", ():
            aws.asg.set_instance_health(InstanceId=first, HealthStatus="Unhealthy")
        case "terminate", (decrement,):
            aws.asg.terminate_instance_in_auto_scaling_group(
                InstanceId=first, ShouldDecrementDesiredCapacity=decrement
            )
        case "unhook", (hook,):
            aws.asg.delete_lifecycle_hook(AutoScalingGroupName="group", LifecycleHookName=hook)
        case _:
            raise AssertionError(f"no step {action}{arguments}")


@pytest.mark.parametrize("name", SCENARIOS)
def test_lifecycle_hook_scenarios_reach_the_states_that_aws_documents(aws: Aws, name: str) -> None:
    # given a group of one
    scenario = SCENARIOS[name]
    aws.group(hooks=scenario.hooks, default=scenario.default, **(RETAIN if scenario.retains else {}))
    first = aws.eventually(lambda: next(iter(aws.states()), None))
    if LAUNCHING not in scenario.hooks.values():
        aws.wait_for_states(["InService"])

    # when the steps are taken, then after each the group is in the states that AWS documents
    for action, arguments, states in scenario.steps:
        _do(aws, first, action, arguments)
        if action == "wait" and not scenario.first_lives and states == ["Pending:Wait"] and arguments == (1,):
            aws.eventually(lambda: first not in aws.states(), "the first is replaced")
        aws.wait_for_states(states)

    # and the first instance still exists, or has left its group and is terminated
    if scenario.first_lives:
        assert first in aws.states()
        assert aws.ec2_state(first) in ("running", "stopped")
    else:
        aws.eventually(lambda: first not in aws.states() or aws.states()[first] == "Terminating:Wait")
        aws.eventually(lambda: aws.ec2_state(first) == "terminated" or first in aws.states())


def test_an_auto_scaling_group_with_a_retained_instance_cannot_be_force_deleted(aws: Aws) -> None:
    aws.group(hooks={"down": TERMINATING}, **RETAIN)
    (first,) = aws.wait_for_states(["InService"])
    aws.asg.update_auto_scaling_group(AutoScalingGroupName="group", MaxSize=0, DesiredCapacity=0)
    aws.wait_for_states(["Terminating:Wait"])
    aws.complete(first, "down", "ABANDON")
    aws.wait_for_states(["Terminating:Retained"])

    for force, code in ((False, "ResourceInUse"), (True, "ValidationError")):
        with pytest.raises(ClientError) as refusal:
            aws.asg.delete_auto_scaling_group(AutoScalingGroupName="group", ForceDelete=force)
        assert refusal.value.response["Error"]["Code"] == code
    with pytest.raises(ClientError, match="retained"):
        aws.asg.terminate_instance_in_auto_scaling_group(
            InstanceId=first, ShouldDecrementDesiredCapacity=True
        )
    assert aws.states() == {first: "Terminating:Retained"}
    assert aws.ec2_state(first) == "running"


def test_an_instance_retention_policy_applies_to_an_existing_auto_scaling_group(aws: Aws) -> None:
    aws.group(hooks={"down": TERMINATING})
    (first,) = aws.wait_for_states(["InService"])
    aws.asg.set_desired_capacity(AutoScalingGroupName="group", DesiredCapacity=0)
    aws.wait_for_states(["Terminating:Wait"])

    aws.asg.update_auto_scaling_group(AutoScalingGroupName="group", **RETAIN)

    (group,) = aws.asg.describe_auto_scaling_groups()["AutoScalingGroups"]
    assert group["InstanceLifecyclePolicy"] == RETAIN["InstanceLifecyclePolicy"]
    aws.pass_time(60)
    assert aws.wait_for_states(["Terminating:Retained"]) == {first: "Terminating:Retained"}


def test_a_new_lifecycle_hook_does_not_apply_to_existing_instances(aws: Aws) -> None:
    aws.group()
    first = next(iter(aws.wait_for_states(["InService"])))
    aws.asg.put_lifecycle_hook(
        AutoScalingGroupName="group",
        LifecycleHookName="up",
        LifecycleTransition=LAUNCHING,
        HeartbeatTimeout=60,
    )
    assert aws.states() == {first: "InService"}
    aws.asg.set_desired_capacity(AutoScalingGroupName="group", DesiredCapacity=2)
    aws.wait_for_states(["InService", "Pending:Wait"])


def test_heartbeats_extend_a_lifecycle_action_to_at_most_100_timeouts(aws: Aws) -> None:
    aws.group(hooks={"up": LAUNCHING}, timeout=30, default="CONTINUE")
    (first,) = aws.wait_for_states(["Pending:Wait"])
    for _ in range(110):
        aws.pass_time(27.5)
        if aws.states()[first] != "Pending:Wait":
            break
        try:
            aws.asg.record_lifecycle_action_heartbeat(
                AutoScalingGroupName="group", LifecycleHookName="up", InstanceId=first
            )
        except ClientError:
            break
    assert aws.clock.now - 1000.0 >= 100 * 30 - 30
    aws.wait_for_states(["InService"])


def test_completing_a_launch_hook_is_refused_until_the_action_is_active(aws: Aws) -> None:
    aws.cloud.delay_launch_hooks(pending=20.0, early_answers=2)
    aws.group(hooks={"up": LAUNCHING})
    (first,) = aws.wait_for_states(["Pending"])
    for state in ("Pending", "Pending:Wait", "Pending:Wait"):
        aws.wait_for_states([state])
        with pytest.raises(ClientError, match="No active Lifecycle Action found"):
            aws.complete(first, "up")
        aws.pass_time(20.0)
    aws.complete(first, "up")
    aws.wait_for_states(["InService"])


def test_a_lifecycle_action_can_be_completed_only_once(aws: Aws) -> None:
    aws.group(hooks={"up": LAUNCHING})
    (first,) = aws.wait_for_states(["Pending:Wait"])
    aws.complete(first, "up")
    with pytest.raises(ClientError, match="No active Lifecycle Action found") as refusal:
        aws.complete(first, "up")
    assert refusal.value.response["Error"]["Code"] == "ValidationError"


@pytest.mark.parametrize(
    ("change", "message"),
    [
        ({"AutoScalingGroupName": "other"}, "AutoScalingGroup name not found"),
        ({"LifecycleHookName": "other"}, "No Lifecycle Hook found"),
        ({"InstanceId": "i-00000000000000000"}, "No active Lifecycle Action found"),
        ({"LifecycleActionResult": "MAYBE"}, "CONTINUE, ABANDON"),
        ({"LifecycleActionToken": "11111111-1111-1111-1111-111111111111"}, "No active Lifecycle Action"),
    ],
)
def test_an_invalid_lifecycle_hook_completion_is_refused_and_changes_nothing(
    aws: Aws, change: dict[str, str], message: str
) -> None:
    aws.group(hooks={"up": LAUNCHING})
    (first,) = aws.wait_for_states(["Pending:Wait"])
    right = {
        "AutoScalingGroupName": "group",
        "LifecycleHookName": "up",
        "InstanceId": first,
        "LifecycleActionResult": "CONTINUE",
    }
    with pytest.raises(ClientError, match=message) as refusal:
        aws.asg.complete_lifecycle_action(**right | change)
    assert refusal.value.response["Error"]["Code"] == "ValidationError"
    assert aws.states() == {first: "Pending:Wait"}


@pytest.mark.parametrize(
    "change",
    [{"HeartbeatTimeout": 29}, {"HeartbeatTimeout": 7201}, {"DefaultResult": "MAYBE"}],
)
def test_a_lifecycle_hook_with_invalid_settings_is_refused(aws: Aws, change: dict[str, Any]) -> None:
    aws.group(desired=0)
    with pytest.raises(ClientError) as refusal:
        aws.asg.put_lifecycle_hook(
            AutoScalingGroupName="group", LifecycleHookName="up", LifecycleTransition=LAUNCHING, **change
        )
    assert refusal.value.response["Error"]["Code"] == "ValidationError"
    assert aws.asg.describe_lifecycle_hooks(AutoScalingGroupName="group")["LifecycleHooks"] == []


def test_lifecycle_hooks_are_described_as_they_were_declared(aws: Aws) -> None:
    aws.group(hooks=BOTH, timeout=300, default="CONTINUE", desired=0)
    hooks = aws.asg.describe_lifecycle_hooks(AutoScalingGroupName="group")["LifecycleHooks"]
    assert {h["LifecycleHookName"]: h["LifecycleTransition"] for h in hooks} == BOTH
    for hook in hooks:
        assert hook["HeartbeatTimeout"] == 300
        assert hook["DefaultResult"] == "CONTINUE"
        assert hook["GlobalTimeout"] == 30000
        assert "NotificationTargetARN" not in hook
        assert "RoleARN" not in hook


def test_an_auto_scaling_group_with_an_invalid_lifecycle_hook_is_not_created(aws: Aws) -> None:
    with pytest.raises(ClientError) as refusal:
        aws.group(hooks={"up": LAUNCHING}, timeout=10)
    assert refusal.value.response["Error"]["Code"] == "ValidationError"
    assert aws.asg.describe_auto_scaling_groups()["AutoScalingGroups"] == []
    assert aws.cloud.instances() == ()
