"""Launch templates, Auto Scaling groups and lifecycle hooks, shared by managers and workers.

Hooks are created with the group, because a hook added later misses the first instance. They are also separate
resources, because changing the initial hooks would replace the group.

Timeouts must stay in this order: the swarm initialization claim, the join, the launch hook. A group's delete
timeout must exceed the longest possible termination.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

import pulumi
from pulumi_aws import autoscaling, ec2, iam

from quorate.components.compute import user_data as documents
from quorate.components.iam.roles import Identity
from quorate.components.naming import Naming, named_child
from quorate.components.vpc.network import DEPARTURE_SECONDS
from quorate.components.vpc.network_ids import NetworkIds
from quorate.components.vpc.security_groups import Firewall
from quorate.contract.cluster_names import LAUNCH_HOOK, TERMINATION_HOOK
from quorate.contract.hook_times import LAUNCH_SECONDS, TERMINATION_SECONDS
from quorate.contract.user_data import write_user_data
from quorate.contract.zone_types import ZoneId
from quorate.settings import Settings
from quorate.settings.changes.disks import template_disk, template_suffix
from quorate.settings.changes.stack import DeployedStack
from quorate.settings.preflight.check_images import ROOT_DEVICE
from quorate.settings.schema.cluster import Egress
from quorate.settings.schema.disks import Disk
from quorate.settings.validation.region import Region

WARMUP_SECONDS = 60
TAGGED = ("instance", "volume", "network-interface")
RETAIN = autoscaling.GroupInstanceLifecyclePolicyArgs(
    retention_triggers=autoscaling.GroupInstanceLifecyclePolicyRetentionTriggersArgs(
        terminate_hook_abandon="retain"
    )
)


@dataclass(frozen=True)
class GroupDependencies:
    """The settings and resources that node groups depend on."""

    settings: Settings
    region: Region
    naming: Naming
    network: NetworkIds
    firewall: Firewall
    identity: Identity
    prerequisites: Sequence[pulumi.Resource]
    """Every group depends on these, so nodes can reach AWS until they terminate."""
    deployed: DeployedStack = field(default_factory=lambda: DeployedStack(""))

    def user_data(self, group: str, role: str, **assignment: str) -> pulumi.Output[str]:
        """Return a group's user data. `assignment` is either `slot` or `pool`."""

        def written(token_key: str | None) -> str:
            settings = self.settings
            region = self.region.name
            data = documents.user_data(
                self.naming, settings, region, group, role=role, token_key=token_key, **assignment
            )
            return write_user_data(data)

        if role == "worker":
            return pulumi.Output.from_input(written(None))
        return self.identity.token_key.arn.apply(written)


def launch_template(
    parent: pulumi.Resource,
    logical: str,
    dependencies: GroupDependencies,
    *,
    group: str,
    role: str,
    profile: iam.InstanceProfile,
    tags: Mapping[str, pulumi.Input[str]],
    user_data: pulumi.Output[str],
    disk: Disk,
    instance_type: str | None = None,
    further_security_groups: Sequence[pulumi.Input[str]] = (),
    placement_group: ec2.PlacementGroup | None = None,
) -> ec2.LaunchTemplate:
    """Declare a launch template with IMDSv2, a hop limit of 1 and an encrypted disk."""
    firewall = dependencies.firewall
    security_groups = [firewall.nodes, *([firewall.managers] if role == "manager" else [])]
    deployed = dependencies.deployed.disks.get(group)
    disk, suffix = template_disk(disk, deployed), template_suffix(disk, deployed)
    return ec2.LaunchTemplate(
        # With a new name, the old template is deleted only after its group has switched.
        logical + suffix,
        name=group + suffix,
        description=f"Instances of {group}",
        image_id=dependencies.naming.input(dependencies.settings.image_for(role)),
        instance_type=instance_type,
        user_data=user_data,
        iam_instance_profile={"arn": profile.arn},
        metadata_options={
            "http_endpoint": "enabled",
            "http_tokens": "required",
            "http_put_response_hop_limit": 1,
            "instance_metadata_tags": "disabled",
        },
        block_device_mappings=[
            {
                "device_name": ROOT_DEVICE,
                "ebs": {
                    "encrypted": "true",
                    "kms_key_id": dependencies.identity.volume_key.arn,
                    "volume_type": disk.type,
                    "volume_size": disk.gib,
                    "iops": disk.iops,
                    "throughput": disk.throughput,
                    "delete_on_termination": "true",
                },
            }
        ],
        network_interfaces=[
            {
                "device_index": 0,
                "associate_public_ip_address": str(dependencies.settings.egress is Egress.PUBLIC).lower(),
                "delete_on_termination": "true",
                "security_groups": [*(item.id for item in security_groups), *further_security_groups],
            }
        ],
        placement={"group_name": placement_group.name} if placement_group else None,
        tag_specifications=[{"resource_type": kind, "tags": dict(tags)} for kind in TAGGED],
        update_default_version=True,
        tags=dict(tags),
        opts=named_child(parent),
    )


