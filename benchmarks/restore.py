"""Time a restore to three managers against the same steps in a script, in turns on one lab.

Both start with three booted instances and a surviving worker, and end with three reachable managers.
"""

from __future__ import annotations

import json
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from urllib.request import Request, urlopen

from lab_swarm import CLUSTER, LabSwarm, until, use_aws_of
from pairs import Figure, paired
from quorate.agent.restore.swarm_state import announce_address, compact_log
from quorate.errors import QuorateError
from quorate.swarm.backup.archive import extract_archive
from quorate.swarm.backup.store import BackupStore
from quorate.swarm.docker.recovery_client import RecoveryEngine
from quorate_lab.hosts import namespaces
from quorate_lab.hosts.states import HostState
from quorate_lab.lab import Lab

MANAGERS = 3
ROUNDS = 3
OUTAGE_SECONDS = 20  # until the worker has noticed the outage; real instances take longer to boot
COMMAND = (sys.executable, "-m", "quorate", "cluster", "--cluster", CLUSTER)
POOL = {"name": "general", "min": 1, "max": 1, "instanceTypes": ["t3.small"]}
CONFIG = {"quorate:managers": str(MANAGERS), "quorate:workers": json.dumps([POOL])}


def figures() -> list[Figure]:
    with tempfile.TemporaryDirectory(prefix="qr-") as folder:
        lab = Lab(folder)
        try:
            lab.start()
            bucket = lab.deploy(CONFIG)["backup"]["bucket"]
            lab.wait_healthy()
            use_aws_of(lab)
            LabSwarm(lab).docker("service", "create", "--stop-signal=KILL", lab.image(), "sleep", "86400")
            subprocess.run([*COMMAND, "backup"], check=True, stdout=subprocess.DEVNULL)
            store = BackupStore(lab.aws.client("s3"), bucket)
            backup = store.ids()[0]
            name = "Restore to three managers / the same steps scripted directly"
            return [
                paired(name, 2, lambda: _command(lab, backup), lambda: _script(lab, store, backup), ROUNDS)
            ]
        finally:
            lab.down()


def _command(lab: Lab, backup: str) -> float:
    managers = _lose_managers(lab)
    time.sleep(OUTAGE_SECONDS)
    engine, start = _engine(managers[0]), time.perf_counter()
    with subprocess.Popen([*COMMAND, "restore", backup, "--yes"], stdout=subprocess.DEVNULL) as command:
        until(lambda: bool(command.poll()) or _reachable(engine) == MANAGERS)
        seconds = time.perf_counter() - start
    assert command.returncode == 0
    return seconds


def _script(lab: Lab, store: BackupStore, backup: str) -> float:
    with _idle_agents(lab), tempfile.TemporaryDirectory() as folder:
        first, *others = _lose_managers(lab)
        (worker,) = (host for host in lab.hosts() if host.role == "worker")
        engine, address, archive = _engine(first), f"{first.address}:2377", Path(folder, "archive")
        swarm = lab.names.hosts / first.instance_id / "disk/var/lib/docker/swarm"
        start = time.perf_counter()
        store.download(store.manifest(backup), archive)
        extract_archive(archive, swarm)
        _engine(worker).leave()
        own = engine.force_new_cluster(first.address)
        namespaces.inside(lab.names.netns(first.instance_id), lambda: announce_address(swarm, address))
        raft = engine.raft_settings()
        compact_log(engine, swarm)
        engine.reconfigure(raft, rotate_tokens=True)
        for node in engine.nodes():
            if node.id != own:
                engine.remove_node(node.id)
        _restart_engine(lab, first)
        _join(first, worker, "--availability=active")
        for count, host in enumerate(others, start=2):
            _join(first, host, "--role=manager")
            until(lambda count=count: _reachable(engine) == count)  # type: ignore[misc]
        return time.perf_counter() - start


def _restart_engine(lab: Lab, host: HostState) -> None:
    """Clear --force-new-cluster. Like systemd, the lab starts an engine that has exited."""
    stop = "pid=$(cat /run/docker.pid); kill $pid; while [ -d /proc/$pid ]; do sleep 0.05; done"
    lab.exec(host.instance_id, ["sh", "-ec", stop]).check_returncode()
    until(lambda: _reachable(_engine(host)) == 1)


def _join(leader: HostState, host: HostState, change: str) -> None:
    engine = _engine(host)
    engine.join(host.address, (f"{leader.address}:2377",), _engine(leader).swarm()[1])
    update = ["docker", "-H", str(leader.docker_host), "node", "update", change, engine.membership().node_id]
    until(lambda: subprocess.run(update, stdout=subprocess.DEVNULL, check=False).returncode == 0)


@contextmanager
def _idle_agents(lab: Lab) -> Iterator[None]:
    """Hide the claim from the agents, so that they leave their engines to the script."""
    url = f"{lab.endpoint}/quorate-lab/faults"
    fault = {"kind": "error", "action": "dynamodb:GetItem", "containing": '"claim"'}
    with urlopen(Request(url, json.dumps(fault).encode(), method="POST")) as response:
        number = json.load(response)["id"]
    try:
        yield
    finally:
        urlopen(Request(f"{url}/{number}", method="DELETE")).close()


def _lose_managers(lab: Lab) -> list[HostState]:
    """Terminate the managers, and return their replacements once the engines respond."""

    def managers() -> list[HostState]:
        return [host for host in lab.hosts() if host.role == "manager"]

    old = [host.instance_id for host in managers()]
    lab.aws.client("ec2").terminate_instances(InstanceIds=old)
    until(lambda: [host.engine and host.instance_id not in old for host in managers()] == [True] * MANAGERS)
    return managers()


def _engine(host: HostState) -> RecoveryEngine:
    return RecoveryEngine(str(host.docker_host), 30)


def _reachable(engine: RecoveryEngine) -> int:
    with suppress(QuorateError):
        return sum(node.reachable for node in engine.nodes())
    return 0
