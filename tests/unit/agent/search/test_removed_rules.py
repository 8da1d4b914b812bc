"""The search notices when one of the steward's rules is removed."""

import inspect
import textwrap
from contextlib import contextmanager

import pytest

from quorate.agent.steward import apply
from quorate.agent.steward.membership import departures, managers, replace_unresponsive, role_changes
from quorate.agent.steward.state import quorum
from quorate.swarm.state.snapshot import Snapshot

from .accepted import REASONS
from .explorer import Search, explore

pytestmark = pytest.mark.part("membership")

REPLACE = Search("replace3", faults=1)
TWO_FAULTS = Search("steady3", faults=2, only="terminated|hangs")

# Each rule has its function, a replacement in its source, a search, and the start of a finding.
RULES = {
    "the quorum check of a promotion": (
        (managers.promote_steady_node, "if not verdict.allowed:", "if False:"),
        REPLACE,
        "risk: a promotion relies on a voter that is unreachable",
    ),
    "a terminated voter does not work": (
        (Snapshot.is_working, '{None, "running"}', '{None, "running", "shutting-down"}'),
        REPLACE,
        "risk: a promotion relies on a voter that is terminated",
    ),
    "a stopping voter does not work": (
        (Snapshot.is_working, '{None, "running"}', '{None, "running", "stopped"}'),
        REPLACE,
        "risk: a promotion relies on a voter that is stopped",
    ),
    "a promotion counts confirmed voters": (
        (quorum.verdict_on_promotion, "view.proven(voter)", "view.snapshot.is_working(voter)"),
        Search("steady3", faults=2, only="retires|stops voting|leader changes|hangs"),
        "risk: a promotion relies on a voter that is unconfirmed",
    ),
    "the wait for the successor's log": (
        (managers.demote_departing_member, "node.reachable and unconfirmed", "False"),
        REPLACE,
        "risk: a sound voter is demoted without a sound successor",
    ),
    "a successor must work": (
        (departures.reason_to_stay, "view.snapshot.is_working(other) for", "True for"),
        REPLACE,
        "risk: a sound voter is demoted without a sound successor",
    ),
    "the planned count stays": (
        (departures._leaves_planned_count, "len(working) > len(view.plan.slots)", "True"),
        REPLACE,
        "risk: a sound voter is demoted below the planned count",
    ),
    "a silent voter waits for a successor": (
        (departures._removal_helps, "has_candidate(view)", "True"),
        REPLACE,
        "risk: a silent voter is demoted before a successor has joined",
    ),
    "a silent voter leaves for a successor": (
        (departures._removal_helps, "has_candidate(view)", "False"),
        REPLACE,
        "deadlock",
    ),
    "a silent voter does not delay other replacements": (
        (replace_unresponsive._awaits_successor, 'node.role == "manager"', "False"),
        TWO_FAULTS,
        "deadlock",
    ),
    "a vacant slot is filled during a shrink": (
        (managers._for_vacant_slots, "if all_work and", "if False and"),
        Search("shrink", faults=1, only="terminated"),
        "deadlock",
    ),
    "one change at a time": (
        (role_changes.finish_last_change, "return not changing", "return True"),
        Search("shrink", faults=1, only="terminated"),
        "cycle",
    ),
    "the end of a stuck promotion": (
        (role_changes.finish_last_change, "_give_up_promotion(view, node, draft)", "pass"),
        REPLACE,
        "deadlock",
    ),
    "the rollback of a stuck demotion": (
        (role_changes.finish_last_change, "if not verdict.allowed:", "if False:"),
        TWO_FAULTS,
        "deadlock",
    ),
    "the proof of leadership": (
        (apply.Leadership.prove, "commit_proof(self.engine, node_id)", "pass"),
        REPLACE,
        "risk: a leader that cannot commit calls AWS",
    ),
}


@contextmanager
def mutated(function, old, new):
    source = textwrap.dedent(inspect.getsource(function))
    assert source.count(old) == 1, f"{function.__name__} has changed: update this mutation"
    scope = {}
    exec(source.replace(old, new), function.__globals__, scope)
    original = function.__code__
    function.__code__ = scope[function.__name__].__code__
    try:
        yield
    finally:
        function.__code__ = original


@pytest.mark.parametrize("rule", RULES)
def test_the_search_finds_the_effect_of_a_removed_rule(rule):
    mutation, search, expected = RULES[rule]

    with mutated(*mutation):
        findings = explore(search).traces.keys() - REASONS.keys()

    assert any(finding.startswith(expected) for finding in findings), findings
