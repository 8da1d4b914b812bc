"""What `status` shows during an upgrade, and what the upgrade commands refuse."""

from dataclasses import replace
from types import SimpleNamespace

import pytest

from quorate.agent.steward.decide import decide
from quorate.agent.steward.reporting.report import compose
from quorate.agent.steward.state.actions import WriteForecast
from quorate.agent.steward.state.decision import Decision
from quorate.agent.steward.state.memory import Memory
from quorate.cli.cluster import roll, status
from quorate.cli.cluster.render.status import ClusterState, shown
from quorate.cluster import read_status
from quorate.cluster.status.facts import ClusterFacts
from quorate.contract.reports import FragileServices, Report
from quorate.contract.requests import ROLL_MANAGERS, Request
from quorate.errors import UsageError
from quorate.placement.inputs import Occupancy
from quorate.swarm.state.snapshot import Requests

from ..agent.scenes import changed, snapshot_of, whole


@pytest.fixture
def snapshot():
    """b1 has an old agent, and w1 has not responded yet."""
    scene = whole((1, 1, 1), 1)
    found = snapshot_of(
        changed(scene, {"hosts": {name: {"engine": "20.10.24+dfsg1"} for name in scene.hosts}})
    )
    return replace(found, inventories=replace(found.inventories, agents={"i-b1": "", "i-c1": "9.0"}))


@pytest.fixture
def report(snapshot):
    return Report.from_json(compose(snapshot, Decision(), (), FragileServices()).to_json())


def test_status_lists_each_nodes_agent_and_engine_versions(report):
    state = ClusterState("q", 0, report, (), outdated_managers=("i-b1",), outdated_unknown="denied")
    assert [list(node.values()) for node in state.to_json()["nodes"][1:]] == [
        ["i-b1", "manager", "manager-b-1", "20.10.24+dfsg1", "", True],
        ["i-c1", "manager", "manager-c-1", "20.10.24+dfsg1", "9.0", False],
        ["i-w1", "worker", "general", "20.10.24+dfsg1", None, None],
    ]
    assert "engine 20.10.24+dfsg1; agent " in shown(state)
    assert "1 manager with an outdated image or template: b1. Run" in shown(state)


@pytest.mark.parametrize(
    ("writable", "age", "code"), [(True, 70, 0), (None, 0, 0), (False, 0, 1), (True, 110, 3)]
)
def test_status_fails_for_a_frozen_swarm_or_a_stale_leader_report(report, monkeypatch, writable, age, code):
    monkeypatch.setattr(status.common, "open_table", lambda _: SimpleNamespace(session=None))
    monkeypatch.setattr(
        read_status, "read_facts", lambda _: ClusterFacts("q", age, replace(report, writable=writable), ())
    )
    assert status.run([]) == code


@pytest.mark.parametrize(
    ("kind", "engine", "code"),
    [
        (ROLL_MANAGERS, "20.10.24+dfsg1-1+deb12u1", ""),
        (ROLL_MANAGERS, "5:28.5.2-1", ""),
        (ROLL_MANAGERS, "20.10.5", "engine-downgrade"),
        ("replace", "20.10.5", ""),
    ],
)
def test_a_manager_roll_dry_run_refuses_an_engine_downgrade(snapshot, kind, engine, code):
    requests = Requests(check=Request("c", kind, ("b1",), engine=engine))
    (action,) = decide(
        replace(snapshot, requests=requests, occupancy=Occupancy((), (), ())), Memory()
    ).actions
    assert isinstance(action, WriteForecast)
    assert (action.forecast.code, action.forecast.changes) == (code, ("i-b1",))


@pytest.mark.parametrize("argv", ["", "general --managers", "--managers --surge 2", "--managers --max 1"])
def test_the_roll_command_takes_either_a_pool_or_the_managers_option(argv):
    with pytest.raises(UsageError, match="--managers"):
        roll.run(argv.split())
