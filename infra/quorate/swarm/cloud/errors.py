"""Turns a call that AWS refuses, answers in part or does not answer into one of our errors.

An answer that does not come, or not completely, is Unknown: `quorate.agent.steward.observe` leaves it out of
the snapshot, and `decide` then changes nothing that depends on it.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from botocore.exceptions import BotoCoreError, ClientError

from quorate.errors import Failed, Unknown


class ConditionFailed(Failed):
    """A conditional write found something else than it expected; nothing was written."""


class Denied(Unknown):
    """AWS refused the call; in a node's first seconds its role may not have reached every endpoint yet."""


class Absent(Unknown):
    """The parameter, table or target group that was asked for does not exist, or does not exist yet."""


DENIALS = frozenset(
    {
        "AccessDenied",
        "AccessDeniedException",
        "AuthFailure",
        "ExpiredToken",
        "ExpiredTokenException",
        "InvalidClientTokenId",
        "KMSAccessDeniedException",
        "UnauthorizedOperation",
        "UnrecognizedClientException",
    }
)
ABSENCES = frozenset({"ParameterNotFound", "ResourceNotFoundException", "TargetGroupNotFound"})


def failure_of(what: str, error: ClientError | BotoCoreError) -> Failed | Unknown:
    """Return our error for botocore's; `what` names the service and the operation."""
    if not isinstance(error, ClientError):
        return Unknown(f"{what}: AWS did not answer ({error})")
    code = error.response.get("Error", {}).get("Code", "")
    said = f"{what}: AWS said {code}: {error.response.get('Error', {}).get('Message', '')}".strip()
    if code == "ConditionalCheckFailedException":
        return ConditionFailed(f"{what}: somebody else wrote first")
    if code in DENIALS:
        return Denied(said)
    if code in ABSENCES:
        return Absent(said)
    return Unknown(said)


def require_field(answer: Any, field: str, what: str) -> Any:
    """Return a field that every complete answer has; Unknown without it: that is neither a yes nor a no."""
    if not isinstance(answer, Mapping) or field not in answer:
        raise Unknown(f"{what}: AWS's answer lacks {field}: it is not complete")
    return answer[field]
