"""Convert engine responses for nodes, services and tasks into placement inputs."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping
from typing import Any

from quorate.contract.labels import LABEL_ZONE
from quorate.contract.volume_options import DRIVER
from quorate.placement.inputs import NodeInfo, Occupancy, Service, Task
from quorate.swarm.state.durable_mounts import durable_mounts
from quorate.swarm.state.services import job_of_run

Raw = Mapping[str, Any]


def read_occupancy(nodes: Iterable[Raw], services: Iterable[Raw], tasks: Iterable[Raw]) -> Occupancy:
    """Read the node list, the service list, and the list of tasks that are alive."""
    return Occupancy(
        tuple(map(read_node, nodes)), tuple(map(read_service, services)), tuple(read_tasks(tasks))
    )


def read_node(raw: Raw) -> NodeInfo:
    """Read one entry of the node list."""
    spec = raw.get("Spec", {})
    status = raw.get("Status", {})
    description = raw.get("Description", {})
    resources = description.get("Resources", {})
    platform = description.get("Platform", {})
    labels = spec.get("Labels") or {}
    return NodeInfo(
        id=raw["ID"],
        hostname=description.get("Hostname", ""),
        address=status.get("Addr", ""),
        role=spec.get("Role", "worker"),
        zone=labels.get(LABEL_ZONE, ""),
        ready=status.get("State") == "ready",
        active=spec.get("Availability") == "active",
        cpus=resources.get("NanoCPUs", 0),
        memory=resources.get("MemoryBytes", 0),
        os=platform.get("OS", "linux"),
        arch=platform.get("Architecture", "x86_64"),
        labels=labels,
        engine_labels=description.get("Engine", {}).get("Labels") or {},
        generic_resources=_generic_resources(resources),
        volume_plugin={"Type": "Volume", "Name": DRIVER}
        in (description.get("Engine", {}).get("Plugins") or ()),
    )


def read_service(raw: Raw) -> Service:
    """Parse a service list entry. A job or its run has zero replicas, because its tasks finish."""
    spec = raw.get("Spec", {})
    template = spec.get("TaskTemplate", {})
    placement = template.get("Placement") or {}
    reserved = (template.get("Resources") or {}).get("Reservations") or {}
    return Service(
        id=raw["ID"],
        name=spec.get("Name", raw["ID"]),
        replicas=0 if job_of_run(spec) else _replicas(spec.get("Mode") or {}),
        cpus=reserved.get("NanoCPUs", 0),
        memory=reserved.get("MemoryBytes", 0),
        constraints=tuple(placement.get("Constraints") or ()),
        spread=tuple(
            preference["Spread"]["SpreadDescriptor"]
            for preference in placement.get("Preferences") or ()
            if "Spread" in preference
        ),
        platforms=tuple(
            (platform.get("OS", ""), platform.get("Architecture", ""))
            for platform in placement.get("Platforms") or ()
        ),
        host_ports=frozenset(_host_ports(spec.get("EndpointSpec") or {})),
        max_per_node=placement.get("MaxReplicas", 0),
        memory_limit=((template.get("Resources") or {}).get("Limits") or {}).get("MemoryBytes", 0),
        durable=bool(durable_mounts(template)),
    )


def read_tasks(raw: Iterable[Raw]) -> list[Task]:
    """Read the tasks that have a node."""
    return [
        Task(task["ServiceID"], task["NodeID"])
        for task in raw
        if task.get("NodeID") and task.get("ServiceID")
    ]


def _generic_resources(resources: Raw) -> dict[str, int]:
    amounts = Counter[str]()
    for resource in resources.get("GenericResources") or ():
        if named := resource.get("NamedResourceSpec"):
            amounts[named.get("Kind", "")] += 1
        elif discrete := resource.get("DiscreteResourceSpec"):
            amounts[discrete.get("Kind", "")] += discrete.get("Value", 0)
    return dict(amounts)


def _replicas(mode: Raw) -> int | None:
    if "Replicated" in mode:
        replicas: int = mode["Replicated"].get("Replicas", 1)
        return replicas
    return None if "Global" in mode else 0


def _host_ports(endpoint: Raw) -> Iterable[tuple[str, int]]:
    for port in endpoint.get("Ports") or ():
        if port.get("PublishMode") == "host" and port.get("PublishedPort"):
            yield port.get("Protocol", "tcp"), port["PublishedPort"]
