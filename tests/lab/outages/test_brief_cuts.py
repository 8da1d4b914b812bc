"""Swarm's service discovery recovers by itself from brief partitions (docs/reference/limits.md)."""

import pytest

from quorate_lab.lab import Lab

from ..cluster.conftest import folder
from .brief_cuts import CONFIG, cut, seeded_cut, start_services, watch
from .conftest import OutageWitness

pytestmark = pytest.mark.part("membership")

WATCH_SECONDS = 600
"""A fault has cleared within a minute so far, but each repair depends on a randomly chosen peer."""


@pytest.fixture(scope="module")
def three():
    with folder() as directory:
        lab = Lab(directory)
        lab.up(CONFIG)
        witness = OutageWitness(lab)
        start_services(witness)
        yield witness


@pytest.mark.parametrize("seed", range(1, 31))
def test_all_tasks_resolve_and_reach_each_other_again_after_a_brief_cut(three, seed):
    zone, seconds = seeded_cut(seed)

    cut(three, zone, seconds)
    recovery = watch(three, WATCH_SECONDS)

    print(f"seed {seed}: {zone} cut for {seconds} s; {recovery}")
    assert recovery.healed is not None, recovery.faults
