"""Compares the CPU time of a node's sampler with elapsed time, at twenty tasks."""

from __future__ import annotations

import tempfile
import time
from dataclasses import replace
from pathlib import Path

from lab_swarm import LabSwarm, until
from pairs import Figure
from quorate.agent.steward.autoscale.collect_samples import collect_round
from quorate.contract.samples import SAMPLE_SECONDS
from quorate_lab.hosts import namespaces
from quorate_lab.lab import Lab

TASKS = 20
ROUNDS = 6
ONE_NODE = {
    "quorate:managers": "1",
    "quorate:survive": "none",
    "quorate:workers": "[]",
    "quorate:managersSchedulable": "true",
}
SERVE_METRICS = "echo jobs 7 >/var/www/metrics; exec httpd -f -p 9100 -h /var/www"
METRIC = {"quorate.scale.metric": "http://:9100/metrics jobs value 5"}


def figures() -> list[Figure]:
    with tempfile.TemporaryDirectory(prefix="qs-") as folder:
        lab = Lab(folder)
        try:
            lab.up(ONE_NODE)
            swarm = LabSwarm(lab)
            options = ["-d", "--name=web", f"--replicas={TASKS}", "--limit-cpu=0.5"]
            swarm.docker("service", "create", *options, lab.image(), "sh", "-c", SERVE_METRICS)
            until(lambda: swarm.running(()) == TASKS)
            name = f"Sampler CPU time, {TASKS} tasks / elapsed time"
            return [
                Figure(name, *_rounds(lab, swarm, {}), 0.002),
                Figure(
                    "Sampler CPU time with a custom metric per task / elapsed time",
                    *_rounds(lab, swarm, METRIC),
                    0.002,
                ),
            ]
        finally:
            lab.down()


def _rounds(lab: Lab, swarm: LabSwarm, labels: dict[str, str]) -> tuple[tuple[float, ...], tuple[float, ...]]:
    """Poll the sampler as a leader does. Return its CPU seconds and the elapsed seconds for each round."""
    netns = lab.names.netns(lab.hosts()[0].instance_id)
    services = [
        replace(service, spec={**service.spec, "Labels": labels}) for service in swarm.engine.services()
    ]
    seen = swarm.engine.nodes(), services, swarm.engine.tasks()
    clock = (~_sampler(lab) << 3) | 2  # the CPU clock of another process, as clock_getcpuclockid(3) makes it
    used, elapsed = [], []
    for _ in range(1 + ROUNDS):
        before = time.clock_gettime(clock), time.monotonic()
        collected = namespaces.inside(netns, lambda: collect_round(*seen))
        assert len(collected.samples) == TASKS and not collected.troubles, collected.troubles
        time.sleep(SAMPLE_SECONDS)
        used.append(time.clock_gettime(clock) - before[0])
        elapsed.append(time.monotonic() - before[1])
    # The first round inspects the containers.
    return tuple(used[1:]), tuple(elapsed[1:])


def _sampler(lab: Lab) -> int:
    """Return the sampler's process ID, not that of the parent that waits for it."""
    for folder in Path("/proc").glob("[0-9]*"):
        try:
            in_this_lab = lab.names.lab_id.encode() in (folder / "environ").read_bytes()
            is_sampler = b"quorate.agent.sampler" in (folder / "cmdline").read_bytes()
        except OSError:
            continue
        if in_this_lab and is_sampler and not namespaces.children(int(folder.name)):
            return int(folder.name)
    raise AssertionError("the host has no sampler")
