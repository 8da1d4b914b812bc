"""Every state within the bounds keeps the quorum and reaches the planned layout, except as accepted."""

import pytest

from . import accepted
from .accepted import ZONE_IN_FOUR, ZONE_IN_SIX
from .cycles import steps_in_cycles
from .explorer import SCENARIOS, Search, explore

FAST = ("replace3", "move3")
ONE_FAULT = {
    "steady3": set(),
    "steady5": set(),
    "replace3": {ZONE_IN_FOUR},
    "replace5": {ZONE_IN_SIX},
    "roll3": {ZONE_IN_FOUR},
    "roll5": {ZONE_IN_SIX},
    "grow": {ZONE_IN_FOUR},
    "shrink": {ZONE_IN_FOUR},
    "move3": set(),
    "move5": set(),
}
FOLLOW_RELEASE = ("steady3", "steady5", "replace3")


def assert_finds(search, expected):
    result = explore(search)
    print(f"{search}: {result.states} states")
    unexpected = [result.describe(finding) for finding in sorted(result.traces.keys() - expected)]
    assert not unexpected, "\n".join(unexpected)
    assert result.traces.keys() == expected, "an accepted finding no longer occurs: remove it"
    assert expected <= accepted.REASONS.keys()


@pytest.mark.parametrize(
    "scenario", [pytest.param(name, marks=() if name in FAST else pytest.mark.slow) for name in SCENARIOS]
)
def test_any_one_fault_causes_only_accepted_findings(scenario):
    assert_finds(Search(scenario, faults=1, follows_release=scenario in FOLLOW_RELEASE), ONE_FAULT[scenario])


@pytest.mark.part("membership")
def test_any_two_faults_of_three_managers_cause_only_accepted_findings():
    assert_finds(Search("steady3", faults=2), accepted.REASONS.keys() - {ZONE_IN_SIX})


@pytest.mark.part("membership")
def test_two_instance_failures_of_five_managers_never_cost_the_quorum():
    assert_finds(Search("steady5", faults=2, only="terminated|stopped|hangs"), set())


def test_an_incomplete_search_is_a_finding():
    result = explore(Search("steady3", faults=1, max_states=50))

    assert "incomplete: more than 50 states" in result.traces


def test_only_the_steps_of_a_cycle_are_reported():
    graph = {
        0: [(1, "in")],
        1: [(2, "forth")],
        2: [(1, "back"), (3, "out")],
        3: [(3, "again")],
        4: [(5, "end")],
    }

    assert {text for _, text in steps_in_cycles(graph)} == {"forth", "back", "again"}
