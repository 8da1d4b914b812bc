"""Builds IAM roles and policy documents for the lab's provider."""

from __future__ import annotations

import json
from typing import Any

ROLE = "aws:iam/role:Role"
TRUST = {
    "Version": "2012-10-17",
    "Statement": [
        {"Effect": "Allow", "Principal": {"Service": "ec2.amazonaws.com"}, "Action": "sts:AssumeRole"}
    ],
}


def allowing(action: str) -> str:
    return json.dumps(
        {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": action, "Resource": "*"}]}
    )


def role_of(make: Any, name: str) -> Any:
    return make(ROLE, name=name, assumeRolePolicy=json.dumps(TRUST), tags={"Name": name})
