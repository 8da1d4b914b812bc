"""Looks at a living cluster through its engines, and breaks it as tests ask for."""

from __future__ import annotations

import json
import os
import shutil
import signal
import threading
import time
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from operator import itemgetter
from pathlib import Path

from quorate.errors import QuorateError
from quorate.swarm.docker.client import Engine
from quorate.swarm.state.snapshot import Node
from quorate_lab.hosts.states import HostState
from quorate_lab.lab import Lab
from quorate_lab.status import CERTIFICATE

from ..waiting import eventually
from .manual_layout import ManualLayout

STAMP = len("2026-01-31T12:00:00.000Z")


class BackgroundLoop:
    """Repeats an action in the background until the block ends, and raises there what the action raised."""

    def __init__(self, act: Callable[[], object], every: float) -> None:
        self._act, self._every = act, every
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._trouble: Exception | None = None

    def __enter__(self) -> BackgroundLoop:
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._stop.set()
        self._thread.join()
        self.check()

    def check(self) -> bool:
        """Returns True; raises AssertionError when the action has failed."""
        assert self._trouble is None, f"what went on beside the test failed: {self._trouble!r}"
        return True

    def _run(self) -> None:
        try:
            while not self._stop.wait(self._every):
                self._act()
        except Exception as error:  # noqa: BLE001 - raised where the test looks
            self._trouble = error


@contextmanager
def cluster_in(folder: Path) -> Iterator[Cluster]:
    """Starts a lab with everything but groups, and takes it down whatever happens.

    Its logs stay in the folder that QUORATE_KEEP_LOGS names.
    """
    lab = Lab(folder)
    try:
        lab.start()
        layout = ManualLayout(lab)
        layout.prepare()
        yield Cluster(lab, layout)
    finally:
        if (keep := os.environ.get("QUORATE_KEEP_LOGS")) and lab.names.hosts.exists():
            for log in lab.directory.rglob("*.log"):
                copy = Path(keep) / log.relative_to(lab.directory)
                copy.parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(log, copy)
        lab.down()


