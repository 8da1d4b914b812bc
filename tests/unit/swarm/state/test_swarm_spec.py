"""The snapshot override never loses the user's settings."""

import pytest

from quorate.swarm.state.swarm_spec import SwarmSpec


def test_a_repeated_snapshot_override_restores_the_whole_spec():
    spec = SwarmSpec(
        3, {"Labels": {"a": "b"}, "Raft": {"SnapshotInterval": 70, "ElectionTick": 20}, "New": 1}
    )
    assert spec.with_forced_snapshots().with_forced_snapshots().restored() == spec


@pytest.mark.parametrize(
    ("saved", "current", "restored"), [("70", 500, 500), ("0", 1, 0), ("²", 1, 10_000), ("9" * 30, 1, 10_000)]
)
def test_a_later_setting_wins_and_an_invalid_label_restores_the_default(saved, current, restored):
    spec = SwarmSpec(
        3, {"Labels": {"quorate.snapshot-interval": saved}, "Raft": {"SnapshotInterval": current}}
    )
    assert spec.restored().raw == {"Labels": {}, "Raft": {"SnapshotInterval": restored}}
