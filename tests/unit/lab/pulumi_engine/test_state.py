"""A state file from an earlier version stays readable."""

from __future__ import annotations

from pathlib import Path

from quorate_lab.pulumi_engine.state import load

WRITTEN_BEFORE = Path(__file__).parent / "states/schema-1.json"


def test_a_lab_state_file_from_an_earlier_version_round_trips_unchanged() -> None:
    state = load(WRITTEN_BEFORE, "quorate", "lab")
    assert [(resource.id, resource.pending_delete) for resource in state.resources] == [
        ("vpc-0", True),
        ("vpc-1", False),
    ]
    assert [(pending.token, pending.resource.name) for pending in state.pending_creates] == [("f00d", "nat")]
    assert state.text() == WRITTEN_BEFORE.read_text()
