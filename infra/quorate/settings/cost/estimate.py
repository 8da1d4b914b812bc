"""Estimate a cluster's monthly cost from its settings and the built-in list prices."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from quorate.layout.cost import (
    KMS_KEY_USD_PER_MONTH,
    LIST_PRICES,
    Charge,
    address_charge,
    disk_charge,
    egress_charges,
    ingress_charges,
    instance_charge,
)
from quorate.settings.cost.monitoring import monitoring_cost
from quorate.settings.cost.storage import storage_charges, storage_exclusions
from quorate.settings.network.endpoints import interface_services
from quorate.settings.network.load_balancers import Scheme, schemes
from quorate.settings.preflight.capacity import nat_zones
from quorate.settings.schema.cluster import Egress, Settings
from quorate.settings.schema.disks import IOPS, LEAST_THROUGHPUT, Disk
from quorate.settings.schema.egress import FlowLogTarget
from quorate.settings.schema.pools import Pool

_LOG_USD_PER_GB = 0.50 + 0.03
"""Ingestion and one month of storage."""
_ALWAYS_EXCLUDED = (
    "data transfer and NAT data processing",
    "image builds and AMI snapshots",
    "DynamoDB and KMS requests",
    "backup storage",
    "durable volumes and their snapshots",
    "further logs",
    "KMS key rotations",
    "surplus CPU credits (up to 58 USD for a busy small or medium T3 node)",
    "load balancers and nodes that you add",
    "tax",
)


@dataclass(frozen=True)
class Estimate:
    """A cluster's fixed charges. `excluded` names the costs that its settings do not determine."""

    charges: tuple[Charge, ...]
    excluded: tuple[str, ...]

    @property
    def monthly(self) -> float:
        """The sum of the priced charges, each rounded as it is shown."""
        return round(sum(round(charge.monthly, 2) for charge in self.charges), 2)

    @property
    def unpriced(self) -> list[str]:
        return [f"{charge.quantity} x {charge.name}" for charge in self.charges if charge.price is None]

    def to_json(self, previous: float | None = None) -> dict[str, Any]:
        return {
            "monthly": self.monthly,
            "previous": previous,
            "currency": LIST_PRICES.currency,
            "price_region": LIST_PRICES.region,
            "price_date": LIST_PRICES.date,
            "items": [
                {"name": charge.name, "quantity": charge.quantity, "monthly": round(charge.monthly, 2)}
                for charge in self.charges
                if charge.price is not None
            ],
            "unpriced": self.unpriced,
            "excluded": list(self.excluded),
        }


def estimate(settings: Settings, running: Mapping[str, int] | None = None) -> Estimate:
    """Price each group at its preferred instance type. `running` has the sizes of existing pools."""
    nodes = sum(settings.spread)
    charges = [
        instance_charge("managers", nodes, settings.manager_types[0]),
        *_disk_charges("managers", nodes, settings.disk_of(None)),
    ]
    for pool in settings.workers:
        size = pool_size(pool, running or {})
        charges += _pool_charges(settings, pool, size)
        nodes += size
    zones = len(settings.zones)
    endpoints = len(interface_services(settings)) if settings.network is None else 0
    addresses = nodes if settings.egress is Egress.PUBLIC else 0
    charges += egress_charges(len(nat_zones(settings)), zones * endpoints, addresses)
    charges.append(Charge("KMS keys", _key_count(settings), KMS_KEY_USD_PER_MONTH))
    charges += storage_charges(settings)
    if settings.monitoring:
        charges.append(Charge("metrics, alarms and dashboard", 1, monitoring_cost(settings)))
    if settings.logs:
        charges.append(Charge("logs (assuming 1 GB per node)", nodes, _LOG_USD_PER_GB))
    balancers = schemes(settings)
    charges += ingress_charges(
        balancers.count(Scheme.INTERNET_FACING), balancers.count(Scheme.INTERNAL), zones
    )
    return Estimate(tuple(charge for charge in charges if charge.quantity), tuple(_exclusions(settings)))


def pool_size(pool: Pool, running: Mapping[str, int]) -> int:
    """Return a pool's size after the update. Auto Scaling keeps an existing group within its new limits."""
    return max(pool.min, min(running.get(pool.name, pool.first_desired), pool.max))


def worker_cost(settings: Settings, pool: Pool) -> float:
    """Return the priced part of one more worker's monthly cost."""
    charges = [
        instance_charge(pool.name, 1, pool.instance_types[0]),
        *_disk_charges(pool.name, 1, settings.disk_of(pool)),
        address_charge(int(settings.egress is Egress.PUBLIC)),
    ]
    return sum(charge.monthly for charge in charges) + (_LOG_USD_PER_GB if settings.logs else 0)


def _pool_charges(settings: Settings, pool: Pool, size: int) -> Iterator[Charge]:
    role = "workers" if len(settings.workers) == 1 else f"{pool.name} workers"
    yield instance_charge(role, size, pool.instance_types[0])
    # The stopped instances of a warm pool cost only their disks.
    yield from _disk_charges(role, size + pool.warm, settings.disk_of(pool))


def _disk_charges(role: str, count: int, disk: Disk) -> Iterator[Charge]:
    yield disk_charge(role, count, disk.gib, disk.type)
    exceeds_baseline = (disk.iops or 0) > IOPS["gp3"].least or (disk.throughput or 0) > LEAST_THROUGHPUT
    if disk.type == "gp3" and exceeds_baseline:
        yield Charge(f"extra disk IOPS or throughput of {role}", count, None)


def _key_count(settings: Settings) -> int:
    """Every cluster has one key for its root disks, and one for its worker token."""
    has_volume_key = settings.durable_volumes is not None and not settings.durable_volumes.key
    return 2 + bool(settings.backup) + has_volume_key


def _exclusions(settings: Settings) -> Iterator[str]:
    yield from storage_exclusions(settings)
    if any(pool.spot for pool in settings.workers):
        yield "Spot discounts"
    if settings.network is not None:
        yield "the existing VPC's NAT gateways and endpoints"
    elif settings.flow_logs is not FlowLogTarget.NONE:
        yield "flow logs"
    if interface_services(settings):
        yield "VPC endpoint data processing"
    if settings.ingress:
        yield from ("load balancer capacity units", "your hosted zone")
    yield from _ALWAYS_EXCLUDED