@dataclass
class Cluster:
    """Asks and breaks the cluster of one lab, which boto3 alone has laid out."""

    lab: Lab
    layout: ManualLayout
    terminated: set[str] = field(default_factory=set)
    """Instances that a test has ended: Swarm calls them reachable for some seconds."""

    # What is seen

    def managers(self) -> list[HostState]:
        return [host for host in self.lab.hosts() if host.role == "manager"]

    def nodes(self) -> tuple[Node, ...]:
        """Returns the node list, waiting for a manager that answers it: in an election none does."""
        return eventually(self.nodes_now)

    def nodes_now(self) -> tuple[Node, ...]:
        """Returns the node list of the first manager that answers; raises QuorateError when none does."""
        trouble: QuorateError | None = None
        for host in self.managers():
            if not host.docker_host:
                continue
            try:
                return Engine(host.docker_host, timeout=3).nodes()
            except QuorateError as error:
                trouble = error
        raise trouble or QuorateError("there is no manager to ask")

    def members(self) -> list[Node]:
        return [node for node in self.nodes() if node.member]

    def cluster_ids(self) -> set[str]:
        """Returns the ids of the clusters in which the managers' own engines say that they are."""
        found = set()
        for host in self.managers():
            with suppress(QuorateError):
                found.add(Engine(host.docker_host, timeout=20).membership().cluster_id or "")
        return found - {""}

    def is_whole(self) -> bool:
        """Says whether each slot has a reachable member, each worker is active and nothing else is listed."""
        return self._are_whole(self.nodes_now())

    def _are_whole(self, nodes: tuple[Node, ...]) -> bool:
        slots = sorted(node.labels.get("quorate.slot", "") for node in nodes if node.reachable)
        workers = [node for node in nodes if not node.member]
        return (
            slots == sorted(name for name, _ in self.layout.slots())
            and len(workers) == sum(self.layout.pools.values())
            and all(node.ready and node.availability == "active" for node in workers)
            and not any(node.role_changing for node in nodes)
            and not any(node.labels.get("quorate.instance") in self.terminated for node in nodes)
        )

    def form(self) -> tuple[Node, ...]:
        """Launches everything and returns the nodes of the first look at which the cluster was whole."""
        self.layout.launch()
        return eventually(lambda: nodes if self._are_whole(nodes := self.nodes_now()) else None)

    def slot_of(self, node: Node) -> str:
        return node.labels["quorate.slot"]

    def leader(self) -> Node:
        """Returns the member that leads, waiting for the end of an election."""
        return eventually(lambda: next((node for node in self.nodes_now() if node.leader), None))

    def leading_host(self) -> HostState:
        """Returns the host of the member that leads; raises QuorateError when it is gone."""
        address = self.leader().address
        for host in self.managers():
            if host.address == address:
                return host
        raise QuorateError(f"no host has the leader's address {address}")

    def log(self, instance: str, unit: str) -> str:
        """Returns the log of a unit on an instance's host, also of one that is gone."""
        for folder in (self.lab.names.hosts / instance / "log", self.lab.names.logs / instance):
            path = folder / f"{unit}.log"
            with suppress(FileNotFoundError, NotADirectoryError):
                return path.read_text(errors="replace")
        return ""

    def said(self, unit: str) -> str:
        """Returns the lines of a unit's logs on all hosts in the order of their times."""
        folders = [*self.lab.names.hosts.glob("*"), *self.lab.names.logs.glob("*")]
        lines: list[tuple[str, str]] = []
        for instance in dict.fromkeys(folder.name for folder in folders):
            written = ""
            for line in self.log(instance, unit).splitlines(keepends=True):
                written = line[:STAMP] if line[STAMP - 1 : STAMP] == "Z" else written  # not in a traceback
                lines.append((written, line))
        return "".join(line for _, line in sorted(lines, key=itemgetter(0)))

    def certificate(self, host: HostState) -> Path:
        """Returns the path of the certificate that the host's engine has as a node of the swarm."""
        return self.lab.names.hosts / host.instance_id / CERTIFICATE

    @staticmethod
    def processes(host: HostState, word: str) -> list[int]:
        """Lists the processes in the host's own PID namespace with this word in their command line."""
        found: list[int] = []
        try:
            first = Path(f"/proc/{host.pid}/task/{host.pid}/children").read_text().split()[0]
            home = str(Path(f"/proc/{first}/ns/pid").readlink())
        except (OSError, IndexError):
            return found  # it is off
        for folder in Path("/proc").glob("[0-9]*"):
            with suppress(OSError):
                if str((folder / "ns/pid").readlink()) == home and word in (
                    folder / "cmdline"
                ).read_text().split("\0"):
                    found.append(int(folder.name))
        return found

    # What is done to it

    def fault(self, kind: str, **fields: object) -> int:
        """Makes matching AWS calls fail from now on; returns the number by which `end_fault` ends that."""
        document = {"kind": kind, "principal": "quorate-hand-*", **fields}
        return int(json.loads(self._control("POST", "faults", document))["id"])

    def end_fault(self, number: int) -> None:
        self._control("DELETE", f"faults/{number}")

    def faults(self) -> list[dict[str, object]]:
        """Lists the faults that are in force."""
        return json.loads(self._control("GET", "faults"))["faults"]

    def end_faults(self) -> None:
        """Ends all faults."""
        self._control("DELETE", "faults")

    def delay_launch_hooks(self, pending: float, early_answers: int) -> None:
        """Has launches be Pending for so many seconds from now on, and so many answers refused."""
        self._control("PUT", "launches", {"pending": pending, "early_answers": early_answers})

    def calls(self) -> dict[str, dict[str, int]]:
        """Counts the AWS calls of each principal."""
        return json.loads(self._control("GET", "calls"))["calls"]

    def _control(self, method: str, path: str, document: object = None) -> bytes:
        request = urllib.request.Request(
            f"{self.lab.endpoint}/quorate-lab/{path}",
            method=method,
            data=None if document is None else json.dumps(document).encode(),
        )
        with urllib.request.urlopen(request, timeout=10) as answer:
            return answer.read()

    def reset(self) -> None:
        """Ends every group and instance and forgets the swarm, so that another can boot in the same lab."""
        self.end_faults()
        self.layout.end_all()
        folder = self.lab.names.hosts
        eventually(lambda: not self.lab.hosts() and not (folder.exists() and any(folder.iterdir())))
        for logs in self.lab.names.logs.glob("i-*"):
            shutil.rmtree(logs)

    def terminate(self, instance: str) -> None:
        """Terminates an instance through the EC2 API, as a person would."""
        self.terminated.add(instance)
        self.layout.aws("ec2").terminate_instances(InstanceIds=[instance])

    def cut_answers(self, voter: Node, leader: Node) -> None:
        """Drops what a voter sends to the leader's port; the leader's own connection to it stays."""
        rule = ["OUTPUT", "-p", "tcp", "-d", leader.address, "--dport", "2377", "-j", "DROP"]
        host = next(host for host in self.managers() if host.address == voter.address)
        done = self.lab.exec(host.instance_id, ["iptables", "-I", *rule])
        assert done.returncode == 0, done.stderr

    def freeze(self, host: HostState) -> None:
        """Stops the host's engine in its tracks: its sockets stay open and nobody gets an answer."""
        for pid in self.processes(host, "dockerd"):
            os.kill(pid, signal.SIGSTOP)

    def kill(self, host: HostState, unit: str) -> bool:
        """Kills a unit's process on one host by SIGKILL; returns whether there was one."""
        killed = False
        for pid in self.processes(host, f"quorate.agent.{unit}"):
            with suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
                killed = True
        return killed


