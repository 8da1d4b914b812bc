"""Refuse to update a cluster whose agents are too old, except to remove it or to restore its data."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from quorate.components.lookup.invokes import require_answer, wait_for_responses
from quorate.components.lookup.records import stack_records
from quorate.contract.cluster_names import ClusterNames
from quorate.contract.peers import require_supported_agents
from quorate.errors import Refused
from quorate.settings import Settings
from quorate.settings.changes.database_recovery import restores_or_unprotects_database
from quorate.settings.changes.stack import DeployedStack


def guard_agent_versions(settings: Settings, deployed: DeployedStack) -> bool:
    """Return whether the agents are supported. Raise Refused if not, unless the update is exempt.

    An update that lifts a protection or restores a database is exempt. `down` and `pulumi destroy` do not
    run the program, but need an earlier update with `protect: false`.
    """
    try:
        require_supported_agents(deployed.report)
    except Refused:
        record = stack_records().previous.get(settings.cluster, {})
        is_for_database = restores_or_unprotects_database(settings, record.get("databases", {}))
        if not (is_for_database or _lifts_protection(settings, record)):
            raise
        return False
    return True


def _lifts_protection(settings: Settings, record: Mapping[str, Any]) -> bool:
    if settings.protect:
        return False
    # An interrupted update may have changed the table already, but has left the record as it was.
    resources = [record.get("efs", {}), *record.get("ingress", {}).get("loadBalancers", {}).values()]
    if any(resource.get("protected") for resource in (*resources, *record.get("databases", {}).values())):
        return True
    name = ClusterNames(settings.cluster).table
    table = wait_for_responses(
        require_answer(f"the table {name}", "aws:dynamodb/getTable:getTable", name=name)
    )
    return bool(table.get("deletionProtectionEnabled"))
