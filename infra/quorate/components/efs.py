"""An EFS file system for shared volumes, with a mount target in each zone.

Its DNS name resolves to the client's own zone, so a zone outage does not affect mounts elsewhere. Source:
Amazon EFS User Guide, "Mounting on Amazon EC2 with a DNS name".
"""

from __future__ import annotations

from typing import Any

import pulumi
from pulumi_aws import ec2, efs, vpc

from quorate.components.naming import Naming, child, named_child
from quorate.components.vpc.network_ids import NetworkIds
from quorate.settings import Settings

NFS_PORT = 2049


class SharedFileSystem(pulumi.ComponentResource):
    """The file system, mount targets and security group rules. `exports` is the `efs` stack output."""

    exports: dict[str, Any]

    def __init__(
        self,
        name: str,
        *,
        settings: Settings,
        network: NetworkIds,
        nodes: ec2.SecurityGroup,
        naming: Naming,
        opts: pulumi.ResourceOptions | None = None,
    ) -> None:
        super().__init__("quorate:components:SharedFileSystem", name, None, opts)
        self._name, self._naming = name, naming
        self._full = f"{naming.cluster}-efs"
        files = efs.FileSystem(
            name,
            # The token makes creation idempotent after an interrupted update.
            creation_token=self._full,
            encrypted=True,
            # In the default bursting mode, a small file system is slow once its credits run out.
            throughput_mode="elastic",
            tags=naming.tags(self._full),
            opts=pulumi.ResourceOptions(parent=self, protect=settings.protect),
        )
        group = self._open_to(nodes, network)
        targets = {
            zone: efs.MountTarget(
                f"{name}-{zone}",
                file_system_id=files.id,
                subnet_id=subnet,
                security_groups=[group.id],
                # A file system can have only one mount target per zone.
                opts=named_child(self),
            )
            for zone, subnet in network.private.items()
        }
        self.exports = {
            "id": files.id,
            "dnsName": files.dns_name,
            "mountTargets": {zone: target.ip_address for zone, target in targets.items()},
            "securityGroup": group.id,
            "protected": settings.protect,
        }
        self.register_outputs({})

    def _open_to(self, nodes: ec2.SecurityGroup, network: NetworkIds) -> ec2.SecurityGroup:
        """Declare the mount targets' security group, which only accepts NFS from nodes."""
        group = ec2.SecurityGroup(
            self._name,
            name=self._full,
            description="Mount targets of the shared file system",
            vpc_id=network.vpc,
            tags=self._naming.tags(self._full),
            opts=named_child(self),
        )
        vpc.SecurityGroupIngressRule(
            f"{self._name}-in",
            security_group_id=group.id,
            referenced_security_group_id=nodes.id,
            ip_protocol="tcp",
            from_port=NFS_PORT,
            to_port=NFS_PORT,
            description="NFS, from nodes",
            tags=self._naming.tags(f"{self._full}-in"),
            opts=child(self),
        )
        vpc.SecurityGroupEgressRule(
            f"{self._name}-out",
            security_group_id=nodes.id,
            referenced_security_group_id=group.id,
            ip_protocol="tcp",
            from_port=NFS_PORT,
            to_port=NFS_PORT,
            description="NFS, to the mount targets",
            tags=self._naming.tags(f"{self._full}-out"),
            opts=child(self),
        )
        return group
