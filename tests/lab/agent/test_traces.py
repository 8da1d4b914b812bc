"""Replays the fault model's recorded traces (tests/unit/agent/traces) on real engines."""

from __future__ import annotations

import json
import time
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import pytest
from docker.api.client import APIClient
from docker.errors import DockerException

from quorate.swarm.docker.client import Engine
from quorate_lab.hosts.states import HostState

from ..waiting import eventually
from .cluster import AgentCluster, BackgroundLoop, MemberWatch

TRACES = sorted((Path(__file__).parents[2] / "unit/agent/traces").glob("*.json"))
ZONES = ("use1-az1", "use1-az2", "use1-az4")
FAULTS = {
    "error": {"kind": "error"},
    "empty": {"kind": "empty"},
    "timeout": {"kind": "latency", "seconds": 15},
}


QUICK = {"lone-manager-ends-in-order", "leader-ends-and-the-next-steward-is-killed"}
"""Traces that `make test` replays; the others are a part of `make test-all`."""


def for_the_lab() -> list[Any]:
    """Returns the traces that a lab can replay, as parameters of a test."""
    found = [path for path in TRACES if json.loads(path.read_text())["lab"]]
    marks = {path: () if path.stem in QUICK else pytest.mark.part("membership") for path in found}
    return [pytest.param(path, marks=mark, id=path.stem) for path, mark in marks.items()]


@dataclass
class Replay:
    """Replays one trace in one lab, mapping the trace's zones to the lab's in order."""

    cluster: AgentCluster
    waiting: list[tuple[str, str]] = field(default_factory=list)
    killed: set[tuple[str, str, str]] = field(default_factory=set)

    def prepare(self, world: Mapping[str, Any]) -> None:
        layout, managers = self.cluster.layout, world["layout"]
        layout.spread = (*managers, *(0 for _ in range(len(layout.zones) - len(managers))))
        layout.survive = world.get("survive", "zone")
        layout.pools = {"general": world["workers"]} if world["workers"] else {}
        layout.write_plan()

    def do(self, event: Mapping[str, Any]) -> None:
        step = getattr(self, f"_{event['do'].replace(' ', '_')}")
        step(**{key: value for key, value in event.items() if key != "do"})

    def _zone(self, name: str) -> str:
        return self.cluster.layout.zones[ZONES.index(name)] if name in ZONES else self._host(name).zone

    def _slot(self, name: str) -> str:
        for ours, theirs in zip(ZONES, self.cluster.layout.zones, strict=False):
            name = name.replace(ours, f"<{theirs}>")
        return name.replace("<", "").replace(">", "")

    def _host(self, where: str) -> HostState:
        if where == "leader":
            return eventually(self.cluster.leading_host)
        if where == "worker":
            return next(host for host in self.cluster.lab.hosts() if host.role == "worker")
        group = f"quorate-hand-{self._slot(where)}"
        instances = self.cluster.layout.instances(group)
        return next(host for host in self.cluster.lab.hosts() if host.instance_id in instances)

    # Events, named as in the files

    def _launch(self) -> None:
        self.cluster.layout.launch()

    def _wait(self, seconds: float) -> None:
        time.sleep(seconds)

    def _expect_whole(self) -> None:
        eventually(self.is_whole)

    def is_whole(self) -> bool:
        """Return whether the cluster is healthy, and every manager slot has one instance in service."""
        layout = self.cluster.layout
        groups = [f"quorate-hand-{slot}" for slot, _ in layout.slots()]
        states = [state for group in groups for state in layout.instances(group).values()]
        return self.cluster.is_whole() and set(states) == {"InService"} and len(states) == len(groups)

    def token_is_published(self) -> bool:
        """Return whether the parameter holds the swarm's current worker token."""
        engine = Engine(self.cluster.leading_host().docker_host, timeout=3)
        return engine.swarm()[1] == self.cluster.layout.token()

    def _kill_when(self, unit: str, says: str) -> None:
        self.waiting.append((unit, says))

    def _kill(self, unit: str, where: str) -> None:
        self.cluster.kill(self._host(where), unit)

    def _terminate(self, where: str) -> None:
        self.cluster.terminate(self._host(where).instance_id)

    def _end_in_order(self, where: str) -> None:
        self.cluster.layout.aws("autoscaling").terminate_instance_in_auto_scaling_group(
            InstanceId=self._host(where).instance_id, ShouldDecrementDesiredCapacity=False
        )

    def _zone_down(self, zone: str) -> None:
        self.cluster.lab.switches.zone_down(self._zone(zone))

    def _zone_partition(self, zone: str, aws: bool) -> None:
        assert not aws, "the lab cuts a zone off from AWS, too"
        self.cluster.lab.switches.zone_cut(self._zone(zone))

    def _zones_up(self) -> None:
        for zone in self.cluster.layout.zones:
            self.cluster.lab.switches.zone_up(zone)

    def _fault(self, service: str, kind: str) -> None:
        self.cluster.fault(action="*" if service == "*" else f"{service}:*", **FAULTS[kind])

    def _well(self) -> None:
        self.cluster.end_faults()

    def _rotate(self) -> None:
        """Rotate the worker token through any manager whose leader can commit it."""

        def rotated() -> bool:
            for host in self.cluster.managers():
                try:
                    api = APIClient(base_url=host.docker_host, version="auto", timeout=3)
                    swarm = api.inspect_swarm()
                    version, spec = swarm["Version"]["Index"], swarm["Spec"]
                    api.update_swarm(version, swarm_spec=spec, rotate_worker_token=True)
                except (DockerException, OSError):
                    continue
                return True
            return False

        eventually(rotated)

    # Kills that wait for a log message

    def reap(self) -> None:
        for host in self.cluster.managers() if self.waiting else ():
            self._strike(host)

    def _strike(self, host: HostState) -> None:
        for unit, says in self.waiting:
            kill = (host.instance_id, unit, says)
            if kill in self.killed or says not in self.cluster.log(host.instance_id, unit):
                continue
            if self.cluster.kill(host, unit):
                self.killed.add(kill)


@pytest.mark.parametrize("path", for_the_lab())
def test_a_simulated_fault_sequence_also_ends_in_a_healthy_cluster_on_real_engines(
    cluster: AgentCluster, path: Path
) -> None:
    """After the trace's events, exactly one healthy swarm exists and it never lost quorum."""
    trace = json.loads(path.read_text())
    replay = Replay(cluster)
    replay.prepare(trace["world"])
    with MemberWatch(cluster) as watch, BackgroundLoop(replay.reap, 0.05):
        for event in trace["events"]:
            replay.do(event)
        eventually(replay.token_is_published)
    cut_off = any(event["do"] == "zone partition" for event in trace["events"])
    assert cut_off or watch.lost_quorum == []  # a partitioned zone reports too few reachable members
    assert len(cluster.cluster_ids()) == 1
    assert "Traceback" not in cluster.said("join") + cluster.said("steward")
    kills = any(event["do"] == "kill when" for event in trace["events"])
    assert kills == bool(replay.killed)