@dataclass
class MemberWatch:
    """Looks at the members ten times a second and records every loss of the quorum.

    `fewest` and `most` are the smallest number of members that answered at one look and the largest number of
    members; `changing` is the largest number of nodes that were on their way into Raft or out of it.

    Until a third member was seen, the swarm is forming: its second counts before it has the log, and there
    is no way around that (docs/concepts/quorum.md).
    """

    cluster: Cluster
    lost_quorum: list[str] = field(default_factory=list)
    seen: list[tuple[float, frozenset[str]]] = field(default_factory=list)
    looks: int = 0
    formed: bool = False
    fewest: int = 99
    most: int = 0
    changing: int = 0

    def __enter__(self) -> MemberWatch:
        self._looking = BackgroundLoop(self._look, 0.1)
        self._looking.__enter__()
        return self

    def __exit__(self, *_: object) -> None:
        self._looking.__exit__()
        self._look()

    def _look(self) -> None:
        try:
            nodes = self.cluster.nodes_now()
        except (QuorateError, OSError):
            return
        members = [node for node in nodes if node.reachability is not None]
        if not members:
            # A manager that leaves raft empties its list of members, and answers a moment longer.
            return
        self.looks += 1
        reachable = sum(node.reachable for node in members)
        self.fewest, self.most = min(self.fewest, reachable), max(self.most, len(members))
        self.changing = max(self.changing, sum(node.role_changing for node in nodes))
        self.formed = self.formed or len(members) > 2
        if self.formed and reachable < len(members) // 2 + 1:
            missing = ", ".join(node.hostname_or_id for node in members if not node.reachable)
            leader = next((node.hostname_or_id for node in members if node.leader), "nobody")
            self.lost_quorum.append(
                f"{reachable} of {len(members)} at look {self.looks}: not {missing}; {leader} leads"
            )
        self.seen.append((time.monotonic(), frozenset(node.id for node in members)))
