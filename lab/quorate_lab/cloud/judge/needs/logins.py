"""List the IAM permissions that EC2 Instance Connect, Session Manager and SSM agent calls need.

A session's target and document are authorized separately. AWS-owned documents have no tags and no account ID
in their ARN.
"""

from __future__ import annotations

from quorate_lab.cloud.judge.access_request import AccessRequest
from quorate_lab.cloud.judge.needs.judged_call import JudgedCall
from quorate_lab.cloud.sessions import (
    AGENT_CALLS,
    DESCRIBE_SESSIONS,
    RESUME_SESSION,
    SEND_KEY,
    START_SESSION,
    TERMINATE_SESSION,
)

CALLS = frozenset(
    {SEND_KEY, START_SESSION, RESUME_SESSION, TERMINATE_SESSION, DESCRIBE_SESSIONS, *AGENT_CALLS}
)
DEFAULT_DOCUMENT = "SSM-SessionManagerRunShell"


def access_requests(call: JudgedCall) -> list[AccessRequest] | None:
    """Return the IAM permissions that an Instance Connect, Session Manager or SSM agent call needs."""
    if call.name == SEND_KEY:
        user = [("ec2:osuser", call.text("InstanceOSUser") or "")]
        return [on_instance(call, call.text("InstanceId"), "ec2", user)]
    if call.name == START_SESSION:
        name = call.text("DocumentName") or DEFAULT_DOCUMENT
        document = call.arn("ssm", f"document/{name}")
        if name.startswith("AWS-"):
            document = document.replace(f":{call.account.id}:", "::")
        target = on_instance(call, call.text("Target"), "ssm", [])
        return [target, call.needs(call.name, document, known=_tag_keys("ssm"))]
    if call.name in (RESUME_SESSION, TERMINATE_SESSION):
        session_id = call.text("SessionId") or ""
        owner = [("ssm:resourceTag/aws:ssmmessages:session-id", call.account.session_owner(session_id))]
        return [call.needs(call.name, call.arn("ssm", f"session/{session_id}"), owner)]
    return [call.needs(call.name, "*")]


def on_instance(
    call: JudgedCall, instance_id: str | None, service: str, pairs: list[tuple[str, str]]
) -> AccessRequest:
    """Return the IAM permission for a call on an EC2 instance, with its tags as condition keys."""
    if instance_id is None:
        return call.needs(call.name, None)
    tags = call.account.instance_tags(call.region, instance_id)
    keys = _tag_keys(service)
    tagged = [(key.replace("*", name), value) for key in keys for name, value in tags.items()]
    return call.needs(call.name, call.arn("ec2", f"instance/{instance_id}"), [*pairs, *tagged], keys)


def _tag_keys(service: str) -> tuple[str, str]:
    return "aws:ResourceTag/*", f"{service}:ResourceTag/*"
