"""The LaunchInstances action, which launches instances in one zone before it responds.

Sources: API Reference, LaunchInstances; "Launch instances synchronously". Neither states the effect on the
group's size. The lab raises the desired capacity by the instances launched, up to the maximum size.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from moto.autoscaling.exceptions import AutoscalingClientError, ValidationError

from quorate_lab.cloud.scaling.choice import GroupSubnet
from quorate_lab.cloud.scaling.group import ReconciledGroup

_INSTANCES_PER_CALL = 100


def launch_instances(group: ReconciledGroup, request: Mapping[str, Any]) -> dict[str, Any]:
    """Return the response to a request, which is the earlier response if its client token is repeated."""
    token = request["ClientToken"]
    if token in group.launch_requests:
        earlier, response = group.launch_requests[token]
        if earlier != request:
            raise AutoscalingClientError(
                "IdempotentParameterMismatch", f"The client token {token} was used by another request."
            )
        return response
    _require_supported(group)
    subnet = _subnet(group, request)
    count = min(int(request["RequestedCapacity"]), _INSTANCES_PER_CALL)
    desired = group.desired_capacity or 0
    if desired + count > (group.max_size or 0):
        raise ValidationError(f"Desired capacity:{desired + count} exceeds the max size:{group.max_size}")
    place = {
        "SubnetId": subnet.subnet_id,
        "AvailabilityZone": subnet.zone_name,
        "AvailabilityZoneId": subnet.zone_id,
    }
    instances, errors = [], []
    for _ in range(count):
        member = group.launch_in(subnet)
        if member is None:
            message = group.activities[-1].status_message or ""
            code = "InsufficientInstanceCapacity" if "sufficient capacity" in message else "InvalidParameter"
            errors.append(place | {"ErrorCode": code, "ErrorMessage": message})
            break
        purchase = {"InstanceType": member.instance_type, "MarketType": "Spot" if member.spot else "OnDemand"}
        instances.append({**place, **purchase, "InstanceIds": [member.instance_id]})
    retries = request.get("RetryStrategy") == "retry-with-group-configuration"
    group.set_desired_capacity(desired + (count if retries else len(instances)))
    response = {
        "AutoScalingGroupName": group.name,
        "ClientToken": token,
        "Instances": instances,
        "Errors": errors,
    }
    group.launch_requests[token] = (request, response)
    return response


def _require_supported(group: ReconciledGroup) -> None:
    if group.warm_pool is not None:
        raise AutoscalingClientError("UnsupportedOperation", "Groups with a warm pool are not supported.")
    distribution = (group.mixed_instances_policy or {}).get("InstancesDistribution") or {}
    on_demand_share = int(distribution.get("OnDemandPercentageAboveBaseCapacity", 100))
    if on_demand_share < 100 and (on_demand_share or int(distribution.get("OnDemandBaseCapacity") or 0)):
        raise AutoscalingClientError(
            "UnsupportedOperation", "Groups that combine On-Demand and Spot Instances are not supported."
        )


def _subnet(group: ReconciledGroup, request: Mapping[str, Any]) -> GroupSubnet:
    names, ids, subnet_ids = map(request.get, ("AvailabilityZones", "AvailabilityZoneIds", "SubnetIds"))
    if names and ids:
        raise ValidationError("You cannot specify both AvailabilityZones and AvailabilityZoneIds.")
    matches = [
        subnet
        for subnet in group.subnets()
        if subnet.zone_name in (names or [subnet.zone_name])
        and subnet.zone_id in (ids or [subnet.zone_id])
        and subnet.subnet_id in (subnet_ids or [subnet.subnet_id])
    ]
    if len({subnet.zone_id for subnet in matches}) != 1:
        raise ValidationError("Specify one Availability Zone or subnet of the Auto Scaling group.")
    return matches[0]
