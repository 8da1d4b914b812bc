"""Read the Auto Scaling groups of deployed pools for the change guard."""

from __future__ import annotations

import asyncio
from collections.abc import Mapping, Sequence
from typing import Any

from quorate.components.lookup.invokes import require_answer, wait_for_responses
from quorate.contract.cluster_names import ClusterNames
from quorate.settings import Settings
from quorate.settings.changes.pools import DeployedPool
from quorate.settings.changes.stack import DeployedStack
from quorate.settings.validation.region import Region


def read_pools(settings: Settings, living: DeployedStack, region: Region) -> list[DeployedPool]:
    """Return each pool whose group exists. Raise `Unknown` if a request fails."""

    async def read_all() -> list[DeployedPool | None]:
        return await asyncio.gather(*(_read_pool(name, settings, living, region) for name in living.pools))

    return [pool for pool in wait_for_responses(read_all()) if pool is not None]


async def _read_pool(
    name: str, settings: Settings, deployed: DeployedStack, region: Region
) -> DeployedPool | None:
    group = ClusterNames(deployed.cluster).pool_group(name)
    found = await require_answer(f"the group {group}", "aws:autoscaling/getGroup:getGroup", name=group)
    if not found:
        return None
    rebalances = "AZRebalance" not in (found.get("suspendedProcesses") or ())
    zones = {
        *deployed.zones,
        *(zone for zone in region.zones if region.zones[zone] in found["availabilityZones"]),
    }
    if pool := next((pool for pool in settings.workers if pool.name == name), None):
        zones -= set(settings.zones_of(pool) if rebalances else settings.zones)
    return DeployedPool(
        name=name,
        desired=int(found["desiredCapacity"]),
        spot=any(
            not distribution.get("onDemandPercentageAboveBaseCapacity")
            for policy in found.get("mixedInstancesPolicies") or ()
            for distribution in policy.get("instancesDistributions") or ()
        ),
        rebalances=rebalances,
        displaced=await _instances(
            group, [region.zones[zone] for zone in sorted(zones & region.zones.keys())]
        ),
        warm_image=await _image(found) if found.get("warmPools") else "",
    )


async def _image(group: Mapping[str, Any]) -> str:
    (launch,) = group["mixedInstancesPolicies"][0]["launchTemplates"]
    template = launch["launchTemplateSpecifications"][0]["launchTemplateId"]
    function = "aws:ec2/getLaunchTemplate:getLaunchTemplate"
    found = await require_answer(f"the launch template {template}", function, id=template)
    return str(found.get("imageId", ""))


async def _instances(group: str, zones: Sequence[str]) -> tuple[str, ...]:
    # DescribeInstances can fail during a zone outage, so updates that remove nothing do not depend on it.
    if not zones:
        return ()
    filters = [
        {"name": "tag:aws:autoscaling:groupName", "values": [group]},
        {"name": "availability-zone", "values": list(zones)},
    ]
    found = await require_answer(
        f"the instances of {group}", "aws:ec2/getInstances:getInstances", filters=filters
    )
    return tuple(sorted(found.get("ids") or ()))
