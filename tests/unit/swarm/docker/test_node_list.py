"""Parsing an engine's node list: an engine that is listed twice has one vote."""

from __future__ import annotations

from collections import Counter
from typing import Any

from quorate.layout.live_tolerance import Member, live_tolerance
from quorate.swarm.docker.client import read_nodes
from quorate_lab.status import Status


def member(node: str, second: int, address: str, state: str = "ready", **manager: Any) -> dict[str, Any]:
    """Return one entry in Docker 20.10's format, with only the keys that are read."""
    zone = {"quorate.zone": f"z{address[-1]}"}
    return {
        "ID": node,
        "CreatedAt": f"2026-12-18T16:01:{second:02}.645664663Z",
        "Spec": {"Role": "manager", "Availability": "drain", "Labels": zone},
        "Status": {"State": state, "Addr": address},
        "ManagerStatus": {"Reachability": "reachable", "Addr": f"{address}:2377", **manager},
    }


LISTED = [
    member("new", 48, "10.0.0.4"),  # its engine left by force, and joined again
    member("n1", 10, "10.0.0.1", Leader=True),
    member("n2", 11, "10.0.0.2"),
    member("old", 12, "10.0.0.4", state="down"),
    member("n3", 13, "10.0.0.3"),
]


def test_the_old_node_entry_of_a_rejoined_engine_does_not_count_as_reachable() -> None:
    nodes = read_nodes(LISTED)
    assert [node.id for node in nodes] == [raw["ID"] for raw in LISTED]
    assert [node.id for node in nodes if not node.reachable] == ["old"]
    assert all(node.reachable for node in read_nodes([raw for raw in LISTED if raw["ID"] != "old"]))


def test_fault_tolerance_counts_a_rejoined_engine_once() -> None:
    """Five members are listed and four can vote, so one more may fail, but not two."""
    nodes = read_nodes(LISTED)
    members = [Member(node.id, node.labels["quorate.zone"], node.reachable) for node in nodes]
    found = live_tolerance(members).tolerates
    assert found is not None and (found.nodes, found.zones) == (1, 1)
    assert Status(None, (), nodes, (), ()).tolerates == {"nodes": 1, "zones": 1}
    assert Counter(node.reachable for node in nodes) == {True: 4, False: 1}
