"""Declare the children of a `Cluster` in dependency order.

Pulumi's state stores the logical names and the parent, so a change to either replaces resources.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any

import pulumi
from pulumi_aws import lb

from quorate.components.backups import Backups
from quorate.components.compute.auto_scaling import GroupDependencies
from quorate.components.compute.managers import Managers
from quorate.components.compute.workers import Workers
from quorate.components.databases import Databases
from quorate.components.durable_volumes import DurableVolumes
from quorate.components.dynamodb import TableAndToken
from quorate.components.efs import SharedFileSystem
from quorate.components.github import declare_github_roles
from quorate.components.iam.arns import Arns
from quorate.components.iam.deploy_policies import deploy_statements
from quorate.components.iam.patch_policies import patch_policies
from quorate.components.iam.roles import Identity, VpcOnly
from quorate.components.iam.statements import policy_document
from quorate.components.ingress.load_balancer import IngressBalancers
from quorate.components.ingress.target_groups import declare_target_groups, planned_listeners
from quorate.components.logs import declare_log_groups
from quorate.components.lookup.new_network import listed_dependencies
from quorate.components.lookup.stack_settings import CheckedSettings
from quorate.components.monitoring import Monitoring
from quorate.components.name_claim import NameClaim
from quorate.components.naming import Naming, child
from quorate.components.site_alarms import declare_site_alarms
from quorate.components.transfer_bucket import declare_transfer_bucket
from quorate.components.vpc.endpoints import InterfaceEndpoints
from quorate.components.vpc.flow_logs import FlowLogs
from quorate.components.vpc.network import Network
from quorate.components.vpc.network_ids import NetworkIds, existing_ids
from quorate.components.vpc.security_groups import Firewall
from quorate.layout import slots
from quorate.settings import Settings
from quorate.settings.changes.stack import DeployedStack
from quorate.settings.preflight.vpc_facts import VpcFacts
from quorate.settings.schema.cluster import Egress
from quorate.settings.schema.egress import FlowLogTarget


@dataclass(frozen=True)
class Children:
    """The children that a cluster's outputs describe. A feature that is turned off has None."""

    identity: Identity
    table_and_token: TableAndToken
    network: NetworkIds
    firewall: Firewall
    files: SharedFileSystem | None
    databases: Databases | None
    backups: Backups | None
    volumes: DurableVolumes | None
    managers: Managers
    workers: Workers
    github_outputs: Mapping[str, Any] | None
    transfer_outputs: Mapping[str, Any] | None
    ingress: IngressBalancers | None
    monitoring: Monitoring | None


@dataclass(frozen=True)
class _Networking:
    """The VPC and its security groups. Nodes need `prerequisites` until they terminate."""

    ids: NetworkIds
    firewall: Firewall
    prerequisites: Sequence[pulumi.Resource]
    vpc_only: VpcOnly


