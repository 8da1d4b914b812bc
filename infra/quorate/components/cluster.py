"""The `Cluster` component, which declares all other components in dependency order."""

from __future__ import annotations

from functools import partial
from typing import Any, Unpack

import pulumi

from quorate.components.arguments import ClusterArgs
from quorate.components.backups import Backups
from quorate.components.compute.auto_scaling import GroupDependencies
from quorate.components.compute.managers import Managers
from quorate.components.compute.workers import Workers
from quorate.components.cost import state_cost
from quorate.components.databases import Databases
from quorate.components.durable_volumes import DurableVolumes
from quorate.components.dynamodb import TableAndToken
from quorate.components.efs import SharedFileSystem
from quorate.components.github import declare_github_roles
from quorate.components.iam import policies
from quorate.components.iam.arns import Arns
from quorate.components.iam.backup_policies import recovery_policy
from quorate.components.iam.database_policies import database_policy
from quorate.components.iam.deploy_policies import deploy_statements
from quorate.components.iam.patch_policies import patch_policies
from quorate.components.iam.roles import Identity, VpcOnly
from quorate.components.iam.statements import policy_document
from quorate.components.ingress.load_balancer import IngressBalancers
from quorate.components.ingress.target_groups import declare_target_groups, planned_listeners
from quorate.components.logs import declare_log_groups
from quorate.components.lookup.github_provider import must_declare_provider
from quorate.components.lookup.ignored_keys import refuse_unread
from quorate.components.lookup.invokes import using_provider
from quorate.components.lookup.new_network import listed_dependencies
from quorate.components.lookup.records import CROSS_ZONE, RETENTION_DAYS, SAFE_DEFAULTS, stack_records
from quorate.components.lookup.stack_settings import CheckedSettings, check_arguments
from quorate.components.lookup.stored_data import retention_days
from quorate.components.monitoring import Monitoring
from quorate.components.name_claim import NameClaim
from quorate.components.naming import Naming, child
from quorate.components.program_end import end_when_interrupted, refuse
from quorate.components.site_alarms import declare_site_alarms
from quorate.components.transfer_bucket import declare_transfer_bucket
from quorate.components.vpc.endpoints import InterfaceEndpoints
from quorate.components.vpc.flow_logs import FlowLogs
from quorate.components.vpc.network import Network
from quorate.components.vpc.network_ids import NetworkIds, existing_ids
from quorate.components.vpc.security_groups import Firewall
from quorate.errors import QuorateError
from quorate.layout import slots, tolerance
from quorate.settings import DeployedStack, Egress, Region, Settings
from quorate.settings.destroy_commands import destroy_commands
from quorate.settings.preflight.vpc_facts import VpcFacts
from quorate.settings.schema.egress import FlowLogTarget


