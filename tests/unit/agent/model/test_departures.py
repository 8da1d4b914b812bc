"""A fault during a replacement or a shrink costs no vote needlessly, and blocks nothing."""

from contextlib import ExitStack, closing

import pytest

from .world import World

A1, A2, B1, B2, C1 = (f"manager-use1-{slot}" for slot in ("az1-1", "az1-2", "az2-1", "az2-2", "az4-1"))
ZONE_A, ZONE_B = "use1-az1", "use1-az2"


@pytest.fixture
def form():
    """Return a function that forms a cluster of managers, with its leader in A1."""
    with ExitStack() as stack:

        def form(layout, **options):
            world = stack.enter_context(closing(World(layout, workers=0, retain=True, **options)))
            world.do(do="launch")
            world.do(do="expect whole")
            world.pass_by(10)
            assert world.in_slot("leader") is world.in_slot(A1)
            return world

        yield form


def node_in(world, slot):
    return world.cluster().nodes.get(world.in_slot(slot).node)


def wait_until(world, condition):
    deadline = world.clock.now + 200
    while not condition():
        assert world.clock.now < deadline, world.in_slot("leader").journal("steward").lines[-15:]
        world.pass_by(0.1)


def assert_has_quorum(world):
    world.pass_by(30)
    swarm = world.cluster()
    assert swarm.leader, f"the voters are {[node.labels['quorate.slot'] for node in swarm.members()]}"


def test_a_shrink_completes_although_a_manager_that_stays_has_died(form):
    world = form((2, 2, 1))
    world.do(do="image", image="no agent")
    world.do(do="terminate", where=C1)
    world.pass_by(30)

    world.do(do="plan", layout=(1, 1, 1))
    world.do(do="image", image="works")
    world.do(do="terminate", where=C1)

    world.do(do="expect whole", seconds=600)


@pytest.mark.parametrize("layout", [(1, 1, 1), (2, 2, 1)], ids=["three", "five"])
def test_a_manager_that_awaits_its_successor_keeps_its_vote_through_a_reboot(form, layout):
    world = form(layout)
    old = node_in(world, C1)
    world.do(do="image", image="no agent")
    world.do(do="end in order", where=C1)

    world.do(do="host stop", where=old.instance)
    world.pass_by(15)
    world.do(do="hosts start")
    world.pass_by(30)

    world.do(do="zone down", zone=ZONE_B)
    assert_has_quorum(world)


def test_a_retained_manager_that_does_not_start_again_is_replaced(form):
    world = form((1, 1, 1))
    last = world.in_slot(C1)
    world.do(do="stop all")
    world.pass_by(1000)

    world.do(do="start all")
    last.powered = False
    world.cloud.instances[last.instance].state = "stopped"

    world.do(do="expect whole", seconds=600)


def test_a_manager_is_not_demoted_for_a_successor_that_is_shutting_down(form):
    world = form((1, 1, 1), schedulable=True)
    old = node_in(world, C1)
    world.do(do="end in order", where=C1)
    wait_until(world, lambda: len(world.cluster().members()) == 4)
    world.pass_by(2)
    assert old.role == "manager"

    world.do(do="image", image="no agent")
    world.do(do="terminate", where=C1, shutdown=20)
    world.pass_by(60)

    world.do(do="zone down", zone=ZONE_B)
    assert_has_quorum(world)


def test_a_working_manager_stays_while_another_slot_is_vacant(form):
    world = form((1, 1, 1))
    world.do(do="end in order", where=C1)
    world.do(do="image", image="no agent")  # Only the successor in C1 has the working image.

    world.do(do="terminate", where=B1)
    world.pass_by(60)

    world.do(do="zone down", zone=ZONE_A)
    assert_has_quorum(world)


@pytest.mark.parametrize("shutdown", [0, 20], ids=["before Swarm notices", "while they still vote"])
def test_a_shrink_demotes_no_working_manager_after_two_others_were_terminated(form, shutdown):
    world = form((2, 2, 1))
    world.do(do="image", image="no agent")

    world.do(do="terminate", where=B1, shutdown=shutdown)
    world.do(do="terminate", where=C1, shutdown=shutdown)
    world.do(do="plan", layout=(1, 1, 1))
    world.pass_by(60)

    assert_has_quorum(world)
    assert {node.labels["quorate.slot"] for node in world.cluster().members()} == {A1, A2, B2}


def test_swarm_removes_a_member_on_the_votes_of_two_that_it_has_not_missed_yet(form):
    world = form((2, 2, 1))
    swarm = world.cluster()
    departing = node_in(world, A2)
    world.do(do="freeze", unit="steward", where="leader")

    world.do(do="terminate", where=B1)
    world.do(do="terminate", where=C1)
    departing.role = "worker"
    world.pass_by(3)

    assert (departing.raft, swarm.leader) == (False, None)
