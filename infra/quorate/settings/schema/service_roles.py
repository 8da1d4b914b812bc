"""The keys for the IAM roles that services select with a label."""

from __future__ import annotations

from typing import Annotated

from pydantic import BaseModel, Field, JsonValue, StringConstraints

from quorate.contract.service_roles import LABEL_AWS_ROLE, ROLE_NAME
from quorate.settings.schema.fields import KEY_MODEL, Bound, Text
from quorate.settings.schema.policies import PolicyArns

MAX_ROLES = 100


class ServiceRoleKeys(BaseModel):
    """The permissions of one role. Without either key, it has none."""

    model_config = KEY_MODEL

    policies: Annotated[PolicyArns, Field(description="Managed policies to attach.")] = ()
    statements: Annotated[
        tuple[dict[Text, JsonValue], ...],
        Field(description="The statements of an inline policy. Effect defaults to Allow."),
        Bound(
            "must be a list of IAM statements, such as {Action: s3:GetObject, Resource: ARN}",
            "copy the Statement list of a policy document",
        ),
    ] = ()

    @property
    def inline_statements(self) -> list[dict[str, JsonValue]]:
        """The statements as IAM receives them."""
        return [{"Effect": "Allow", **statement} for statement in self.statements]


ServiceRolesSetting = Annotated[
    dict[Annotated[Text, StringConstraints(pattern=f"^{ROLE_NAME.pattern}$")], ServiceRoleKeys],
    Field(
        max_length=MAX_ROLES,
        description=f"IAM roles that services select with the label {LABEL_AWS_ROLE}. Only nodes launched "
        "after you add the first role serve credentials.",
    ),
    Bound(
        f"must be a map of at most {MAX_ROLES} names to objects {{policies, statements}}; a name has up to "
        "32 lowercase letters, digits, - and _, and starts with a letter",
        "IAM roles are named after them; use {} for a role without permissions",
    ),
]
