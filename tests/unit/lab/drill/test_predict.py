"""The outages that a drill simulates, and whether it predicts that the quorum survives each."""

from __future__ import annotations

import pytest

from quorate_lab.drill.predict import Loss, pair_losses, zone_losses


def kept(losses: list[Loss]) -> dict[str, bool]:
    """Return whether the quorum is predicted to survive, for each set of lost zones, written as `a+b`."""
    return {"+".join(loss.zones): loss.keeps_quorum for loss in losses}


def test_a_3_2_layout_survives_only_the_loss_of_the_smaller_zone():
    assert kept(list(zone_losses({"a": 3, "b": 2}))) == {"a": False, "b": True}


def test_a_lab_drill_predicts_which_zone_pair_outages_a_2_1_1_1_layout_survives():
    survived = {"b+c", "b+d", "c+d"}
    pairs = kept(list(pair_losses({"a": 2, "b": 1, "c": 1, "d": 1})))
    assert pairs == {pair: pair in survived for pair in ("a+b", "a+c", "a+d", "b+c", "b+d", "c+d")}


def test_five_managers_in_five_zones_survive_all_ten_zone_pair_outages():
    pairs = kept(list(pair_losses(dict.fromkeys("abcde", 1))))
    assert (len(pairs), set(pairs.values())) == (10, {True})


@pytest.mark.parametrize(("spread", "outages"), [((2, 2, 1), 3), ((1, 1, 1, 1, 1), 15)])
def test_by_default_a_lab_drill_fails_zone_pairs_only_if_the_layout_survives_all(spread, outages):
    assert len(list(zone_losses(dict(zip("abcde", spread, strict=False))))) == outages
