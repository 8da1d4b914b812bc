"""A healthy cluster of any size: three managers, and one autoscaled pool behind a listener.

Each service has 100 replicas, 20 environment variables and 8 labels. Reservations differ between services
and fill half of the cluster. Every other service is spread over the zones. In addition, every tenth node has
a service with a durable volume, and there is a scheduled job with three finished runs for every 50 nodes.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingUnixStreamServer
from tempfile import TemporaryDirectory
from threading import Thread
from typing import Any
from urllib.parse import parse_qs, urlsplit

from quorate.contract.service_roles import role_variables
from quorate.swarm.state.proof import PROOF_CONFIG, PROOF_SPEC

Raw = dict[str, Any]

ZONES = ("use1-az1", "use1-az2", "use1-az4")
SLOTS = tuple(f"manager-{zone}-1" for zone in ZONES)
POOL_GROUP = "q-worker-general"
REPLICAS = 100
TASKS_PER_NODE = 20
VOLUME_GIB = 20
INSTANCE_ARN = "arn:aws:ec2:us-east-1:123456789012:instance"
NOW = 1767268800.0  # noon on the day of TIME, when no job or snapshot is due
TIME = "2026-01-01T00:00:00.123456789Z"
META = {"Version": {"Index": 1234}, "CreatedAt": TIME, "UpdatedAt": TIME}
SETTINGS = {
    "schema": 1,
    "cluster": "q",
    "launch_hook": "launch",
    "termination_hook": "termination",
    "token_parameter": "/q/token",
    "token_key": "key",
}


def object_id(kind: str, number: int) -> str:
    return hashlib.sha256(f"{kind}{number}".encode()).hexdigest()[:25]


def instance_id(number: int) -> str:
    return f"i-{number:017x}"


def address(number: int) -> str:
    return f"127.1.{number // 250}.{number % 250 + 1}"


def node(number: int) -> Raw:
    role = "manager" if number < len(SLOTS) else "worker"
    labels = {
        "quorate.instance": instance_id(number),
        "quorate.zone": ZONES[number % 3],
        "quorate.role": role,
    }
    status = {}
    if role == "manager":
        labels |= {"quorate.slot": SLOTS[number], "quorate.schedulable": "false"}
        status = {"Leader": number == 0, "Reachability": "reachable", "Addr": f"{address(number)}:2377"}
    else:
        labels |= {"quorate.pool": "general", "quorate.ingress": "in"}
    plugins = [{"Type": "Log", "Name": f"driver{n}"} for n in range(16)]
    availability = "drain" if status else "active"
    return {
        "ID": object_id("node", number),
        **META,
        "Spec": {"Name": instance_id(number), "Role": role, "Availability": availability, "Labels": labels},
        "Description": {
            "Hostname": f"node-{number}",
            "Platform": {"Architecture": "x86_64", "OS": "linux"},
            "Resources": {"NanoCPUs": 2 * 10**9, "MemoryBytes": 7800 * 2**20},
            "Engine": {"Plugins": [*plugins, {"Type": "Volume", "Name": "quorate-ebs"}]},
            "TLSInfo": {"TrustRoot": "c" * 550, "CertIssuerPublicKey": "k" * 124},
        },
        "Status": {"State": "ready", "Addr": address(number)},
        **({"ManagerStatus": status} if status else {}),
    }


def service(number: int, role_every: int = 0) -> Raw:
    size = 1 + number % 3
    role = role_variables("app") if role_every and number % role_every == 0 else {}
    spread = [{"Spread": {"SpreadDescriptor": "node.labels.quorate.zone"}}]
    template = {
        "ContainerSpec": {
            "Image": "app@sha256:" + "a" * 64,
            "Env": [f"SOME_SETTING_{n}={'v' * 24}" for n in range(20)]
            + [f"{key}={value}" for key, value in role.items()],
            "Labels": {f"com.example.label{n}": "some-value" for n in range(8)},
        },
        "Resources": {"Reservations": {"NanoCPUs": size * 25 * 10**6, "MemoryBytes": size * 100 * 2**20}},
        "Placement": {"Preferences": spread} if number % 2 else {},
    }
    spec = {"Name": f"app{number}", "Mode": {"Replicated": {"Replicas": REPLICAS}}, "TaskTemplate": template}
    status = {"RunningTasks": REPLICAS, "DesiredTasks": REPLICAS}
    return {"ID": object_id("service", number), **META, "Spec": spec, "ServiceStatus": status}


def task(number: int, owner: Raw, nodes: int) -> Raw:
    container = {"ContainerID": f"{number:064x}", "PID": 4321, "ExitCode": 0}
    return {
        "ID": object_id(owner["ID"], number),
        **META,
        "Labels": {},
        "Spec": owner["Spec"]["TaskTemplate"],
        "ServiceID": owner["ID"],
        "Slot": number % REPLICAS + 1,
        "NodeID": object_id("node", len(SLOTS) + number % (nodes - len(SLOTS))),
        "Status": {"Timestamp": TIME, "State": "running", "Message": "started", "ContainerStatus": container},
        "DesiredState": "running",
    }


def volume_holders(nodes: int) -> range:
    """Return the numbers of the nodes that have a durable volume."""
    return range(len(SLOTS), len(SLOTS) + nodes // 10)


def other_service(name: str, mode: Raw, running: int = 0, labels: Raw | None = None, **template: Any) -> Raw:
    template = {"ContainerSpec": service(0)["Spec"]["TaskTemplate"]["ContainerSpec"], **template}
    spec = {"Name": name, "Labels": labels or {}, "Mode": mode, "TaskTemplate": template}
    status = {"RunningTasks": running, "DesiredTasks": mode.get("Replicated", {}).get("Replicas", 0)}
    return {"ID": object_id(name, 0), **META, "Spec": spec, "ServiceStatus": status}


def workload(nodes: int, role_every: int = 0) -> tuple[list[Raw], list[Raw]]:
    """Return the services and their tasks. Every `role_every`th replicated service has an IAM role."""
    services = [service(number, role_every) for number in range(TASKS_PER_NODE * nodes // REPLICAS)]
    tasks = [task(number, services[number // REPLICAS], nodes) for number in range(TASKS_PER_NODE * nodes)]
    single = {"Replicated": {"Replicas": 1}}
    driver = {"DriverConfig": {"Name": "quorate-ebs", "Options": {"size": str(VOLUME_GIB)}}}
    for number, holder in enumerate(volume_holders(nodes), 1):
        mount = {"Type": "volume", "Source": f"data-{number}", "Target": "/data", "VolumeOptions": driver}
        template = {
            "ContainerSpec": {"Image": "db", "Mounts": [mount]},
            "Placement": {"Constraints": [f"node.labels.quorate.zone=={ZONES[holder % 3]}"]},
        }
        services.append(other_service(f"db{number}", single, 1, **template))
        tasks.append(task(0, services[-1], nodes) | {"NodeID": object_id("node", holder)})
    finished = {"Status": {"Timestamp": TIME, "State": "complete"}, "DesiredState": "shutdown", "Slot": 1}
    for job in (f"job{number}" for number in range(nodes // 50)):
        mode = {"ReplicatedJob": {"MaxConcurrent": 1, "TotalCompletions": 0}}
        services.append(other_service(job, mode, labels={"quorate.job.schedule": "0 0 * * *"}))
        for run in "123":
            labels = {"quorate.job.name": job, "quorate.job.run": run}
            services.append(
                other_service(f"{job}-{run}", single, 0, labels, RestartPolicy={"Condition": "none"})
            )
            tasks.append(task(len(tasks), services[-1], nodes) | finished)
    return services, tasks


class SyntheticEngine:
    """Responds to the leader's Docker API calls."""

    def __init__(self, nodes: int, role_every: int = 0) -> None:
        self.sent_bytes = 0
        self._services, tasks = workload(nodes, role_every)
        self._tasks = [(raw["ServiceID"], raw["DesiredState"], _encode(raw)) for raw in tasks]
        self._configs: list[Raw] = []
        ingress = {"Id": "ingress", "Name": "ingress", "Scope": "swarm", "Ingress": True}
        documents = {
            "version": {"ApiVersion": "1.41"},
            "swarm": {"ID": "cluster", "JoinTokens": {"Worker": "token"}},
            "info": {"Swarm": {"RemoteManagers": []}},
            "nodes": [node(number) for number in range(nodes)],
            "networks": [ingress | {"IPAM": {"Config": [{"Subnet": "10.128.0.0/16"}]}}],
            object_id("node", 0): node(0),
            PROOF_CONFIG: {"ID": "proof", **META, "Spec": PROOF_SPEC},
        }
        self._bodies = {name: _encode(document) for name, document in documents.items()}

    def get(self, name: str, filters: Raw) -> bytes:
        """Return the body for the last segment of a path."""
        if name == "tasks":
            assert filters.keys() <= {"service", "desired-state"}, filters
            services, states = set(filters.get("service", ())), filters.get("desired-state")
            return b"[%b]" % b",".join(
                body
                for owner, state, body in self._tasks
                if (not services or owner in services) and (not states or state in states)
            )
        if name in {"services", "configs"}:
            labels = {label.partition("=")[0] for label in filters.get("label", ())}
            found = self._services if name == "services" else self._configs
            return _encode([raw for raw in found if labels <= raw["Spec"].get("Labels", {}).keys()])
        return self._bodies[name]

    def post(self, path: str, spec: Raw) -> None:
        """Accept a job's record or a proof of leadership. A healthy cluster needs no other write."""
        if path.endswith("/configs/create"):
            self._configs.append({"ID": spec["Name"], **META, "Spec": spec})
        else:
            assert path.endswith("/configs/proof/update"), path


