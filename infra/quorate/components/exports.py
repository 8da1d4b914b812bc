"""The stack outputs of a cluster. Commands and later updates read them, so their names must stay."""

from __future__ import annotations

from functools import partial
from typing import Any

from quorate.components.children import Children
from quorate.components.iam import policies
from quorate.components.iam.arns import Arns
from quorate.components.iam.backup_policies import recovery_policy
from quorate.components.iam.database_policies import database_policy
from quorate.components.lookup.stack_settings import CheckedSettings
from quorate.components.naming import Naming
from quorate.layout import tolerance
from quorate.settings import Settings
from quorate.settings.destroy_commands import destroy_commands
from quorate.settings.schema.cluster import Egress


def cluster_exports(children: Children, checked: CheckedSettings, naming: Naming) -> dict[str, Any]:
    """Return the outputs by name."""
    region = checked.region
    # Outputs keep the configured zone order. No resource depends on that order.
    listed = checked.settings
    settings = checked.settings.in_order_of_zone_ids()
    exports: dict[str, Any] = {
        "cluster": naming.cluster,
        "region": region.name,
        "zones": list(listed.zones),
        "layout": list(listed.spread),
        "tolerance": tolerance(listed.spread).to_json(),
        "table": children.table_and_token.table.name,
        **_node_exports(children, naming),
        **_network_exports(children, checked),
        **_access_exports(children, settings, Arns(naming, region)),
        **_feature_exports(children),
        "destroy": destroy_commands(naming, region.name, region.account, settings, checked.namespace),
    }
    # With this record, the next update protects nodes that use the awslogs driver.
    if checked.deployed.awslogs_policies is not None:
        exports["awslogs"] = {"policies": list(checked.deployed.awslogs_policies)}
    return exports


def _node_exports(children: Children, naming: Naming) -> dict[str, Any]:
    managers = children.managers.groups
    workers = children.workers.groups
    return {
        "groups": {
            "managers": {slot: naming.slot_group(slot) for slot in managers},
            "workers": {pool: naming.pool_group(pool) for pool in workers},
        },
        "groupArns": {name: group.arn for name, group in (managers | workers).items()},
        "roles": {
            "manager": naming.role("manager"),
            "pools": {pool: naming.pool_role(pool) for pool in children.identity.pool_profiles},
        },
    }


def _network_exports(children: Children, checked: CheckedSettings) -> dict[str, Any]:
    ids = children.network
    exports: dict[str, Any] = {
        "subnets": {"private": dict(ids.private), "public": dict(ids.public)},
        "routeTables": dict(ids.route_tables),
        "securityGroups": {"nodes": children.firewall.nodes.id, "managers": children.firewall.managers.id},
        "vpc": ids.vpc,
        "vpcCidr": ids.primary_block,
        "existingVpc": checked.vpc is not None,
    }
    if checked.settings.egress is Egress.PUBLIC:
        exports["publicNodes"] = True
    return exports


def _access_exports(children: Children, settings: Settings, arns: Arns) -> dict[str, Any]:
    """Return the policies for people, and the roles of services and workflows."""
    operator = partial(policies.operator_policy, arns, settings)
    recovery = partial(recovery_policy, arns, settings)
    backups = children.backups
    exports: dict[str, Any] = {
        "operatorPolicy": backups.bucket.apply(operator) if backups else operator(),
        "recoveryPolicy": backups.bucket.apply(recovery) if backups else recovery(),
    }
    if children.databases is not None:
        exports["databasePolicy"] = database_policy(arns, settings)
    if service_roles := children.identity.service_roles:
        exports["serviceRoles"] = {name: role.arn for name, role in service_roles.items()}
    if children.github_outputs is not None:
        exports["github"] = children.github_outputs
    return exports


def _feature_exports(children: Children) -> dict[str, Any]:
    components = {
        "backup": children.backups,
        "durableVolumes": children.volumes,
        "efs": children.files,
        "databases": children.databases,
        "ingress": children.ingress,
        "monitoring": children.monitoring,
    }
    exports = {name: component.exports for name, component in components.items() if component is not None}
    return {**exports, **(children.transfer_outputs or {})}
