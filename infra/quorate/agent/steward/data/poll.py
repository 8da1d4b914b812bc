"""One round of inventory requests, and the fallbacks for nodes that do not return one."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace

from quorate.agent.steward.data.termination_checker import responds
from quorate.agent.steward.failures import describe_error
from quorate.contract.inventory import (
    INVENTORY_PATH,
    LocalMount,
    MountKind,
    read_agent_version,
    read_disk_percent,
    read_inventory,
    read_oom_kills,
)
from quorate.contract.labels import LABEL_REPLICATED
from quorate.contract.port_numbers import SAMPLES_PORT
from quorate.swarm.docker.client import Engine
from quorate.swarm.metrics.pages import FetchedPage, PageAddress
from quorate.swarm.metrics.scrape import fetch_pages
from quorate.swarm.rules.service_mounts import ServiceSpecs
from quorate.swarm.state.inventories import Inventories, NodeInventory
from quorate.swarm.state.snapshot import Node
from quorate.swarm.state.volume_marks import invalid_marks
from quorate.swarm.state.volumes import local_mounts

RESPONSE_SECONDS = 5.0
MAX_BYTES = 500_000  # response size limit: about 5,000 volumes

Fetch = Callable[[Sequence[str]], Sequence[FetchedPage]]


@dataclass(frozen=True)
class Target:
    """An instance to poll. It has several nodes after rejoining the swarm, and none after removal."""

    address: str = ""
    nodes: tuple[Node, ...] = ()

    @property
    def state(self) -> frozenset[tuple[str, str, bool]]:
        """An inventory is out of date once this changes, for example when a drain completes."""
        return frozenset((node.id, node.availability, responds(node)) for node in self.nodes)


def fetch_inventories(addresses: Sequence[str], port: int = SAMPLES_PORT) -> Sequence[FetchedPage]:
    pages = [PageAddress(address, port, INVENTORY_PATH) for address in addresses]
    return fetch_pages(pages, RESPONSE_SECONDS, MAX_BYTES)


def poll(known: Inventories, targets: Mapping[str, Target], engine: Engine, fetch: Fetch) -> Inventories:
    """Return `known`, updated with a new inventory or an error for each target."""
    specs = None
    problem = ""
    invalid = {}
    names: set[str] = set()
    try:
        services = engine.services()
        names = {service.name for service in services}
        marks = {service.name: invalid_marks(service.labels) for service in services}
        invalid = {name: "; ".join(reasons) for name, reasons in marks.items() if reasons}
        stateful = [
            service.id
            for service in services
            if local_mounts(service.spec) or LABEL_REPLICATED in service.labels
        ]
        specs = ServiceSpecs(services, engine.tasks(services=stateful) if stateful else ())
    except Exception as error:  # noqa: BLE001 - the nodes' own inventories are useful without the specs
        problem = f"cannot read the services' mounts: {describe_error(error)}"
    addresses = {instance: target.address for instance, target in targets.items() if target.address}
    pages = dict(zip(addresses, fetch(list(addresses.values())), strict=True))
    nodes = dict(known.nodes)
    errors = dict(known.errors)
    agents = dict(known.agents)
    disks = {instance: percent for instance, percent in known.disks.items() if instance not in targets}
    kills = {instance: counts for instance, counts in known.oom_kills.items() if instance not in targets}
    for instance, target in targets.items():
        page = pages.get(instance, FetchedPage(trouble="no address"))
        last = nodes.get(instance)
        mounts, reason = _parse(page)
        if not reason:
            nodes[instance] = specs.classify(mounts) if specs else _classify_as_before(mounts, last)
            errors[instance] = problem if mounts else ""
            agents[instance] = read_agent_version(page.body)
            percent = read_disk_percent(page.body)
            if percent is not None:
                disks[instance] = percent
            counts = {name: count for name, count in read_oom_kills(page.body).items() if name in names}
            if counts:
                kills[instance] = counts
            continue
        errors[instance] = f"the inventory request to port {SAMPLES_PORT} failed: {reason}"
        never_reported = last is None and known.restored
        if specs and (last or (never_reported and target.nodes)):
            nodes[instance] = _infer(specs, target, last)
    return replace(
        known,
        nodes=nodes,
        errors={instance: error for instance, error in errors.items() if error},
        replicas=specs.replicas() if specs else {},
        problems={"services": problem} if problem else {},
        invalid_labels=invalid,
        agents=agents,
        disks=disks,
        oom_kills=kills,
    )


def _parse(page: FetchedPage) -> tuple[tuple[LocalMount, ...], str]:
    if page.trouble:
        return (), page.trouble
    try:
        return read_inventory(page.body), ""
    except ValueError:
        return (), "invalid response"


def _classify_as_before(mounts: Sequence[LocalMount], last: NodeInventory | None) -> NodeInventory:
    disposable = set(last.disposable if last else ()).intersection(mounts)
    data = tuple(mount for mount in mounts if mount not in disposable)
    return NodeInventory(data=data, replicated=(), disposable=tuple(sorted(disposable)))


def _infer(specs: ServiceSpecs, target: Target, last: NodeInventory | None) -> NodeInventory:
    """Extend the last inventory from the specs: a task may have started after the node last reported."""
    last = last or NodeInventory(from_specs=True)
    mounts = list(last.mounts)
    if last.from_specs and any(map(responds, target.nodes)):
        mounts = [mount for mount in mounts if mount.kind is not MountKind.ANONYMOUS]
    for node in target.nodes:
        mounts += specs.in_use_on(node)
        if last.from_specs:
            mounts += specs.possibly_left_on(node)
    return replace(specs.classify(mounts), from_specs=last.from_specs, truncated=last.truncated)