def mixed_instances(
    template: ec2.LaunchTemplate, types: Sequence[str], *, spot: bool = False
) -> autoscaling.GroupMixedInstancesPolicyArgs:
    """Return a mixed instances policy. On-Demand follows the order of `types`; Spot uses any of them."""
    return autoscaling.GroupMixedInstancesPolicyArgs(
        instances_distribution=autoscaling.GroupMixedInstancesPolicyInstancesDistributionArgs(
            on_demand_base_capacity=0,
            on_demand_percentage_above_base_capacity=0 if spot else 100,
            on_demand_allocation_strategy="prioritized",
            spot_allocation_strategy="price-capacity-optimized",
        ),
        launch_template=autoscaling.GroupMixedInstancesPolicyLaunchTemplateArgs(
            launch_template_specification=(
                autoscaling.GroupMixedInstancesPolicyLaunchTemplateLaunchTemplateSpecificationArgs(
                    launch_template_id=template.id, version=template.latest_version.apply(str)
                )
            ),
            overrides=[
                autoscaling.GroupMixedInstancesPolicyLaunchTemplateOverrideArgs(instance_type=name)
                for name in types
            ],
        ),
    )


@dataclass(frozen=True)
class Size:
    """A group's minimum, maximum and initial size."""

    min: int
    max: int
    desired: int


def node_group(
    parent: pulumi.Resource,
    logical: str,
    dependencies: GroupDependencies,
    *,
    group: str,
    size: Size,
    zones: Sequence[ZoneId],
    tags: Mapping[str, pulumi.Input[str]],
    launch_template: autoscaling.GroupLaunchTemplateArgs | None = None,
    mixed_instances_policy: autoscaling.GroupMixedInstancesPolicyArgs | None = None,
    capacity_rebalance: bool | None = None,
    retain: bool = False,
    warm: int = 0,
    ignored: Sequence[str] = (),
    suspended: Sequence[str] = (),
) -> autoscaling.Group:
    """Declare a group in the private subnets of `zones`, with its lifecycle hooks.

    With `retain`, an instance whose termination hook is not completed is kept, outside the desired capacity.
    `warm` is the warm pool size. Pulumi sets `ignored` properties only at creation. `suspended` lists the
    Auto Scaling processes to suspend.
    """
    hooks = _hooks(retain=retain)
    settings = dependencies.settings
    # AWS deregisters an instance from its target groups before the termination hook starts.
    departure_seconds = DEPARTURE_SECONDS + (settings.deregistration_delay if settings.ingress else 0)
    made = autoscaling.Group(
        logical,
        name=group,
        min_size=size.min,
        max_size=size.max,
        desired_capacity=size.desired,
        vpc_zone_identifiers=[dependencies.network.private[zone] for zone in zones],
        launch_template=launch_template,
        mixed_instances_policy=mixed_instances_policy,
        capacity_rebalance=capacity_rebalance,
        suspended_processes=list(suspended) or None,
        initial_lifecycle_hooks=[
            autoscaling.GroupInitialLifecycleHookArgs(
                name=hook.name,
                lifecycle_transition=hook.transition,
                heartbeat_timeout=hook.seconds,
                default_result=hook.default_result,
            )
            for hook in hooks
        ],
        instance_lifecycle_policy=RETAIN if retain else None,
        warm_pool=_warm_pool(warm) if warm else None,
        # Warm pool instances have no tasks to drain. The provider reads this flag in the update that removes
        # the warm pool, so worker pools always set it.
        force_delete_warm_pool=None if retain else True,
        # With ELB health checks, one failing service would cause every node to be replaced.
        health_check_type="EC2",
        health_check_grace_period=WARMUP_SECONDS,
        default_instance_warmup=WARMUP_SECONDS,
        # Do not wait for instances. The steward verifies that they join.
        wait_for_capacity_timeout="0",
        force_delete=False,
        termination_policies=["OldestLaunchTemplate", "Default"],
        tags=[
            autoscaling.GroupTagArgs(key=key, value=value, propagate_at_launch=True)
            for key, value in tags.items()
        ],
        opts=pulumi.ResourceOptions(
            parent=parent,
            depends_on=list(dependencies.prerequisites),
            delete_before_replace=True,
            # Changing the initial hooks would replace the group and its instances.
            ignore_changes=["initialLifecycleHooks", *ignored],
            custom_timeouts=pulumi.CustomTimeouts(delete=f"{departure_seconds}s"),
        ),
    )
    for hook in hooks:
        autoscaling.LifecycleHook(
            f"{logical}-{hook.part}",
            name=hook.name,
            autoscaling_group_name=made.name,
            lifecycle_transition=hook.transition,
            heartbeat_timeout=hook.seconds,
            default_result=hook.default_result,
            # Deleting a hook terminates the instances waiting on it. AWS deletes it with the group.
            opts=pulumi.ResourceOptions(parent=parent, retain_on_delete=True, delete_before_replace=True),
        )
    return made


def _warm_pool(size: int) -> autoscaling.GroupWarmPoolArgs:
    """Return a fixed-size warm pool. Equal limits make it independent of the group's size."""
    return autoscaling.GroupWarmPoolArgs(
        pool_state="Stopped", min_size=size, max_group_prepared_capacity=size
    )


@dataclass(frozen=True)
class _Hook:
    """A lifecycle hook. `part` is its Pulumi name suffix, and `default_result` applies on timeout."""

    part: str
    name: str
    transition: str
    seconds: int
    default_result: str


def _hooks(*, retain: bool) -> tuple[_Hook, _Hook]:
    """Return both lifecycle hooks. On timeout, a launch is abandoned and a termination continues.

    With `retain`, the termination is abandoned instead, which keeps the instance.
    """
    return (
        _Hook("launch", LAUNCH_HOOK, "autoscaling:EC2_INSTANCE_LAUNCHING", LAUNCH_SECONDS, "ABANDON"),
        _Hook(
            "termination",
            TERMINATION_HOOK,
            "autoscaling:EC2_INSTANCE_TERMINATING",
            TERMINATION_SECONDS,
            "ABANDON" if retain else "CONTINUE",
        ),
    )
