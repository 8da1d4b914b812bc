"""Compute how many permanent losses a committed write survives.

A write is committed once a quorum has stored it on disk, so it can only be lost if at least that many
managers are destroyed. An even count stores one more copy than the odd count below it: four managers stay
available after one failure, but keep every write after two.
"""

from __future__ import annotations

from collections.abc import Sequence
from itertools import accumulate
from typing import NamedTuple

from quorate.layout.bounds import Spread, as_spread
from quorate.layout.majority import quorum
from quorate.layout.probability import survivor_chances


class Durability(NamedTuple):
    """The permanent losses that a layout survives in the worst case.

    `copies` is the guaranteed number of copies of a committed write. `nodes` and `zones` can be destroyed
    without losing one. `last_copy_zones` can be destroyed while leaving at least one copy of the state,
    possibly stale, to recover from.
    """

    copies: int
    nodes: int
    zones: int
    last_copy_zones: int

    def to_json(self) -> dict[str, int]:
        return {
            "copies": self.copies,
            "nodes": self.nodes,
            "zones": self.zones,
            "last_copy_zones": self.last_copy_zones,
        }


def durability(spread: Spread) -> Durability:
    """Count the managers and zones that may be destroyed without the loss of a committed write."""
    checked = as_spread(spread)
    copies = quorum(sum(checked))
    fullest = sorted((count for count in checked if count), reverse=True)
    zones = sum(1 for destroyed in accumulate(fullest) if destroyed < copies)
    return Durability(copies, copies - 1, zones, len(fullest) - 1)


def loss_probability(spread: Spread, zone_losses: Sequence[float], node_loss: float) -> float:
    """Return the probability that enough managers are destroyed to lose a committed write.

    The inputs are the probabilities of permanently losing each zone, and an individual node, during the
    period of interest.
    """
    checked = as_spread(spread)
    chances = survivor_chances(checked, zone_losses, node_loss, "loss")
    managers = sum(checked)
    return sum(chances[: managers - quorum(managers) + 1])
