"""Validation rules that involve several keys.

Each rule's docstring appears in docs/reference/configuration.md.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from ipaddress import IPv4Network

from quorate.contract.architectures import ARM_FAMILY, architecture_of
from quorate.layout import Goal, alternatives, even_spread, meets, quorum
from quorate.layout.cluster_rules import SINGLE_GATEWAY_RISK, egress_meets
from quorate.layout.goals import worst_loss
from quorate.layout.spreads import LOSSES
from quorate.plurals import counted
from quorate.settings.network.cidrs import PRIVATE_RANGES, network_problems
from quorate.settings.network.endpoints import endpoint_problems, flow_log_problems, outbound_problems
from quorate.settings.problems import Problem
from quorate.settings.schema.access import Access
from quorate.settings.schema.cluster import MANAGER_TYPE, MAX_MANAGERS, MAX_ZONES, Egress, Settings
from quorate.settings.schema.disks import disk_problems
from quorate.settings.schema.engine import engine_problems, registry_problems
from quorate.settings.schema.logs import log_problems
from quorate.settings.schema.pools import Pool
from quorate.settings.schema.sysctls import sysctl_problems
from quorate.settings.validation.autoscale import autoscale_problems
from quorate.settings.validation.databases import database_problems, file_system_problems
from quorate.settings.validation.durable_volumes import durable_volume_problems
from quorate.settings.validation.ingress import LISTENER_RULES
from quorate.settings.validation.service_roles import service_role_problems
from quorate.settings.validation.tags import tag_problems

RACKS_PER_ZONE = 7
"""The maximum number of running instances per zone in a spread placement group."""


def problems(settings: Settings) -> list[Problem]:
    """Return the violations of all rules."""
    return [problem for rule in RULES for problem in rule(settings)]


def _survival(settings: Settings) -> Iterator[Problem]:
    """The manager layout must have one number per zone and meet survive."""
    zones = len(settings.zones)
    goal = settings.survive
    if settings.layout and len(settings.layout) != zones:
        reason = f"it lists {len(settings.layout)} zones, but the stack has {zones}"
        yield Problem("layout", list(settings.layout), f"must have {zones} numbers, one per zone", reason)
        return
    spread = settings.layout or even_spread(settings.managers, zones)
    if meets(spread, goal):
        return
    count = sum(spread)
    left = sum(spread) - min(worst_loss(spread, goal), sum(spread))
    reason = (
        f"after the loss of {LOSSES[goal]}, {left} of {count} managers may be left and the quorum is "
        f"{quorum(count)}; alternatives: {_suitable_spreads(count, zones, goal)}"
    )
    if settings.layout:
        yield Problem("layout", list(spread), f"must meet survive: {goal}", reason)
    else:
        limit = f"cannot be met by {counted(settings.managers, 'manager')} over {counted(zones, 'zone')}"
        yield Problem("survive", goal.value, limit, reason)


def _suitable_spreads(managers: int, zones: int, goal: Goal) -> str:
    spreads = [
        spread
        for spread in alternatives(managers, zones, goal)
        if sum(spread) <= MAX_MANAGERS and len(spread) <= MAX_ZONES
    ]
    named = [
        f"{counted(sum(s), 'manager')} over {counted(len(s), 'zone')} as {'-'.join(map(str, s))}"
        for s in spreads[:3]
    ]
    return ", ".join(named) or f"none with at most {MAX_MANAGERS} managers, so lower survive"


def _egress(settings: Settings) -> Iterator[Problem]:
    """egress: single cannot be used if the cluster must survive a zone outage."""
    if not egress_meets(settings.egress, settings.survive):
        yield Problem(
            "egress",
            settings.egress.value,
            f"must be per-zone, public or endpoints with survive: {settings.survive}",
            f"{SINGLE_GATEWAY_RISK}; to accept that, set survive: node",
        )


def _public_nodes(settings: Settings) -> Iterator[Problem]:
    """With egress: public, metricsFrom can only list private networks and security groups."""
    for position, reader in enumerate(settings.metrics_from if settings.egress is Egress.PUBLIC else ()):
        if not reader.startswith("sg-") and not any(map(IPv4Network(reader).subnet_of, PRIVATE_RANGES)):
            reason = "it would open a port without authentication to the internet; scrape from the VPC"
            yield Problem(f"metricsFrom[{position}]", reader, "must be private with egress: public", reason)


def _github(settings: Settings) -> Iterator[Problem]:
    """github needs ecr and Session Manager, and either both IDs or neither."""
    if settings.github is None:
        return
    if not settings.ecr:
        yield Problem(
            "ecr", False, "must be true with github", "nodes pull the images that the workflow builds"
        )
    if settings.access is Access.NONE:
        reason = "the workflow reaches the cluster through Session Manager"
        yield Problem("access", settings.access.value, "must be session-manager with github", reason)
    if bool(settings.github.owner_id) != bool(settings.github.repository_id):
        key = "repositoryId" if settings.github.owner_id else "ownerId"
        reason = "GitHub's tokens contain both; remove the other one, and `quorate up` looks them up"
        yield Problem(f"github.{key}", "(not set)", "must be set with the other ID", reason)


def _sessions(settings: Settings) -> Iterator[Problem]:
    """sessionLog and sessionKey cannot be used with access: none."""
    for key, value in (("sessionLog", settings.session_log), ("sessionKey", settings.session_key)):
        if value and settings.access is Access.NONE:
            yield Problem(key, value, "must be omitted with access: none", "Session Manager is disabled")


def _pools(settings: Settings) -> Iterator[Problem]:
    """Pool names must be unique, desired must be between min and max, and spot cannot be used with warm."""
    names = [pool.name for pool in settings.workers]
    for position, pool in enumerate(settings.workers):
        key = f"workers[{position}]"
        if pool.name in names[:position]:
            reason = f"workers[{names.index(pool.name)}] already uses this name"
            yield Problem(f"{key}.name", pool.name, "must be unique", reason)
        yield from _pool_bounds(key, pool)
        yield from _warm(key, pool)
        yield from sysctl_problems(f"{key}.sysctls", pool.sysctls)


def _pool_bounds(key: str, pool: Pool) -> Iterator[Problem]:
    if pool.min > pool.max:
        yield Problem(
            f"{key}.min", pool.min, f"must be at most max, which is {pool.max}", "lower min or raise max"
        )
    elif not pool.min <= pool.first_desired <= pool.max:
        reason = "the desired capacity must be between min and max"
        yield Problem(f"{key}.desired", pool.desired, f"must be {pool.min} to {pool.max}", reason)


def _warm(key: str, pool: Pool) -> Iterator[Problem]:
    if pool.warm and pool.spot:
        # https://docs.aws.amazon.com/autoscaling/ec2/userguide/ec2-auto-scaling-warm-pools.html
        yield Problem(
            f"{key}.warm", pool.warm, "must be 0 with spot: true", "warm pools do not support Spot Instances"
        )
    if pool.warm_images and not pool.warm:
        reason = "only warm pool instances pull images in advance"
        yield Problem(f"{key}.warmImages", list(pool.warm_images), "must be [] when warm is 0", reason)


def _zones_of_pools(settings: Settings) -> Iterator[Problem]:
    """A pool's zones must be a subset of the stack's zones."""
    for position, pool in enumerate(settings.workers):
        for nth, zone in enumerate(pool.zones):
            if zone not in settings.zones:
                yield Problem(
                    f"workers[{position}].zones[{nth}]",
                    zone,
                    f"must be one of the stack's zones ({', '.join(settings.zones)})",
                    "subnets exist only in those zones",
                )


def _architecture(settings: Settings) -> Iterator[Problem]:
    """All instance types must have the same architecture: x86_64, or arm64 (Graviton)."""
    lists = {"managerInstanceTypes": settings.manager_instance_types} | {
        f"workers[{position}].instanceTypes": pool.instance_types
        for position, pool in enumerate(settings.workers)
    }
    typed = {f"{key}[{nth}]": name for key, names in lists.items() for nth, name in enumerate(names)}
    first = settings.manager_types[0]
    for key, name in typed.items():
        if architecture_of(name) != architecture_of(first):
            kind = "a Graviton" if ARM_FAMILY.match(name) else "an x86_64"
            yield Problem(
                key,
                name,
                f"must have {architecture_of(first)} processors, like the managers' {first}",
                f"it is {kind} type, and a cluster has one architecture; change it or the managers' type",
            )


def _engines(settings: Settings) -> Iterator[Problem]:
    """Log options must match the driver, ca requires an https:// mirror, and noProxy requires proxy."""
    yield from registry_problems(settings.registry)
    yield from engine_problems(settings.engine)
    yield from log_problems(settings.logs, settings.engine)


