"""Twenty boots of five managers, each with different kills and AWS faults. `make test` runs two."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from ..scratch import scratch_directory
from .boots import Boots
from .cluster import cluster_in

SEEDS = [
    seed if seed <= 2 else pytest.param(seed, marks=pytest.mark.part("membership")) for seed in range(1, 21)
]


@pytest.fixture(scope="module")
def boots() -> Iterator[Boots]:
    """Starts one lab for all boots."""
    with scratch_directory() as directory, cluster_in(directory) as cluster:
        ready = Boots(cluster)
        ready.prepare()
        yield ready


@pytest.mark.parametrize("seed", SEEDS, ids="seed-{}".format)
def test_one_healthy_swarm_forms_despite_random_kills_and_aws_faults(boots: Boots, seed: int) -> None:
    """Five managers boot at once, and the swarm never loses quorum.

    Join and the steward are killed, the claim's owner fails before READY, and AWS fails meanwhile.
    """
    boots.run(seed)
