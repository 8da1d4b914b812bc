"""Workers: one Auto Scaling group for each pool, over the private subnets of its zones."""

from __future__ import annotations

import pulumi
from pulumi_aws import autoscaling

from quorate.components.compute import auto_scaling as groups
from quorate.components.compute.auto_scaling import GroupDependencies, Size
from quorate.contract.cluster_names import TAG_AUTOSCALE
from quorate.settings.schema.pools import Pool


class Workers(pulumi.ComponentResource):
    """Mixed-instance pools. Pulumi sets the desired capacity only at creation."""

    groups: dict[str, autoscaling.Group]
    """The group of each pool."""

    def __init__(
        self, name: str, dependencies: GroupDependencies, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("quorate:components:Workers", name, None, opts)
        self.groups = {pool.name: self._pool(dependencies, pool) for pool in dependencies.settings.workers}
        self.register_outputs({})

    def _pool(self, dependencies: GroupDependencies, pool: Pool) -> autoscaling.Group:
        naming = dependencies.naming
        group = naming.pool_group(pool.name)
        logical = naming.logical(f"worker-{pool.name}")
        tags = naming.tags(group, role="worker", pool=pool.name)
        template = groups.launch_template(
            self,
            logical,
            dependencies,
            group=group,
            role="worker",
            profile=dependencies.identity.pool_profiles[pool.name],
            tags=tags,
            user_data=dependencies.user_data(group, "worker", pool=pool.name),
            disk=dependencies.settings.disk_of(pool),
            further_security_groups=list(map(naming.input, pool.security_groups)),
        )
        return groups.node_group(
            self,
            logical,
            dependencies,
            group=group,
            size=Size(min=pool.min, max=pool.max, desired=pool.first_desired),
            zones=dependencies.settings.zones_of(pool),
            # Tag only the group. A new template version would mark every node as outdated.
            tags={**tags, TAG_AUTOSCALE: "true"} if pool.autoscale else tags,
            mixed_instances_policy=groups.mixed_instances(template, pool.instance_types, spot=pool.spot),
            capacity_rebalance=pool.spot,
            warm=pool.warm,
            ignored=["desiredCapacity"],
            # AZRebalance terminates instances regardless of their volumes. The steward rebalances instead.
            suspended=["AZRebalance"],
        )
