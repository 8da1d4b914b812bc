"""Choose the nodes to probe, and log in to them."""

from __future__ import annotations

import json
import shlex
from collections import defaultdict
from collections.abc import Iterable, Sequence
from concurrent.futures import Future
from contextlib import ExitStack, closing
from dataclasses import dataclass
from functools import partial
from typing import Any

from quorate.client.access.engine_tunnel import EngineTunnel, engine_tunnel
from quorate.client.access.find_nodes import RunningNode
from quorate.client.access.leader_engine import leader_engine
from quorate.client.background import in_background
from quorate.client.request_table import RequestTable
from quorate.client.waiting import polls
from quorate.cluster.verify.probe_engine import ProbeEngine
from quorate.cluster.verify.probe_image import PROBE_COMMAND, PROBE_SOURCE, PYTHON
from quorate.contract.labels import LABEL_POOL, LABEL_ZONE
from quorate.errors import Unknown
from quorate.swarm.docker.client import read_node
from quorate.swarm.state.services import Raw

IPVS = "ipvs"
ESP = "esp"
NFS = "nfs"
_CALL_SECONDS = 30.0
# Prints KEY=VALUE lines, with an empty value for each feature that the kernel supports.
# `has MODULE OPTION` succeeds if the kernel lists that module, or was built with that option.
_DESCRIBE_NODE = f"""\
modules=/lib/modules/$(uname -r)/modules
has() {{ grep -qs "/$1.ko" $modules.dep $modules.builtin || zcat /proc/config.gz | grep -q "^CONFIG_$2=y"; }}
if test -e /proc/net/ip_vs || has ip_vs IP_VS; then echo {IPVS}=; fi
if has esp4 INET_ESP; then echo {ESP}=; fi
if has nfsv4 NFS_V4; then echo {NFS}=; fi
grep -s ^AWS_ENDPOINT_URL= /etc/quorate/environment
echo kernel=$(uname -r)"""


@dataclass(frozen=True)
class SwarmNode:
    """A node that the steward has labelled. `pool` is empty for a manager."""

    id: str
    name: str
    instance: str
    address: str
    zone: str
    pool: str = ""
    machine: str = "x86_64"
    engine: str = ""
    ready: bool = True
    active: bool = True
    has_volume_plugin: bool = False


@dataclass(frozen=True)
class NodeLogin:
    """A connection to a node. `features` has those of IPVS, ESP and NFS that its kernel supports.

    `aws_endpoint` is set only on nodes whose agents use a simulated AWS.
    """

    node: SwarmNode
    tunnel: EngineTunnel
    engine: ProbeEngine
    kernel: str = ""
    features: frozenset[str] = frozenset()
    aws_endpoint: str = ""

    def run(self, argv: Sequence[str], seconds: float, stdin: bytes = b"") -> bytes:
        """Run a program on the node, and return its output. Raises Unknown if it fails or times out."""
        return self.tunnel.run(shlex.join(["timeout", "-k", "5", f"{seconds:.0f}", *argv]), stdin)

    def run_tests(self, tests: Sequence[Sequence[object]], seconds: float, container: str = "") -> list[Any]:
        """Run tests of probe.py in a container or on the node itself, and return their outcomes."""
        program = ("docker", "exec", container, *PROBE_COMMAND) if container else (*PYTHON, "-")
        argv = [*program, "test", str(seconds), json.dumps(tests)]
        stdin = b"" if container else PROBE_SOURCE
        output = self.run(argv, 2 * seconds + _CALL_SECONDS, stdin)
        return read_outcomes(output, len(tests), self.node.name)


def read_outcomes(output: bytes, count: int, source: str) -> list[tuple[str, str]]:
    """Parse the output of probe.py. Raises Unknown unless it has `count` outcomes."""
    try:
        outcomes = [(str(error), str(detail)) for error, detail in json.loads(output)]
    except (ValueError, TypeError):
        outcomes = []
    if len(outcomes) != count:
        raise Unknown(f"unexpected output from {source}: {output.decode(errors='replace')!r:.120}")
    return outcomes


