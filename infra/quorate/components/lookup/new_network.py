"""Support a VPC, subnets and routes that the cluster's own update creates.

A preview cannot read them, so it postpones their checks. The update runs every check before it declares
the cluster's first resource. The change guard runs in both.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator

import pulumi
from pulumi_aws import ec2

from quorate.components.lookup.invokes import wait_for_responses
from quorate.settings import Settings
from quorate.settings.changes.stack import IF_REPLACED, DeployedStack
from quorate.settings.network.load_balancers import Scheme
from quorate.settings.problems import Problem


def wait_for_routing(opts: pulumi.ResourceOptions | None) -> bool:
    """Wait for the routes and endpoints in `depends_on`. Return False if a preview has yet to create one.

    Any other dependency may have an input that the program resolves only after `Cluster` returns.
    """
    tables = (ec2.RouteTable, ec2.DefaultRouteTable, ec2.RouteTableAssociation, ec2.MainRouteTableAssociation)
    routing = (*tables, ec2.Route, ec2.NatGateway, ec2.VpcEndpoint, ec2.VpcEndpointRouteTableAssociation)
    ids = [entry.id for entry in listed_dependencies(opts and opts.depends_on) if isinstance(entry, routing)]
    return wait_for_responses(pulumi.Output.all(*ids).is_known()) or not pulumi.runtime.is_dry_run()


def listed_dependencies(listed: object) -> list[pulumi.Resource]:
    """Return the resources in a `depends_on` as it is now.

    Outputs are skipped, because the program may resolve them only after `Cluster` returns. A component
    stands for its present children, because later ones may depend on the cluster.
    """
    if isinstance(listed, pulumi.ComponentResource) and not listed._remote:
        listed = listed._childResources
    if isinstance(listed, Collection):
        return [resource for entry in listed for resource in listed_dependencies(entry)]
    return [listed] if isinstance(listed, pulumi.Resource) else []


def unknown_id_problems(
    settings: Settings, deployed: DeployedStack, unknown: Collection[str]
) -> Iterator[Problem]:
    """Yield each unknown ID that the cluster already uses. An update accepts no unknown ID."""
    if settings.network is None:
        return
    balancer = deployed.ingress.balancers.get(Scheme.INTERNET_FACING)
    ids = [("vpcId", settings.network.vpc_id, bool(deployed.cluster))]
    for zone in settings.zones:
        subnets = settings.network.subnets[zone]
        ids.append((f"subnets.{zone}.private", subnets.private, zone in deployed.zones))
        ids.append((f"subnets.{zone}.public", subnets.public, bool(balancer and zone in balancer.subnets)))
    for key, value, is_used in ids:
        if value in unknown and not pulumi.runtime.is_dry_run():
            reason = "its resource failed or was left out by --target; create it, and repeat the update"
            yield Problem(f"network.{key}", "(unknown)", "must be known during an update", reason)
        elif value in unknown and is_used:
            reason = f"the cluster already uses it and cannot move; revert the change{IF_REPLACED}"
            yield Problem(f"network.{key}", "(unknown)", "must be known during a preview", reason)
