"""`access`, `sessionLog` and `sessionKey` grant nodes and operators exactly these permissions."""

from __future__ import annotations

import json
from typing import Any

GROUP = "arn:aws:logs:us-east-1:123456789012:log-group:/ssm/sessions"
KEY = "arn:aws:kms:us-east-1:123456789012:key/1234abcd-12ab-34cd-56ef-1234567890ab"
Permissions = set[tuple[str, str]]


def permissions(document: str) -> Permissions:
    statements = json.loads(document)["Statement"]
    return {
        (action, str(statement["Resource"]))
        for statement in statements
        for action in statement.get("Action", ())
    }


def added(stack: Any, before: Any) -> tuple[Permissions, Permissions]:
    """Return the permissions added to every node role, which are identical, and those added to operators."""
    now, then = (
        {
            policy.inputs["name"]: permissions(policy.inputs["policy"])
            for policy in of.of("aws:iam/rolePolicy:RolePolicy")
        }
        for of in (stack, before)
    )
    (nodes,) = {frozenset(now[role] - then[role]) for role in now}
    return set(nodes), permissions(stack.outputs["operatorPolicy"]) - permissions(
        before.outputs["operatorPolicy"]
    )


def test_every_role_gets_the_five_ssm_agent_actions_unless_access_is_set_to_none(deploy: Any) -> None:
    closed = deploy(access="none")
    nodes, operator = added(deploy(), closed)
    channels = [f"{verb}{kind}Channel" for verb in ("Create", "Open") for kind in ("Control", "Data")]
    five = ["ssm:UpdateInstanceInformation", *(f"ssmmessages:{channel}" for channel in channels)]
    assert nodes == {(action, "*") for action in five}
    assert {action for action, _ in operator} == {
        "ec2-instance-connect:SendSSHPublicKey",
        "ssm:ResumeSession",
        "ssm:StartSession",
        "ssm:TerminateSession",
        "ssmmessages:OpenDataChannel",
    }


def test_operators_may_resume_and_terminate_only_their_own_ssm_sessions(deploy):
    statements = json.loads(deploy().outputs["operatorPolicy"])["Statement"]

    (own,) = [
        statement
        for statement in statements
        if {"ssm:ResumeSession", "ssm:TerminateSession"} & set(statement["Action"])
    ]

    assert own["Resource"] == "arn:aws:ssm:us-east-1:123456789012:session/*"
    assert own["Condition"] == {
        "StringEquals": {"ssm:resourceTag/aws:ssmmessages:session-id": "${aws:userid}"}
    }


def test_access_to_the_ssm_session_log_and_its_kms_key_is_granted_by_arn(deploy: Any) -> None:
    nodes, operator = added(deploy(sessionLog=GROUP, sessionKey=KEY), deploy())
    writing = {
        (f"logs:{action}", f"{GROUP}:*")
        for action in ("CreateLogStream", "DescribeLogStreams", "PutLogEvents")
    }
    assert nodes == {*writing, ("logs:DescribeLogGroups", "*"), ("kms:Decrypt", KEY)}
    assert operator == {("kms:GenerateDataKey", KEY)}


def test_nodes_may_write_session_logs_under_an_s3_prefix_but_not_read_them(deploy: Any) -> None:
    nodes, operator = added(deploy(sessionLog="arn:aws:s3:::audit/sessions/"), deploy())
    assert operator == set()
    assert nodes == {
        ("s3:PutObject", "arn:aws:s3:::audit/sessions/*"),
        ("s3:GetEncryptionConfiguration", "arn:aws:s3:::audit"),
    }
