"""Load and check a cluster's settings before it declares any resource."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from weakref import WeakKeyDictionary

import pulumi
import pulumi_aws as aws

from quorate.components.lookup.agent_versions import guard_agent_versions
from quorate.components.lookup.cost_notice import priced_if_refused
from quorate.components.lookup.databases import guard_databases
from quorate.components.lookup.deployed_stack import read_deployed_stack, read_kept_file_system
from quorate.components.lookup.disks import read_disks
from quorate.components.lookup.group_subnets import with_group_subnets
from quorate.components.lookup.hosted_zones import resolve_hosted_zones
from quorate.components.lookup.ignored_keys import differing_keys, mark_read, stack_config
from quorate.components.lookup.inputs import InputResolver
from quorate.components.lookup.instance_sizes import read_instance_sizes
from quorate.components.lookup.invokes import (
    aws_provider,
    invoke_aws,
    invoke_options,
    is_absent,
    using_provider,
    wait_for_responses,
)
from quorate.components.lookup.new_network import unknown_id_problems
from quorate.components.lookup.node_user_data import read_launched_nodes, read_template_user_data
from quorate.components.lookup.patch_role import guard_patch_role
from quorate.components.lookup.pools import read_pools
from quorate.components.lookup.preflight import run_preflight
from quorate.components.lookup.records import SAFE_DEFAULTS, StackRecords, stack_records
from quorate.components.lookup.required_facts import require_facts
from quorate.components.lookup.stack_file import check_stack_file
from quorate.components.lookup.stored_data import read_stored_data
from quorate.components.lookup.taken_name import warn_of_taken_name
from quorate.contract.cluster_names import ClusterNames
from quorate.contract.zone_types import ZoneId, ZoneName
from quorate.errors import UsageError
from quorate.settings import Settings
from quorate.settings.changes.deletions import deletion_warnings, unintended_deletions
from quorate.settings.changes.ingress import check_ingress_changes
from quorate.settings.changes.logs import plan_log_changes
from quorate.settings.changes.new_defaults import default_notices
from quorate.settings.changes.pools import DeployedPool, check_pool_changes, check_warm_pools
from quorate.settings.changes.stack import DeployedStack, check_changes, check_names, slot_removal_warnings
from quorate.settings.changes.volume_zones import check_volume_zones
from quorate.settings.defaults import with_defaults, without_defaults
from quorate.settings.parsing import KEYS, NAMESPACE, config_namespace, parse, parse_arguments
from quorate.settings.preflight.check_ingress_network import ingress_network_warnings
from quorate.settings.preflight.vpc_facts import VpcFacts
from quorate.settings.problems import SettingsRefused, argument_namespace
from quorate.settings.validation.durable_volumes import (
    check_no_volumes_remain,
    check_volume_key,
    durable_volume_problems,
)
from quorate.settings.validation.github import check_own_images
from quorate.settings.validation.region import (
    Region,
    check_alarm_topic,
    check_image_keys,
    check_policies,
    check_zones,
)

UNVERSIONED = re.compile(r"resolve:ssm:([^:]+)")
"""Matches an SSM image reference without a version or label."""


@dataclass(frozen=True)
class CheckedSettings:
    """Settings that passed validation and the change guard, with the facts that were read for them."""

    settings: Settings
    region: Region
    vpc: VpcFacts | None
    namespace: str
    outputs: Mapping[str, pulumi.Output[str]] = field(default_factory=dict)
    deployed: DeployedStack = field(default_factory=lambda: DeployedStack(""))
    has_defaults: bool = True
    """False while the defaults wait for an upgrade of the agents."""
    pool_sizes: Mapping[str, int] = field(default_factory=dict)
    """The desired capacity of each existing pool."""
    differing_keys: Sequence[str] = ()
    """The stack's keys that have another value than the arguments of `Cluster`."""


# What `load_settings` checked in each run and with which provider, so that `Cluster` does not repeat it.
_LOADED: WeakKeyDictionary[StackRecords, tuple[CheckedSettings, pulumi.ProviderResource | None]] = (
    WeakKeyDictionary()
)


def load_settings(opts: pulumi.ResourceOptions | None = None) -> tuple[Settings, Region, VpcFacts | None]:
    """Return the stack's settings, its region, and the existing VPC if `network` names one.

    Runs validation, the change guard and preflight, using the AWS provider of `opts`. Raises `QuorateError`.
    """
    project = pulumi.get_project()
    stack = pulumi.get_stack()
    config = stack_config()
    mark_read(config)
    settings = parse(config, project=project, stack=stack)
    namespace = config_namespace(config, project)
    for other in {project, NAMESPACE} - {namespace}:
        for key in KEYS:
            if f"{other}:{key}" in config:
                pulumi.log.warn(
                    f"Quorate ignores {other}:{key}; to configure the cluster, set {namespace}:{key}"
                )
    name = settings.cluster or f"{project}-{stack}"
    settings = settings.model_copy(update={"cluster": name})
    with using_provider(opts):
        region = _read_region()
        records = stack_records()
        if name not in records.previous:
            check_names(DeployedStack(records.unprefixed_cluster()), name, region.name, namespace)
        guarded = _guard(settings, region, namespace)
        check_stack_file(settings, namespace, is_new=not guarded.deployed.cluster)
        checked = _look_up(guarded, opts=opts, unchecked=(), secrets={})
    _LOADED[records] = checked, aws_provider(opts)
    return checked.settings, checked.region, checked.vpc