def declare_children(
    parent: pulumi.Resource,
    checked: CheckedSettings,
    naming: Naming,
    claim: NameClaim,
    opts: pulumi.ResourceOptions | None,
    *,
    with_provider: bool,
) -> Children:
    """Declare every resource of a cluster.

    `opts` are the cluster's own options. `with_provider` also declares GitHub's OIDC provider.
    """
    settings = checked.settings.in_order_of_zone_ids()
    region = checked.region
    deployed = checked.deployed
    arns = Arns(naming, region)
    manager_slots = slots(settings.zones, settings.spread)

    identity = Identity(
        naming.logical("identity"), settings=settings, region=region, naming=naming, opts=child(parent)
    )
    claim.add(identity.manager_role)
    table_and_token = TableAndToken(
        naming.logical("rendezvous"), settings=settings, naming=naming, opts=child(parent)
    )
    claim.add(table_and_token.table)

    if checked.vpc is None:
        network = _new_network(parent, settings, arns)
    else:
        network = _existing_network(parent, settings, naming, checked.vpc, opts)

    files = _file_system(parent, settings, naming, network, deployed)
    databases = _databases(parent, settings, naming, network, deployed)
    identity.declare_keys_and_roles(network.vpc_only if settings.egress is Egress.ENDPOINTS else None)
    backups = _backups(parent, settings, arns, identity)
    volumes = _durable_volumes(parent, settings, arns, identity)

    target_groups = declare_target_groups(parent, settings, network.ids, naming)
    table_and_token.declare_items_and_token(
        region=region,
        slots=manager_slots,
        token_key=identity.token_key,
        backup=backups.config if backups else None,
        volumes=volumes.config if volumes else None,
        roles=identity.planned_roles,
        file_system=files.exports["dnsName"] if files else None,
        is_reattached=deployed.kept_files is not None,
        databases=databases.document if databases else None,
        listeners=planned_listeners(target_groups, settings, network.ids, naming),
    )

    prerequisites = [
        *network.prerequisites,
        # Terminate nodes first: an unreachable NFS server blocks shutdown, and a final snapshot must follow
        # the last write.
        *filter(None, (files, databases)),
        network.firewall,
        identity,
        table_and_token,
        *declare_log_groups(parent, settings, naming),
    ]
    dependencies = GroupDependencies(
        settings, region, naming, network.ids, network.firewall, identity, prerequisites, deployed
    )
    managers = Managers(naming.logical("managers"), dependencies, manager_slots, child(parent))
    workers = Workers(naming.logical("workers"), dependencies, child(parent))

    github_outputs = _github_roles(parent, settings, arns, backups, with_provider=with_provider)
    transfer_outputs = declare_transfer_bucket(parent, arns) if settings.data_transfers else None
    ingress = _ingress(parent, dependencies, target_groups, managers, workers)
    monitoring = _monitoring(parent, settings, arns, managers, workers, ingress=ingress, databases=databases)

    return Children(
        identity=identity,
        table_and_token=table_and_token,
        network=network.ids,
        firewall=network.firewall,
        files=files,
        databases=databases,
        backups=backups,
        volumes=volumes,
        managers=managers,
        workers=workers,
        github_outputs=github_outputs,
        transfer_outputs=transfer_outputs,
        ingress=ingress,
        monitoring=monitoring,
    )


def _new_network(parent: pulumi.Resource, settings: Settings, arns: Arns) -> _Networking:
    naming = arns.naming
    network = Network(
        naming.logical("network"), settings=settings, region=arns.region, naming=naming, opts=child(parent)
    )
    prerequisites: list[pulumi.Resource] = [network]
    firewall = _firewall(parent, settings, naming, network.ids)
    if firewall.endpoints is not None:
        endpoints = InterfaceEndpoints(
            naming.logical("endpoints"),
            settings=settings,
            network=network,
            security_group=firewall.endpoints,
            region=arns.region,
            naming=naming,
            opts=child(parent),
        )
        prerequisites.append(endpoints)
    vpc_only = VpcOnly(pulumi.Output.from_input(network.ids.vpc), tuple(prerequisites))
    if settings.flow_logs is not FlowLogTarget.NONE:
        flow_logs = FlowLogs(
            naming.logical("flow-logs"), settings=settings, vpc=network.vpc.id, arns=arns, opts=child(parent)
        )
        prerequisites.append(flow_logs)
    return _Networking(network.ids, firewall, prerequisites, vpc_only)


def _existing_network(
    parent: pulumi.Resource,
    settings: Settings,
    naming: Naming,
    vpc: VpcFacts,
    opts: pulumi.ResourceOptions | None,
) -> _Networking:
    ids = existing_ids(settings, vpc, naming.input)
    # A removed zone needs its routes until its nodes are gone. Pulumi orders deletions only by direct
    # dependencies, so those of the component are not enough.
    prerequisites = tuple(listed_dependencies(opts and opts.depends_on))
    firewall = _firewall(parent, settings, naming, ids)
    return _Networking(
        ids, firewall, prerequisites, VpcOnly(pulumi.Output.from_input(ids.vpc), prerequisites)
    )


