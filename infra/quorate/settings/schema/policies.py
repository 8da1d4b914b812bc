"""Key types for IAM managed policies."""

from __future__ import annotations

from typing import Annotated

from pydantic import AfterValidator, Field, StringConstraints

from quorate.settings.schema.fields import Bound, Text, check_unique

POLICY_ARN = r"^arn:aws[a-z-]*:iam::(aws|[0-9]{12}):policy/[A-Za-z0-9+=,.@_/-]+$"
MAX_POLICIES = 10

PolicyArns = Annotated[
    tuple[Annotated[Text, StringConstraints(pattern=POLICY_ARN)], ...],
    Field(max_length=MAX_POLICIES),
    AfterValidator(check_unique),
    Bound(
        f"must be a list of at most {MAX_POLICIES} unique managed policy ARNs, such as "
        "arn:aws:iam::123456789012:policy/uploads",
        "this is the default IAM quota per role; `aws iam list-policies` shows the ARNs",
    ),
]
BoundaryArn = Annotated[
    Text,
    StringConstraints(pattern=f"^$|{POLICY_ARN}"),
    Bound(
        "must be a managed policy ARN, such as arn:aws:iam::123456789012:policy/boundary",
        "`aws iam list-policies` shows the ARNs",
    ),
]
