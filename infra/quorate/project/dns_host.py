"""Choose the DNS host of a new project's domain, from the account's hosted zones."""

from __future__ import annotations

from collections.abc import Callable

from quorate.domains import enclosing_names
from quorate.errors import UsageError
from quorate.project.doctor.account_facts import AwsReader
from quorate.project.doctor.domains import hosted_zones
from quorate.project.init.blueprint import (
    LAB_DOMAIN,
    Blueprint,
)


def dns_host(
    blueprint: Blueprint, choice: str | None, warn: Callable[[str], None], *, is_offline: bool
) -> str:
    if choice and not blueprint.domain:
        raise UsageError("--dns needs --domain")
    if choice or is_offline or not blueprint.domain:
        return choice or "route53"
    if blueprint.is_lab:
        hosted = {LAB_DOMAIN}
    elif (zones := hosted_zones(AwsReader(blueprint.region))) is not None:
        hosted = {zone.name for zone in zones if not zone.private}
    else:
        warn("warning: the hosted zones could not be listed, so --dns route53 is assumed")
        return "route53"
    return "external" if hosted.isdisjoint(enclosing_names(blueprint.domain)) else "route53"
