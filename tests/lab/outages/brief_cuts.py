"""Cuts zones off for a few seconds, and tests name resolution and connections between all tasks."""

from __future__ import annotations

import random
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field

from .. import engine_api
from ..docker_cli import run_docker
from ..waiting import eventually
from .conftest import ZONES, OutageWitness

CONFIG = {"quorate:managers": "3", "quorate:managersSchedulable": "true", "quorate:workers": "[]"}
"""One node in each zone, as in `--size small`."""
SERVICES = {
    "proxy": ("--mode=global", "--network=front"),
    "router": ("--replicas=2", "--network=front", "--network=back"),
    "web": ("--mode=global", "--network=back"),
}
TASK_COUNT = 8
PROGRAM = """
/bin/busybox httpd -p 80
while sleep 2; do
  peers=$(/bin/busybox nslookup -type=a tasks.$0. 127.0.0.11 | /bin/busybox awk '/^Address: /{print $2}')
  for peer in $peers; do /bin/busybox nc -w 1 $peer 80 -e true; done
done >/dev/null 2>&1
"""
"""Serves a port, and keeps connecting to the tasks of the next service, as a health check does."""
NEXT_SERVICE = {"proxy": "router", "router": "web", "web": "router"}
STABLE_SECONDS = 6.0
"""Gossip needs about this long to declare a node dead, so a fault can begin after a short cut has ended."""


@dataclass(frozen=True)
class Task:
    service: str
    zone: str
    engine: str
    container: str
    addresses: dict[str, str]
    """The task's address on each of its networks."""


@dataclass
class Recovery:
    """The course of one cut. Times are in seconds after its end."""

    ready: float
    """When every node was Ready and every task ran."""
    healed: float | None = None
    """When the last fault was gone, or None if one outlasted the watch."""
    faults: set[str] = field(default_factory=set)


def seeded_cut(seed):
    """Return the zone and the seconds of a cut."""
    generator = random.Random(seed)
    return generator.choice(ZONES), generator.randint(5, 30)


def start_services(witness: OutageWitness):
    image, manager = witness.lab.image(), witness.manager()
    for network in ("front", "back"):
        witness.docker(manager, "network", "create", "--driver=overlay", network)
    for name, options in SERVICES.items():
        common = ("--detach", f"--name={name}", "--endpoint-mode=dnsrr", "--stop-grace-period=1s")
        command = ("/bin/busybox", "sh", "-c", PROGRAM, NEXT_SERVICE[name])
        witness.docker(manager, "service", "create", *common, *options, image, *command)
    eventually(lambda: not peer_faults(settled_tasks(witness)))


def settled_tasks(witness: OutageWitness):
    """Return the running tasks. Raise AssertionError unless all nodes are Ready and all tasks run."""
    assert witness.whole()
    manager = witness.manager()
    hosts = {host.address: host for host in witness.lab.hosts()}
    nodes = {node["ID"]: hosts[node["Status"]["Addr"]] for node in engine_api.ask(manager, "/nodes")}
    names = {service["ID"]: service["Spec"]["Name"] for service in engine_api.ask(manager, "/services")}
    tasks = [
        Task(
            names[task["ServiceID"]],
            nodes[task["NodeID"]].zone,
            nodes[task["NodeID"]].docker_host,
            task["Status"]["ContainerStatus"]["ContainerID"],
            {
                attachment["Network"]["Spec"]["Name"]: attachment["Addresses"][0].partition("/")[0]
                for attachment in task["NetworksAttachments"]
            },
        )
        for task in engine_api.ask(manager, "/tasks", service=list(SERVICES))
        if task["DesiredState"] == task["Status"]["State"] == "running"
    ]
    assert len(tasks) == TASK_COUNT
    return tasks


def peer_faults(tasks):
    """Have each task resolve and connect to every task on its networks, and describe each failure."""

    def failures(task):
        lines = []
        for peer in tasks:
            for network in task.addresses.keys() & peer.addresses.keys():
                address = peer.addresses[network]
                path = f"{task.service}@{task.zone} to {peer.service}@{peer.zone} on {network}"
                lookup = f"/bin/busybox nslookup -type=a tasks.{peer.service}.{network}. 127.0.0.11"
                lines.append(f"({lookup} | /bin/busybox grep -qwF {address} || echo '{path}: name') &")
                lines.append(f"(/bin/busybox nc -w 2 {address} 80 -e true || echo '{path}: connection') &")
        script = "\n".join([*lines, "wait"])
        result = run_docker(
            task.engine, "exec", task.container, "/bin/busybox", "sh", "-c", script, timeout=60
        )
        assert result.returncode == 0, result.stderr
        return result.stdout.splitlines()

    with ThreadPoolExecutor(len(tasks)) as pool:
        return {line for lines in pool.map(failures, tasks) for line in lines}


def cut(witness: OutageWitness, zone, seconds):
    witness.lab.switches.zone_cut(zone)
    try:
        time.sleep(seconds)
    finally:
        witness.lab.switches.zone_up(zone)


def watch(witness: OutageWitness, seconds):
    """Test all paths while every node is Ready, until they keep working or have failed for `seconds`."""
    start = time.monotonic()

    def poll():
        tasks = settled_tasks(witness)
        elapsed = time.monotonic() - start
        faults = peer_faults(tasks)
        # A task that Swarm has replaced meanwhile explains its own failures.
        assert not faults or tasks == settled_tasks(witness)
        return elapsed, faults

    elapsed, faults = eventually(poll, pause=1)
    recovery = Recovery(ready=elapsed)
    reported = set()
    while True:
        if faults != reported:
            print(f"  {elapsed:.0f} s: {sorted(faults) or 'all paths work'}")
            reported = faults
        recovery.faults |= faults
        if faults:
            recovery.healed = None
            if elapsed - recovery.ready > seconds:
                return recovery
        elif recovery.healed is None:
            recovery.healed = elapsed
        else:
            return recovery
        time.sleep(3 if faults else STABLE_SECONDS)
        elapsed, faults = eventually(poll, pause=1)
