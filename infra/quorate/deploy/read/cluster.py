"""Read what a deployment needs from outside the leader's engine: the cluster's table and AWS.

A pipeline needs no access to the table, so most readers return less instead of failing.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import AbstractContextManager, nullcontext, suppress
from dataclasses import dataclass, field
from functools import cache, partial
from http import HTTPStatus

from quorate.client.access.engine_tunnel import EngineTunnel
from quorate.client.access.leader_calls import LeaderCalls
from quorate.client.access.node_engine import node_engine
from quorate.client.request_table import RequestTable
from quorate.contract.durable_volumes import VOLUMES_ITEM, VolumeRegistry
from quorate.contract.items import INVENTORY_ITEM
from quorate.contract.plan import Plan
from quorate.deploy.read.mounted_files import hold_only_mounts
from quorate.deploy.read.pin_setting import read_pin_setting
from quorate.deploy.read.pool_growth import read_offers
from quorate.deploy.read.registry_access import RegistryAccess
from quorate.deploy.read.secret_sources import AwsSecrets, SecretSource, read_without_aws
from quorate.errors import QuorateError, Unknown
from quorate.placement.inputs import Occupancy
from quorate.placement.offers import Offer
from quorate.swarm.cloud.inventory_store import decode
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.inventories import NodeInventory
from quorate.swarm.state.services import Raw, ServiceTask

Offers = Callable[[Occupancy], Sequence[Offer]]
"""Returns the autoscaled pools. It calls AWS, so it is used only if the current nodes are not enough."""
RoleNames = Callable[[], Collection[str] | None]
"""Returns the names of the stack's roles, or None if they cannot be read."""


@dataclass(frozen=True)
class Pinning:
    """The table's records of a cluster that sets `pinVolumes`, or may set it.

    `plan` and `inventories` are None if they cannot be read.
    """

    plan: Plan | None = None
    inventories: Mapping[str, NodeInventory] | None = None


@dataclass(frozen=True)
class VolumeFacts:
    """The table's records of volumes. Each field is None if it cannot be read."""

    plan: Plan | None = None
    registry: VolumeRegistry | None = None
    inventories: Mapping[str, NodeInventory] | None = None


@dataclass(frozen=True)
class ClusterReaders:
    """The readers of one cluster. Each is called only if the stack needs it. The defaults know nothing."""

    pools: Offers | None = None
    plan: Callable[[], Plan | None] = lambda: None
    pinning: Pinning | None = None
    pin_setting: Callable[[], bool | None] = lambda: None
    """Returns `pinVolumes` without reading the table, or None."""
    volume_facts: Callable[[], VolumeFacts] = VolumeFacts
    read_secret: Callable[[SecretSource], bytes] = read_without_aws
    role_names: RoleNames = lambda: None
    inspect_tasks: Callable[[str, Sequence[str]], Mapping[str, Raw]] | None = None
    """Takes a hostname and task IDs, and returns each task's container, which is empty if it is gone."""
    registry: RegistryAccess = field(default_factory=RegistryAccess, compare=False)
    hold_only_mounts: Callable[[str, Sequence[tuple[ServiceTask, str]]], Sequence[bool]] | None = None
    """Takes a hostname, and tasks with the path of a volume. Returns whether each has only mounted files."""
    image_digests: Callable[[str, Sequence[str]], Mapping[str, Collection[str]]] = lambda _hostname, _ids: {}
    """Takes a hostname and task IDs, and returns the registry digests of each task's image."""


def cluster_readers(table: RequestTable, leader: LeaderCalls | None = None) -> ClusterReaders:
    """With `leader`, its open connection also serves to inspect the tasks on its own node."""
    return ClusterReaders(
        pools=partial(read_offers, table),
        plan=partial(_read_plan, table),
        pinning=read_pinning(table),
        pin_setting=partial(read_pin_setting, table, leader),
        volume_facts=cache(partial(read_volume_facts, table)),
        read_secret=AwsSecrets(table.session).read,
        role_names=partial(read_role_names, table),
        inspect_tasks=partial(_inspect_tasks, table, leader),
        hold_only_mounts=partial(hold_only_mounts, table),
        image_digests=partial(_image_digests, table, leader),
    )


def read_pinning(table: RequestTable) -> Pinning | None:
    """Return None if the stack does not set `pinVolumes`."""
    try:
        plan = table.plan()
        if plan is None or not plan.pin_volumes:
            return None
    except QuorateError:
        # A pipeline needs no access to the table. The homes are in the swarm, and exist only with the key.
        return Pinning()
    inventories = None
    with suppress(Unknown, ValueError):  # An older copy of the operator's policy does not allow this read.
        inventories = table.read_item(INVENTORY_ITEM, decode) or {}
    return Pinning(plan, inventories)


def read_volume_facts(table: RequestTable) -> VolumeFacts:
    """Read as much as the caller may: a pipeline needs no access to the table."""
    plan = registry = inventories = None
    with suppress(QuorateError, ValueError):
        plan = table.plan()
        if plan is None:
            return VolumeFacts()
        if plan.durable_volumes is not None:
            with suppress(Unknown):
                stored = table.read_item(VOLUMES_ITEM, VolumeRegistry.from_json)
                registry = stored or VolumeRegistry(revision=0)
        inventories = table.read_item(INVENTORY_ITEM, decode)
    return VolumeFacts(plan, registry, inventories)


def read_role_names(table: RequestTable) -> list[str] | None:
    plan = _read_plan(table)
    return None if plan is None else [role.name for role in plan.service_roles]


def _read_plan(table: RequestTable) -> Plan | None:
    """Return None if it cannot be read. A pipeline that only deploys needs no access to the table."""
    try:
        return table.plan()
    except QuorateError:
        return None


def _inspect_tasks(
    table: RequestTable, leader: LeaderCalls | None, hostname: str, task_ids: Sequence[str]
) -> dict[str, Raw]:
    with _engine_of(table, leader, hostname) as engine:
        return {task_id: engine.task_container(task_id) for task_id in task_ids}


def _image_digests(
    table: RequestTable, leader: LeaderCalls | None, hostname: str, task_ids: Sequence[str]
) -> dict[str, list[str]]:
    """A task whose container is gone has no entry."""
    digests = {}
    with _engine_of(table, leader, hostname) as engine:
        for task_id in task_ids:
            if container := engine.task_container(task_id):
                status, image = engine.forward(f"/images/{container['Image']}/json", "")
                if status != HTTPStatus.OK:
                    raise Unknown(f"image inspect on {hostname}: the engine responded with status {status}")
                digests[task_id] = [name.partition("@")[2] for name in image.get("RepoDigests") or ()]
    return digests


def _engine_of(
    table: RequestTable, leader: LeaderCalls | None, hostname: str
) -> AbstractContextManager[StackEngine]:
    tunnel = leader.connection if leader else None
    leader_engine = leader.engine if leader else None
    is_connected = isinstance(tunnel, EngineTunnel) and tunnel.node == hostname and not tunnel.lost
    open_engine = leader_engine if is_connected else None
    return nullcontext(open_engine) if open_engine else node_engine(table, hostname)
