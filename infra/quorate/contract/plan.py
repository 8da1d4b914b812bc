"""The plan: the desired state that Pulumi writes to the table for the steward."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from quorate.contract.backups import BackupConfig
from quorate.contract.cluster_names import ClusterNames
from quorate.contract.codec import convert, parse_object
from quorate.contract.compatibility import SCHEMA, Document, added_key, older_than, unknown_keys
from quorate.contract.durable_volumes import DurableVolumesConfig
from quorate.contract.hook_times import DRAIN_SECONDS
from quorate.contract.items import DOCUMENT, ITEM_KEY, PLAN_ITEM
from quorate.contract.listeners import DEREGISTRATION_SECONDS, PlannedListener
from quorate.contract.pool_scaling import AutoscaledPool
from quorate.contract.service_roles import PlannedRole
from quorate.contract.zone_types import ZoneId
from quorate.errors import Failed


@dataclass(frozen=True)
class PlannedSlot:
    """A manager's slot: `zone` is a zone ID, `group` the name of its Auto Scaling group."""

    name: str
    zone: ZoneId
    group: str


@dataclass(frozen=True)
class PlannedPool:
    """A pool of workers; each of its nodes gets `labels`."""

    name: str
    group: str
    labels: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class PoolVolumes:
    """A pool's `fnmatch` patterns for volume names and bind mount sources that are safe to delete."""

    pool: str
    disposable: tuple[str, ...] = ()
    replicated: tuple[str, ...] = ()


@dataclass(frozen=True, kw_only=True)
class Plan(Document):
    """The desired layout, slots and pools. `layout` is managers per zone, and `zones` are zone IDs.

    `drain_seconds` is the drain timeout for an instance that AWS terminates. `spot_pools` names the pools
    that use Spot Instances. `ecr_registry` is the ECR host for which services get credentials, or empty.
    `deregistration_seconds` applies to every target group. `autoscaled` lists the pools that the leader
    resizes. `restore_from` names another stack's backup bucket; if it is set, no manager initializes a swarm.
    Without `attach_managers`, Auto Scaling neither registers nor deregisters managers as targets.
    `file_system` is never stored in the plan: a command that needs it fills it in from FILE_SYSTEM_ITEM.
    """

    cluster: str
    region: str = ""
    survive: str
    layout: tuple[int, ...] = ()
    zones: tuple[ZoneId, ...]
    managers_schedulable: bool = False
    slots: tuple[PlannedSlot, ...]
    pools: tuple[PlannedPool, ...]
    launch_hook: str
    termination_hook: str
    token_parameter: str
    token_key: str | None
    overlay_cidr: str = ""
    drain_seconds: int = added_key(DRAIN_SECONDS)
    spot_pools: tuple[str, ...] = added_key(())
    ecr_registry: str = added_key("")
    listeners: tuple[PlannedListener, ...] = added_key(())
    deregistration_seconds: int = added_key(DEREGISTRATION_SECONDS)
    autoscaled: tuple[AutoscaledPool, ...] = added_key(())
    pool_volumes: tuple[PoolVolumes, ...] = added_key(())
    pool_zones: tuple[tuple[str, tuple[ZoneId, ...]], ...] = added_key(())
    backup: BackupConfig | None = added_key(None)  # noqa: RUF009 - added_key returns a field
    restore_from: str = added_key("", reader=3)
    monitoring: bool = added_key(False)
    pin_volumes: bool = added_key(False)
    durable_volumes: DurableVolumesConfig | None = added_key(None)  # noqa: RUF009
    service_roles: tuple[PlannedRole, ...] = added_key(())
    file_system: str = added_key("")
    attach_managers: bool = added_key(True)
    auto_rebalance: bool = added_key(False)
    trusted_proxies: tuple[str, ...] = added_key(())

    def to_json(self) -> dict[str, Any]:
        """Serialize the plan. Like any added key, a listener's switches are written only if they are set."""
        document = super().to_json()
        for listener in document.get("listeners", ()):
            for key in ("http2", "strict_checks", "zonal_shift"):
                if not listener[key]:
                    del listener[key]
        return document

    def role_arn(self, name: str) -> str | None:
        """Return the ARN of one of `serviceRoles`, or None if the stack has no such role."""
        return next((role.arn for role in self.service_roles if role.name == name), None)

    def zones_of(self, pool: str) -> tuple[ZoneId, ...]:
        """Return the zones of a pool: all of the cluster's, unless the pool lists its own."""
        return dict(self.pool_zones).get(pool, self.zones)

    def volumes_of(self, pool: str | None) -> PoolVolumes:
        """Return a pool's volume patterns. They are empty unless the pool configures some."""
        return next((entry for entry in self.pool_volumes if entry.pool == pool), PoolVolumes(pool or ""))

    def listeners_of(self, group: str) -> tuple[PlannedListener, ...]:
        """Return the listeners that target the instances of an Auto Scaling group."""
        return tuple(listener for listener in self.listeners if group in listener.groups)

    def group_of(self, slot: str | None, pool: str | None) -> str:
        """Return the group name of a slot or pool, even if it is no longer in the plan."""
        names = ClusterNames(self.cluster)
        if slot:
            return next(
                (planned.group for planned in self.slots if planned.name == slot), names.slot_group(slot)
            )
        return next((entry.group for entry in self.pools if entry.name == pool), names.pool_group(f"{pool}"))

    def assignment_of(self, group: str) -> tuple[str | None, str | None]:
        """Return a group's slot or pool, even if it is no longer in the plan.

        Neither is set for another cluster's group.
        """
        slots = {slot.group: slot.name for slot in self.slots}
        pools = {pool.group: pool.name for pool in self.pools}
        if group in slots or group in pools:
            return slots.get(group), pools.get(group)
        return ClusterNames(self.cluster).slot_or_pool(group)


def write_plan(plan: Plan) -> str:
    """Serialize the plan as an item in DynamoDB JSON."""
    return json.dumps({ITEM_KEY: {"S": PLAN_ITEM}, DOCUMENT: {"S": json.dumps(plan.to_json())}})


def read_plan(document: str) -> Plan:
    """Parse the plan. Raises Failed if it is malformed or requires a newer version."""
    try:
        raw = parse_object(document)
        if raw["schema"] != SCHEMA:
            raise Failed(
                f"plan: unsupported schema {raw['schema']!r}; this steward reads schema {SCHEMA}. Update "
                "the node images first"
            )
        if older := older_than(raw):
            raise Failed(f"plan: {older}")
        ignored = {"ignored_keys": unknown_keys(raw, Plan.keys())}
        return convert(raw | ignored, Plan, required=["managers_schedulable"])
    except (ValueError, KeyError) as error:
        raise Failed(
            f"plan: the table's item cannot be read ({type(error).__name__}: {error}). Run pulumi up again"
        ) from error