def check_arguments(
    name: str,
    settings: Settings | None,
    region: Region | None,
    vpc: VpcFacts | None,
    *,
    opts: pulumi.ResourceOptions | None,
    arguments: Mapping[str, object],
) -> CheckedSettings:
    """Validate the arguments of a `Cluster` and run the change guard.

    Preflight runs too, unless the caller supplies all the facts about the region and the VPC.
    """
    loaded, provider = _LOADED.get(stack_records(), (None, None))
    if (
        loaded
        and not arguments
        and provider is aws_provider(opts)
        and (name, settings, region) == (loaded.settings.cluster, loaded.settings, loaded.region)
    ):
        return loaded
    namespace = argument_namespace(name)
    if not isinstance(settings, Settings | None) or not isinstance(region, Region | None):
        raise UsageError(f"{namespace}: pass settings as keyword arguments, and the region in a provider")
    if "cluster" in arguments:
        raise UsageError(f"{namespace}: unexpected argument cluster; the first argument names the cluster")
    with using_provider(opts):
        actual = region or _read_region()
        inputs = InputResolver(actual, namespace)
        # A `Settings` object is validated again: neither its constructor nor `model_copy` applies the rules.
        given = _as_arguments(settings) if settings else {}
        resolved = inputs.resolve({**given, **arguments, "cluster": name})
        settings = parse_arguments(resolved, name)
        guarded = _guard(settings, actual, namespace, inputs.placeholders)
        differing = differing_keys(resolved, guarded.settings, guarded.deployed)
        guarded = replace(guarded, outputs=inputs.outputs, differing_keys=differing)
        if region is None or (settings.network is not None and vpc is None):
            return _look_up(guarded, opts=opts, unchecked=inputs.placeholders, secrets=inputs.secrets)
        settings = guarded.settings
        require_facts(settings, guarded.deployed, namespace, inputs.placeholders, inputs.secrets)
        autoscaled = (pool for pool in settings.workers if pool.autoscale)
        types = {instance_type for pool in autoscaled for instance_type in pool.instance_types}
        if types - region.instance_sizes.keys():
            region = replace(region, instance_sizes=read_instance_sizes(settings, namespace))
        settings = resolve_hosted_zones(settings, namespace)
        return replace(guarded, settings=settings, region=region, vpc=vpc)


def _as_arguments(settings: Settings) -> dict[str, object]:
    """Omitted keys must stay omitted, because their defaults depend on other keys and on the cluster."""
    given = settings.model_dump(exclude_unset=True, warnings=False)
    # As an argument, None would mean that the key is omitted, and so lose these opt-outs.
    return given | {
        key: False for key in ("backup", "durable_volumes", "logs") if key in given and given[key] is None
    }


def _guard(
    settings: Settings, region: Region, namespace: str, unknown: Sequence[str] = ()
) -> CheckedSettings:
    """Check the settings against the region and the deployed cluster, which also decides some defaults."""
    check_zones(settings, region, namespace)
    check_policies(settings, region, namespace)
    check_image_keys(settings, region, namespace)
    check_own_images(settings, namespace)
    check_alarm_topic(settings, region, namespace)
    check_volume_key(settings, region, namespace)
    warn_of_taken_name(settings.cluster)
    deployed = wait_for_responses(with_group_subnets(read_deployed_stack(settings.cluster), settings))
    check_names(deployed, settings.cluster, region.name, namespace)
    is_supported = guard_agent_versions(settings, deployed)
    guard_patch_role(settings, deployed, namespace)
    record = stack_records().previous.get(settings.cluster)
    predates_defaults = record is not None and not record.get(SAFE_DEFAULTS)
    # Unsupported agents may not know these features, and their cluster is about to be removed or repaired.
    has_defaults = is_supported or not predates_defaults
    settings = with_defaults(settings, deployed) if has_defaults else without_defaults(settings)
    SettingsRefused.raise_any(namespace, durable_volume_problems(settings))
    SettingsRefused.raise_any(namespace, unknown_id_problems(settings, deployed, unknown))
    pools = read_pools(settings, deployed, region)
    sizes = {pool.name: pool.desired for pool in pools}
    with priced_if_refused(settings, region.name, sizes):
        deployed = _guard_changes(settings, deployed, pools, namespace)
    for line in default_notices(settings, namespace) if predates_defaults else ():
        pulumi.log.warn(line)
    return CheckedSettings(
        settings, region, None, namespace, deployed=deployed, has_defaults=has_defaults, pool_sizes=sizes
    )


