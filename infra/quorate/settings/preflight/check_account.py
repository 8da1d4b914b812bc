"""Run all account and region checks."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.settings.preflight.account_facts import AccountFacts
from quorate.settings.preflight.check_balancers import balancer_findings
from quorate.settings.preflight.check_images import disk_findings, downgrade_findings, image_findings
from quorate.settings.preflight.check_log_driver import log_driver_findings
from quorate.settings.preflight.check_managers import manager_memory_findings
from quorate.settings.preflight.check_peers import peer_findings
from quorate.settings.preflight.check_quotas import quota_findings
from quorate.settings.preflight.check_targets import hairpin_findings, target_quota_findings
from quorate.settings.preflight.check_zones import nat_findings, offering_findings
from quorate.settings.preflight.findings import Finding, Reason
from quorate.settings.schema.cluster import Settings
from quorate.settings.validation.region import Region

SCALING_ROLE = "AWSServiceRoleForAutoScaling"


def account_findings(settings: Settings, region: Region, facts: AccountFacts) -> Iterator[Finding]:
    """Yield the failed checks, skipping those whose facts are unavailable."""
    if facts.offerings is not None:
        yield from offering_findings(settings, region.name, facts.offerings)
    yield from nat_findings(settings)
    yield from balancer_findings(settings, region, facts.constrained)
    yield from peer_findings(settings)
    yield from hairpin_findings(settings)
    yield from target_quota_findings(settings)
    yield from image_findings(settings, region.name, facts.images)
    yield from disk_findings(settings, facts.images)
    yield from downgrade_findings(settings, facts.images, facts.manager_engines)
    if facts.has_scaling_role is False:
        yield Finding(
            "",
            f"account {region.account}",
            f"must have the role {SCALING_ROLE}",
            Reason(
                "it needs a grant on the volume key before the first group is created",
                "run `quorate doctor --fix` or "
                "`aws iam create-service-linked-role --aws-service-name autoscaling.amazonaws.com`",
            ),
        )
    yield from quota_findings(settings, region.name, facts.quotas)
    yield from manager_memory_findings(settings, facts.memory_mib)
    yield from log_driver_findings(settings, region.name, facts.has_log_group)
