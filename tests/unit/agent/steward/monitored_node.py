"""A fake manager that runs the real monitor, and a builder of its observations."""

import json
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import create_autospec

import pytest

from quorate.agent.environment import Environment
from quorate.agent.journal import Journal
from quorate.agent.metrics_file import MetricsFile
from quorate.agent.steward.monitoring import monitor as monitor_module
from quorate.agent.steward.monitoring.health import LeaderPass
from quorate.agent.steward.monitoring.publisher import Publisher
from quorate.contract.labels import LABEL_ZONE
from quorate.contract.plan import read_plan, write_plan
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.state.snapshot import Node, Snapshot

PLAN = read_plan((Path(__file__).parents[3] / "contract/reader_3/plan.json").read_text())
POOL = PLAN.pools[0].group


def observed(zones="abc", workers=(), groups=(), **plan):
    """Each letter is a manager's zone. A capital is unreachable, and `?` has no zone label."""
    managers = [
        Node(
            f"m{number}",
            "",
            "manager",
            labels={} if zone == "?" else {LABEL_ZONE: zone.lower()},
            reachability="unreachable" if zone.isupper() else "reachable",
        )
        for number, zone in enumerate(zones)
    ]
    snapshot = Snapshot(0, "m0", "i-0", "swarm", (*managers, *workers), groups={g.name: g for g in groups})
    return LeaderPass(snapshot, replace(PLAN, **plan), 0, True, crash_looping_services=2, failed_jobs=1)


@pytest.fixture
def node(tmp_path, monkeypatch):
    node = SimpleNamespace(
        now=0, leads=True, aws=create_autospec(Aws, instance=True), file=MetricsFile(tmp_path)
    )
    node.aws.get_items.return_value = {}
    node.aws.get_item.return_value = json.loads(write_plan(PLAN))
    node.wal = tmp_path / "raft/wal-v3-encrypted"
    node.wal.mkdir(parents=True)
    monkeypatch.setattr(monitor_module, "ask", lambda *_: (200, {"ManagerStatus": {"Leader": node.leads}}))
    data, journal = SimpleNamespace(cluster="shop", table="shop"), Journal("steward", quiet=True)
    environment = Environment("", "", tmp_path, tmp_path, tmp_path / "certificates/node.crt")
    node.monitor = monitor_module.Monitor(data, environment, journal, lambda: node.now)
    node.monitor.publisher = Publisher(data, node.aws, node.file, journal, lambda: node.now)
    return node
