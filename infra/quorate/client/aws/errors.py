"""Convert AWS errors for operators, and explain those caused by the account, region or cluster name."""

from __future__ import annotations

import re
import traceback
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING

from botocore import exceptions
from botocore.config import Config
from botocore.parsers import ResponseParserError

from quorate.contract.cluster_names import TAG_CLUSTER
from quorate.errors import Explanation, QuorateError, Unknown

if TYPE_CHECKING:
    from boto3.session import Session

LOG_IN = "Run `aws configure`, `aws login` or `aws sso login`, or set AWS_PROFILE"
UNREADABLE = Explanation(
    "the response is not one of AWS", "Check AWS_ENDPOINT_URL, and any proxy or firewall on the way"
)
SETUP_ERRORS: dict[type[Exception], Explanation] = {
    exceptions.NoCredentialsError: Explanation("no AWS credentials found", LOG_IN),
    exceptions.PartialCredentialsError: Explanation("incomplete AWS credentials: {error}", LOG_IN),
    exceptions.CredentialRetrievalError: Explanation("cannot load AWS credentials: {error}", LOG_IN),
    exceptions.SSOError: Explanation("the AWS SSO session is not valid: {error}", "Run `aws sso login`"),
    exceptions.TokenRetrievalError: Explanation(
        "the AWS SSO session is not valid: {error}", "Run `aws sso login`"
    ),
    exceptions.LoginError: Explanation("the AWS login session is not valid: {error}", "Run `aws login`"),
    exceptions.RefreshWithMFAUnsupportedError: Explanation(
        "the AWS role session has expired", "Run the command again"
    ),
    exceptions.InvalidConfigError: Explanation(
        "invalid AWS profile: {error}", "Correct it in the AWS config file"
    ),
    exceptions.ProfileNotFound: Explanation(
        "{error}", "Set AWS_PROFILE to a profile from `aws configure list-profiles`"
    ),
    exceptions.ConfigParseError: Explanation("{error}", "Correct its syntax"),
    exceptions.NoRegionError: Explanation("no AWS region is set", "Pass --region, or set AWS_REGION"),
    exceptions.InvalidRegionError: Explanation("{error}", "Use a region name such as eu-central-1"),
}
_BY_ORGANIZATION = re.compile(r"(explicit deny in a|because no|through a) service control policy")
"""AWS names the kind of policy only in the message (IAM User Guide, "Troubleshoot access denied")."""


@contextmanager
def translate_aws_errors(what: str, not_found: Callable[[], str] | None = None) -> Iterator[None]:
    """Convert AWS errors to Unknown. `what` names the operation; `not_found` explains a missing resource."""
    try:
        yield
    except exceptions.ClientError as error:
        details = error.response.get("Error", {})
        code = details.get("Code", "")
        if not_found and code == "ResourceNotFoundException":
            raise Unknown(not_found(), aws_code=code) from error
        message = f"{what}: AWS returned {code}: {details.get('Message')}"
        raise Unknown(describe_setup_error(error) or message, aws_code=code) from error
    except exceptions.BotoCoreError as error:
        raise Unknown(describe_setup_error(error) or f"{what}: no response from AWS ({error})") from error
    except ResponseParserError as error:
        raise Unknown(f"{what}: {UNREADABLE}") from error
    except Exception as error:
        if described := describe_setup_error(error):
            raise Unknown(described) from error
        raise


def is_denied(error: BaseException) -> bool:
    """Return whether a policy denied the AWS call that caused `error`."""
    rejection = error.response.get("Error", {}) if isinstance(error, exceptions.ClientError) else {}
    code = getattr(error, "aws_code", rejection.get("Code"))
    return code in {"AccessDenied", "AccessDeniedException", "UnauthorizedOperation"}


def is_denied_by_organization(error: BaseException | None) -> bool:
    """Return whether a service control policy denied the AWS call that caused `error`."""
    if isinstance(error, exceptions.ClientError):
        return bool(_BY_ORGANIZATION.search(str(error)))
    return error is not None and is_denied_by_organization(error.__cause__)


def needs_policy(error: QuorateError) -> bool:
    """Return whether another IAM policy could allow the AWS call that caused `error`."""
    return is_denied(error) and not is_denied_by_organization(error)


def with_policy_hint(error: QuorateError, hint: str) -> str:
    return f"{error}. {hint}" if needs_policy(error) else str(error)


def describe_setup_error(error: BaseException) -> Explanation | None:
    """Return the problem and its fix if `error` comes from the AWS configuration or the organization."""
    text = " ".join(str(error).split()).rstrip(".")
    for kind, message in SETUP_ERRORS.items():
        if isinstance(error, kind):
            return Explanation(message.cause.format(error=text), message.remedy)
    if isinstance(error, exceptions.ClientError):
        if is_denied_by_organization(error):
            return Explanation(
                f"a service control policy denies {error.operation_name}: {text}",
                "No IAM policy can override it. If the account is bound to one region, use that region; "
                "otherwise ask the administrator of its organization",
            )
        code = error.response.get("Error", {}).get("Code")
        if code in {"ExpiredToken", "ExpiredTokenException"}:
            return Explanation(f"the AWS credentials have expired ({code})", LOG_IN)
        if code == "RequestExpired":
            return Explanation(
                f"the AWS credentials have expired, or this machine's clock is wrong ({code})", LOG_IN
            )
    return _describe_source_error(error, text)


def _describe_source_error(error: BaseException, text: str) -> Explanation | None:
    """botocore passes on whatever a credential source raises, such as OSError for a missing program."""
    modules = (frame.f_globals.get("__name__") for frame, _ in traceback.walk_tb(error.__traceback__))
    if "botocore.credentials" in modules:
        if isinstance(error, EOFError):
            return Explanation("the AWS profile needs an MFA code", "Run this in a terminal, and enter it")
        return Explanation(
            f"cannot load AWS credentials: {text}", "Check the AWS profile, and renew its login"
        )
    return None


def describe_missing_cluster(session: Session, cluster: str) -> str:
    """Return the message for a cluster that was not found, with the region and the clusters in it."""
    return (
        f"cluster {cluster} not found in {session.region_name}. {describe_clusters(session)}. "
        "Check --cluster, --region and the AWS account"
    )


def describe_clusters(session: Session) -> str:
    """Return a sentence that lists the region's clusters, using only the operator policy's permissions."""
    config = Config(connect_timeout=5, read_timeout=10, retries={"total_max_attempts": 1})
    try:
        pages = session.client("autoscaling", config=config).get_paginator("describe_auto_scaling_groups")
        names = set(pages.paginate().search(f"AutoScalingGroups[].Tags[?Key=='{TAG_CLUSTER}'][].Value"))
    except (exceptions.BotoCoreError, exceptions.ClientError):
        return "The clusters in this region could not be listed"
    return f"Clusters in this region: {', '.join(sorted(names)) or 'none'}"
