"""Docker and AWS responses for a healthy cluster of any size: three managers and one autoscaled pool.

Each service has 100 replicas, 20 environment variables and 8 labels. Reservations differ between services
and fill half of the cluster. Every other service is spread over the zones.
"""

from __future__ import annotations

import hashlib
import json
from typing import Any

Raw = dict[str, Any]

ZONES = ("use1-az1", "use1-az2", "use1-az4")
SLOTS = tuple(f"manager-{zone}-1" for zone in ZONES)
POOL_GROUP = "q-worker-general"
REPLICAS = 100
TIME = "2026-01-01T00:00:00.123456789Z"
META = {"Version": {"Index": 1234}, "CreatedAt": TIME, "UpdatedAt": TIME}
AUTOSCALED = {
    "name": "general",
    "minimum": 1,
    "maximum": 2000,
    "zones": ZONES,
    "types": [{"name": "m6i.large", "cpus": 2, "memory": 8 * 2**30, "price": 0.1}],
    "headroom": True,
    "zone_headroom": True,
}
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
        labels["quorate.pool"] = "general"
    availability = "drain" if status else "active"
    return {
        "ID": object_id("node", number),
        **META,
        "Spec": {"Name": instance_id(number), "Role": role, "Availability": availability, "Labels": labels},
        "Description": {
            "Hostname": f"node-{number}",
            "Platform": {"Architecture": "x86_64", "OS": "linux"},
            "Resources": {"NanoCPUs": 2 * 10**9, "MemoryBytes": 7800 * 2**20},
            "Engine": {"Plugins": [{"Type": "Log", "Name": f"driver{n}"} for n in range(17)]},
            "TLSInfo": {"TrustRoot": "c" * 550, "CertIssuerPublicKey": "k" * 124},
        },
        "Status": {"State": "ready", "Addr": address(number)},
        **({"ManagerStatus": status} if status else {}),
    }


def service(number: int) -> Raw:
    size = 1 + number % 3
    spread = [{"Spread": {"SpreadDescriptor": "node.labels.quorate.zone"}}]
    template = {
        "ContainerSpec": {
            "Image": "app@sha256:" + "a" * 64,
            "Env": [f"SOME_SETTING_{n}={'v' * 24}" for n in range(20)],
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
        "ID": object_id("task", number),
        **META,
        "Labels": {},
        "Spec": owner["Spec"]["TaskTemplate"],
        "ServiceID": owner["ID"],
        "Slot": number % REPLICAS + 1,
        "NodeID": object_id("node", len(SLOTS) + number % (nodes - len(SLOTS))),
        "Status": {"Timestamp": TIME, "State": "running", "Message": "started", "ContainerStatus": container},
        "DesiredState": "running",
    }


def engine_responses(nodes: int, tasks: int) -> dict[str, bytes]:
    """Return response bodies by the last segment of their path."""
    services = [service(number) for number in range(tasks // REPLICAS)]
    documents = {
        "version": {"ApiVersion": "1.41"},
        "swarm": {"ID": "cluster", "JoinTokens": {"Worker": "token"}},
        "nodes": [node(number) for number in range(nodes)],
        object_id("node", 0): node(0),
        "services": services,
        "tasks": [task(number, services[number // REPLICAS], nodes) for number in range(tasks)],
    }
    return {
        path: json.dumps(document, separators=(",", ":")).encode() for path, document in documents.items()
    }


def group(name: str, numbers: range) -> Raw:
    healthy = {"LifecycleState": "InService", "HealthStatus": "Healthy"}
    return {
        "AutoScalingGroupName": name,
        "DesiredCapacity": len(numbers),
        "MaxSize": 2 * len(numbers),
        "Instances": [
            {"InstanceId": instance_id(n), "AvailabilityZone": ZONES[n % 3], **healthy} for n in numbers
        ],
    }


def instance(number: int) -> Raw:
    return {
        "InstanceId": instance_id(number),
        "State": {"Name": "running"},
        "PrivateIpAddress": address(number),
        "Placement": {"AvailabilityZone": ZONES[number % 3]},
    }


def table_items() -> list[Raw]:
    plan = {
        **SETTINGS,
        "survive": "zone",
        "layout": [1, 1, 1],
        "zones": ZONES,
        "managers_schedulable": False,
        "slots": [{"name": s, "zone": z, "group": f"q-{s}"} for s, z in zip(SLOTS, ZONES, strict=True)],
        "pools": [{"name": "general", "group": POOL_GROUP, "labels": {}}],
        "autoscaled": [AUTOSCALED],
    }
    addresses = {"L": [{"S": f"{address(number)}:2377"} for number in range(len(SLOTS))]}
    return [
        {"id": {"S": "plan"}, "document": {"S": json.dumps(plan)}},
        {
            "id": {"S": "claim"},
            "state": {"S": "READY"},
            "cluster_id": {"S": "cluster"},
            "addresses": addresses,
        },
    ]
