"""Runs a leader against the synthetic cluster for steward_pass.py, and prints the cost of each window.

The clock advances by the process's CPU time, and skips the waits between passes. Work that would run during a
wait or in another thread runs in the pass in which it is due. Only the probes of voters and the requests for
the nodes' inventories are replaced.
"""

from __future__ import annotations

import json
import math
import sys
import time
from collections import Counter
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from types import SimpleNamespace
from typing import Any

from botocore.client import BaseClient

import synthetic_cluster as cluster

WINDOW_SECONDS = 300.0  # every timer runs at least once, and the slow descriptions are spread evenly
WARM_UP_SECONDS = 70.0  # longer than the autoscaler's
NO_EVENTS = SimpleNamespace(wait=lambda _seconds: False)


@dataclass
class Meter:
    """The clock, and the totals so far. `aws_cpu` is spent in botocore, and `waiting_cpu` between passes."""

    skipped: float = 0.0
    passes: int = 0
    aws_cpu: float = 0.0
    waiting_cpu: float = 0.0
    calls: Counter[str] = field(default_factory=Counter)

    def now(self) -> float:
        return time.process_time() + self.skipped

    def install(self) -> None:
        """Call this before importing Quorate, whose default arguments bind the clocks."""
        send = BaseClient._make_api_call

        def measured(client: Any, operation: str, arguments: Any) -> Any:
            self.calls[f"{client.meta.service_model.service_name} {operation}"] += 1
            start = time.process_time()
            try:
                return send(client, operation, arguments)
            finally:
                self.aws_cpu += time.process_time() - start

        BaseClient._make_api_call = measured
        vars(time).update(monotonic=self.now, time=lambda: cluster.NOW + self.now())


def new_leader(docker: str, folder: Path, meter: Meter) -> Any:
    # ruff: noqa: PLC0415 - see Meter.install
    from quorate.agent.environment import Environment
    from quorate.agent.journal import Journal
    from quorate.agent.metadata import InstanceIdentity
    from quorate.agent.steward import leader, pacing
    from quorate.agent.steward.membership import check_voters
    from quorate.agent.steward.reporting.status_file import StatusFile
    from quorate.agent.steward.volumes import background
    from quorate.contract.inventory import write_inventory
    from quorate.swarm.metrics.pages import FetchedPage

    page, journal = FetchedPage(write_inventory(()).encode()), Journal("steward", quiet=True)
    collector = vars(leader)["InventoryCollector"]
    vars(leader).update(
        ServiceEvents=lambda _: NO_EVENTS,
        InventoryCollector=partial(
            collector, fetch=lambda hosts: [page] * len(hosts), spawn=lambda work: work()
        ),
    )
    vars(check_voters).update(has_node=lambda *_: True, stored_version=lambda *_: sys.maxsize)
    vars(background).update(Thread=lambda **_: SimpleNamespace(start=lambda: None))
    user_data: Any = SimpleNamespace(**cluster.SETTINGS, region="us-east-1", table="q")
    metadata: Any = SimpleNamespace(endpoint="", instance_arn=lambda: f"{cluster.INSTANCE_ARN}/i-0")
    steward: Any = leader.Leader(
        user_data,
        InstanceIdentity(cluster.instance_id(0), cluster.address(0)),
        environment=Environment(docker, "", folder, folder, folder / "node.crt"),
        metadata=metadata,
        status_file=StatusFile(folder, journal),
        journal=journal,
    )

    def skip_wait(seconds: float, _events: Any, snapshot: Any) -> None:
        steward._volumes._mover.step(snapshot)
        steward._engine.nodes()  # the real wait begins with this
        meter.passes += 1
        meter.skipped += seconds
        # The polls for requests count as calls, but are no part of a pass.
        start, aws_cpu = time.process_time(), meter.aws_cpu
        for _ in range(math.ceil(seconds / pacing.REQUEST_SECONDS)):
            assert not steward._asked()
        meter.waiting_cpu, meter.aws_cpu = meter.waiting_cpu + time.process_time() - start, aws_cpu

    steward._wait = skip_wait
    return steward


def run_window(steward: Any, meter: Meter, seconds: float) -> dict[str, Any]:
    meter.passes, meter.aws_cpu, meter.waiting_cpu, meter.calls = 0, 0.0, 0.0, Counter()
    began, start = meter.now(), time.process_time()
    steward._make_passes(cluster.object_id("node", 0), NO_EVENTS, lambda: meter.now() - began >= seconds)
    cpu, minutes = time.process_time() - start - meter.waiting_cpu, (meter.now() - began) / 60
    assert meter.now() - began >= seconds, "a poll failed"
    return {
        "cpu": cpu / meter.passes,
        "cpu_without_aws": (cpu - meter.aws_cpu) / meter.passes,
        "peak": int(Path("/proc/self/status").read_text().partition("VmHWM:")[2].split()[0]) / 1024,
        "calls": {name: count / minutes for name, count in meter.calls.items()},
    }


def require_healthy(steward: Any) -> None:
    """Fail if a feature was skipped or had nothing to do, which would make the pass look cheaper."""
    status, volumes = steward._status_file._last, steward._volumes._mover.status
    problems = [status["troubles"], status.get("warnings"), steward._pools.notes, volumes.warnings]
    assert not any(problems), problems
    assert steward._pools.reported and steward._scheduler._has_jobs and steward._reporter.reports
    assert volumes.volumes and all(volume.instance and volume.last_snapshot for volume in volumes.volumes)


def main(docker: str, folder: str, windows: str) -> None:
    meter = Meter()
    meter.install()
    steward = new_leader(docker, Path(folder), meter)
    run_window(steward, meter, WARM_UP_SECONDS)
    for _ in range(int(windows)):
        print(json.dumps(run_window(steward, meter, WINDOW_SECONDS)), flush=True)
        require_healthy(steward)


if __name__ == "__main__":
    main(*sys.argv[1:])
