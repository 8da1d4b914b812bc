"""Choose the subnet of the build instance. Builds and `quorate doctor` share this decision."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING, Any

from quorate.errors import Explanation, Failed

if TYPE_CHECKING:
    from quorate.settings.schema.network import ExistingNetwork

SET_SUBNET = "Set subnet_id in the image variables to a public subnet"
_Describe = Callable[..., list[dict[str, Any]] | None]
"""Lists the EC2 resources of a kind that match filters, or returns None if they cannot be read."""


def needs_public_address(variables: Mapping[str, str]) -> bool:
    return variables.get("ssh_interface", "public_ip").startswith("public")


def choose_subnet(
    describe: _Describe, region: str, variables: Mapping[str, str], network: ExistingNetwork | None
) -> dict[str, Any] | None:
    """Return the subnet `subnet_id`, else a default subnet, else one of the stack's `network`.

    None leaves the choice to Packer, because any default subnet works or the subnets cannot be read.
    Raises Failed if there is no subnet.
    """
    is_public = needs_public_address(variables)
    if given := variables.get("subnet_id"):
        found = describe("subnets", {"subnet-id": [given]})
    else:
        found = describe("subnets", {"default-for-az": ["true"]})
        if found and (not is_public or all(subnet["MapPublicIpOnLaunch"] for subnet in found)):
            return None
        pairs = network.subnets.values() if network else ()
        own = [subnet for pair in pairs if (subnet := pair.public if is_public else pair.private)]
        if found == [] and own:
            found = describe("subnets", {"subnet-id": own})
    if found is None:
        return None
    if not found:
        name = f"subnet {given}" if given else "default subnet"
        raise Failed(Explanation(f"{region} has no {name}", SET_SUBNET))
    zones = _zones_with_instance_type(describe, variables) if len(found) > 1 else set()
    return min(found, key=lambda subnet: (subnet["AvailabilityZoneId"] not in zones, subnet["SubnetId"]))


def _zones_with_instance_type(describe: _Describe, variables: Mapping[str, str]) -> set[str]:
    """The default types are those of node.pkr.hcl."""
    default = "t4g.small" if variables.get("architecture") == "arm64" else "t3.small"
    wanted = {"instance-type": [variables.get("instance_type") or default]}
    offerings = describe("instance_type_offerings", wanted, LocationType="availability-zone-id")
    return {offering["Location"] for offering in offerings or ()}
