"""Takes down zones and hosts of whole clusters, and watches them through Docker's and AWS's own APIs."""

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
ANSWER = 5.0
"""Seconds that an engine has for an answer: one without a leader takes long to say so."""

NEVER = datetime.min.replace(tzinfo=UTC)
REGISTERED_AGO = timedelta(seconds=20)
"""After which a registration shows in the list of nodes, if it ever does."""

QUICK = ("swarm", "update", "--dispatcher-heartbeat", "3s")
"""So that Swarm misses a node, and moves its tasks, after ten seconds and not half a minute. With less than
three a busy machine's nodes are missed that are there (docs/reference/limits.md)."""


CHANGES = {
    "a service": "service create --name change --replicas 0 --no-resolve-image --detach busybox",
    "a count": "service scale --detach web=3",
    "a network": "network create --driver overlay change",
    "a node": "node update --label-add change=made NODE",
}
"""Commands that change the swarm, one of each kind; NODE is the manager that is asked.

A swarm without a leader refuses all of them.
"""
LEADERLESS = ("does not have a leader", "DeadlineExceeded")
"""How an engine says so: the second where it still hopes for one."""


@dataclass
class OutageWitness(Witness):
    """Looks at a cluster through the hosts that are outside the lost zones."""

    def heads(self, *lost: str) -> list[tuple[str, int]]:
        """Returns (leader's address, reachable managers) as each manager outside the lost zones lists them.

        An engine without a leader takes long to say so: all are asked at once, and none for long.
        """

        def head(engine: str) -> tuple[str, int]:
            with suppress(OSError, AssertionError):
                listed = engine_api.ask(engine, "/nodes", ANSWER)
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
        """Says whether in two looks no engine outside the lost zones names a leader."""
        return not any(leader for _ in range(2) for leader, _ in self.heads(*lost))

    def zone_of(self, address: str) -> str:
        return next(host.zone for host in self.lab.hosts() if host.address == address)

    def at_work(self, service: str, *lost: str) -> int:
        """Counts the running tasks of a service outside the lost zones; 0 while no manager answers."""
        try:
            zone = {node["ID"]: node["Spec"]["Labels"].get("quorate.zone") for node in self.nodes_now()}
            return sum(
                count for node, count in self.running(service).items() if zone.get(node) not in (None, *lost)
            )
        except (AssertionError, OSError):
            return 0

    def answers_now(self, timeout: float = ANSWER) -> list[tuple[str, list[dict[str, Any]]]]:
        return super().answers_now(timeout)

    def changes_refused(self, engine: str, *kinds: str) -> set[str]:
        """Tries changes of these kinds, or of all, at a manager's engine, and returns those that it refuses.

        What was changed is undone.
        """
        node = engine_api.ask(engine, "/info")["Swarm"]["NodeID"]

        def refused(words: str) -> bool:
            said = run_docker(engine, *words.replace("NODE", node).split(), timeout=60)
            assert said.returncode == 0 or any(word in said.stderr for word in LEADERLESS), said.stderr
            return said.returncode != 0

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
        return {kind for kind, no in found.items() if no}

    def engines(self, role: str | None = None) -> list[str]:
        """Returns the engines of hosts that are neither off nor cut off."""
        hosts = [host for host in self.lab.hosts() if host.state == "running" and role in (None, host.role)]
        return [host.docker_host for host in hosts if host.docker_host]

    def shape(self) -> dict[str, Any]:
        """Returns role, address and state of each node by its id."""
        return {n["ID"]: (n["Spec"]["Role"], n["Status"]["Addr"], n["Status"]["State"]) for n in self.nodes()}

    def regains(self, shape: dict[str, Any]) -> None:
        """Waits until the same nodes are there in the same roles, each in its former state."""
        seen: dict[str, Any] = {}

        def regained() -> bool:
            nonlocal seen
            seen = self.shape()
            return seen == shape

        with suppress(AssertionError):
            eventually(regained)
        # Not looked at again: nodes are unknown for a moment after each election.
        assert seen == shape

    def whole(self) -> bool:
        """Says whether every node is Ready and every manager reachable."""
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

    def becomes_whole(self, seconds: float = PATIENCE) -> None:
        """Waits until every node is Ready and every manager reachable; a failure shows the last log lines."""
        self._wait_for(self.whole, "not whole", seconds)

    def serves(self, service: str, tasks: int, *lost: str) -> None:
        """Waits until so many tasks run outside the lost zones; a failure shows all tasks and log lines."""
        self._wait_for(
            lambda: self.at_work(service, *lost) == tasks, f"{service} lacks tasks", PATIENCE, *lost
        )

    def _wait_for(self, state: Callable[[], bool], failure: str, seconds: float, *lost: str) -> None:
        """Waits for a state of the swarm. `failure` says what is so without it; `lost`: zones that are down.

        Engines that Swarm has lost (docs/reference/limits.md) are restarted, with a warning.
        """

        def reached() -> bool:
            if state():
                return True
            for host in self.lost_by_swarm():
                if host.zone in lost:
                    continue
                warnings.warn(f"{host.name} is registered and listed as down: started again", stacklevel=1)
                self.lab.switches.host_kill(host.instance_id)
                self.lab.switches.host_start(host.instance_id)
            return False

        try:
            eventually(reached, seconds)
        except AssertionError:
            tasks: list[str] = []
            with suppress(AssertionError, OSError):
                tasks = self._tasks_at(self.answers_now()[0][0])
            shown = "\n".join([*tasks, *dump_diagnostics(self.lab)])
            raise AssertionError(f"{failure} after {seconds:.0f} s\n{shown}") from None

    def _tasks_at(self, engine: str) -> list[str]:
        """Lists every task with its node, its states and its error, as an engine has them."""
        return [
            f"{task['ID']} on {task.get('NodeID')}: {task['DesiredState']}, {task['Status']['State']}, "
            f"{task['Status'].get('Err', task['Status'].get('Message'))}"
            for task in engine_api.ask(engine, "/tasks")
        ]

    def lost_by_swarm(self) -> list[HostState]:
        """Finds hosts that are listed as down although the leader has registered their engines.

        SwarmKit loses a node that registers while its grace ends; it stays lost until its engine restarts.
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

    def _last(self, host: HostState, words: str) -> datetime:
        """Returns the time of the last line with these words in an engine's log; NEVER without one."""
        path = self.lab.names.hosts / host.instance_id / "log/engine.log"
        lines = path.read_text(errors="replace").splitlines() if path.exists() else []
        said = [line for line in lines if words in line and line.startswith('time="')]
        return datetime.fromisoformat(said[-1][6:25]).replace(tzinfo=UTC) if said else NEVER

    def mend(self) -> None:
        """Brings all zones and hosts up again and waits until the cluster is whole."""
        for host in self.lab.hosts():
            self.lab.switches.zone_up(host.zone)
        for host in self.lab.hosts():
            self.lab.switches.host_start(host.instance_id)
        self.becomes_whole()


@pytest.fixture(scope="session", autouse=True)
def _machine() -> None:
    check_machine()


@contextmanager
def _cluster_with_web() -> Iterator[OutageWitness]:
    with folder() as directory:
        lab = Lab(directory)
        lab.up()
        seen = OutageWitness(lab)
        seen.docker(seen.manager(), *QUICK)
        image = seen.push_image()
        words = "--replicas 3 --placement-pref spread=node.labels.quorate.zone --endpoint-mode dnsrr --detach"
        seen.docker(
            *(seen.manager(), "service", "create", "--name", "web", *words.split(), image),
            *("sleep", "100000"),
        )
        eventually(lambda: seen.running("web").total() == 3)
        yield seen


@pytest.fixture(scope="module")
def cluster() -> OutageWitness:
    """Starts five managers over three zones, three workers, and a service `web` of three tasks."""
    return lab_of_folder(_cluster_with_web)


@pytest.fixture
def five(cluster: OutageWitness) -> Iterator[OutageWitness]:
    """Gives the test that cluster whole, and restores it afterwards."""
    cluster.becomes_whole()
    try:
        yield cluster
    finally:
        cluster.mend()