def _existing_network(settings: Settings) -> Iterator[Problem]:
    """With network, every zone needs subnets, and keys that configure the VPC itself must be omitted."""
    if settings.network is None:
        return
    if lacking := [zone for zone in settings.zones if zone not in settings.network.subnets]:
        yield Problem(
            "network.subnets",
            list(settings.network.subnets),
            f"must include subnets for {', '.join(lacking)}",
            "Quorate does not create subnets in an existing VPC; add them or remove the zone from zones",
        )
    given = settings.model_dump(mode="json")
    for name, reason in (
        ("vpc_cidr", "the CIDR blocks of an existing VPC are read from AWS"),
        ("flow_logs", "flow logs cover the entire VPC, so its owner must configure them"),
        ("endpoint_resources", "the VPC's owner manages its endpoint policies; add the resource there"),
    ):
        field = Settings.model_fields[name]
        # Pulumi passes defaults as if they were set explicitly.
        if getattr(settings, name) != field.default:
            yield Problem(str(field.alias), given[name], "must be omitted with network", reason)


def _manager_types(settings: Settings) -> Iterator[Problem]:
    """With managerInstanceTypes, managerInstanceType must be omitted or appear in the list."""
    if settings.manager_instance_type not in (MANAGER_TYPE, *settings.manager_types):
        yield Problem(
            "managerInstanceType",
            settings.manager_instance_type,
            "must be omitted with managerInstanceTypes",
            "only the list is used; add the type there",
        )


