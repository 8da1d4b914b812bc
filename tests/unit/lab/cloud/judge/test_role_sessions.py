"""AssumeRole in the lab: trust policies, session limits, and the permissions of a session."""

import json
import socket
from datetime import UTC, datetime
from itertools import count

import boto3
import pytest
from botocore.exceptions import ClientError

from .conftest import ACCOUNT, allow, is_denied

NODE, ROOT = f"arn:aws:iam::{ACCOUNT}:role/node", f"arn:aws:iam::{ACCOUNT}:root"
NUMBERS = count()


def document(*statements):
    return json.dumps({"Version": "2012-10-17", "Statement": list(statements)})


def role(node, principal, *statements, **settings):
    """Create a role that trusts `principal`, and return its ARN."""
    name = f"service-{next(NUMBERS)}"
    trust = document({"Effect": "Allow", "Principal": principal, "Action": "sts:AssumeRole"})
    created = node.aws.client("iam").create_role(RoleName=name, AssumeRolePolicyDocument=trust, **settings)
    if statements:
        node.aws.policy(name, *statements)
    return created["Role"]["Arn"]


def assume(node, arn, **parameters):
    parameters = {"RoleArn": arn, "RoleSessionName": "api.task1"} | parameters
    return node.client("sts").assume_role(**parameters)["Credentials"]


def client(node, credentials, service):
    keys = (credentials[key] for key in ("AccessKeyId", "SecretAccessKey", "SessionToken"))
    return node.aws.with_keys(*keys).client(service)


@pytest.mark.parametrize(
    ("principal", "permitted", "allowed"),
    [
        ({"AWS": NODE}, False, True),
        ({"AWS": ROOT}, True, True),
        ({"AWS": ROOT}, False, False),
        ({"AWS": f"{NODE}-other"}, True, False),
        ({"Service": "ec2.amazonaws.com"}, True, False),
    ],
)
def test_assume_role_needs_a_trust_policy_for_the_caller_or_its_account(node, principal, permitted, allowed):
    arn = role(node, principal)
    node.may(allow("sts:AssumeRole" if permitted else "none:None"))

    assert (not is_denied(lambda: assume(node, arn))) == allowed


def test_assume_role_denies_missing_roles_session_tags_and_session_policies(node):
    arn = role(node, {"AWS": NODE})
    node.may(allow("sts:*"))

    assert is_denied(lambda: assume(node, f"{arn}-missing"))
    assert is_denied(lambda: assume(node, arn.replace(ACCOUNT, "210987654321")))
    assert "sts:TagSession" in is_denied(lambda: assume(node, arn, Tags=[{"Key": "a", "Value": "b"}]))
    assert "sts:SetSourceIdentity" in is_denied(lambda: assume(node, arn, SourceIdentity="api"))
    assert is_denied(lambda: assume(node, arn, Policy=document(allow("s3:*"))))


def test_a_roles_tags_are_condition_keys_of_assume_role(node):
    ours, theirs = (role(node, {"AWS": ROOT}, Tags=[{"Key": "team", "Value": team}]) for team in "ab")
    node.may(allow("sts:AssumeRole", StringEquals={"aws:ResourceTag/team": "a"}))

    assert not is_denied(lambda: assume(node, ours)) and is_denied(lambda: assume(node, theirs))


def test_a_chained_session_lasts_at_most_an_hour_whatever_the_role_allows(node):
    arn = role(node, {"AWS": NODE}, MaxSessionDuration=7200)

    left = assume(node, arn, DurationSeconds=3600)["Expiration"] - datetime.now(UTC)

    assert 3590 < left.total_seconds() <= 3600
    with pytest.raises(ClientError, match=r"ValidationError.*1 hour session limit"):
        assume(node, arn, DurationSeconds=3601)
    with pytest.raises(ClientError, match="ValidationError"):
        assume(node, arn, RoleSessionName="api task")


def test_an_expired_session_is_rejected(node, monkeypatch):
    monkeypatch.setattr(node.aws.cloud.role_sessions, "seconds", 0.001)
    credentials = assume(node, role(node, {"AWS": NODE}))

    with pytest.raises(ClientError, match="ExpiredToken"):
        client(node, credentials, "sts").get_caller_identity()


def test_a_session_has_the_permissions_of_its_role_and_of_bucket_policies(node):
    node.may(allow("s3:*"))
    arn = role(node, {"AWS": NODE}, allow("s3:GetObject", "arn:aws:s3:::own/*"))
    s3 = node.aws.client("s3")
    for bucket in ("own", "granted", "other"):
        s3.create_bucket(Bucket=bucket)
        s3.put_object(Bucket=bucket, Key="file", Body=bucket.encode())
    for bucket, principal in (("granted", arn), ("other", ROOT)):
        grant = allow("s3:GetObject", f"arn:aws:s3:::{bucket}/*") | {"Principal": {"AWS": principal}}
        s3.put_bucket_policy(Bucket=bucket, Policy=document(grant))

    session = client(node, assume(node, arn), "s3")

    assert session.get_object(Bucket="own", Key="file")["Body"].read() == b"own"
    assert session.get_object(Bucket="granted", Key="file")["Body"].read() == b"granted"
    assert "/api.task1 is not authorized" in is_denied(lambda: session.get_object(Bucket="other", Key="file"))
    assert is_denied(lambda: session.put_object(Bucket="own", Key="file"))


def test_a_session_works_from_the_hosts_network_and_is_named_in_its_identity(node):
    arn = role(node, {"AWS": NODE})
    credentials = assume(node, arn)
    with socket.create_server(("127.0.0.1", 0)) as listener:
        node.aws.cloud.serve(listener)
        url = f"http://127.0.0.1:{listener.getsockname()[1]}"
    keys = (credentials[key] for key in ("AccessKeyId", "SecretAccessKey", "SessionToken"))

    identity = boto3.Session(*keys, "us-east-1").client("sts", endpoint_url=url).get_caller_identity()

    assert identity["Arn"] == f"arn:aws:sts::{ACCOUNT}:assumed-role/{arn.rpartition('/')[2]}/api.task1"