def read_swarm_nodes(raws: Iterable[Raw]) -> list[SwarmNode]:
    """Parse the engine's node list, omitting nodes that are still joining."""
    nodes = []
    for raw in raws:
        node = read_node(raw)
        description = raw.get("Description", {})
        if node.instance and LABEL_ZONE in node.labels:
            manager_status = raw.get("ManagerStatus") or {}
            raft_host = manager_status.get("Addr", "").rpartition(":")[0]
            nodes.append(
                SwarmNode(
                    node.id,
                    node.hostname_or_id,
                    node.instance,
                    # A manager that has restarted can report its own address as 0.0.0.0.
                    raft_host or node.address,
                    node.labels[LABEL_ZONE],
                    node.labels.get(LABEL_POOL, ""),
                    description.get("Platform", {}).get("Architecture", ""),
                    node.engine,
                    node.ready,
                    node.availability == "active",
                    node.has_volume_plugin,
                )
            )
    return nodes


def choose_nodes(nodes: Iterable[SwarmNode]) -> list[SwarmNode]:
    """Return one active node per zone and pool, or two if there is only one such group.

    A node that is not ready is chosen only if its group has no other, so that the gap is reported.
    """
    groups = defaultdict(list)
    for node in sorted(nodes, key=lambda node: (not node.ready, node.name)):
        if node.active:
            groups[node.zone, node.pool].append(node)
    chosen = [members[0] for _, members in sorted(groups.items())]
    if len(groups) == 1:
        (members,) = groups.values()
        if len(members) > 1 and members[1].ready:
            chosen.append(members[1])
    return chosen


class NodeLogins:
    """The connections of one command, which stay open until `stack` closes. `leader` is the leader's engine.

    Raises like `leader_engine`.
    """

    def __init__(self, table: RequestTable, stack: ExitStack, timeout: float) -> None:
        self.table = table
        self.timeout = timeout
        self._stack = stack
        self.leader_tunnel = stack.enter_context(leader_engine(table, timeout))
        self.leader = self._engine_of(self.leader_tunnel)
        self.nodes = read_swarm_nodes(self.leader.listed("node"))
        self._logins: dict[str, Future[NodeLogin]] = {}

    def open(self, node: SwarmNode) -> Future[NodeLogin]:
        """Start logging in to a node, unless that has been tried. Call it from one thread only."""
        if node.id not in self._logins:
            self._logins[node.id] = in_background(partial(self._log_in, node))
        return self._logins[node.id]

    def _log_in(self, node: SwarmNode) -> NodeLogin:
        is_leader = node.instance == self.leader_tunnel.running_node.instance
        tunnel = self.leader_tunnel if is_leader else self._connect(node)
        lines = tunnel.run(_DESCRIBE_NODE, b"").decode(errors="replace").splitlines()
        facts = {}
        for line in lines:
            key, _, value = line.partition("=")
            facts[key] = value
        return NodeLogin(
            node,
            tunnel,
            self.leader if is_leader else self._engine_of(tunnel),
            facts.get("kernel", ""),
            frozenset(facts) & {IPVS, ESP, NFS},
            facts.get("AWS_ENDPOINT_URL", ""),
        )

    def _connect(self, node: SwarmNode) -> EngineTunnel:
        """Retry, because the SSM agent of a new node registers after the node has joined."""
        running = RunningNode(node.instance, node.name, node.address, slot="")
        interval = max(2.0, self.timeout / 10)
        for _ in polls(interval, self.timeout):
            try:
                return self._stack.enter_context(engine_tunnel(self.table.session, running))
            except Unknown as error:
                last_error = error
        raise last_error

    def _engine_of(self, tunnel: EngineTunnel) -> ProbeEngine:
        engine = ProbeEngine(tunnel.docker_host, max(_CALL_SECONDS, self.timeout))
        self._stack.enter_context(closing(engine))
        engine.api_version()  # Connect before threads share the client.
        return engine
