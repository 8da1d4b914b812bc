"""Mutation tests: removing one of the agent's rules violates the invariant that the rule protects."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from contextlib import AbstractContextManager
from typing import Any
from unittest.mock import patch

import pytest
from hypothesis import HealthCheck, Phase, settings
from hypothesis.stateful import run_state_machine_as_test

from quorate.agent.join import boot
from quorate.agent.join.boot import Boot
from quorate.agent.join.founding import Founding
from quorate.agent.join.init_claim import OwnerState
from quorate.agent.steward import apply, decide, observe
from quorate.agent.steward.drain import move_tasks
from quorate.agent.steward.membership import handover, role_changes
from quorate.agent.steward.membership import managers as promote_and_demote
from quorate.agent.steward.membership import remove_dead_nodes as remove_gone
from quorate.agent.steward.state import quorum
from quorate.agent.steward.state.view import Assignment, ClusterView
from quorate.errors import Unknown
from quorate.layout import Verdict
from quorate.swarm.cloud import aws
from quorate.swarm.cloud.aws import Aws, read_instance
from quorate.swarm.cloud.dynamodb import CoordinationTable
from quorate.swarm.state.snapshot import Node

from .machine import Life
from .processes import Violation
from .traces import replay

LAUNCH, HEALTHY = {"do": "launch"}, {"do": "expect whole"}
Mutation = Callable[[], AbstractContextManager[Any]]


def allow(*_: Any, **__: Any) -> Verdict:
    return Verdict(True, 0, "yes")


def write_anyway(self: Any, item: Mapping[str, Any], *_: Any) -> bool:
    self.aws.put_item(self.table, item, "attribute_not_exists(id) OR id = :id", None, {":id": item["id"]})
    return True


def trust_any_response(self: Any, asker: str, name: str, own: str, values: Any, **_: Any) -> Any:
    filters = [{"Name": name, "Values": [own, *values]}]
    response = self._call("ec2", "describe_instances", Filters=filters)
    instances = [raw for entry in response["Reservations"] for raw in entry["Instances"]]
    return {raw["InstanceId"]: read_instance(raw) for raw in instances}


_init = Founding._init


def trust_existing_swarm(self: Founding) -> None:
    found = self.context.engine.membership()
    if found.state == "inactive":
        _init(self)
    elif not found.manages:
        raise Unknown("the engine is not ready")


_publish_addresses = decide.publish_addresses


def only_over_a_claim(snapshot: Any, draft: Any) -> None:
    if snapshot.claim is not None:
        _publish_addresses(snapshot, draft)


def match_no_address(view: ClusterView, assignment: Assignment) -> list[Node]:
    """Compare addresses as if a missing address were a value that can match."""
    matches = [node for node in view.snapshot.nodes if node.address == (assignment.address or "")]
    return [*view.nodes_labelled.get(assignment.id, []), *(node for node in matches if node.instance is None)]


def wait(seconds: float) -> dict[str, Any]:
    return {"do": "wait", "seconds": seconds}


# Each entry has a mutation and its expected violation. Hypothesis finds the events itself.
FOUND: dict[str, tuple[Mutation, str]] = {
    "the proof of leadership": (
        lambda: patch.object(apply.Leadership, "prove", lambda self, node_id: None),
        "without proof of leadership",
    ),
}


@pytest.fixture
def life() -> Iterator[type[Life]]:
    class Short(Life):
        """Checks the laws alone, and not whether the run ends with a whole cluster."""

        def teardown(self) -> None:
            if hasattr(self, "world"):
                self.world.close()

    yield Short


@pytest.mark.parametrize("rule", FOUND)
def test_the_fault_model_finds_a_violation_when_an_agent_safety_rule_is_removed(
    rule: str, life: type[Life]
) -> None:
    mutate, violation_pattern = FOUND[rule]
    search = settings(
        max_examples=100,
        stateful_step_count=30,
        derandomize=True,
        database=None,
        deadline=None,
        phases=[Phase.generate],
        suppress_health_check=list(HealthCheck),
    )
    with mutate(), pytest.raises(Violation, match=violation_pattern):
        run_state_machine_as_test(life, settings=search)


# A cluster whose workers run services
SERVING = {"layout": (1, 1, 1), "workers": 3}
SERVED = [LAUNCH, HEALTHY, {"do": "deploy", "replicas": 9}, {"do": "deploy", "replicas": 2}, wait(10)]

# The same for rules that rarely matter, with an explicit sequence of events.
GIVEN: dict[str, tuple[Mutation, str, dict[str, Any], list[dict[str, Any]]]] = {
    "layout's gate before a demotion": (
        lambda: patch.object(quorum, "may_remove", allow),
        "would be left",
        {"layout": (3,), "survive": "none", "hold": 300.0},
        [
            LAUNCH,
            HEALTHY,
            {"do": "terminate", "where": "manager-use1-az1-3"},
            {"do": "fault", "service": "ec2", "kind": "error"},
            {"do": "end in order", "where": "manager-use1-az1-2"},
            wait(330),
        ],
    ),
    "layout's gate before a promotion": (
        lambda: patch.object(quorum, "may_promote", allow),
        "promoted with 2 of 3 reachable",
        {"layout": (2, 1, 2)},
        [
            {"do": "zone down", "zone": "use1-az4"},
            LAUNCH,
            wait(40),
            {"do": "host stop", "where": "manager-use1-az2-1"},
            wait(15),
            {"do": "zones up"},
            wait(30),
        ],
    ),
    "that a claim's owner must be gone": (
        lambda: patch.object(Boot, "_owner_state", lambda self, owner: OwnerState.GONE),
        "swarms .* have managers at the same time",
        {"layout": (1, 1, 1)},
        [
            LAUNCH,
            wait(1),
            # By now it has created its swarm, but not published it.
            {"do": "step", "unit": "join", "where": "manager-use1-az1-1", "calls": 17},
            {"do": "freeze", "unit": "join", "where": "owner"},
            wait(200),
        ],
    ),
    "that an absent claim is no proof": (
        lambda: patch.object(boot, "evidence_of_swarm", lambda context, plan, groups: ""),
        "managers at the same time|READY was written for",
        {"layout": (1, 1, 1)},
        [
            LAUNCH,
            HEALTHY,
            {"do": "freeze", "unit": "steward", "where": "leader"},
            {"do": "lose claim"},
            {"do": "terminate", "where": "manager-use1-az4-1"},
            wait(10),
            {"do": "thaw"},
            wait(30),
        ],
    ),
    "that join checks for a swarm, although it catches every exception": (
        lambda: patch.object(boot, "evidence_of_swarm", lambda context, plan, groups: ""),
        "READY was written for s1 and then for s2",
        {"layout": (1, 1, 1), "workers": 0},
        [
            LAUNCH,
            HEALTHY,
            {"do": "lose claim"},
            *({"do": "terminate", "where": f"manager-use1-{zone}-1"} for zone in ("az1", "az2", "az4")),
            wait(60),
        ],
    ),
    "a second look at the dead": (
        lambda: patch.multiple(remove_gone, GONE_SECONDS=0.0, ENDED_SECONDS=0.0),
        "not gone twice",
        {"layout": (2, 2, 1)},
        [
            LAUNCH,
            HEALTHY,
            {"do": "terminate", "where": "manager-use1-az4-1"},
            {"do": "host stop", "where": "leader"},
            wait(60),
        ],
    ),
    "that a proof grows old": (
        lambda: patch.object(apply, "PROOF_SECONDS", 1e9),
        "14 s after its proof",
        {"layout": (2, 2, 1)},
        [
            LAUNCH,
            HEALTHY,
            wait(15),
            {"do": "fault", "service": "ssm", "kind": "timeout"},
            {"do": "rotate"},
            {"do": "terminate", "where": "manager-use1-az4-1"},
            wait(60),
        ],
    ),
    "that the absent need a successor": (
        lambda: patch.object(ClusterView, "given_up_by_group", lambda self, node: True),
        "not gone twice",
        {"layout": (2, 2, 1)},
        [
            LAUNCH,
            HEALTHY,
            {"do": "zone down", "zone": "use1-az4"},
            {"do": "terminate", "where": "manager-use1-az4-1"},
            {"do": "forget"},
            wait(60),
        ],
    ),
    "that an answer includes who asked": (
        lambda: patch.object(Aws, "_instances", trust_any_response),
        "not gone twice",
        {"layout": (2, 2, 1), "workers": 1},
        [
            LAUNCH,
            HEALTHY,
            {"do": "host stop", "where": "worker"},
            wait(20),
            {"do": "terminate", "where": "worker"},
            {"do": "fault", "service": "ec2", "kind": "empty"},
            wait(60),
        ],
    ),
    "that only an init that answered is trusted": (
        lambda: patch.object(Founding, "_init", trust_existing_swarm),
        "not whole|timed out joining",
        {"layout": (1, 1, 1)},
        [{"do": "cut init"}, LAUNCH, wait(10), {"do": "hosts start"}],
    ),
    "a second look before a promotion": (
        lambda: patch.object(promote_and_demote, "STEADY_SECONDS", 0.0),
        "not fit twice",
        {"layout": (2, 2, 1)},
        [LAUNCH, HEALTHY, {"do": "fault", "service": "*", "kind": "error", "where": "leader"}, wait(400)],
    ),
    "that a hand-over needs another manager's answer": (
        lambda: patch.object(handover, "_answering", lambda others, nonce: others),
        "AWS answered no other manager",
        {"layout": (2, 2, 1)},
        [LAUNCH, HEALTHY, {"do": "fault", "service": "*", "kind": "error"}, wait(400)],
    ),
    "that a successor counts before its predecessor leaves": (
        lambda: patch.object(promote_and_demote, "reason_to_stay", lambda *_, **__: None),
        "given up before its successor",
        {"layout": (2, 2, 1)},
        [LAUNCH, HEALTHY, {"do": "end in order", "where": "manager-use1-az4-1"}, wait(60)],
    ),
    "that a lost claim is written again": (
        lambda: patch.object(decide, "publish_addresses", only_over_a_claim),
        r"published addresses are set\(\)",
        {"layout": (1, 1, 1)},
        [LAUNCH, HEALTHY, {"do": "lose claim"}, wait(60)],
    ),
    "that a zone whose host answers is no outage": (
        lambda: patch.object(observe, "_powered_in_silent_zones", lambda *_: frozenset()),
        "not whole",
        {"layout": (1, 1, 1), "workers": 0},
        [LAUNCH, HEALTHY, {"do": "leave by hand", "where": "manager-use1-az4-1"}, wait(30)],
    ),
    "that a worker promoted by hand is given up": (
        lambda: patch.object(role_changes, "STUCK_SECONDS", 1e9),
        "has not changed its role yet",
        {"layout": (1, 1, 1), "workers": 1},
        [LAUNCH, HEALTHY, {"do": "promote by hand", "where": "worker"}, wait(60)],
    ),
    "that no address matches nothing": (
        lambda: patch.object(ClusterView, "nodes_of", match_no_address),
        "i-05 lives",
        {"layout": (1, 1, 1), "linger": True},
        [
            LAUNCH,
            HEALTHY,
            {"do": "scale", "workers": 2},
            wait(3),
            {"do": "lose address", "where": "worker"},
            {"do": "host stop", "where": "worker"},
            {"do": "terminate", "where": "manager-use1-az4-1"},
            wait(60),
        ],
    ),
    "that lost labels are no reason to make a node active": (
        lambda: patch.object(Node, "instance", property(lambda node: node.labels.get("quorate.instance"))),
        "drained by an operator",
        {"layout": (1, 1, 1)},
        [
            LAUNCH,
            HEALTHY,
            {"do": "drain by hand", "where": "worker"},
            {"do": "lose labels", "where": "worker"},
            wait(30),
        ],
    ),
    "that one leaves before the next one comes": (
        lambda: patch.object(decide, "demote_departing_member", lambda view, draft: None),
        "7 members, and 5 planned",
        {"layout": (2, 2, 1)},
        [
            LAUNCH,
            HEALTHY,
            {"do": "end in order", "where": "manager-use1-az1-1"},
            {"do": "end in order", "where": "manager-use1-az4-1"},
            wait(120),
        ],
    ),
    "that only some status codes of a spot request end its instance": (
        lambda: patch.object(aws, "ENDING_REQUESTS", ("",)),
        "is emptied, and i-04 is to stay",
        {"layout": (1, 1, 1), "spot": True},
        [LAUNCH, HEALTHY, wait(30)],
    ),
    "that tasks have moved before their node is drained": (
        lambda: patch.object(move_tasks.Moves, "_reasons_to_wait", lambda moves, node: []),
        "tasks, and . after a write to",
        SERVING,
        [*SERVED, {"do": "ask", "where": "worker"}, wait(60)],
    ),
    "that a service is left alone while a task is being replaced": (
        lambda: patch.object(move_tasks, "in_flight", lambda tasks: False),
        "written to while a task of it is being replaced",
        SERVING,
        [
            *SERVED,
            {"do": "end in order", "where": "i-04"},
            wait(7),
            {"do": "end in order", "where": "i-05"},
            wait(60),
        ],
    ),
    "that a service gets its own settings back": (
        lambda: patch.object(move_tasks, "_leaves", lambda service, nodes: True),
        "has settings of ours",
        SERVING,
        [*SERVED, {"do": "end in order", "where": "worker"}, wait(60)],
    ),
    "that a member waits for AWS": (
        lambda: patch.object(Boot, "_retry_until", impatient),
        "not whole",
        {"layout": (3,), "survive": "none"},
        [
            LAUNCH,
            HEALTHY,
            {"do": "zone down", "zone": "use1-az1"},
            {"do": "fault", "service": "dynamodb", "kind": "error"},
            wait(5),
            {"do": "zones up"},
            wait(600),
            {"do": "rotate"},
        ],
    ),
}

_retry_until = Boot._retry_until


def impatient(self: Boot, done: Callable[[], bool], trouble: str, **_: Any) -> None:
    _retry_until(self, done, trouble)


def rule_case(rule):
    """The gates have the costliest scripts, and the steward's scenario files test them quickly."""
    return pytest.param(rule, marks=pytest.mark.slow if rule.startswith("layout's gate") else ())