def _encode(document: object) -> bytes:
    return json.dumps(document, separators=(",", ":")).encode()


class Handler(BaseHTTPRequestHandler):
    """The base of the engine's and AWS's handlers."""

    protocol_version = "HTTP/1.1"

    def read_body(self) -> bytes:
        return self.rfile.read(int(self.headers["Content-Length"]))

    def reply(self, body: bytes) -> None:
        self.send_response_only(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


def serve_engine(nodes: int) -> AbstractContextManager[str]:
    return serve(SyntheticEngine(nodes))


@contextmanager
def serve(engine: SyntheticEngine) -> Iterator[str]:
    """Serve the cluster on a Unix socket, and yield its address."""

    class EngineHandler(Handler):
        def do_GET(self) -> None:
            url = urlsplit(self.path)
            filters = json.loads(parse_qs(url.query).get("filters", ["{}"])[0])
            body = engine.get(url.path.rpartition("/")[2], filters)
            engine.sent_bytes += len(body)
            self.reply(body)

        def do_POST(self) -> None:
            engine.post(urlsplit(self.path).path, json.loads(self.read_body()))
            self.reply(b"{}")

    with TemporaryDirectory() as folder, ThreadingUnixStreamServer(f"{folder}/s", EngineHandler) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"unix://{folder}/s"
        finally:
            server.shutdown()
