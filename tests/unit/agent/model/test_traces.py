"""Recorded traces: each violates no invariant, and ends healthy unless its file marks it as lost."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from .traces import replay

TRACES = sorted((Path(__file__).parents[1] / "traces").glob("*.json"))
LAB = {"launch", "wait", "expect whole", "kill when", "kill", "terminate", "end in order", "rotate", "well"}
LAB |= {"zone down", "zone partition", "zones up", "fault"}


def trace_case(path):
    is_long = path.stem in {"longest-run", "most-changes"}
    return pytest.param(path, id=path.stem, marks=pytest.mark.slow if is_long else ())


@pytest.mark.parametrize("path", [trace_case(path) for path in TRACES])
def test_a_recorded_fault_sequence_violates_no_invariant_and_ends_as_expected(path: Path) -> None:
    trace = json.loads(path.read_text())
    world = replay(trace["world"], trace["events"])
    assert world.lost() == trace.get("lost", False)
    assert len(world.witness.published) == 1


def test_a_first_manager_that_cannot_write_the_claim_creates_no_second_swarm() -> None:
    events = [
        {"do": "fault", "service": "ssm", "kind": "error"},
        {"do": "launch"},
        {"do": "wait", "seconds": 60},
        {"do": "well"},
    ]
    world = replay({"layout": (1, 1, 1)}, events)
    assert len(world.swarms) == 1


def test_fault_sequences_marked_for_the_lab_use_only_events_that_the_lab_supports() -> None:
    labs = [trace for trace in map(json.loads, (path.read_text() for path in TRACES)) if trace["lab"]]
    assert len(labs) >= 3
    assert {event["do"] for trace in labs for event in trace["events"]} <= LAB
