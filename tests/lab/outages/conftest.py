"""Takes down zones and hosts of complete clusters, and observes them through the Docker and AWS APIs."""

from __future__ import annotations

import warnings
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest

from quorate_lab.hosts.requirements import check_machine
from quorate_lab.hosts.states import HostState
from quorate_lab.lab import Lab

from .. import engine_api
from ..cluster.conftest import Witness, folder
from ..diagnostics import dump_diagnostics
from ..docker_cli import run_docker
from ..folder_labs import lab_of_folder
from ..waiting import PATIENCE, eventually

ZONES = ("use1-az1", "use1-az2", "use1-az4")
TIMEOUT_SECONDS = 5.0
"""The timeout for engine requests. An engine without a leader is slow to fail."""

NEVER = datetime.min.replace(tzinfo=UTC)
REGISTERED_AGO = timedelta(seconds=20)
"""The time within which a node's registration appears in the node list, if it ever does."""

QUICK = ("swarm", "update", "--dispatcher-heartbeat", "3s")
"""Makes Swarm detect a dead node and move its tasks after ten seconds instead of thirty.

Below three seconds, a busy machine's healthy nodes are marked down (docs/reference/limits.md).
"""


CHANGES = {
    "a service": "service create --name change --replicas 0 --no-resolve-image --detach busybox",
    "a count": "service scale --detach web=3",
    "a network": "network create --driver overlay change",
    "a node": "node update --label-add change=made NODE",
}
"""One command for each kind of swarm change. NODE is the manager that receives it.

A swarm without a leader refuses all of them.
"""
LEADERLESS = ("does not have a leader", "DeadlineExceeded")
"""The errors of an engine without a leader. It returns the second while it still waits for one."""


