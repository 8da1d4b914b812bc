"""An IAM role per service: how a task selects a role, and how a node shows that it serves credentials.

A task selects its role with two environment variables, which point the AWS SDKs at a listener on the task's
own loopback interface. `quorate cluster deploy` derives them from the service's label. Only the variables
count at run time, because service labels are not part of a task's spec.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from quorate.contract.port_numbers import CREDENTIALS_PORT

LABEL_AWS_ROLE = "quorate.aws-role"
"""Set by users on a service: the name of one of the stack's `serviceRoles`."""
ENGINE_LABEL = "quorate.service-roles"
"""An engine label, set to ENGINE_LABEL_VALUE on a node that serves credentials.

A node has it only if both its image and its user data support service roles.
"""
ENGINE_LABEL_VALUE = "1"

ROLE_NAME = re.compile(r"[a-z][a-z0-9_-]{0,31}")
"""A key of `serviceRoles`. It is lowercase because IAM ignores case when it compares role names."""

URI_VARIABLE = "AWS_CONTAINER_CREDENTIALS_FULL_URI"
URI_PREFIX = f"http://127.0.0.1:{CREDENTIALS_PORT}/"
"""The value of URI_VARIABLE, up to the role's name."""
AUTHORIZATION_VARIABLE = "AWS_CONTAINER_AUTHORIZATION_TOKEN"
AUTHORIZATION = "quorate"
"""The Authorization header. It is no secret: it stops requests that a task is tricked into relaying."""
TOKEN_FILE_VARIABLE = "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"  # noqa: S105 - not a secret
TOKEN_FILE = "/quorate-role-token"  # noqa: S105 - not a secret
"""Contains AUTHORIZATION, for the SDKs that read it only from a file. It does not select a role."""

SESSION_SECONDS = 3600
"""The longest session that STS grants to a caller that is itself a role."""
_LONGEST_SESSION_NAME = 64


@dataclass(frozen=True)
class PlannedRole:
    """A role in the plan. `name` is its key in `serviceRoles`."""

    name: str
    arn: str


def role_variables(role: str) -> dict[str, str]:
    """Return the environment variables that select a role."""
    return {URI_VARIABLE: URI_PREFIX + role, AUTHORIZATION_VARIABLE: AUTHORIZATION}


def selected_role(environment: Iterable[str] | None) -> str | None:
    """Return the role that a container's `NAME=VALUE` strings select, if any. The last definition counts."""
    values = [
        entry.partition("=")[2] for entry in environment or () if entry.partition("=")[0] == URI_VARIABLE
    ]
    if not values or not values[-1].startswith(URI_PREFIX):
        return None
    role = values[-1].removeprefix(URI_PREFIX)
    return role if ROLE_NAME.fullmatch(role) else None


def serves_credentials(engine_labels: Mapping[str, str] | None) -> bool:
    """Return whether a node with this `Description.Engine.Labels` gives its tasks their credentials."""
    return (engine_labels or {}).get(ENGINE_LABEL) == ENGINE_LABEL_VALUE


def session_name(service: str, task_id: str) -> str:
    """Return the session name for CloudTrail, `SERVICE.TASK`. A long service name is truncated."""
    room = _LONGEST_SESSION_NAME - len(task_id) - 1
    return f"{re.sub(r'[^A-Za-z0-9_.-]', '-', service)[:room]}.{task_id}"
