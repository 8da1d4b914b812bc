"""Read what an existing cluster offers to an application."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress

from quorate.app.init.decisions import Target
from quorate.app.routes.ingress_specs import https_listener
from quorate.client.request_table import RequestTable
from quorate.cluster.ingress.certificates import certificate_domains
from quorate.contract.file_system import FILE_SYSTEM_ITEM
from quorate.errors import Failed, QuorateError
from quorate.suggestions import suggest


def read_target(table: RequestTable) -> Target:
    if (plan := table.plan()) is None:
        raise Failed(f"cluster {table.cluster} is not fully created. Run {suggest('up')} in its project")
    zones = {zone for pool in plan.pools for zone in plan.zones_of(pool.name)}
    zones |= {slot.zone for slot in plan.slots if plan.managers_schedulable}
    domains: Sequence[str] = ()
    if listener := https_listener(plan):
        with suppress(QuorateError):  # A single route needs no domain, and `deploy` reports the error.
            domains = certificate_domains(table.session, listener) or ()
    wildcards = [domain for domain in domains if domain.startswith("*.")]
    return Target(
        table.cluster,
        plan.region or table.session.region_name,
        zones=len(zones),
        durable=plan.durable_volumes is not None,
        efs=bool(table.read_item(FILE_SYSTEM_ITEM, str)),
        routes=any(listener.protocol == "tls" for listener in plan.listeners),
        domain=wildcards[0] if wildcards else "",
        only_host=domains[0] if len(domains) == 1 and not wildcards else "",
    )
