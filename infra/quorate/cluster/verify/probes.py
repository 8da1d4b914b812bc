"""Create a run's record, networks and services. Every object has the run's label, and no task restarts."""

from __future__ import annotations

import json
import random
import secrets
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import asdict, dataclass, field
from threading import Condition

from quorate.client.background import for_each
from quorate.client.waiting import polls
from quorate.cluster.verify.probe import PORT
from quorate.cluster.verify.probe_engine import ProbeEngine
from quorate.cluster.verify.probe_image import NODE_DIRECTORIES, PROBE_COMMAND, image_archive
from quorate.cluster.verify.probe_nodes import ESP, IPVS, NodeLogin, SwarmNode
from quorate.cluster.verify.results import NodeProblem
from quorate.contract.labels import LABEL_DRAIN_RULE
from quorate.contract.service_roles import PlannedRole, role_variables
from quorate.contract.verification import LABEL_VERIFY
from quorate.errors import Unknown
from quorate.swarm.state.services import Raw

PLAIN = "plain"
ENCRYPTED = "encrypted"
SLOW_FACTOR = 5
"""Starting a task, a pull, a mount and a backup may each take this many times `--timeout`."""
_QUICK_SECONDS = 5.0
_LIFETIME_FACTOR = SLOW_FACTOR + 3  # the slowest probe's start, and then the tests
_PUBLISHED_PORTS = range(30000, 32768)
_ENDED = frozenset({"complete", "failed", "rejected", "shutdown", "orphaned"})


@dataclass(frozen=True)
class RunRecord:
    """What a run may leave outside the Raft log. It is stored first and removed last, as a Swarm config.

    Nodes are given by ID. `image` was on none of `pulled_on` before the run, and `file_writer` writes to EFS.
    """

    run: str
    nodes: tuple[str, ...] = ()
    image: str = ""
    pulled_on: tuple[str, ...] = ()
    file_writer: str = ""
    volume: bool = False


@dataclass(frozen=True)
class Probe:
    """A running probe. `name` is its service's, and `addresses` are by PLAIN and ENCRYPTED."""

    node: SwarmNode
    name: str
    container: str = ""
    addresses: Mapping[str, str] = field(default_factory=dict)
    virtual_ip: str = ""
    published: int = 0
    role: PlannedRole | None = None