def _guard_changes(
    settings: Settings, deployed: DeployedStack, pools: Sequence[DeployedPool], namespace: str
) -> DeployedStack:
    """Refuse unsafe changes. Return the deployed cluster with the facts that were read for that."""
    if not settings.durable_volumes:
        check_no_volumes_remain(deployed.volumes, namespace)
    for line in check_changes(settings, deployed, namespace):
        pulumi.log.info(line)
    template = read_template_user_data(deployed)
    read_nodes = partial(read_launched_nodes, deployed)
    logs = plan_log_changes(settings, template, read_nodes, namespace, deployed.awslogs_policies)
    warm_images = {pool.name: pool.warm_image for pool in pools}
    for line in (
        *check_ingress_changes(settings, deployed.ingress, namespace),
        *check_volume_zones(settings, deployed, namespace),
        *check_pool_changes(settings, pools, namespace),
        *check_warm_pools(settings, lambda pool: warm_images.get(pool, ""), namespace),
        *logs.warnings,
        *slot_removal_warnings(settings, deployed),
        *ingress_network_warnings(settings, deployed.ingress_network, namespace),
    ):
        pulumi.log.warn(line)
    databases = guard_databases(settings, deployed.zones, namespace)
    stored = read_stored_data(settings, deployed, template)
    SettingsRefused.raise_any(namespace, unintended_deletions(settings, stored))
    for line in deletion_warnings(settings, stored):
        pulumi.log.warn(line)
    return replace(
        deployed,
        disks=read_disks(deployed),
        awslogs_policies=logs.awslogs_policies,
        databases=databases,
        kept_files=read_kept_file_system(settings.cluster) if settings.efs else None,
    )


def _look_up(
    guarded: CheckedSettings,
    *,
    opts: pulumi.ResourceOptions | None,
    unchecked: Sequence[str],
    secrets: Mapping[str, str],
) -> CheckedSettings:
    """Pin the images, run preflight, and read the instance sizes and hosted zones."""
    settings = guarded.settings
    region = guarded.region
    namespace = guarded.namespace
    deployed = guarded.deployed
    images = {
        key: _published_for(settings.cluster, getattr(settings, key)) for key in ("image", "worker_image")
    }
    settings = settings.model_copy(update=images)
    is_new = not deployed.cluster
    with priced_if_refused(settings, region.name, guarded.pool_sizes):
        vpc = run_preflight(
            settings, region, first_up=is_new, namespace=namespace, unchecked=unchecked, opts=opts
        )
        require_facts(settings, deployed, namespace, unchecked, secrets)
    region = replace(region, instance_sizes=read_instance_sizes(settings, namespace))
    return replace(guarded, settings=resolve_hosted_zones(settings, namespace), region=region, vpc=vpc)


def _published_for(cluster: str, image: str) -> str:
    """Pin an SSM image reference to this cluster's label, which `quorate image publish` moves.

    Otherwise, new instances would use the latest image, even one published for another cluster. If the label
    does not exist yet, the current version is pinned.
    """
    unversioned = UNVERSIONED.fullmatch(image)
    if unversioned is None:
        return image
    parameter = unversioned[1]
    label = ClusterNames(cluster).image_label
    if _read_parameter(f"{parameter}:{label}") is not None:
        return f"{image}:{label}"
    found = _read_parameter(parameter)
    if found is None:
        # Preflight reports the missing parameter with its other findings.
        return image
    pulumi.log.warn(
        f"{parameter} has no label {label}: new nodes use {found.value} (version {found.version}) until you "
        f"run `quorate image publish --cluster {cluster}` and then `pulumi up`"
    )
    return f"{image}:{found.version}"


def _read_parameter(name: str) -> aws.ssm.GetParameterResult | None:
    def read() -> aws.ssm.GetParameterResult | None:
        try:
            return aws.ssm.get_parameter(name=name, opts=invoke_options())
        except Exception as error:  # as in invoke_aws
            if not is_absent(error):
                raise
            return None

    return invoke_aws(f"the parameter {name}", read)


def _read_region() -> Region:
    opts = invoke_options()
    zones = invoke_aws("the availability zones", lambda: aws.get_availability_zones(opts=opts))
    if zones.zone_ids is None:
        reason = "the AWS provider returned no availability zones. In a unit test, use quorate.testing.Mocks"
        if pulumi.runtime.is_dry_run():
            reason += (
                ". Otherwise, the provider's configuration must be known during a preview; create the "
                "resources that it depends on in an earlier update"
            )
        raise UsageError(reason)
    return Region(
        name=zones.region,
        partition=invoke_aws("the partition", lambda: aws.get_partition(opts=opts)).partition,
        account=invoke_aws("the account ID", lambda: aws.get_caller_identity(opts=opts)).account_id,
        zones={
            ZoneId(zone_id): ZoneName(name) for zone_id, name in zip(zones.zone_ids, zones.names, strict=True)
        },
    )
