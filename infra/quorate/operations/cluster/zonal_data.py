"""Name the data that is down with one zone."""

from __future__ import annotations

from contextlib import suppress

from quorate.contract.durable_volumes import VOLUMES_ITEM, Phase, Role, VolumeRegistry
from quorate.contract.items import INVENTORY_ITEM
from quorate.operations.cluster.databases import read_databases
from quorate.operations.cluster.request_table import RequestTable
from quorate.swarm.cloud.inventory_store import decode


def zonal_data(table: RequestTable) -> list[str]:
    """Leave out volumes that nothing uses, such as a database's earlier copy. Raises Unknown."""
    registry = None
    if (plan := table.plan()) and plan.durable_volumes:  # Otherwise an operator may not read the item.
        registry = table.read_item(VOLUMES_ITEM, VolumeRegistry.from_json)
    found = {
        f"volume {volume.name} ({volume.zone})"
        for volume in (registry.volumes if registry else ())
        if volume.role is Role.ACTIVE and volume.phase is not Phase.FREE
    }
    with suppress(ValueError):  # The leader rewrites a malformed item.
        for inventory in (table.read_item(INVENTORY_ITEM, decode) or {}).values():
            found.update(f"{mount} (one node)" for mount in inventory.data if mount.services)
    found.update(
        f"database {entry.name} (no standby)"
        for entry in read_databases(table).instances
        if not entry.multi_az
    )
    return sorted(found)
