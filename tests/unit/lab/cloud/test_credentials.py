"""The temporary credentials of an instance's role, and the IAM evaluation of its calls."""

from __future__ import annotations

from dataclasses import replace
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest
from botocore.exceptions import ClientError

from quorate_lab.cloud import Principal
from quorate_lab.cloud.calls import Call
from quorate_lab.cloud.denials import CallDenial

from .conftest import Aws


def _node(aws: Aws, role: str = "worker") -> str:
    """Launches one instance with this role and returns its id."""
    aws.group(template=aws.template(IamInstanceProfile={"Arn": aws.role(role)}))
    (instance,) = aws.wait_for_states(["InService"])
    return instance


def test_an_instances_aws_calls_use_its_assumed_role_identity(aws: Aws) -> None:
    instance = _node(aws)
    credentials = aws.cloud.credentials(instance)
    assert credentials is not None
    identity = aws.with_credentials(credentials).client("sts").get_caller_identity()
    assert identity["Arn"] == f"arn:aws:sts::123456789012:assumed-role/worker/{instance}"
    assert aws.cloud.calls()[f"worker/{instance}", "sts:GetCallerIdentity"] == 1


def test_instance_credentials_are_stable_and_hidden_from_repr(aws: Aws) -> None:
    instance = _node(aws)
    credentials = aws.cloud.credentials(instance)
    assert credentials is not None
    assert aws.cloud.credentials(instance) == credentials
    for secret in (credentials.secret_access_key, credentials.token):
        assert secret not in repr(credentials)


def test_instances_without_a_role_and_unknown_instances_have_no_credentials(aws: Aws) -> None:
    aws.group("bare")
    (bare,) = aws.wait_for_states(["InService"], "bare")
    assert aws.cloud.credentials(bare) is None
    assert aws.cloud.credentials("i-00000000000000000") is None


def test_a_terminated_instance_gets_no_credentials(aws: Aws) -> None:
    instance = _node(aws)
    assert aws.cloud.credentials(instance) is not None
    aws.ec2.terminate_instances(InstanceIds=[instance])
    assert aws.cloud.credentials(instance) is None


@pytest.mark.parametrize(
    ("service", "call", "code"),
    [
        ("ec2", lambda c: c.describe_instances(), "RequestExpired"),
        ("autoscaling", lambda c: c.describe_auto_scaling_groups(), "SignatureDoesNotMatch"),
        ("ssm", lambda c: c.describe_parameters(), "InvalidSignatureException"),
    ],
)
def test_the_simulated_cloud_refuses_a_signature_more_than_five_minutes_off(
    aws: Aws, monkeypatch: pytest.MonkeyPatch, service: str, call: Any, code: str
) -> None:
    credentials = aws.cloud.credentials(_node(aws))
    assert credentials is not None
    client = aws.with_credentials(credentials).client(service)
    for off, refused in ((-3600, True), (-240, False), (240, False), (3600, True)):
        then = datetime.now(UTC) + timedelta(seconds=off)
        monkeypatch.setattr("botocore.crt.auth.get_current_datetime", lambda then=then, **_: then)
        codes = []
        try:
            call(client)
        except ClientError as refusal:
            codes.append(refusal.response["Error"]["Code"])
        assert (codes == [code]) is refused, (off, codes)
        assert refused or code not in codes


def test_expired_instance_credentials_are_refused_and_new_ones_are_issued(aws: Aws) -> None:
    instance = _node(aws)
    old = aws.cloud.credentials(instance)
    assert old is not None
    aws.cloud.expire_credentials(instance)
    for service, call, code in (
        ("ssm", lambda c: c.get_parameter(Name="x"), "ExpiredTokenException"),
        ("autoscaling", lambda c: c.describe_auto_scaling_groups(), "ExpiredToken"),
        ("ec2", lambda c: c.describe_instances(), "RequestExpired"),
    ):
        with pytest.raises(ClientError) as refusal:
            call(aws.with_credentials(old).client(service))
        assert refusal.value.response["Error"]["Code"] == code
    new = aws.cloud.credentials(instance)
    assert new is not None
    assert new != old
    aws.with_credentials(new).client("sts").get_caller_identity()


def test_a_temporary_aws_access_key_with_the_wrong_session_token_is_refused(aws: Aws) -> None:
    credentials = aws.cloud.credentials(_node(aws))
    assert credentials is not None
    without = aws.with_credentials(replace(credentials, token="other"))
    with pytest.raises(ClientError) as refusal:
        without.client("ssm").get_parameter(Name="x")
    assert refusal.value.response["Error"]["Code"] == "UnrecognizedClientException"


def test_a_custom_iam_check_in_the_lab_sees_each_call_and_can_deny_it_with_a_reason(aws: Aws) -> None:
    # given a judge that lets a worker read one parameter only
    instance = _node(aws)
    evaluated: list[tuple[Principal, Call]] = []
    nothing = "no statement of worker allows it"

    def judge(principal: Principal, call: Call) -> CallDenial | None:
        evaluated.append((principal, call))
        if not principal.is_instance or call.parameters.get("Name") == "/token":
            return None
        return CallDenial(call.name, None, "implicit", nothing, nothing)

    aws.client("ssm").put_parameter(Name="/token", Value="v", Type="String")
    aws.cloud.judge = judge
    credentials = aws.cloud.credentials(instance)
    assert credentials is not None
    worker = aws.with_credentials(credentials)

    # then that parameter can be read
    assert worker.client("ssm").get_parameter(Name="/token")["Parameter"]["Value"] == "v"
    principal, call = evaluated[-1]
    assert (principal.role_name, principal.instance_id) == ("worker", instance)
    assert (call.name, call.parameters["Name"], call.region) == ("ssm:GetParameter", "/token", "us-east-1")

    # and every other call is denied in its service's error format, with the reason
    for service, request, code, status in (
        ("ssm", lambda c: c.get_parameter(Name="/x"), "AccessDeniedException", 400),
        ("ec2", lambda c: c.terminate_instances(InstanceIds=[instance]), "UnauthorizedOperation", 403),
        ("autoscaling", lambda c: c.describe_auto_scaling_groups(), "AccessDenied", 403),
        ("iam", lambda c: c.list_roles(), "AccessDenied", 403),
        ("dynamodb", lambda c: c.scan(TableName="t"), "AccessDeniedException", 400),
    ):
        with pytest.raises(ClientError, match=nothing) as refusal:
            request(worker.client(service))
        assert refusal.value.response["Error"]["Code"] == code
        assert refusal.value.response["ResponseMetadata"]["HTTPStatusCode"] == status
    assert aws.ec2_state(instance) == "running"
    assert aws.asg.describe_auto_scaling_groups()["AutoScalingGroups"]
