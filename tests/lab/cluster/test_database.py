"""PostgreSQL on a durable volume loses no acknowledged commit, and never has two writers."""

import os
import random

import pytest

from .database_cluster import database_cluster
from .database_events import DatabaseEvents

SEED = int(os.environ.get("QUORATE_SEED", "22"))
LONG_SEQUENCE = {
    "drain": 3,
    "drain_with_ec2_errors": 4,
    "drain_with_stuck_volume": 2,
    "drain_with_killed_steward": 3,
    "drain_with_killed_leader": 3,
    "upgrade": 1,
    "power_cut": 2,
    "power_cut_with_ec2_errors": 1,
    "reboot": 2,
    "partition": 3,
    "spot_notice": 3,
    "plugin_and_engine_crash": 2,
    "resize_with_ec2_errors": 1,
}
"""How often each event occurs."""


@pytest.fixture
def small_cluster(tmp_path):
    with database_cluster(tmp_path) as cluster:
        yield cluster


@pytest.fixture
def spot_cluster(tmp_path):
    with database_cluster(tmp_path, managers=3, pool={"spot": True}) as cluster:
        yield cluster


def test_a_durable_volume_loses_no_commit_in_a_faulty_drain_a_reboot_and_a_partition(small_cluster):
    events = DatabaseEvents(small_cluster, SEED)
    events.first_deployment()
    events.happen(["drain_with_ec2_errors", "reboot", "partition"])


@pytest.mark.part("data")
@pytest.mark.timeout(3600)
def test_a_database_on_a_durable_volume_loses_no_commit_in_thirty_random_events(spot_cluster):
    names = [name for name, count in LONG_SEQUENCE.items() for _ in range(count)]
    random.Random(SEED).shuffle(names)
    print(f"QUORATE_SEED={SEED}")
    events = DatabaseEvents(spot_cluster, SEED)
    events.first_deployment()
    events.happen(names)
