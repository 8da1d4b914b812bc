"""`quorum-layout gate --node` finds a manager by any of its names."""

from __future__ import annotations

import pytest

from quorate.cli.planner.commands.gate import chosen_member
from quorate.errors import UsageError
from quorate.layout.live_tolerance import Member

MEMBERS = [
    Member("ip-10-0-0-4", "az1", True, id="k3abc", slot="manager-az1-1"),
    Member("ip-10-0-0-5", "az2", True, id="k3xyz", slot="manager-az2-1"),
    Member("twin", "az4", True, id="q1", slot="manager-az4-1"),
    Member("twin", "az4", True, id="q2"),
]


@pytest.mark.parametrize("name", ["ip-10-0-0-4", "k3abc", "k3a", "manager-az1-1"])
def test_the_planner_finds_a_manager_by_host_name_id_or_slot(name):
    assert chosen_member(MEMBERS, name) is MEMBERS[0]


@pytest.mark.parametrize(
    ("name", "message"),
    [
        ("twin", "2 managers match 'twin': select one by ID .q1, q2."),
        ("k3", "2 managers match 'k3'"),
        ("manager-az9-1", "the managers are ip-10-0-0-4 \\(manager-az1-1\\)"),
    ],
)
def test_an_unknown_or_ambiguous_manager_name_is_refused_with_the_candidates(name, message):
    with pytest.raises(UsageError, match=message):
        chosen_member(MEMBERS, name)
