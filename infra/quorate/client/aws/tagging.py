"""Apply the stack's `tags` to resources that commands create outside Pulumi.

Tags are part of the creating request, because an organization can deny a request without them. AWS requires
a further permission for that. A caller who lacks it gets an untagged resource and a warning.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from contextlib import suppress
from typing import Any

from botocore.exceptions import ClientError

from quorate.contract.codec import convert, parse_object
from quorate.contract.items import PLAN_ITEM, STACK_TAGS
from quorate.suggestions import suggest
from quorate.swarm.cloud.table import Table, attribute_value, invalid_item

Warn = Callable[[str], None]
"""Receives a line that starts with `warning:`."""


def stack_tags(table: Table) -> Mapping[str, str]:
    """Return the `tags` of the last `pulumi up`, for commands that have no stack file."""
    item = table.get(PLAN_ITEM) or {}
    if STACK_TAGS not in item:
        return {}
    try:
        tags = parse_object(attribute_value(item, STACK_TAGS, "S"))
        return {key: convert(value, str) for key, value in tags.items()}
    except ValueError as error:
        raise invalid_item(PLAN_ITEM, error) from error


def no_warning(_line: str) -> None:
    """Discard a warning, for callers that have no output."""


def put_parameter(ssm: Any, tags: Mapping[str, str], warn: Warn, **request: Any) -> None:
    """Create a parameter with tags, or overwrite it. Parameter Store refuses Tags together with Overwrite."""
    if tags:
        with suppress(ssm.exceptions.ParameterAlreadyExists):
            if _try_permitted(ssm.put_parameter, Tags=_tag_list(tags), **request):
                return
    response = ssm.put_parameter(Overwrite=True, **request)
    if tags and response["Version"] == 1:
        warn(_untagged(f"parameter {request['Name']}", "ssm:AddTagsToResource"))


def create_repository(
    ecr: Any, name: str, identity: Mapping[str, str], tags: Mapping[str, str], warn: Warn
) -> None:
    """Create a repository that is scanned on push, unless it exists.

    `identity` is Quorate's own tags, by which `quorate down` finds it. A policy may allow only those keys.
    """
    request = {"repositoryName": name, "imageScanningConfiguration": {"scanOnPush": True}}
    warning = _untagged(f"repository {name}", "ecr:TagResource")
    with suppress(ecr.exceptions.RepositoryAlreadyExistsException):
        if _try_permitted(ecr.create_repository, tags=_tag_list({**tags, **identity}), **request):
            return
        if tags and _try_permitted(ecr.create_repository, tags=_tag_list(identity), **request):
            warn(warning)
            return
        ecr.create_repository(**request)
        warn(f"{warning}. {suggest('down')} will not delete this repository")


def _try_permitted(call: Callable[..., object], **request: Any) -> bool:
    """Make a call, and return False if a policy denies it."""
    try:
        call(**request)
    except ClientError as error:
        if error.response.get("Error", {}).get("Code", "").startswith("AccessDenied"):
            return False
        raise
    return True


def _tag_list(tags: Mapping[str, str]) -> list[dict[str, str]]:
    return [{"Key": key, "Value": value} for key, value in tags.items()]


def _untagged(resource: str, permission: str) -> str:
    return (
        f"warning: created {resource} without the stack's tags, because AWS denied them. Tag it in AWS, and "
        f"allow {permission} for this role"
    )
