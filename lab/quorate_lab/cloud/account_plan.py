"""The account's plan. Source: AWS Free Tier API Reference, GetAccountPlanState."""

from __future__ import annotations

import json

from moto.core.models import DEFAULT_ACCOUNT_ID

from quorate_lab.cloud.calls import Answer, Call


def answer(call: Call) -> Answer | None:
    """Report a paid plan, because the lab launches every instance type."""
    if call.action != "GetAccountPlanState":
        return None
    plan = {"accountId": DEFAULT_ACCOUNT_ID, "accountPlanType": "PAID", "accountPlanStatus": "ACTIVE"}
    return Answer(200, json.dumps(plan).encode(), "application/x-amz-json-1.0")
