"""Measures one poll of a manager's role issuer in a large synthetic cluster.

make bench ONLY=role-issuer

Only the polling thread's CPU time counts, so the result excludes the engine and tolerates a busy machine.
"""

from __future__ import annotations

import json
import sys
import tempfile
import time
from pathlib import Path

from pairs import Figure
from quorate.agent.environment import Timers
from quorate.agent.roles.issuer.grants import Grants
from synthetic_cluster import TASKS_PER_NODE, SyntheticEngine, serve

NODES = 1000
POLLS = 5
BUDGET = 0.1  # of one core


def measure(role_every: int) -> tuple[float, ...]:
    """Return the CPU seconds of each poll, if every `role_every`th service has a role."""
    engine, used = SyntheticEngine(NODES, role_every), []
    with serve(engine) as docker, tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "tasks.json")
        grants = Grants(docker, file)
        for _ in range(POLLS):
            began = time.thread_time()
            grants.refresh()
            used.append(time.thread_time() - began)
        count = len(json.loads(file.read_bytes()))
    assert count == TASKS_PER_NODE * NODES // role_every, count
    print(f"{count:,} tasks with a role: {engine.sent_bytes / POLLS / 1e6:.1f} MB per poll", file=sys.stderr)
    return tuple(used)


def figures() -> list[Figure]:
    budget = (BUDGET * Timers().role_tasks,) * POLLS
    return [
        Figure(
            f"Role issuer's poll, {NODES:,} nodes, {TASKS_PER_NODE * NODES // every:,} tasks with a role: "
            f"CPU / {100 * BUDGET:g} % of a core",
            measure(every),
            budget,
            1,
        )
        for every in (10, 1)
    ]
