"""A booting manager stalls. Meanwhile another creates the swarm, and the claim is deleted."""

import pytest

from ....sampling import sampled
from .traces import heal, new_world

LATE = "manager-use1-az2-1"
CALLS = range(1, 16)  # the late manager stalls after each of the calls that lead to its claim
FAULTS = {
    "killed": {"do": "kill", "unit": "join", "where": LATE},
    "terminated": {"do": "terminate", "where": LATE},
    "token unknown": {"do": "fault", "service": "ssm", "kind": "error"},
    "responses lost": {"do": "fault", "service": "dynamodb", "kind": "lost"},
}


@pytest.fixture
def world():
    world = new_world({"layout": (1, 1, 1), "workers": 0})
    world.do(do="launch")
    world.do(do="wait", seconds=1)
    yield world
    world.close()


def claim_state(world):
    return world.cloud.table.get("claim", {}).get("state", {}).get("S")


def stall_and_delete_the_claim(world, calls):
    world.do(do="step", unit="join", where=LATE, calls=calls)
    world.do(do="freeze", unit="join", where=LATE)
    world.do(do="wait", seconds=30)
    if claim_state(world) == "READY":  # Otherwise the stalled manager owns the claim.
        world.do(do="lose claim")
    world.do(do="thaw")


def assert_one_healthy_swarm(world):
    heal(world)
    assert not world.lost() and not world.troubles()
    assert len(world.swarms) == 1 and claim_state(world) == "READY"


@pytest.mark.parametrize("calls", CALLS)
def test_a_stalled_manager_creates_no_second_swarm_after_the_claim_is_deleted(world, calls):
    stall_and_delete_the_claim(world, calls)
    world.do(do="step", unit="join", where=LATE, calls=30)
    assert_one_healthy_swarm(world)


@pytest.mark.parametrize("calls", sampled(range(10, 18), every=2))
def test_a_stalled_owner_whose_claim_is_deleted_joins_the_swarm_of_another(world, calls, monkeypatch):
    world.do(do="step", unit="join", where=LATE, calls=calls)
    world.do(do="freeze", unit="join", where=LATE)
    world.do(do="lose claim")
    # The owner may still initialize a swarm. It cannot publish that one, and leaves it.
    with monkeypatch.context() as patch:
        patch.setattr(world.witness, "check", lambda: None)
        world.do(do="wait", seconds=30)
        world.do(do="thaw")
        world.do(do="wait", seconds=30)
    heal(world)
    assert not world.lost() and not world.troubles()
    assert len(world.witness.published) == 1 and claim_state(world) == "READY"


@pytest.mark.parametrize("fault", FAULTS)
@pytest.mark.parametrize("calls", sampled(list(CALLS[:10]), every=3))
def test_the_leader_restores_the_claim_although_the_stalled_manager_fails(world, calls, fault):
    stall_and_delete_the_claim(world, calls)
    world.do(do="step", unit="join", where=LATE, calls=1)
    world.do(**FAULTS[fault])
    world.do(do="wait", seconds=60)
    assert_one_healthy_swarm(world)
