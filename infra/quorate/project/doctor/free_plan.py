"""Check a stack against the AWS free plan, which limits instance types and database backups."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.contract.databases import BACKUP_DAYS
from quorate.project.doctor.account_facts import AwsReader
from quorate.project.doctor.check import Check, Status
from quorate.settings import Settings
from quorate.settings.preflight.capacity import node_demands

FREE_TIER_REGION = "us-east-1"
"""The Free Tier API has no endpoint in other regions."""
_UPGRADE = "Upgrade to the paid plan in the Billing console"


def check_free_plan(aws: AwsReader, plans: AwsReader, settings: Settings, namespace: str) -> Iterator[Check]:
    """Report the databases and instance types that AWS would refuse. `plans` calls FREE_TIER_REGION."""
    plan = plans.call("freetier", "get_account_plan_state")
    if not plan or plan.get("accountPlanType") != "FREE":
        return
    if settings.databases:
        message = (
            f"{namespace}:databases: on the free plan, RDS refuses to keep {BACKUP_DAYS} days of backups"
        )
        yield Check("free plan", Status.FAILED, message, _UPGRADE)
    found = aws.describe("instance_types", {"free-tier-eligible": ["true"]})
    if found is None:
        return
    eligible = sorted(entry["InstanceType"] for entry in found)
    for demand in node_demands(settings):
        if refused := [name for name in demand.types if name not in eligible]:
            yield Check(
                "free plan",
                Status.FAILED,
                f"{namespace}:{demand.key}: an account on the free plan cannot launch {', '.join(refused)}",
                f"{_UPGRADE}, or use one of {', '.join(eligible)}",
            )