def _placement_group(settings: Settings) -> Iterator[Problem]:
    """With managerPlacementGroup, a zone can have at most 6 managers."""
    fullest = max(settings.layout or even_spread(settings.managers, len(settings.zones)))
    if settings.manager_placement_group and fullest >= RACKS_PER_ZONE:
        yield Problem(
            "managerPlacementGroup",
            True,
            f"must be false with {fullest} managers in one zone",
            f"a spread placement group allows {RACKS_PER_ZONE} instances per zone, and replacing a manager "
            "needs one extra",
        )


def _disks(settings: Settings) -> Iterator[Problem]:
    """Each disk's IOPS and throughput must be within the EBS limits for its type and size."""
    yield from disk_problems("disk", settings.disk_of(None))
    for position, pool in enumerate(settings.workers):
        if pool.disk:
            yield from disk_problems(f"workers[{position}].disk", pool.disk)


RULES: tuple[Callable[[Settings], Iterator[Problem]], ...] = (
    _survival,
    _egress,
    _public_nodes,
    _sessions,
    _github,
    endpoint_problems,
    outbound_problems,
    flow_log_problems,
    _pools,
    _zones_of_pools,
    autoscale_problems,
    durable_volume_problems,
    service_role_problems,
    database_problems,
    file_system_problems,
    *LISTENER_RULES,
    _architecture,
    _engines,
    _existing_network,
    _manager_types,
    _placement_group,
    _disks,
    tag_problems,
    network_problems,
)
