"""Map supported API calls to the permissions that they require, with one module per service.

Source: "Service Authorization Reference". Unlisted calls are always denied, so that the lab does not allow a
call that AWS might deny.
"""

from __future__ import annotations

from collections.abc import Mapping

from quorate_lab.aws_services import AWS_SERVICES
from quorate_lab.cloud.calls import Call
from quorate_lab.cloud.judge.access_request import AccessRequest
from quorate_lab.cloud.judge.account_state import AccountState
from quorate_lab.cloud.judge.needs import (
    acm,
    autoscaling,
    backup,
    cloudwatch,
    dlm,
    dynamodb,
    ec2,
    ecr,
    kms,
    load_balancing,
    logins,
    logs,
    rds,
    s3,
    secrets_manager,
    sns,
    ssm,
    sts,
)
from quorate_lab.cloud.judge.needs.judged_call import JudgedCall

FREE = frozenset({"sts:GetCallerIdentity"})
"""Calls that need no permission, and that no policy can deny."""

_ACCESS_REQUESTS = {
    "acm": acm.access_requests,
    "autoscaling": autoscaling.access_requests,
    "backup": backup.access_requests,
    "cloudwatch": cloudwatch.access_requests,
    "dlm": dlm.access_requests,
    "dynamodb": dynamodb.access_requests,
    "ec2": ec2.access_requests,
    "ecr": ecr.access_requests,
    load_balancing.SERVICE: load_balancing.access_requests,
    "kms": kms.access_requests,
    "logs": logs.access_requests,
    "rds": rds.access_requests,
    "s3": s3.access_requests,
    "secretsmanager": secrets_manager.access_requests,
    "sns": sns.access_requests,
    "ssm": ssm.access_requests,
    "sts": sts.access_requests,
}


def access_requests(
    call: Call, account: AccountState, common_keys: Mapping[str, tuple[str, ...]]
) -> list[AccessRequest]:
    """Return every IAM permission that an AWS call needs.

    `common_keys` are the condition keys that every request has.
    """
    if call.name in FREE:
        return []
    judged = JudgedCall(call, account, common_keys)
    service = logins.access_requests if call.name in logins.CALLS else _ACCESS_REQUESTS.get(call.service)
    needed = service(judged) if service else None
    return [judged.needs(call.name, None)] if needed is None else needed


def named_as_called(call: Call) -> bool:
    """Return whether the service's IAM actions have the same names as its API calls.

    If so, a call that no policy mentions is implicitly denied.
    """
    return call.service not in {"dlm", "s3"} and call.service in (*AWS_SERVICES, load_balancing.SERVICE)


__all__ = ["access_requests", "named_as_called"]
