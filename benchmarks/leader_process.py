"""Runs the leader of whichever `quorate` is on PYTHONPATH, for steward_pass.py.

Each input line, "whole" or "membership", runs one pass and prints its cost. The engine is read over HTTP. AWS
responses come from memory, so botocore's parsing is not measured.
"""

from __future__ import annotations

import json
import math
import sys
import time
from functools import partial
from pathlib import Path
from types import SimpleNamespace
from typing import Any

from quorate.agent.steward.actions import Draft
from quorate.agent.steward.status_file import StatusFile
from quorate.swarm.aws import Aws
from quorate.swarm.http_pages import FetchedPage

import synthetic_cluster as cluster
from quorate.agent.environment import Environment
from quorate.agent.journal import Journal
from quorate.agent.metadata import InstanceIdentity
from quorate.agent.steward import check_voters, leader

NODE_ID = cluster.object_id("node", 0)
NO_EVENTS = SimpleNamespace(wait=lambda _seconds: False)


class CannedAws(Aws):
    def __init__(self, nodes: int) -> None:
        groups = [cluster.group(f"q-{slot}", range(n, n + 1)) for n, slot in enumerate(cluster.SLOTS)]
        groups.append(cluster.group(cluster.POOL_GROUP, range(len(groups), nodes)))
        self._by_id = {cluster.instance_id(number): cluster.instance(number) for number in range(nodes)}
        zones = [{"ZoneName": zone, "ZoneId": zone} for zone in cluster.ZONES]
        self._responses = {
            "describe_auto_scaling_groups": {"AutoScalingGroups": groups},
            "describe_availability_zones": {"AvailabilityZones": zones},
            "get_parameter": {"Parameter": {"Value": "token"}},
            "batch_get_item": {"ConsumedCapacity": [], "Responses": {"q": cluster.table_items()}},
            "get_item": {"ConsumedCapacity": {}},
            "put_item": {"ConsumedCapacity": {}},
        }

    def _call(self, service: str, operation: str, **arguments: Any) -> Any:
        if operation == "describe_instances":
            ids = arguments.get("InstanceIds") or arguments["Filters"][0]["Values"]  # the baseline filters
            return {"Reservations": [{"Instances": [self._by_id[i] for i in ids]}]}
        return self._responses[operation]


def new_leader(docker: str, nodes: int, folder: Path) -> Any:
    aws, journal = CannedAws(nodes), Journal("steward", quiet=True)
    vars(leader).update(Aws=lambda *_: aws, ServiceEvents=lambda _: NO_EVENTS)
    vars(check_voters).update(has_node=lambda *_: True)
    if hasattr(leader, "InventoryCollector"):
        from quorate.contract.inventory import write_inventory  # noqa: PLC0415 - absent in the baseline

        page = FetchedPage(write_inventory(()).encode())
        vars(leader)["InventoryCollector"] = partial(
            leader.InventoryCollector, fetch=lambda hosts: [page] * len(hosts), spawn=lambda work: work()
        )
    unused: Any = SimpleNamespace(**cluster.SETTINGS, region="", table="q", endpoint="")
    steward: Any = leader.Leader(
        unused,
        InstanceIdentity(cluster.instance_id(0), cluster.address(0)),
        environment=Environment(docker, "", folder, folder, folder / "node.crt"),
        metadata=unused,
        status_file=StatusFile(folder, journal),
        journal=journal,
    )
    steward._wait = lambda *_: None
    steward._pools._began -= 3600  # past the autoscaler's warm-up
    return steward


def whole_pass(steward: Any) -> None:
    steward._pools._next_read = -math.inf
    steward._make_passes(NODE_ID, NO_EVENTS, iter([False, True]).__next__)
    status = steward._status_file._last
    assert not (status["troubles"] or status.get("warnings") or steward._pools.notes), (
        status,
        steward._pools.notes,
    )
    assert steward._pools.reported


def membership_pass(steward: Any) -> None:
    snapshot = steward._inventories.attach(steward._observer.poll(NODE_ID))
    assert steward._repair_membership(snapshot, Draft(snapshot.now, steward._memory))


def peak_megabytes() -> float:
    return int(Path("/proc/self/status").read_text().partition("VmHWM:")[2].split()[0]) / 1024


def main() -> None:
    steward = new_leader(sys.argv[1], int(sys.argv[2]), Path(sys.argv[3]))
    idle = peak_megabytes()
    for line in sys.stdin:
        start = time.process_time()
        {"whole": whole_pass, "membership": membership_pass}[line.strip()](steward)
        cpu, peak = time.process_time() - start, peak_megabytes()
        print(json.dumps({"cpu": cpu, "peak": peak, "added": peak - idle}), flush=True)


if __name__ == "__main__":
    main()
