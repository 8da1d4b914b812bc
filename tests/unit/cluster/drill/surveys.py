"""Builds surveys of a healthy cluster: a manager and two workers in each of the zones a, b and c."""

from dataclasses import replace

from quorate.cluster.drill.survey import Survey
from quorate.cluster.pools.group_states import GroupState
from quorate.contract.inventory import write_inventory
from quorate.contract.plan import Plan, PlannedSlot
from quorate.contract.reports import Report, ReportedManager
from quorate.placement.inputs import NodeInfo, Occupancy, Task
from quorate.swarm.state.occupancy import read_service
from quorate.swarm.state.services import ServiceTask, SwarmService
from quorate.swarm.state.snapshot import Node

NOW = 1_700_000_000.0
PLAN = Plan(
    cluster="prod",
    survive="zone",
    zones=("a", "b", "c"),
    slots=tuple(PlannedSlot(f"manager-{zone}", zone, f"group-{zone}") for zone in "abc"),
    pools=(),
    launch_hook="launch",
    termination_hook="termination",
    token_parameter="/token",
    token_key=None,
)


def _node(name):
    """A name is a zone followed by 0 for its manager, or by a worker's number."""
    labels = {"quorate.zone": name[0], "quorate.instance": f"i-{name}"}
    if name[1] != "0":
        return Node(name, name, labels=labels | {"quorate.pool": "general"}, hostname=name)
    manager = {
        "role": "manager",
        "availability": "drain",
        "reachability": "reachable",
        "leader": name == "a0",
    }
    return Node(name, name, labels=labels, hostname=name, **manager)


NODES = tuple(_node(f"{zone}{number}") for zone in "abc" for number in "012")


def service(name, on, *, mode=None, mounts=(), labels=None, restart=None, cpus=0, **placement):
    """Return a service and a running task on each node in the string `on`."""
    template = {
        "ContainerSpec": {"Mounts": list(mounts)},
        "Placement": placement,
        "RestartPolicy": restart or {},
        "Resources": {"Reservations": {"NanoCPUs": cpus}},
    }
    modes = {mode: {}} if mode else {"Replicated": {"Replicas": len(on.split())}}
    spec = {"Name": name, "Labels": labels or {}, "Mode": modes, "TaskTemplate": template}
    wanted = "complete" if mode and mode.endswith("Job") else "running"
    return SwarmService(name, 1, spec), [
        ServiceTask(f"{name}.{slot}", name, node, slot, wanted=wanted, template=template)
        for slot, node in enumerate(on.split(), 1)
    ]


def survey(*services, zone="a", **changes):
    tasks = [task for _, own in services for task in own]
    infos = tuple(
        NodeInfo(n.id, zone=n.id[0], active=n.availability == "active", cpus=2, labels=n.labels)
        for n in NODES
    )
    occupancy = Occupancy(
        infos,
        tuple(read_service({"ID": found.id, "Spec": found.spec}) for found, _ in services),
        tuple(Task(task.service, task.node) for task in tasks),
    )
    managers = tuple(ReportedManager(f"{zone}0", f"manager-{zone}", zone, True) for zone in "abc")
    healthy = Survey(
        zone=zone,
        now=NOW,
        plan=PLAN,
        report=Report(NOW, "swarm", "a0", 1, 4, "zone", managers=managers, writable=True),
        groups=[GroupState("all", 9, {"InService": 9}, ids=tuple(node.instance for node in NODES))],
        nodes=NODES,
        services=[found for found, _ in services],
        tasks=tasks,
        occupancy=occupancy,
        inventories={node.address: write_inventory([]) for node in NODES},
    )
    return replace(healthy, **changes)


def nodes_with(**changes):
    """Return the nodes with changed fields, such as `a1={"state": "down"}`."""
    return tuple(replace(node, **changes.get(node.id, {})) for node in NODES)


DOWN = {"state": "down"}
ELECTED = {"a0": {"leader": False, "reachability": "unreachable"}, "b0": {"leader": True}}
CUT_OFF = nodes_with(**ELECTED | {"a0": ELECTED["a0"] | DOWN, "a1": DOWN, "a2": DOWN})
