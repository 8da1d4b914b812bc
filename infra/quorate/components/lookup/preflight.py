"""Run the preflight checks in a Pulumi program."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

import pulumi

from quorate.components.lookup.account import read_account
from quorate.components.lookup.invokes import Questions, wait_for_responses
from quorate.components.lookup.new_network import wait_for_routing
from quorate.components.lookup.vpc import read_vpc
from quorate.settings import Settings
from quorate.settings.preflight.check_account import account_findings
from quorate.settings.preflight.check_vpc import vpc_findings
from quorate.settings.preflight.findings import conclude
from quorate.settings.preflight.vpc_facts import VpcFacts
from quorate.settings.problems import is_configuration
from quorate.settings.validation.region import Region

_DEPENDS_ON = (
    "If the program creates routes, their associations or endpoints, give depends_on a plain list of them"
)


def run_preflight(
    settings: Settings,
    region: Region,
    *,
    first_up: bool,
    namespace: str = "",
    unchecked: Sequence[str] = (),
    opts: pulumi.ResourceOptions | None = None,
) -> VpcFacts | None:
    """Run preflight and return the existing VPC, if any. Raise `PreflightRefused` if a check fails.

    Failed lookups are combined into one warning. Findings about `unchecked` placeholder values are ignored.
    """
    namespace = namespace or pulumi.get_project()
    questions = Questions()
    account = wait_for_responses(read_account(settings, questions, region.name))
    findings = [
        finding for finding in account_findings(settings, region, account) if finding.value not in unchecked
    ]
    vpc = None
    if (network := settings.network) is not None:
        is_routed = wait_for_routing(opts)
        named = network.subnets
        new = [zone for zone in settings.zones if {named[zone].private, named[zone].public} & {*unchecked}]
        known = settings.model_copy(update={"zones": [zone for zone in settings.zones if zone not in new]})
        if network.vpc_id in unchecked:
            vpc = VpcFacts(blocks=(), resolves_names=True)
        else:
            vpc = wait_for_responses(read_vpc(known, network, region.name, questions, namespace))
        if new or not vpc.blocks or not is_routed:
            advice = "" if opts and opts.depends_on else f". {_DEPENDS_ON}"
            pulumi.log.warn(f"{namespace}: {_postponed(vpc, new)}{advice}")
            vpc = replace(vpc, routes={}, public_routes={}, endpoints={})
        findings += (found := list(vpc_findings(settings, network, vpc, first_up=first_up)))
        if any(finding.blocking for finding in found) and not is_configuration(namespace):
            pulumi.log.warn(f"{namespace}: the network failed its checks. {_DEPENDS_ON}")
    if questions.unanswered:
        pulumi.log.warn(questions.warning())
    for line in conclude(findings, settings.preflight, namespace):
        pulumi.log.warn(line)
    return vpc


def _postponed(vpc: VpcFacts, new_zones: Sequence[str]) -> str:
    notice = "these checks are postponed to the update, and run before the cluster's first resource"
    routes = "routes, NAT gateways and endpoints"
    if not vpc.blocks:
        omitted = "The preview omits any rules for `from: vpc` and `egress: endpoints`"
        return f"{notice}: the VPC's CIDR blocks and DNS; each subnet's zone and size; {routes}. {omitted}"
    subnets = f"the zone and size of the subnets for {', '.join(new_zones)}; " if new_zones else ""
    return f"{notice}: {subnets}{routes}"
