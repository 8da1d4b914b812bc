"""The ids by which the rest of a cluster names its network, be that the stack's own or one that exists."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from ipaddress import IPv4Network

import pulumi

from quorate.contract.zone_types import ZoneId
from quorate.settings import Settings
from quorate.settings.preflight.vpc_facts import VpcFacts


@dataclass(frozen=True)
class NetworkIds:
    """A VPC to place things in. Whatever changes the VPC itself takes `Network`, which is the stack's own."""

    vpc: pulumi.Input[str]
    blocks: tuple[IPv4Network, ...]
    """The addresses of the VPC, its primary block first."""
    private: Mapping[ZoneId, pulumi.Input[str]]
    """The nodes' subnet of each zone id."""
    public: Mapping[ZoneId, pulumi.Input[str]]
    route_tables: Mapping[ZoneId, pulumi.Input[str]]
    """The route table of each zone's nodes, where the stack has made it."""
    prefix_lists: Mapping[str, pulumi.Input[str]]
    """The addresses of each service behind a gateway endpoint."""


def existing_ids(
    settings: Settings, vpc: VpcFacts, as_input: Callable[[str], pulumi.Input[str]] = str
) -> NetworkIds:
    """Returns the ids of the VPC that `network` names. No resource stands for it, so none can change it."""
    assert settings.network is not None
    subnets = {zone: settings.network.subnets[zone] for zone in settings.zones}
    return NetworkIds(
        vpc=as_input(settings.network.vpc_id),
        blocks=vpc.blocks,
        private={zone: as_input(named.private) for zone, named in subnets.items()},
        public={zone: as_input(named.public) for zone, named in subnets.items() if named.public},
        route_tables={},
        prefix_lists=vpc.prefix_lists,
    )
