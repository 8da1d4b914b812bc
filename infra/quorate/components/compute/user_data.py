"""Build the user data and the plan. `quorate.contract` defines their formats."""

from __future__ import annotations

import json
from collections.abc import Sequence

from quorate.components.naming import Naming
from quorate.contract.cluster_names import CONTAINER_LOGS, LAUNCH_HOOK, TERMINATION_HOOK
from quorate.contract.listeners import DEREGISTRATION_SECONDS, PlannedListener
from quorate.contract.plan import Plan, PlannedPool, PlannedSlot, PoolVolumes
from quorate.contract.pool_scaling import AutoscaledPool, NodeType
from quorate.contract.sysctls import format_sysctls
from quorate.contract.user_data import NO_IMAGES, UNSET, UserData
from quorate.contract.zone_types import ZoneId
from quorate.layout import Slot
from quorate.settings import Settings
from quorate.settings.schema.engine import EngineKeys
from quorate.settings.schema.pools import Pool
from quorate.settings.validation.autoscale import prices_of
from quorate.settings.validation.region import Region


def user_data(
    naming: Naming,
    settings: Settings,
    region: str,
    group: str,
    *,
    role: str,
    slot: str | None = None,
    pool: str | None = None,
    token_key: str | None = None,
) -> UserData:
    """Return a group's user data. `token_key` is a KMS key ARN, set only for managers."""
    keys = next((worker for worker in settings.workers if worker.name == pool), None)
    warm = keys if keys and keys.warm else None
    registry = settings.registry
    engine = settings.engine
    logs = settings.logs
    return UserData(
        cluster=naming.cluster,
        role=role,
        region=region,
        table=naming.table,
        token_parameter=naming.token_parameter,
        token_key=token_key,
        group=group,
        slot=slot,
        pool=pool,
        launch_hook=LAUNCH_HOOK,
        termination_hook=TERMINATION_HOOK,
        overlay_cidr=str(settings.overlay_cidr),
        warm="yes" if warm else "no",
        warm_images=" ".join(warm.warm_images if warm else ()) or NO_IMAGES,
        registry_mirror=registry.mirror.removesuffix("/") or UNSET,
        registry_ca=registry.ca or UNSET,
        engine_log_driver=UNSET if engine.log_driver == EngineKeys().log_driver else engine.log_driver,
        engine_log_options=json.dumps(engine.log_options, sort_keys=True) if engine.log_options else UNSET,
        engine_proxy=engine.proxy.removesuffix("/") or UNSET,
        engine_no_proxy=" ".join(engine.no_proxy) or UNSET,
        agent_log_group=naming.log_group(role) if logs else UNSET,
        container_log_group=naming.log_group(CONTAINER_LOGS) if logs and logs.containers else UNSET,
        sysctls=format_sysctls(keys.sysctls if keys else {}) or UNSET,
        durable_volumes="yes" if settings.durable_volumes else "no",
        service_roles="yes" if settings.service_roles else "no",
        reserve="yes" if settings.manager_reserve and role == "manager" else "no",
    )


def plan(
    naming: Naming,
    settings: Settings,
    region: Region,
    slots: Sequence[Slot],
    token_key: str,
    *,
    listeners: Sequence[PlannedListener] = (),
) -> Plan:
    """Return the desired state that the steward reconciles."""
    return Plan(
        cluster=naming.cluster,
        region=region.name,
        survive=settings.survive.value,
        layout=settings.spread,
        zones=settings.zones,
        managers_schedulable=settings.managers_schedulable,
        slots=tuple(
            PlannedSlot(slot.name, ZoneId(slot.zone), naming.slot_group(slot.name)) for slot in slots
        ),
        pools=tuple(
            PlannedPool(pool.name, naming.pool_group(pool.name), pool.labels) for pool in settings.workers
        ),
        launch_hook=LAUNCH_HOOK,
        termination_hook=TERMINATION_HOOK,
        token_parameter=naming.token_parameter,
        token_key=token_key,
        overlay_cidr=str(settings.overlay_cidr),
        drain_seconds=settings.drain_seconds,
        spot_pools=tuple(pool.name for pool in settings.workers if pool.spot),
        auto_rebalance=settings.auto_rebalance,
        trusted_proxies=tuple(block for listener in settings.ingress for block in listener.trusted_proxies),
        pin_volumes=settings.pin_volumes,
        ecr_registry=region.ecr_registry if settings.ecr else "",
        autoscaled=tuple(_autoscaled(pool, settings, region) for pool in settings.workers if pool.autoscale),
        pool_volumes=tuple(
            PoolVolumes(pool.name, pool.volumes.disposable, pool.volumes.replicated)
            for pool in settings.workers
            if pool.volumes.disposable or pool.volumes.replicated
        ),
        pool_zones=tuple((pool.name, settings.zones_of(pool)) for pool in settings.workers if pool.zones),
        restore_from=settings.backup.restore_from if settings.backup else "",
        monitoring=bool(settings.monitoring),
        listeners=tuple(listeners),
        attach_managers=settings.attach_managers or not listeners,
        deregistration_seconds=settings.deregistration_delay if listeners else DEREGISTRATION_SECONDS,
    )


def _autoscaled(pool: Pool, settings: Settings, region: Region) -> AutoscaledPool:
    return AutoscaledPool(
        name=pool.name,
        minimum=pool.min,
        maximum=pool.max,
        zones=settings.zones_of(pool),
        types=tuple(
            NodeType(name, *region.instance_sizes[name], price) for name, price in prices_of(pool).items()
        ),
        headroom=pool.headroom,
        zone_headroom=pool.zone_headroom,
        unneeded_seconds=pool.unneeded_seconds,
    )