@pytest.mark.parametrize("rule", [rule_case(rule) for rule in GIVEN])
def test_an_agent_safety_rule_keeps_the_invariants_during_its_scripted_fault(rule: str) -> None:
    _, _, kind, events = GIVEN[rule]
    replay(kind, events)


@pytest.mark.slow
@pytest.mark.parametrize("rule", GIVEN)
def test_a_scripted_fault_violates_an_invariant_when_an_agent_safety_rule_is_removed(rule: str) -> None:
    mutate, violation_pattern, kind, events = GIVEN[rule]
    with mutate(), pytest.raises(AssertionError, match=violation_pattern):
        replay(kind, events)


# Rules that matter only between two calls: a process is paused before each of its calls in turn.
STOPPED: dict[str, tuple[Mutation, str, list[dict[str, Any]], list[dict[str, Any]]]] = {
    "the condition on the claim": (
        lambda: patch.object(CoordinationTable, "_put", write_anyway),
        "READY was written|managers at the same time",
        [LAUNCH, wait(1)],
        [{"do": "freeze", "unit": "join", "where": "manager-use1-az2-1"}, wait(30), {"do": "thaw"}, wait(30)],
    ),
    "the condition on the epoch": (
        lambda: patch.object(CoordinationTable, "_put", write_anyway),
        "writes epoch",
        [LAUNCH, HEALTHY, wait(30), {"do": "rotate"}, {"do": "ask"}],
        [
            {"do": "freeze", "unit": "steward", "where": "leader"},
            {"do": "zone partition", "zone": "leader"},
            wait(60),
            {"do": "thaw"},
            wait(20),
        ],
    ),
}
CALLS = range(1, 16)


@pytest.mark.slow
@pytest.mark.parametrize("rule", STOPPED)
def test_a_stalled_agent_violates_an_invariant_only_once_a_safety_rule_is_removed(rule: str) -> None:
    mutate, violation_pattern, before, after = STOPPED[rule]
    unit, where = after[0]["unit"], after[0]["where"]
    broken = []
    for calls in CALLS:
        step = {"do": "step", "unit": unit, "where": where, "calls": calls}
        events = [*before, step, *after]
        replay({"layout": (2, 2, 1)}, events)
        with mutate():
            try:
                replay({"layout": (2, 2, 1)}, events, healed=False)
            except Violation as violation:
                broken.append(str(violation))
    assert any(re.search(violation_pattern, text) for text in broken), broken
