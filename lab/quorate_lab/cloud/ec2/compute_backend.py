"""Extend moto's EC2 backend with AWS's address allocation, dependencies and validation."""

from __future__ import annotations

from ipaddress import IPv4Address, IPv4Network
from typing import Any, ClassVar

import moto.ec2.utils as moto_utils
from moto.ec2.exceptions import EC2ClientError
from moto.ec2.models import EC2Backend
from moto.ec2.models.amis import Ami
from moto.ec2.models.elastic_network_interfaces import NetworkInterface
from moto.ec2.models.instances import Reservation
from moto.ec2.models.launch_templates import LaunchTemplate
from moto.ec2.models.nat_gateways import NatGateway
from moto.ec2.models.subnets import Subnet
from moto.ec2.models.vpcs import VPC, VPCEndPoint

from quorate.contract.zone_types import ZoneId, ZoneName
from quorate_lab.cloud.ec2 import dependencies, machine_images
from quorate_lab.cloud.ec2.ebs import Ebs
from quorate_lab.cloud.ec2.placement_groups import PlacementGroups
from quorate_lab.cloud.ec2.spot_requests import SpotRequest

CONSTRAINED_ZONE = "apne1-az3"


class ComputeBackend(EC2Backend):
    """moto's EC2 backend for one region, extended with AWS's address allocation and validation."""

    closed_zones: ClassVar[set[ZoneId]] = set()
    """The IDs of the zones in which instance launches fail."""
    unlisted_seconds: ClassVar[float] = 0.0
    """How long DescribeInstances omits a new instance."""

    def __init__(self, region_name: str, account_id: str) -> None:
        super().__init__(region_name, account_id)
        self.spot_requests: dict[str, SpotRequest] = {}
        """Spot requests by instance ID."""
        self.placement_groups = PlacementGroups(self)
        self.ebs = Ebs(self)

    @property
    def _url_module(self) -> Any:
        from quorate_lab.cloud.ec2.compute_api import ComputeUrls

        return ComputeUrls

    def create_subnet(  # noqa: PLR0917 (moto's signature)
        self,
        vpc_id: str,
        cidr_block: str,
        ipv6_cidr_block: str | None = None,
        availability_zone: str | None = None,
        availability_zone_id: str | None = None,
        ipv6_native: bool = False,
        tags: dict[str, dict[str, str]] | None = None,
    ) -> Subnet:
        if availability_zone is None and availability_zone_id is not None:
            region_zones = self.zones.get(self.region_name, [])
            zones = {ZoneId(zone.zone_id): ZoneName(zone.name) for zone in region_zones}
            zone_id = ZoneId(availability_zone_id)
            if zone_id not in zones:
                raise EC2ClientError(
                    "InvalidParameterValue",
                    f"Value ({zone_id}) for parameter availabilityZoneId is invalid. "
                    f"Subnets can currently only be created in the following availability zones: "
                    f"{', '.join(sorted(zones))}.",
                )
            availability_zone = zones[zone_id]
        subnet = super().create_subnet(
            vpc_id, cidr_block, ipv6_cidr_block, availability_zone, None, ipv6_native, tags
        )
        if not self.get_vpc(vpc_id).is_default:
            subnet.default_for_az = False
            subnet.map_public_ip_on_launch = False
        return subnet

    def create_network_interface(
        self, subnet: Any, private_ip_address: Any, *args: Any, **kwargs: Any
    ) -> NetworkInterface:
        owner = self.get_subnet(subnet) if isinstance(subnet, str) else subnet
        if isinstance(private_ip_address, list):  # moto's EFS passes a mount target's address as a list.
            (private_ip_address,) = private_ip_address
        inside = private_ip_address and IPv4Address(private_ip_address) in IPv4Network(str(owner.cidr_block))
        no_instance: Any = None
        address = private_ip_address if inside else owner.get_available_subnet_ip(no_instance)
        return super().create_network_interface(owner, address, *args, **kwargs)

    def delete_network_interface(self, eni_id: str) -> None:
        eni = self.enis.get(eni_id)
        super().delete_network_interface(eni_id)
        if eni is not None:
            _release_addresses(eni)

    def run_instances(self, image_id: str, count: int, *args: Any, **kwargs: Any) -> Reservation:
        subnet_id = kwargs.get("subnet_id")
        placement_group = kwargs.pop("placement_group", "")
        if subnet_id:
            subnet = self.get_subnet(subnet_id)
            if subnet.availability_zone_id in self.closed_zones:
                raise EC2ClientError(
                    "InsufficientInstanceCapacity",
                    "We currently do not have sufficient capacity in the Availability Zone you requested "
                    f"({subnet.availability_zone}).",
                )
            self._require_groups_of_vpc(kwargs.get("security_group_ids") or [], subnet)
            if placement_group:
                self.placement_groups.require_room(placement_group, subnet.availability_zone, count)
        existing = set(self.reservations)
        try:
            reservation = super().run_instances(image_id, count, *args, **kwargs)
        except EC2ClientError:
            # moto creates an instance before it validates the volumes.
            for failed in self.reservations.keys() - existing:
                for instance in self.reservations[failed].instances:
                    instance.terminate()
                    self.tags.pop(instance.id, None)
                del self.reservations[failed]
            raise
        for instance in reservation.instances:
            instance.placement.group_name = placement_group
            if instance.lifecycle == "spot":
                self.spot_requests[instance.id] = SpotRequest(instance)
        return reservation

    def _require_groups_of_vpc(self, group_ids: list[str], subnet: Subnet) -> None:
        for group in map(self.get_security_group_from_id, group_ids):
            if group is not None and group.vpc_id != subnet.vpc_id:
                raise EC2ClientError(
                    "InvalidParameter",
                    f"Security group {group.id} and subnet {subnet.id} belong to different networks.",
                )

    def end_interrupted(self, now: float) -> list[float]:
        """Terminate Spot Instances whose notice has expired. Return the termination times of the others."""
        due = []
        for request in self.spot_requests.values():
            if request.interruption is None or request.instance.state == "terminated":
                continue
            if request.interruption.at <= now:
                request.instance.terminate()
            else:
                due.append(request.interruption.at)
        return due

    def associate_iam_instance_profile(self, *args: Any, **kwargs: Any) -> Any:
        association = super().associate_iam_instance_profile(*args, **kwargs)
        profile = association.iam_instance_profile
        association.instance.iam_instance_profile = {"Arn": profile.arn, "Id": profile.id}
        return association

    def delete_subnet(self, subnet_id: str) -> Subnet:
        self.get_subnet(subnet_id)
        dependencies.refuse_subnet(self, subnet_id)
        for table in self.route_tables.values():
            # EC2 removes them with the subnet.
            for association in [
                key for key, associated in table._associations.items() if associated == subnet_id
            ]:
                self.disassociate_route_table(association)
        return super().delete_subnet(subnet_id)

    def create_flow_logs(self, *args: Any, **given: Any) -> Any:
        """Create flow logs. EC2 also accepts a log group's ARN, whereas moto needs its name."""
        if given.get("log_destination_type") == "cloud-watch-logs" and not given.get("log_group_name"):
            given["log_group_name"] = str(given.get("log_destination")).partition(":log-group:")[2] or None
        return super().create_flow_logs(*args, **given)

    def delete_vpc(self, vpc_id: str) -> VPC:
        self.get_vpc(vpc_id)
        dependencies.refuse_vpc(self, vpc_id)
        return super().delete_vpc(vpc_id)

    def delete_security_group(self, name: str | None = None, group_id: str | None = None) -> None:
        if group_id:
            dependencies.refuse_security_group(self, group_id)
        super().delete_security_group(name, group_id)

    def detach_internet_gateway(self, internet_gateway_id: str, vpc_id: str) -> None:
        dependencies.refuse_detach(self, vpc_id)
        super().detach_internet_gateway(internet_gateway_id, vpc_id)

    def release_address(self, address: str | None = None, allocation_id: str | None = None) -> None:
        if allocation_id:
            dependencies.refuse_release(self, allocation_id)
        super().release_address(address, allocation_id)

    def create_image(self, instance_id: str, *args: Any, **kwargs: Any) -> Ami:
        """Keep the root device's name and tag the snapshot, as EC2 does."""
        requested = kwargs.get("tag_specifications", ())
        if for_snapshot := [entry for entry in requested if entry["ResourceType"] == "snapshot"]:
            kwargs["tag_specifications"] = [entry for entry in requested if entry not in for_snapshot]
        image = super().create_image(instance_id, *args, **kwargs)
        for entry in for_snapshot:
            image.ebs_snapshot.add_tags({tag["Key"]: tag["Value"] for tag in entry["Tags"]})
        if source := self.amis.get(self.get_instance(instance_id).image_id):
            image.root_device_name = source.root_device_name
        return image

    def describe_images(self, *args: Any, **kwargs: Any) -> list[Ami]:
        machine_images.add_public_images(self)
        return super().describe_images(*args, **kwargs)

    def create_nat_gateway(self, subnet_id: str, *args: Any, **kwargs: Any) -> NatGateway:
        """Create a NAT gateway, unless its zone does not support them.

        Source: VPC User Guide, "Troubleshoot NAT gateways", "Availability Zone is unsupported".
        """
        if self.get_subnet(subnet_id).availability_zone_id == CONSTRAINED_ZONE:
            raise EC2ClientError(
                "NotAvailableInZone", "Nat Gateway is not available in this availability zone"
            )
        return super().create_nat_gateway(subnet_id, *args, **kwargs)

    def delete_nat_gateway(self, nat_gateway_id: str) -> NatGateway:
        if nat_gateway_id not in self.nat_gateways:
            raise EC2ClientError("NatGatewayNotFound", f"The Nat Gateway {nat_gateway_id} was not found")
        gateway = super().delete_nat_gateway(nat_gateway_id)
        for address in [a for a in self.addresses if a.eni is not None and a.eni.id == gateway._eni.id]:
            self.disassociate_address(association_id=address.association_id)
        if gateway._eni.id in self.enis:
            self.delete_network_interface(gateway._eni.id)
        return gateway

    def create_vpc_endpoint(
        self, vpc_id: str, service_name: str, endpoint_type: str | None, *args: Any, **kwargs: Any
    ) -> VPCEndPoint:
        endpoint = super().create_vpc_endpoint(
            vpc_id, service_name, endpoint_type or "Gateway", *args, **kwargs
        )
        groups = [self.get_security_group_from_id(group_id) for group_id in endpoint.security_group_ids or []]
        for eni_id in endpoint.network_interface_ids or []:
            if groups:
                self.enis[eni_id]._group_set = groups
        return endpoint

    def modify_vpc_endpoint(self, vpc_id: str, *args: Any, **changes: Any) -> None:
        """Modify a VPC endpoint. Despite its name, `vpc_id` is the endpoint's ID.

        Adds and removes routes to match a gateway endpoint's route tables, and network interfaces to match an
        interface endpoint's subnets.
        """
        (endpoint,) = self.describe_vpc_endpoints([vpc_id])
        before = set(endpoint.route_table_ids or ())
        super().modify_vpc_endpoint(vpc_id, *args, **changes)
        after = set(endpoint.route_table_ids or ())
        prefixes = str(endpoint.destination_prefix_list_id)
        for table in before - after:
            self.delete_route(table, prefixes)
        for table in after - before:
            self.create_route(table, None, gateway_id=vpc_id, destination_prefix_list_id=prefixes)
        eni_by_subnet = {
            self.enis[eni_id].subnet.id: eni_id for eni_id in endpoint.network_interface_ids or ()
        }
        for subnet_id in eni_by_subnet.keys() - set(endpoint.subnet_ids or ()):
            endpoint.network_interface_ids.remove(eni_by_subnet[subnet_id])
            _release_addresses(self.enis.pop(eni_by_subnet[subnet_id]))
        for subnet_id in set(endpoint.subnet_ids or ()) - eni_by_subnet.keys() if eni_by_subnet else ():
            eni = self.create_network_interface(subnet_id, moto_utils.random_private_ip())
            endpoint.network_interface_ids.append(eni.id)

    def delete_vpc_endpoints(self, vpce_ids: list[str] | None = None) -> None:
        interfaces = [
            self.enis[eni_id]
            for vpce_id in vpce_ids or []
            if (endpoint := self.vpc_end_points.get(vpce_id)) is not None
            for eni_id in endpoint.network_interface_ids or []
            if eni_id in self.enis
        ]
        super().delete_vpc_endpoints(vpce_ids)
        for eni in interfaces:
            _release_addresses(eni)

    def create_launch_template(
        self, name: str, description: str, template_data: dict[str, Any], tag_spec: dict[str, Any]
    ) -> LaunchTemplate:
        """Create a launch template, without the copy of its own tags that moto adds to its data."""
        specifications = template_data.pop("TagSpecifications", [])
        if kept := [spec for spec in specifications if spec.get("ResourceType") != "launch-template"]:
            template_data["TagSpecifications"] = kept
        return super().create_launch_template(name, description, template_data, tag_spec)

    def describe_launch_templates(self, *args: Any, **kwargs: Any) -> list[LaunchTemplate]:
        """List launch templates with their current tags. moto would return the tags from their creation."""
        templates: list[LaunchTemplate] = super().describe_launch_templates(*args, **kwargs)
        for template in templates:
            template.tags = template.get_tags()
        return templates

    def describe_tags(self, filters: dict[str, list[str]] | None = None) -> list[dict[str, str]]:
        """Look up tags directly by resource ID. moto's search matches patterns against every tag."""
        ids = filters.get("resource-id", []) if filters and len(filters) == 1 else []
        if not ids or any("*" in resource_id or "?" in resource_id for resource_id in ids):
            return super().describe_tags(filters)
        return [
            {
                "resource_id": resource_id,
                "key": key,
                "value": value,
                "resource_type": moto_utils.EC2_PREFIX_TO_RESOURCE.get(
                    moto_utils.get_prefix(resource_id), ""
                ),
            }
            for resource_id in ids
            for key, value in self.tags.get(resource_id, {}).items()
        ]

    def forget_instance(self, instance_id: str) -> None:
        """Remove a terminated instance, so that EC2 no longer lists it."""
        self.tags.pop(instance_id, None)
        self.spot_requests.pop(instance_id, None)
        for reservation_id, reservation in list(self.reservations.items()):
            reservation.instances = [i for i in reservation.instances if i.id != instance_id]
            if not reservation.instances:
                del self.reservations[reservation_id]


def _release_addresses(eni: NetworkInterface) -> None:
    for address in eni.private_ip_addresses:
        eni.subnet.del_subnet_ip(address["PrivateIpAddress"])