class Cluster(pulumi.ComponentResource):
    """A Docker Swarm cluster on AWS.

    Args:
        name: The cluster name. If another stack in the account has it, the update fails before anything else
            is created.
        settings: Settings from `load_settings`, or built in Python. Keyword arguments override them.
        region: The region from `load_settings`. If omitted, it is read from the provider and preflight runs.
        existing_vpc: The VPC from `load_settings`. For compatibility, `opts` is accepted in this position.
        opts: Resource options. Lookups use the same AWS provider as the resources. With `network`,
            preflight waits for the routes and endpoints in `depends_on`.
        **args: The configuration keys in snake_case.

    Invalid arguments and unsafe changes end the program with an error.
    """

    cluster_name: pulumi.Output[str]
    region: pulumi.Output[str]
    layout: pulumi.Output[dict[str, int]]
    """The number of managers by zone ID."""
    vpc_id: pulumi.Output[str]
    private_subnet_ids: pulumi.Output[list[str]]
    public_subnet_ids: pulumi.Output[list[str]]
    node_security_group_id: pulumi.Output[str]
    manager_security_group_id: pulumi.Output[str]
    manager_role_name: pulumi.Output[str]
    pool_role_names: pulumi.Output[dict[str, str]]
    pool_group_names: pulumi.Output[dict[str, str]]
    service_role_names: pulumi.Output[dict[str, str]]
    """The IAM name of each of `service_roles`, for attaching policies."""
    service_role_arns: pulumi.Output[dict[str, str]]
    """The ARN of each of `service_roles`, for resource policies."""
    operator_policy: pulumi.Output[str]
    recovery_policy: pulumi.Output[str]
    backup_bucket: pulumi.Output[str] | None = None
    ingress_dns_name: pulumi.Output[str] | None = None
    ingress_zone_id: pulumi.Output[str] | None = None
    file_system_id: pulumi.Output[str] | None = None
    exports: dict[str, Any]
    """The values that `export_outputs` exports, by name."""

    def __init__(
        self,
        name: str,
        settings: Settings | None = None,
        region: Region | None = None,
        existing_vpc: VpcFacts | pulumi.ResourceOptions | None = None,
        opts: pulumi.ResourceOptions | None = None,
        **args: Unpack[ClusterArgs],
    ) -> None:
        if isinstance(existing_vpc, pulumi.ResourceOptions):
            existing_vpc, opts = None, existing_vpc
        end_when_interrupted()
        try:
            checked = check_arguments(name, settings, region, existing_vpc, opts=opts, arguments=args)
            # The resources of the stack file's cluster have no prefix. Pulumi's state stores these names.
            prefix = stack_records().declare(name, prefer_unprefixed=region is not None)
            naming = Naming(name, checked.settings.tags, prefix, checked.outputs)
            with using_provider(opts):
                with_provider = bool(checked.settings.github) and must_declare_provider(
                    Arns(naming, checked.region)
                )
        except QuorateError as error:
            refuse(str(error))
        claim = NameClaim()
        super().__init__("quorate:components:Cluster", name, None, claim.enforced_in(opts))
        self._declare(checked, naming, claim, opts, with_provider=with_provider)
        applied = {
            SAFE_DEFAULTS: checked.has_defaults,
            RETENTION_DAYS: retention_days(checked.settings),
            CROSS_ZONE: checked.settings.cross_zone and bool(checked.settings.ingress),
            **state_cost(name, checked),
        }
        check_keys = partial(refuse_unread, checked.differing_keys, checked.namespace)
        stack_records().export(name, self.exports | applied, check_keys)
        self.register_outputs(self.exports)

    def export_outputs(self, prefix: str = "") -> None:
        """Export the stack outputs that the manual names, such as `operatorPolicy` and `destroy`.

        Args:
            prefix: The start of each name, such as `east_`, for a program with several clusters.
        """
        for name, value in self.exports.items():
            pulumi.export(prefix + name, value)

    def _declare(
        self,
        checked: CheckedSettings,
        naming: Naming,
        claim: NameClaim,
        opts: pulumi.ResourceOptions | None,
        *,
        with_provider: bool,
    ) -> None:
        region = checked.region
        # Outputs keep the configured zone order. No resource depends on that order.
        listed = checked.settings
        settings = checked.settings.in_order_of_zone_ids()
        manager_slots = slots(settings.zones, settings.spread)
        identity = Identity(
            naming.logical("identity"), settings=settings, region=region, naming=naming, opts=child(self)
        )
        claim.add(identity.manager_role)
        table_and_token = TableAndToken(
            naming.logical("rendezvous"), settings=settings, naming=naming, opts=child(self)
        )
        claim.add(table_and_token.table)
        prerequisites: list[pulumi.Resource] = []
        if checked.vpc is None:
            network = Network(
                naming.logical("network"), settings=settings, region=region, naming=naming, opts=child(self)
            )
            ids = network.ids
            prerequisites.append(network)
        else:
            network = None
            ids = existing_ids(settings, checked.vpc, naming.input)
            # A removed zone needs its routes until its nodes are gone. Pulumi orders deletions only by direct
            # dependencies, so those of the component are not enough.
            prerequisites += listed_dependencies(opts and opts.depends_on)
        firewall = Firewall(
            naming.logical("firewall"), settings=settings, network=ids, naming=naming, opts=child(self)
        )
        if network is not None and firewall.endpoints is not None:
            endpoints = InterfaceEndpoints(
                naming.logical("endpoints"),
                settings=settings,
                network=network,
                security_group=firewall.endpoints,
                region=region,
                naming=naming,
                opts=child(self),
            )
            prerequisites.append(endpoints)
        vpc_only = VpcOnly(pulumi.Output.from_input(ids.vpc), tuple(prerequisites))
        if network is not None and settings.flow_logs is not FlowLogTarget.NONE:
            prerequisites.append(
                FlowLogs(
                    naming.logical("flow-logs"),
                    settings=settings,
                    vpc=network.vpc.id,
                    arns=Arns(naming, region),
                    opts=child(self),
                )
            )
        files, databases = self._declare_storage(settings, checked.deployed, naming, ids, firewall)
        # Terminate nodes first: an unreachable NFS server blocks shutdown, and a final snapshot must follow
        # the last write.
        prerequisites += filter(None, (files, databases))
        identity.declare_keys_and_roles(vpc_only if settings.egress is Egress.ENDPOINTS else None)
        backups = None
        if settings.backup:
            backups = Backups(
                naming.logical("backups"),
                keys=settings.backup,
                settings=settings,
                arns=Arns(naming, region),
                manager_role=identity.manager_profile.role,
                opts=child(self),
            )
        volumes = None
        if settings.durable_volumes:
            volumes = DurableVolumes(
                naming.logical("durable-volumes"),
                keys=settings.durable_volumes,
                settings=settings,
                arns=Arns(naming, region),
                manager_role=identity.manager_profile.role,
                opts=child(self),
            )
        target_groups = declare_target_groups(self, settings, ids, naming)
        table_and_token.declare_items_and_token(
            region=region,
            slots=manager_slots,
            token_key=identity.token_key,
            backup=backups.config if backups else None,
            volumes=volumes.config if volumes else None,
            roles=identity.planned_roles,
            file_system=files.exports["dnsName"] if files else None,
            is_reattached=checked.deployed.kept_files is not None,
            databases=databases.document if databases else None,
            listeners=planned_listeners(target_groups, settings, ids, naming),
        )
        prerequisites += [firewall, identity, table_and_token, *declare_log_groups(self, settings, naming)]
        dependencies = GroupDependencies(
            settings, region, naming, ids, firewall, identity, prerequisites, checked.deployed
        )
        managers = Managers(naming.logical("managers"), dependencies, manager_slots, child(self))
        workers = Workers(naming.logical("workers"), dependencies, child(self))
        self.exports = {
            "cluster": naming.cluster,
            "region": region.name,
            "zones": list(listed.zones),
            "layout": list(listed.spread),
            "tolerance": tolerance(listed.spread).to_json(),
            "groups": {
                "managers": {slot: naming.slot_group(slot) for slot in managers.groups},
                "workers": {pool: naming.pool_group(pool) for pool in workers.groups},
            },
            "groupArns": {name: group.arn for name, group in (managers.groups | workers.groups).items()},
            "roles": {
                "manager": naming.role("manager"),
                "pools": {pool: naming.pool_role(pool) for pool in identity.pool_profiles},
            },
            "subnets": {"private": dict(ids.private), "public": dict(ids.public)},
            "routeTables": dict(ids.route_tables),
            "securityGroups": {"nodes": firewall.nodes.id, "managers": firewall.managers.id},
            "table": table_and_token.table.name,
            "vpc": ids.vpc,
            "vpcCidr": ids.primary_block,
            "existingVpc": network is None,
            **({"publicNodes": True} if settings.egress is Egress.PUBLIC else {}),
            **_service_role_exports(identity),
            **({"databasePolicy": database_policy(Arns(naming, region), settings)} if databases else {}),
            **_awslogs_exports(checked.deployed.awslogs_policies),
            **_access_exports(Arns(naming, region), settings, backups),
            **_github_exports(self, Arns(naming, region), settings, backups, with_provider=with_provider),
            **(declare_transfer_bucket(self, Arns(naming, region)) if settings.data_transfers else {}),
            "destroy": destroy_commands(naming, region.name, region.account, settings, checked.namespace),
        }
        for key, storage in (("durableVolumes", volumes), ("efs", files), ("databases", databases)):
            if storage is not None:
                self.exports[key] = storage.exports
        if settings.ingress:
            groups = {naming.slot_group(slot): group for slot, group in managers.groups.items()}
            groups |= {naming.pool_group(pool): group for pool, group in workers.groups.items()}
            self.exports["ingress"] = IngressBalancers(
                naming.logical("ingress"),
                dependencies,
                target_groups=target_groups,
                groups=groups,
                opts=child(self),
            ).output
        if settings.monitoring:
            self._declare_monitoring(settings, Arns(naming, region), managers, workers, databases)
        self._set_outputs(identity, workers)

    def _declare_monitoring(
        self,
        settings: Settings,
        arns: Arns,
        managers: Managers,
        workers: Workers,
        databases: Databases | None,
    ) -> None:
        self.exports["monitoring"] = Monitoring(
            arns.naming.logical("monitoring"),
            settings=settings,
            arns=arns,
            groups=[*managers.groups.values(), *workers.groups.values()],
            opts=child(self),
        ).exports
        declare_site_alarms(self, settings, arns, self.exports, [managers, workers])
        if databases is not None:
            databases.declare_alarms(self, self.exports["monitoring"]["topic"])

    def _declare_storage(
        self, settings: Settings, deployed: DeployedStack, naming: Naming, ids: NetworkIds, firewall: Firewall
    ) -> tuple[SharedFileSystem | None, Databases | None]:
        files = None
        databases = None
        if settings.efs:
            files = SharedFileSystem(
                naming.logical("efs"),
                settings=settings,
                network=ids,
                nodes=firewall.nodes,
                naming=naming,
                kept=deployed.kept_files,
                opts=child(self),
            )
        if settings.databases:
            databases = Databases(
                naming.logical("databases"),
                settings=settings,
                origins=deployed.databases.origins,
                deployed=deployed.databases,
                network=ids,
                nodes=firewall.nodes,
                naming=naming,
                opts=child(self),
            )
        return files, databases

    def _set_outputs(self, identity: Identity, workers: Workers) -> None:
        def output(value: Any) -> pulumi.Output[Any]:
            return pulumi.Output.from_input(value)

        exports = self.exports
        self.cluster_name = output(exports["cluster"])
        self.region = output(exports["region"])
        self.layout = output(dict(zip(exports["zones"], exports["layout"], strict=True)))
        self.vpc_id = output(exports["vpc"])
        self.private_subnet_ids = output(list(exports["subnets"]["private"].values()))
        self.public_subnet_ids = output(list(exports["subnets"]["public"].values()))
        self.node_security_group_id = exports["securityGroups"]["nodes"]
        self.manager_security_group_id = exports["securityGroups"]["managers"]
        # These names come from the resources, so that anything using them waits until they exist.
        self.manager_role_name = output(identity.manager_profile.role)
        self.pool_role_names = output(
            {pool: profile.role for pool, profile in identity.pool_profiles.items()}
        )
        self.pool_group_names = output({pool: group.name for pool, group in workers.groups.items()})
        self.service_role_names = output({name: role.name for name, role in identity.service_roles.items()})
        self.service_role_arns = output(exports.get("serviceRoles", {}))
        self.operator_policy = output(exports["operatorPolicy"])
        self.recovery_policy = output(exports["recoveryPolicy"])
        self.backup_bucket = exports.get("backup", {}).get("bucket")
        if "ingress" in exports:
            balancer = next(iter(exports["ingress"]["loadBalancers"].values()))
            self.ingress_dns_name, self.ingress_zone_id = balancer["dnsName"], balancer["zoneId"]
        if "efs" in exports:
            self.file_system_id = exports["efs"]["id"]


