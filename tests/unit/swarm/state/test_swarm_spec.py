"""The snapshot override never loses the user's settings."""

import pytest

from quorate.swarm.state.swarm_spec import SwarmSpec


def test_the_swarm_spec_is_fully_restored_after_forcing_raft_snapshots_twice():
    spec = SwarmSpec(
        3, {"Labels": {"a": "b"}, "Raft": {"SnapshotInterval": 70, "ElectionTick": 20}, "New": 1}
    )
    assert spec.with_forced_snapshots().with_forced_snapshots().restored() == spec


@pytest.mark.parametrize(
    ("saved", "current", "restored"), [("70", 500, 500), ("0", 1, 0), ("²", 1, 10_000), ("9" * 30, 1, 10_000)]
)
def test_restoring_the_raft_snapshot_interval_handles_later_edits_and_a_bad_label(saved, current, restored):
    spec = SwarmSpec(
        3, {"Labels": {"quorate.snapshot-interval": saved}, "Raft": {"SnapshotInterval": current}}
    )
    assert spec.restored().raw == {"Labels": {}, "Raft": {"SnapshotInterval": restored}}
