"""No node is cut off unless the steward's record outlasts the cut, whichever step fails."""

import re
import subprocess
import time
from contextlib import contextmanager
from dataclasses import replace
from threading import Event
from types import SimpleNamespace

import pytest

from quorate.client.access.find_nodes import RunningNode
from quorate.client.follow_request import RequestFailed
from quorate.cluster.drill import cut, record, run
from quorate.cluster.drill.prediction import predict
from quorate.contract.drills import RECOVERY_SECONDS, Drill
from quorate.contract.reports import ReportedWarning
from quorate.errors import Failed, Unknown
from quorate.swarm.state.swarm_spec import SwarmSpec

from .surveys import NOW, service, survey

NODES = [RunningNode(f"i-a{n}", f"a{n}", f"10.0.0.{n + 4}", "") for n in range(3)]


class DrillCluster:
    """The table, the managers and the zone's nodes. `faults` maps a node and a step to what happens."""

    session, cluster = None, "prod"

    def __init__(self):
        self.spec, self.armed, self.faults = SwarmSpec(), set(), {}
        self.confirms, self.survey, self.ended = True, survey(), Event()

    def drill(self):
        def report(line):
            if "starts at" in line:
                assert len(self.armed) == 3
                raise KeyboardInterrupt

        self.run = run.DrillRun(self, self, predict(survey()), 180, (), (), report)
        self.run.run()

    def caller(self):
        return "alice"

    def report(self):
        warning = ReportedWarning("drill", Drill.from_json(self.spec.drill).id if self.confirms else "", "")
        return replace(self.survey.report, warnings=(warning,))

    def now(self):
        return NOW

    def engine(self):
        return self

    def inspect_swarm(self):
        return "swarm", "token", self.spec

    def update_swarm(self, spec):
        if spec.version != self.spec.version:
            raise Failed("update out of sequence")
        self.spec = replace(spec, version=spec.version + 1)

    @contextmanager
    def tunnel(self, _session, node):
        self._fail(node, "login")
        yield SimpleNamespace(
            node=node.name, running_node=node, run=lambda _, script: self._run(node, script)
        )

    def _run(self, node, script):
        step = "check" if b"--check" in script else "arm" if b"timeout" in script else "disarm"
        self._fail(node, step)
        if step == "arm":
            assert Drill.from_json(self.spec.drill).until == NOW + cut.LEAD_SECONDS + 180 + RECOVERY_SECONDS
            self.armed.add(node.name)
        elif step == "disarm":
            self.armed.discard(node.name)

    def _fail(self, node, step):
        if (fault := self.faults.get((node.name, step))) == "hang":
            self.ended.wait()
        if fault:
            raise Unknown(f"{step} failed on {node.name}")


@pytest.fixture
def cluster(monkeypatch):
    cluster = DrillCluster()
    monkeypatch.setattr(cut, "engine_tunnel", cluster.tunnel)
    monkeypatch.setattr(run, "running_nodes", lambda _: NODES)
    monkeypatch.setattr(run, "read_survey", lambda *_: replace(cluster.survey, drill=cluster.spec.drill))
    monkeypatch.setattr(record, "ACCEPT_SECONDS", 0)
    yield cluster
    cluster.ended.set()


def assert_unchanged(cluster):
    assert (cluster.armed, cluster.spec.drill, cluster.run.end) == (set(), None, None)


def test_an_interrupt_before_the_cut_disarms_all_nodes_and_removes_the_record(cluster):
    with pytest.raises(KeyboardInterrupt):
        cluster.drill()
    assert_unchanged(cluster)


@pytest.mark.parametrize("step", ["login", "check", "arm"])
def test_no_node_is_cut_off_if_one_cannot_be(cluster, step):
    cluster.faults = {("a1", step): "error"}
    with pytest.raises(RequestFailed, match=f"{step} failed on a1. Nothing was cut off"):
        cluster.drill()
    assert_unchanged(cluster)


@pytest.mark.parametrize(
    "faults", [{("a1", "arm"): "error", ("a2", "disarm"): "error"}, {("a1", "arm"): "hang"}]
)
def test_the_record_stays_while_any_node_may_still_be_cut_off(cluster, faults, monkeypatch):
    if "hang" in faults.values():
        monkeypatch.setattr(cut, "COMMAND_SECONDS", 0.3)
    cluster.faults = faults
    with pytest.raises(RequestFailed, match="Some nodes may be cut off until"):
        cluster.drill()
    assert Drill.from_json(cluster.spec.drill).until == cluster.run.end + RECOVERY_SECONDS


def test_no_node_is_cut_off_unless_the_leader_confirms_this_drill(cluster):
    cluster.confirms = False
    with pytest.raises(Unknown, match="did not confirm"):
        cluster.drill()
    assert_unchanged(cluster)


@pytest.mark.parametrize(
    ("later", "code"),
    [(survey(operations=["roll"]), "busy"), (survey(service("new", "a1")), "cluster-changed")],
)
def test_a_drill_checks_the_cluster_again_after_the_confirmation(cluster, later, code):
    cluster.survey = later
    with pytest.raises(RequestFailed) as refusal:
        cluster.drill()
    assert refusal.value.code == code
    assert_unchanged(cluster)


def test_a_drill_neither_replaces_nor_removes_the_record_of_a_concurrent_one(cluster):
    cluster.spec = cluster.spec.with_drill(other := Drill("other", "b", NOW + 60, "bob").to_json())
    with pytest.raises(RequestFailed, match="by bob"):
        cluster.drill()
    assert (cluster.armed, cluster.spec.drill) == (set(), other)


@pytest.mark.parametrize(("lead", "armed"), [(-5, False), (0.5, False), (15, True), (60, False)])
def test_a_node_refuses_a_cut_that_arrives_late_or_disagrees_with_its_clock(lead, armed):
    # These functions replace the programs, and `sudo` only prints the rules.
    programs = "ip() { echo '2: ens5 inet 10.0.0.4/24'; }\nsudo() { cat; }\n"
    script = programs + cut.arm_script("10.0.0.4", ["10.0.0.5"], time.time() + lead, 180)
    done = subprocess.run(["sh"], input=script, capture_output=True, text=True, check=False)
    assert (done.returncode == 0, '"ens5" timeout' in done.stdout) == (armed, armed)


def test_every_rule_that_drops_packets_expires_at_the_end_of_the_cut():
    programs = "ip() { echo '2: ens5 inet 10.0.0.4/24'; }\nsudo() { cat; }\ndate() { echo 0; }\n"
    script = programs + cut.arm_script("10.0.0.4", ["10.0.0.5"], 15, 180)
    rules = subprocess.run(["sh"], input=script, capture_output=True, text=True, check=True).stdout
    timeouts = dict(re.findall(r'set (\w+) .* elements = { "ens5" timeout (\d+)ms }', rules))
    assert timeouts == {"waiting": "15000", "cut": "195000"}
    drops = [line.strip() for line in rules.splitlines() if "drop" in line]
    assert drops == ["iifname @cut drop", "oifname @cut drop"]