class ProbeRun:
    """Creates the objects of one run. Thread-safe."""

    def __init__(self, leader: ProbeEngine, timeout: float) -> None:
        self.id = secrets.token_hex(4)
        self.leader = leader
        self.timeout = timeout
        self.name = f"{LABEL_VERIFY}-{self.id}"
        self.images: dict[str, str] = {}
        """The probe image's ID by node ID."""
        self.probe_services: set[str] = set()
        self._labels = {LABEL_VERIFY: self.id}
        self._idle = Condition()
        self._creations = 0
        self._closed = False

    def close(self) -> None:
        """Create nothing more, so that a check that is still running cannot outlast the cleanup."""
        with self._idle:
            self._closed = True
            self._idle.wait_for(lambda: not self._creations)

    def record(self, record: RunRecord) -> None:
        self.leader.create_config(self.name, self._labels, json.dumps(asdict(record)).encode())

    def load_image(self, login: NodeLogin) -> None:
        with self._creating():
            self.images[login.node.id] = login.engine.load_image(image_archive(self.id, login.node.machine))

    def start_probes(
        self,
        logins: Sequence[NodeLogin],
        checks: Collection[str],
        roles: Sequence[PlannedRole],
        used: set[int],
    ) -> tuple[list[Probe], list[NodeProblem]]:
        """Start a probe on each node, with the networks, ports and roles that these checks need.

        `used` has the ports that the routing mesh must not capture.
        """
        features = frozenset.intersection(*(login.features for login in logins))
        kinds = [PLAIN]
        if ESP in features and "encryption" in checks:
            kinds.append(ENCRYPTED)
        networks = {self._create_network(kind): kind for kind in kinds}
        ports = random.sample([port for port in _PUBLISHED_PORTS if port not in used], len(logins))
        has_virtual_ip = IPVS in features and ("virtual-ip" in checks or "mesh" in checks)

        def start(index: int) -> Probe | NodeProblem:
            node = logins[index].node
            name = f"{self.name}-{index + 1}"
            port = ports[index] if has_virtual_ip and "mesh" in checks else 0
            role = None
            if roles and "service-role" in checks:
                role = roles[index % len(roles)]
            variables = role_variables(role.name) if role else {}
            container = {
                "Args": ["serve", name, str(_LIFETIME_FACTOR * self.timeout)],
                "Env": [f"{key}={value}" for key, value in variables.items()],
                "User": "65534:65534",  # nobody
            }
            published = (
                [{"TargetPort": PORT, "PublishedPort": port, "PublishMode": "ingress"}] if port else []
            )
            endpoint = {"Mode": "vip" if has_virtual_ip else "dnsrr", "Ports": published}
            service = self.create_service(name, node, container, networks=networks, endpoint=endpoint)
            self.probe_services.add(name)
            task = self.wait_for_task(service, node, "running")
            if isinstance(task, NodeProblem):
                return task
            addresses = {}
            for attachment in task["NetworksAttachments"]:
                if kind := networks.get(attachment["Network"]["ID"]):
                    cidr = attachment["Addresses"][0]
                    addresses[kind] = cidr.partition("/")[0]
            virtual_ip = self._virtual_ip(service, networks) if has_virtual_ip else ""
            container_id = task["Status"]["ContainerStatus"]["ContainerID"]
            return Probe(node, name, container_id, addresses, virtual_ip, port, role)

        started = for_each(start, range(len(logins)))
        probes = [probe for probe in started if isinstance(probe, Probe)]
        return probes, [problem for problem in started if isinstance(problem, NodeProblem)]

    def create_service(
        self,
        name: str,
        node: SwarmNode,
        container: Raw,
        *,
        mounts: Iterable[Raw] = (),
        networks: Iterable[str] = (),
        endpoint: Raw | None = None,
    ) -> str:
        """Create a service that runs probe.py once on a node, and return its ID."""
        binds = [
            {"Type": "bind", "Source": path, "Target": path, "ReadOnly": True} for path in NODE_DIRECTORIES
        ]
        template = {
            "ContainerSpec": {
                "Image": self.images[node.id],
                "Command": PROBE_COMMAND,
                "Labels": self._labels,
                "Mounts": [*binds, *mounts],
                "ReadOnly": True,
                "CapabilityDrop": ["ALL"],
                "StopSignal": "SIGKILL",
                **container,
            },
            "RestartPolicy": {"Condition": "none"},
            "Placement": {"Constraints": [f"node.id=={node.id}"]},
            "Networks": [{"Target": network} for network in networks],
        }
        spec = {
            "Name": name,
            "Labels": {**self._labels, LABEL_DRAIN_RULE: "ignore"},
            "TaskTemplate": template,
            "Mode": {"Replicated": {"Replicas": 1}},
            "EndpointSpec": endpoint or {"Mode": "dnsrr"},
        }
        return self._create("service", spec)

    def wait_for_task(self, service: str, node: SwarmNode, state: str) -> Raw | NodeProblem:
        """Return the service's task once it is in this state, or why it is not."""
        status: Raw = {}
        for _ in engine_polls(SLOW_FACTOR * self.timeout):
            for task in self.leader.listed("task", filters={"service": service}):
                status = task["Status"]
                if status["State"] == state:
                    return task
            if status.get("State") in _ENDED:
                break
        reason = f": {status['Err']}" if status.get("Err") else ""
        error = "task-failed" if status.get("State") in _ENDED else "timeout"
        return NodeProblem(node.name, error, f"the task is {status.get('State', 'missing')}{reason}")

    def require_running(self, probes: Iterable[Probe]) -> None:
        """Raise Unknown if a probe has stopped, such as for a drain. Tests that involve it mean nothing."""
        statuses = [task["Status"] for task in self.leader.labelled("task", self.id)]
        running = {
            status["ContainerStatus"]["ContainerID"] for status in statuses if status["State"] == "running"
        }
        if stopped := [probe.node.name for probe in probes if probe.container not in running]:
            raise Unknown(f"probes have stopped during the tests, on {', '.join(stopped)}")

    def _create_network(self, kind: str) -> str:
        options = {"encrypted": ""} if kind == ENCRYPTED else {}
        spec = {
            "Name": f"{self.name}-{kind}",
            "Driver": "overlay",
            "Options": options,
            "Labels": self._labels,
        }
        return self._create("network", spec)

    def _virtual_ip(self, service: str, networks: Mapping[str, str]) -> str:
        raw = self.leader.inspect("service", service) or {}
        for entry in raw.get("Endpoint", {}).get("VirtualIPs", ()):
            if networks.get(entry["NetworkID"]) == PLAIN and entry.get("Addr"):
                return str(entry["Addr"].partition("/")[0])
        raise Unknown("Swarm lists no virtual IP for a running probe")

    def _create(self, kind: str, spec: Raw) -> str:
        with self._creating():
            return self.leader.create_object(kind, spec)

    @contextmanager
    def _creating(self) -> Iterator[None]:
        with self._idle:
            if self._closed:
                raise Unknown("the run has ended")
            self._creations += 1
        try:
            yield
        finally:
            with self._idle:
                self._creations -= 1
                self._idle.notify_all()


def engine_polls(timeout: float) -> Iterator[float]:
    """Poll often while a healthy engine would finish, and then spare a slow one."""
    quick = min(timeout, _QUICK_SECONDS)
    yield from polls(0.15, quick)
    yield from polls(1.0, timeout - quick)


def used_ports(services: Iterable[Raw]) -> set[int]:
    """Return the ports that services publish in any mode. Swarm itself would not avoid host-mode ports."""
    ports: set[int] = set()
    for raw in services:
        for endpoint in (raw.get("Endpoint"), raw["Spec"].get("EndpointSpec")):
            if endpoint:
                ports.update(port.get("PublishedPort", 0) for port in endpoint.get("Ports") or ())
    return ports
