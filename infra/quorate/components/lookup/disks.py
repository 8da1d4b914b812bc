"""Read the root volume settings of deployed launch templates."""

from __future__ import annotations

import asyncio

from quorate.components.lookup.invokes import require_answer, wait_for_responses
from quorate.contract.cluster_names import ClusterNames
from quorate.settings.changes.disks import DeployedDisk
from quorate.settings.changes.stack import DeployedStack


def read_disks(living: DeployedStack) -> dict[str, DeployedDisk]:
    """Return the disk of each template that is named after a group. Raise `Unknown` if a request fails."""
    names = ClusterNames(living.cluster)
    groups = [*map(names.slot_group, living.slots), *map(names.pool_group, living.pools)]

    async def read_all() -> list[DeployedDisk | None]:
        return await asyncio.gather(*map(_read_disk, groups))

    return {group: disk for group, disk in zip(groups, wait_for_responses(read_all()), strict=True) if disk}


async def _read_disk(name: str) -> DeployedDisk | None:
    template = await require_answer(
        f"the launch template {name}", "aws:ec2/getLaunchTemplate:getLaunchTemplate", name=name
    )
    if not template:
        return None
    volumes = [ebs for device in template.get("blockDeviceMappings") or () for ebs in device.get("ebs") or ()]
    root = volumes[0] if volumes else {}
    return DeployedDisk(root.get("iops"), root.get("throughput"))
