"""Read the subnets that an interrupted update has used, but not recorded in the stack outputs."""

from __future__ import annotations

from dataclasses import replace

from quorate.components.lookup.invokes import require_answer
from quorate.contract.cluster_names import TAG_CLUSTER, ClusterNames
from quorate.settings import Settings
from quorate.settings.changes.stack import DeployedStack


async def with_group_subnets(deployed: DeployedStack, settings: Settings) -> DeployedStack:
    """Add the VPC and subnet of each manager group in an unrecorded zone. Raise `Unknown` on failure."""
    if deployed.vpc and not deployed.existing_subnets:
        return deployed
    for slot, zone in deployed.slots.items():
        if zone in deployed.existing_subnets:
            continue
        name = ClusterNames(deployed.cluster).slot_group(slot)
        group = await require_answer(f"the group {name}", "aws:autoscaling/getGroup:getGroup", name=name)
        if not (used := group.get("vpcZoneIdentifier")):
            continue
        subnet = await require_answer(f"the subnet {used}", "aws:ec2/getSubnet:getSubnet", id=used)
        is_own = settings.network is None and (subnet.get("tags") or {}).get(TAG_CLUSTER) == deployed.cluster
        if subnet and not is_own:
            subnets = {**deployed.existing_subnets, zone: used}
            deployed = replace(deployed, vpc=subnet["vpcId"], existing_subnets=subnets)
    return deployed
