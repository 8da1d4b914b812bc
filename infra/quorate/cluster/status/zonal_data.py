"""Name the data that is down with one zone."""

from __future__ import annotations

from contextlib import suppress

from quorate.client.request_table import RequestTable
from quorate.cluster.status.databases import read_databases
from quorate.contract.durable_volumes import VOLUMES_ITEM, Phase, Role, VolumeRegistry
from quorate.contract.items import INVENTORY_ITEM
from quorate.swarm.cloud.inventory_store import decode


def zonal_data(table: RequestTable) -> list[str]:
    """Describe each item, except unused volumes such as a database's earlier copy. Raises Unknown."""
    registry = None
    plan = table.plan()
    if plan and plan.durable_volumes:  # Otherwise an operator may not read the item.
        registry = table.read_item(VOLUMES_ITEM, VolumeRegistry.from_json)
    volumes = registry.volumes if registry else ()
    descriptions = {
        f"volume {volume.name} ({volume.zone})"
        for volume in volumes
        if volume.role is Role.ACTIVE and volume.phase is not Phase.FREE
    }
    with suppress(ValueError):  # The leader rewrites a malformed item.
        inventories = table.read_item(INVENTORY_ITEM, decode) or {}
        for inventory in inventories.values():
            descriptions.update(f"{mount} (one node)" for mount in inventory.data if mount.services)
    descriptions.update(
        f"database {entry.name} (no standby)"
        for entry in read_databases(table).instances
        if not entry.multi_az
    )
    return sorted(descriptions)
