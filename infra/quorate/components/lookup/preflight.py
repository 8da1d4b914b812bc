"""Run the preflight checks in a Pulumi program."""

from __future__ import annotations

import asyncio
from collections.abc import Sequence

import pulumi

from quorate.components.lookup.account import read_account
from quorate.components.lookup.invokes import Questions, wait_for_responses
from quorate.components.lookup.vpc import read_vpc
from quorate.settings import Region, Settings
from quorate.settings.preflight.account_facts import AccountFacts
from quorate.settings.preflight.check_account import account_findings
from quorate.settings.preflight.check_vpc import vpc_findings
from quorate.settings.preflight.findings import conclude
from quorate.settings.preflight.vpc_facts import VpcFacts


def run_preflight(
    settings: Settings, region: Region, *, first_up: bool, namespace: str = "", unchecked: Sequence[str] = ()
) -> VpcFacts | None:
    """Run preflight and return the existing VPC, if any. Raise `PreflightRefused` if a check fails.

    Failed lookups are combined into one warning. Findings about `unchecked` placeholder values are ignored.
    """
    namespace = namespace or pulumi.get_project()
    questions = Questions()
    account, vpc = wait_for_responses(_read(settings, region, questions, namespace))
    if questions.unanswered:
        pulumi.log.warn(questions.warning())
    findings = [
        finding for finding in account_findings(settings, region, account) if finding.value not in unchecked
    ]
    if settings.network is not None and vpc is not None:
        findings += vpc_findings(settings, settings.network, vpc, first_up=first_up)
    for line in conclude(findings, settings.preflight, namespace):
        pulumi.log.warn(line)
    return vpc


async def _read(
    settings: Settings, region: Region, questions: Questions, namespace: str
) -> tuple[AccountFacts, VpcFacts | None]:
    account = read_account(settings, questions, region.name)
    if settings.network is None:
        return await account, None
    return await asyncio.gather(
        account, read_vpc(settings, settings.network, region.name, questions, namespace)
    )
