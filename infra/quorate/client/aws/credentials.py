"""Select the AWS credentials for a stack, so that Quorate and Pulumi act on the same account.

Pulumi's provider lets the stack's `aws:profile` override the environment. boto3, Packer and Ansible do the
opposite. Every command that reads a stack calls `use_stack_credentials` before its first AWS call.
"""

# ruff: noqa: PLC0415 - most commands need no AWS call here, and boto3 is slow to import
from __future__ import annotations

import json
import os
import re
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from quorate.errors import Explanation, Failed, Unknown
from quorate.pulumi_project import Stack

ALLOWED_ACCOUNTS = "aws:allowedAccountIds"
_ROLE_ARN = re.compile(r"arn:[\w-]+:iam::(\d{12}):role/.+")
_PROFILE_VARIABLES = ("AWS_DEFAULT_PROFILE", "AWS_PROFILE")
_KEY_VARIABLES = ("AWS_ACCESS_KEY_ID", "AWS_WEB_IDENTITY_TOKEN_FILE")


def use_stack_credentials(stack: Stack) -> None:
    """Make this process and its children use the stack's account.

    Credentials in the environment are kept if they belong to that account. AWS is called only if the
    environment could select another one.

    Raises:
        Failed: The environment and the stack select different accounts.
        Unknown: One of the two accounts could not be determined.
    """
    if os.environ.get("AWS_PROFILE"):
        os.environ.pop("AWS_DEFAULT_PROFILE", None)  # Only boto3 would prefer it.
    profile = stack.profile
    overrides = [name for name in _KEY_VARIABLES if os.environ.get(name)]
    overrides += [name for name in _PROFILE_VARIABLES if os.environ.get(name, profile) not in ("", profile)]
    if profile and overrides and not _profile_exists(profile):
        profile = None  # An operator or a pipeline need not have the profile that runs `pulumi up`.
    if profile:
        os.environ["AWS_PROFILE"] = next(filter(None, map(os.environ.get, _PROFILE_VARIABLES)), profile)
    source = " and ".join(overrides) or (f"profile {profile}" if profile else "your default credentials")

    if declared := declared_accounts(stack):
        key, expected = declared
        actual = _account(stack, None, source)
        if actual not in expected:
            step = f"Set AWS_PROFILE to a profile for account {expected[0]}"
            if set(overrides) & set(_KEY_VARIABLES):
                step += ", and unset the exported credentials"
            raise Failed(Explanation(_mismatch(stack, " or ".join(expected), key, actual, source), step))
        if len(expected) == 1:
            return  # Pulumi can act on no other account, so the stack's profile need not be logged in.
    if profile and overrides and (selected := _profile_account(stack, profile)):
        actual = _account(stack, None, source)
        if actual != selected:
            message = _mismatch(stack, selected, f"aws:profile {profile}", actual, source)
            raise Failed(Explanation(message, f"Unset {source}, or use credentials for account {selected}"))


def caller_account(region: str | None, profile: str | None = None) -> tuple[str, str]:
    """Return the account and the region of a profile, or of this process. Raises botocore's errors."""
    from botocore.config import Config

    from quorate.client.aws.session import new_session

    session = new_session(region, profile)
    config = Config(connect_timeout=5, read_timeout=10, retries={"total_max_attempts": 1})
    client = session.client("sts", region_name=session.region_name or "us-east-1", config=config)
    return client.get_caller_identity()["Account"], session.region_name


def _mismatch(stack: Stack, expected: str, key: str, actual: str, source: str) -> str:
    return (
        f"stack {stack.name} is in AWS account {expected} ({key}), but this command would use account "
        f"{actual} ({source})"
    )


def _account(stack: Stack, profile: str | None, source: str) -> str:
    from quorate.client.aws.errors import translate_aws_errors

    try:
        with translate_aws_errors("sts GetCallerIdentity"):
            return caller_account(stack.region, profile)[0]
    except Unknown as error:
        message = Explanation.of(error.args[0])
        cause = f"cannot compare the account of {source} with stack {stack.name}: {message.cause}"
        raise Unknown(Explanation(cause, message.remedy)) from error


def _profile_account(stack: Stack, profile: str) -> str | None:
    """Return None for a profile that has only settings, as when a tool such as aws-vault holds its keys."""
    from botocore.exceptions import NoCredentialsError

    try:
        return _account(stack, profile, f"aws:profile {profile}")
    except Unknown as error:
        if error.__cause__ and isinstance(error.__cause__.__cause__, NoCredentialsError):
            return None
        raise


def _profile_exists(profile: str) -> bool:
    import botocore.session

    return profile in botocore.session.Session().available_profiles


def declared_accounts(stack: Stack) -> tuple[str, list[str]] | None:
    """Return the accounts that the stack names itself, and the key that names them."""
    if role := _assumed_role(stack):
        return role[0], [role[1]]
    allowed = _structured(stack, ALLOWED_ACCOUNTS)
    if isinstance(allowed, list) and allowed and all(isinstance(entry, str | int) for entry in allowed):
        return ALLOWED_ACCOUNTS, [*map(_account_id, allowed)]
    return None


def _account_id(entry: str | int) -> str:
    """Restore an unquoted ID, as `pulumi config set --path` writes it. YAML reads a leading 0 as octal."""
    return entry if isinstance(entry, str) else format(entry, "012o" if entry < 8**11 else "012")


def _assumed_role(stack: Stack) -> tuple[str, str] | None:
    """Return the key of the last role that the provider assumes, and the role's account."""
    for key in ("aws:assumeRoles", "aws:assumeRole", "aws:assumeRoleWithWebIdentity"):
        value = _structured(stack, key)
        role = value[-1] if isinstance(value, list) and value else value
        if isinstance(role, Mapping) and (arn := _ROLE_ARN.fullmatch(str(role.get("roleArn")))):
            return key, arn[1]
    return None


def _structured(stack: Stack, key: str) -> Any:
    """Return a key's list or object, which `pulumi config set` stores as a JSON string."""
    value = stack.config.get(key, stack.defaults.get(key))
    if isinstance(value, str):
        with suppress(ValueError, RecursionError):
            return json.loads(value)
    return value