def _firewall(parent: pulumi.Resource, settings: Settings, naming: Naming, ids: NetworkIds) -> Firewall:
    return Firewall(
        naming.logical("firewall"), settings=settings, network=ids, naming=naming, opts=child(parent)
    )


def _file_system(
    parent: pulumi.Resource, settings: Settings, naming: Naming, network: _Networking, deployed: DeployedStack
) -> SharedFileSystem | None:
    if not settings.efs:
        return None
    return SharedFileSystem(
        naming.logical("efs"),
        settings=settings,
        network=network.ids,
        nodes=network.firewall.nodes,
        naming=naming,
        kept=deployed.kept_files,
        opts=child(parent),
    )


def _databases(
    parent: pulumi.Resource, settings: Settings, naming: Naming, network: _Networking, deployed: DeployedStack
) -> Databases | None:
    if not settings.databases:
        return None
    return Databases(
        naming.logical("databases"),
        settings=settings,
        origins=deployed.databases.origins,
        deployed=deployed.databases,
        network=network.ids,
        nodes=network.firewall.nodes,
        naming=naming,
        opts=child(parent),
    )


def _backups(parent: pulumi.Resource, settings: Settings, arns: Arns, identity: Identity) -> Backups | None:
    if not settings.backup:
        return None
    return Backups(
        arns.naming.logical("backups"),
        keys=settings.backup,
        settings=settings,
        arns=arns,
        manager_role=identity.manager_profile.role,
        opts=child(parent),
    )


def _durable_volumes(
    parent: pulumi.Resource, settings: Settings, arns: Arns, identity: Identity
) -> DurableVolumes | None:
    if not settings.durable_volumes:
        return None
    return DurableVolumes(
        arns.naming.logical("durable-volumes"),
        keys=settings.durable_volumes,
        settings=settings,
        arns=arns,
        manager_role=identity.manager_profile.role,
        opts=child(parent),
    )


def _github_roles(
    parent: pulumi.Resource, settings: Settings, arns: Arns, backups: Backups | None, *, with_provider: bool
) -> Mapping[str, Any] | None:
    if settings.github is None:
        return None
    documents: dict[str, pulumi.Input[str]] = {"deploy": policy_document(deploy_statements(arns, settings))}
    if settings.github.patch_workflow:
        patch = partial(patch_policies, arns, settings)
        documents["patch"] = (
            backups.bucket.apply(patch).apply(policy_document) if backups else policy_document(patch(None))
        )
    return declare_github_roles(parent, settings, arns, documents, with_provider=with_provider)


def _ingress(
    parent: pulumi.Resource,
    dependencies: GroupDependencies,
    target_groups: Mapping[str, lb.TargetGroup],
    managers: Managers,
    workers: Workers,
) -> IngressBalancers | None:
    if not dependencies.settings.ingress:
        return None
    naming = dependencies.naming
    groups = {naming.slot_group(slot): group for slot, group in managers.groups.items()}
    groups |= {naming.pool_group(pool): group for pool, group in workers.groups.items()}
    return IngressBalancers(
        naming.logical("ingress"),
        dependencies,
        target_groups=target_groups,
        groups=groups,
        opts=child(parent),
    )


def _monitoring(
    parent: pulumi.Resource,
    settings: Settings,
    arns: Arns,
    managers: Managers,
    workers: Workers,
    *,
    ingress: IngressBalancers | None,
    databases: Databases | None,
) -> Monitoring | None:
    if not settings.monitoring:
        return None
    monitoring = Monitoring(
        arns.naming.logical("monitoring"),
        settings=settings,
        arns=arns,
        groups=[*managers.groups.values(), *workers.groups.values()],
        opts=child(parent),
    )
    topic = monitoring.exports["topic"]
    ingress_outputs = ingress.exports if ingress else {}
    declare_site_alarms(parent, settings, arns, topic, ingress_outputs, after=[managers, workers])
    if databases is not None:
        databases.declare_alarms(parent, topic)
    return monitoring
