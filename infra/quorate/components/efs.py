"""An EFS file system for shared volumes, with a mount target in each zone.

Its DNS name resolves to the client's own zone, so a zone outage does not affect mounts elsewhere. Source:
Amazon EFS User Guide, "Mounting on Amazon EC2 with a DNS name".
"""

from __future__ import annotations

from typing import Any

import pulumi
from pulumi_aws import ec2, efs

from quorate.components.naming import Naming, child, named_child
from quorate.components.vpc.network_ids import NetworkIds
from quorate.components.vpc.node_access import ServicePort, open_to_nodes
from quorate.contract.durable_volumes import TAG_DATA_OF
from quorate.contract.file_system import TAG_FIRST_GROUP, creation_token
from quorate.settings import Settings
from quorate.settings.changes.stack import KeptFileSystem

NFS_PORT = 2049
_PORT = ServicePort("efs", NFS_PORT, "NFS", "the mount targets", "Mount targets of the shared file system")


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
        kept: KeptFileSystem | None = None,
    ) -> None:
        super().__init__("quorate:components:SharedFileSystem", name, None, opts)
        group = open_to_nodes(self, name, _PORT, nodes=nodes, network=network, naming=naming)
        files = kept or self._create(name, settings, naming, group)
        if settings.efs_backups:
            efs.BackupPolicy(
                name, file_system_id=files.id, backup_policy={"status": "ENABLED"}, opts=child(self)
            )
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
            "id": pulumi.Output.from_input(files.id),
            "dnsName": pulumi.Output.from_input(files.dns_name),
            "mountTargets": {zone: target.ip_address for zone, target in targets.items()},
            "securityGroup": group.id,
            "protected": settings.protect,
        }
        if kept:
            self.exports["reattached"] = True
        self.register_outputs({})

    def _create(
        self, name: str, settings: Settings, naming: Naming, group: ec2.SecurityGroup
    ) -> efs.FileSystem:
        token = creation_token(naming.cluster)
        marks: dict[str, pulumi.Input[str]] = {}
        if settings.efs_retain:
            marks = {TAG_DATA_OF: naming.cluster, TAG_FIRST_GROUP: group.id}
        return efs.FileSystem(
            name,
            # The token makes creation idempotent after an interrupted update.
            creation_token=token,
            encrypted=True,
            # In the default bursting mode, a small file system is slow once its credits run out.
            throughput_mode="elastic",
            tags={**naming.tags(token), **marks},
            opts=pulumi.ResourceOptions(
                parent=self,
                protect=settings.protect and not settings.efs_retain,
                retain_on_delete=settings.efs_retain,
            ),
        )
