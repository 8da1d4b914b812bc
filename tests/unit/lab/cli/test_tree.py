"""The tree of `lab status` shows zones, nodes, fault tolerance and problems."""

from __future__ import annotations

import io

import pytest

from quorate.contract.plan import Plan
from quorate.swarm.state.snapshot import Node
from quorate_lab.cli import tree
from quorate_lab.desired import DesiredCluster
from quorate_lab.status import Status


def node(
    number: int, zone: str, leader: bool = False, manages: bool = True, reachability="reachable"
) -> Node:
    return Node(
        id=f"n{number}",
        address=f"10.120.{number}.250",
        role="manager" if manages else "worker",
        labels={"quorate.zone": zone},
        reachability=reachability if manages else None,
        leader=leader,
        hostname=f"ip-10-120-{number}-250",
    )


def shown(*nodes: Node, trouble: tuple[str, ...] = ()) -> str:
    plan = Plan(
        cluster="quorate-lab",
        survive="zone",
        zones=("euc1-az1",),
        slots=(),
        pools=(),
        launch_hook="l",
        termination_hook="t",
        token_parameter="p",
        token_key=None,
    )
    stream = io.StringIO()
    tree.show(Status(DesiredCluster(plan, 0), (), nodes, ("id",), trouble), stream)
    return stream.getvalue()


def test_the_lab_status_tree_shows_zones_nodes_and_fault_tolerance():
    text = shown(
        node(1, "euc1-az1", leader=True),
        node(2, "euc1-az2"),
        node(3, "euc1-az3"),
        node(4, "euc1-az3", manages=False),
    )

    assert text.splitlines() == [
        "quorate-lab  healthy  3 managers 1-1-1, 1 worker",
        "├── euc1-az1",
        "│   └── ip-10-120-1-250   manager  leader        10.120.1.250",
        "├── euc1-az2",
        "│   └── ip-10-120-2-250   manager  reachable     10.120.2.250",
        "└── euc1-az3",
        "    ├── ip-10-120-3-250   manager  reachable     10.120.3.250",
        "    └── ip-10-120-4-250   worker   ready         10.120.4.250",
        "may fail: any one zone / 1 node",
    ]


@pytest.mark.parametrize(
    ("nodes", "tolerance"),
    [
        ([node(1, "a", leader=True)], "no manager (one more failure would break the quorum)"),
        (
            [node(1, "a", leader=True), node(2, "a"), node(3, "b", reachability="unreachable")],
            "no manager (one more failure would break the quorum)",
        ),
        ([node(1, "a"), node(2, "b", reachability="unreachable")], "quorum is not available"),
        ([node(n, f"z{n}", leader=n == 1) for n in range(1, 6)], "any two zones / 2 nodes"),
    ],
)
def test_lab_status_computes_fault_tolerance_from_the_reachable_managers(nodes, tolerance):
    assert f"may fail: {tolerance}" in shown(*nodes)


def test_lab_status_shows_problems_below_its_tree_of_nodes():
    assert "problem: no leader" in shown(trouble=("no leader",))


def test_lab_status_does_not_break_a_suggested_command_across_lines():
    problem = "zone use1-az2 has no power; restore it with `quorate lab zone up use1-az2`"
    assert f"problem: {problem}\n" in shown(trouble=(problem,))


def test_the_spread_of_a_single_zone_is_not_shown():
    assert shown(node(1, "euc1-az1", leader=True)).startswith("quorate-lab  healthy  1 manager, no workers\n")