@dataclass
class OutageWitness(Witness):
    """Inspects a cluster through the hosts outside the lost zones."""

    def heads(self, *lost: str) -> list[tuple[str, int]]:
        """Return (leader address, reachable managers) according to each manager outside the lost zones.

        An engine without a leader is slow to fail, so all are queried in parallel with a short timeout.
        """

        def head(engine: str) -> tuple[str, int]:
            with suppress(OSError, AssertionError):
                listed = engine_api.ask(engine, "/nodes", TIMEOUT_SECONDS)
                members = [node["ManagerStatus"] for node in listed if "ManagerStatus" in node]
                leader = next((m["Addr"].partition(":")[0] for m in members if m.get("Leader")), "")
                return leader, sum(m["Reachability"] == "reachable" for m in members)
            return "", 0

        managers = [host for host in self.lab.hosts() if host.role == "manager" and host.zone not in lost]
        engines = [host.docker_host for host in managers if host.docker_host is not None]
        with ThreadPoolExecutor(len(engines) or 1) as pool:
            return list(pool.map(head, engines))

    def led(self, *lost: str) -> str | None:
        """Returns the leader's address if it is outside the lost zones and most managers are reachable."""
        alive = {host.address for host in self.lab.hosts() if host.zone not in lost}
        managers = sum(host.role == "manager" for host in self.lab.hosts())
        for leader, reachable in self.heads(*lost):
            if leader in alive and reachable > managers // 2:
                return leader
        return None

    def leaderless(self, *lost: str) -> bool:
        """Return whether no engine outside the lost zones names a leader in two polls."""
        return not any(leader for _ in range(2) for leader, _ in self.heads(*lost))

    def zone_of(self, address: str) -> str:
        return next(host.zone for host in self.lab.hosts() if host.address == address)

    def at_work(self, service: str, *lost: str) -> int:
        """Count a service's running tasks outside the lost zones. Return 0 if no manager responds."""
        try:
            zone = {node["ID"]: node["Spec"]["Labels"].get("quorate.zone") for node in self.nodes_now()}
            return sum(
                count for node, count in self.running(service).items() if zone.get(node) not in (None, *lost)
            )
        except (AssertionError, OSError):
            return 0

    def responsive_managers(self, timeout: float = TIMEOUT_SECONDS) -> list[tuple[str, list[dict[str, Any]]]]:
        return super().responsive_managers(timeout)

    def changes_refused(self, engine: str, *kinds: str) -> set[str]:
        """Try these kinds of change (by default all) on a manager, and return those that it refuses.

        Successful changes are undone.
        """
        node = engine_api.ask(engine, "/info")["Swarm"]["NodeID"]

        def refused(command: str) -> bool:
            result = run_docker(engine, *command.replace("NODE", node).split(), timeout=60)
            assert result.returncode == 0 or any(word in result.stderr for word in LEADERLESS), result.stderr
            return result.returncode != 0

        kinds = kinds or tuple(CHANGES)
        with ThreadPoolExecutor(len(kinds)) as pool:
            found = dict(zip(kinds, pool.map(refused, [CHANGES[kind] for kind in kinds]), strict=True))
        for kind, undo in (
            ("a service", "service rm change"),
            ("a network", "network rm change"),
            ("a node", f"node update --label-rm change {node}"),
        ):
            if found.get(kind) is False:
                self.docker(engine, *undo.split())
        return {kind for kind, is_refused in found.items() if is_refused}

    def engines(self, role: str | None = None) -> list[str]:
        """Returns the engines of hosts that are neither off nor cut off."""
        hosts = [host for host in self.lab.hosts() if host.state == "running" and role in (None, host.role)]
        return [host.docker_host for host in hosts if host.docker_host]

    def shape(self) -> dict[str, Any]:
        """Return the role and address of each node by its ID.

        States are left out, because Swarm reports them late, and as unknown after each election.
        """
        return {node["ID"]: (node["Spec"]["Role"], node["Status"]["Addr"]) for node in self.nodes()}

    def regains(self, shape: dict[str, Any]) -> None:
        """Wait until every node is Ready, and check that they are the nodes of `shape`."""
        self.wait_recovered()
        assert self.shape() == shape

    def is_down(self, host: HostState) -> bool:
        statuses = (node["Status"] for node in self.nodes_now())
        return any(status["Addr"] == host.address and status["State"] == "down" for status in statuses)

    def whole(self) -> bool:
        """Return whether every node is Ready and every manager reachable."""
        try:
            nodes = self.nodes_now()
        except AssertionError:
            return False
        members = [n["ManagerStatus"] for n in nodes if "ManagerStatus" in n]
        counted = Counter(n["Spec"]["Role"] for n in nodes if n["Status"]["State"] == "ready")
        hosts = Counter(host.role for host in self.lab.hosts())
        return (
            counted == hosts
            and len(nodes) == sum(hosts.values())
            and len(members) == hosts["manager"]
            and all(m["Reachability"] == "reachable" for m in members)
        )

    def wait_recovered(self, seconds: float = PATIENCE) -> None:
        """Waits until every node is Ready and every manager reachable; a failure shows the last log lines."""
        self._wait_for(self.whole, "not whole", seconds)

    def serves(self, service: str, tasks: int, *lost: str) -> None:
        """Wait until `tasks` tasks run outside the lost zones. A failure shows all tasks and logs."""
        self._wait_for(
            lambda: self.at_work(service, *lost) == tasks, f"{service} lacks tasks", PATIENCE, *lost
        )

    def _wait_for(self, state: Callable[[], bool], failure: str, seconds: float, *lost: str) -> None:
        """Wait for a swarm state. `failure` is the error text, and `lost` lists the zones that are down.

        Engines that Swarm has lost track of (docs/reference/limits.md) are restarted, with a warning.
        """

        def reached() -> bool:
            if state():
                return True
            if host := next((host for host in self.lost_by_swarm() if host.zone not in lost), None):
                warnings.warn(f"{host.name} is registered and listed as down: started again", stacklevel=1)
                self.lab.switches.host_kill(host.instance_id)
                self.lab.switches.host_start(host.instance_id)
                # Restarting a second manager meanwhile could cost the quorum.
                eventually(lambda: self._is_ready(host) or state(), seconds, retry_on=(AssertionError,))
            return False

        try:
            eventually(reached, seconds)
        except AssertionError:
            tasks: list[str] = []
            with suppress(AssertionError, OSError):
                tasks = self._tasks_at(self.responsive_managers()[0][0])
            shown = "\n".join([*tasks, *dump_diagnostics(self.lab)])
            raise AssertionError(f"{failure} after {seconds:.0f} s\n{shown}") from None

    def _is_ready(self, host: HostState) -> bool:
        statuses = (node["Status"] for node in self.nodes_now())
        return any(status["Addr"] == host.address and status["State"] == "ready" for status in statuses)

    def _tasks_at(self, engine: str) -> list[str]:
        """Lists every task with its node, its states and its error, as an engine has them."""
        return [
            f"{task['ID']} on {task.get('NodeID')}: {task['DesiredState']}, {task['Status']['State']}, "
            f"{task['Status'].get('Err', task['Status'].get('Message'))}"
            for task in engine_api.ask(engine, "/tasks")
        ]

    def lost_by_swarm(self) -> list[HostState]:
        """Find hosts that are listed as down although the leader has registered their engines.

        SwarmKit loses a node that registers just as its grace period ends, until its engine restarts.
        """
        try:
            nodes = self.nodes_now()
        except AssertionError:
            return []
        hosts = {host.address: host for host in self.lab.hosts()}
        leaders = [n["Status"]["Addr"] for n in nodes if n.get("ManagerStatus", {}).get("Leader")]
        if not leaders or leaders[0] not in hosts:
            return []
        leader = hosts[leaders[0]]
        leads = self._last(leader, "became leader at term")
        lost = []
        for node in nodes:
            host = hosts.get(node["Status"]["Addr"])
            if host is not None and node["Status"]["State"] == "down":
                began = max(leads, self._last(host, 'msg="Starting up"'))
                registered = self._last(leader, f"worker {node['ID']} was successfully registered")
                if began < registered < datetime.now(UTC) - REGISTERED_AGO:
                    lost.append(host)
        return lost

    def _last(self, host: HostState, text: str) -> datetime:
        """Return the time of the last engine log line that contains this text, or NEVER."""
        path = self.lab.names.hosts / host.instance_id / "log/engine.log"
        lines = path.read_text(errors="replace").splitlines() if path.exists() else []
        matches = [line for line in lines if text in line and line.startswith('time="')]
        return datetime.fromisoformat(matches[-1][6:25]).replace(tzinfo=UTC) if matches else NEVER

    def mend(self) -> None:
        """Bring all zones and hosts back up, and wait until the cluster is healthy."""
        for host in self.lab.hosts():
            self.lab.switches.zone_up(host.zone)
        for host in self.lab.hosts():
            self.lab.switches.host_start(host.instance_id)
        self.wait_recovered()


@pytest.fixture(scope="session", autouse=True)
def _machine() -> None:
    check_machine()


@contextmanager
def _cluster_with_web() -> Iterator[OutageWitness]:
    with folder() as directory:
        lab = Lab(directory)
        lab.up()
        witness = OutageWitness(lab)
        witness.docker(witness.manager(), *QUICK)
        image = witness.push_image()
        options = (
            "--replicas 3 --placement-pref spread=node.labels.quorate.zone --endpoint-mode dnsrr --detach"
        )
        witness.docker(
            *(witness.manager(), "service", "create", "--name", "web", *options.split(), image),
            *("sleep", "100000"),
        )
        eventually(lambda: witness.running("web").total() == 3)
        yield witness


@pytest.fixture(scope="module")
def cluster() -> OutageWitness:
    """Starts five managers over three zones, three workers, and a service `web` of three tasks."""
    return lab_of_folder(_cluster_with_web)


@pytest.fixture
def five(cluster: OutageWitness) -> Iterator[OutageWitness]:
    """Yield the shared cluster once it is healthy, and restore it afterwards."""
    cluster.wait_recovered()
    try:
        yield cluster
    finally:
        cluster.mend()
