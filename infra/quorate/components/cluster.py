"""The `Cluster` component: its arguments, and the outputs that a program can use."""

from __future__ import annotations

from functools import partial
from typing import Any, Unpack

import pulumi

from quorate.components.arguments import ClusterArgs
from quorate.components.children import declare_children
from quorate.components.compute.workers import Workers
from quorate.components.cost import state_cost
from quorate.components.exports import cluster_exports
from quorate.components.iam.arns import Arns
from quorate.components.iam.roles import Identity
from quorate.components.lookup.github_provider import must_declare_provider
from quorate.components.lookup.ignored_keys import refuse_unread
from quorate.components.lookup.invokes import using_provider
from quorate.components.lookup.records import CROSS_ZONE, RETENTION_DAYS, SAFE_DEFAULTS, stack_records
from quorate.components.lookup.stack_settings import check_arguments
from quorate.components.lookup.stored_data import retention_days
from quorate.components.name_claim import NameClaim
from quorate.components.naming import Naming
from quorate.components.program_end import end_when_interrupted, refuse
from quorate.errors import QuorateError
from quorate.settings import Settings
from quorate.settings.preflight.vpc_facts import VpcFacts
from quorate.settings.validation.region import Region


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
        children = declare_children(self, checked, naming, claim, opts, with_provider=with_provider)
        self.exports = cluster_exports(children, checked, naming)
        self._set_outputs(children.identity, children.workers)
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