def _service_role_exports(identity: Identity) -> dict[str, Any]:
    arns = {name: role.arn for name, role in identity.service_roles.items()}
    return {"serviceRoles": arns} if arns else {}


def _awslogs_exports(pools: tuple[str, ...] | None) -> dict[str, Any]:
    """Return the record with which the next update protects nodes that use the awslogs driver."""
    return {} if pools is None else {"awslogs": {"policies": list(pools)}}


def _github_exports(
    parent: pulumi.Resource, arns: Arns, settings: Settings, backups: Backups | None, *, with_provider: bool
) -> dict[str, Any]:
    if settings.github is None:
        return {}
    documents: dict[str, pulumi.Input[str]] = {"deploy": policy_document(deploy_statements(arns, settings))}
    if settings.github.patch_workflow:
        patch = partial(patch_policies, arns, settings)
        documents["patch"] = (
            backups.bucket.apply(patch).apply(policy_document) if backups else policy_document(patch(None))
        )
    return {"github": declare_github_roles(parent, settings, arns, documents, with_provider=with_provider)}


def _access_exports(arns: Arns, settings: Settings, backups: Backups | None) -> dict[str, Any]:
    """Return the policies for people, and the backup bucket that they refer to."""
    operator = partial(policies.operator_policy, arns, settings)
    recovery = partial(recovery_policy, arns, settings)
    if backups is None:
        return {"operatorPolicy": operator(), "recoveryPolicy": recovery()}
    return {
        "operatorPolicy": backups.bucket.apply(operator),
        "recoveryPolicy": backups.bucket.apply(recovery),
        "backup": backups.exports,
    }
