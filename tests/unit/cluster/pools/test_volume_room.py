"""A roll launches nodes until a durable task has one in its zone, and never stops it without one."""

from collections import Counter
from dataclasses import replace

import pytest

from quorate.contract.labels import LABEL_ZONE
from quorate.errors import Failed

from ...agent.scenes import changed
from ...agent.steward.autoscale.volume_cluster import MOUNT
from .simulated_pool import NEW, Pool, SimulatedPool


class ZonalPool(Pool):
    """Launches into the emptiest zone, and into zone c last."""

    with_capacity = "abc"

    def __init__(self, world):
        super().__init__(world)
        self.zone_of = {node.instance: node.labels[LABEL_ZONE] for node in world.snapshot().nodes}

    def zones(self):
        return ("a", "b", "c")

    def launch(self):
        while len(self.members) < self.desired:
            zone = min(self.with_capacity, key=Counter(map(self.zone_of.get, self.members)).__getitem__)
            self.launched += 1
            name = f"w{self.launched}"
            self.members[f"i-{name}"], self.zone_of[f"i-{name}"] = NEW, zone
            self.world.scene = changed(
                self.world.scene, {"hosts": {name: {"assignment": "general", "zone": zone}}}
            )
            self.world.swarm.available[f"n-{name}"] = "active"

    def instances(self):
        return tuple(replace(instance, zone=self.zone_of[instance.id]) for instance in super().instances())


@pytest.fixture
def world(monkeypatch):
    """Each zone has one node, and a database runs in zone c."""
    world = SimulatedPool(monkeypatch)
    world.pool = pool = ZonalPool(world)
    world.swarm.services.clear()
    pool.end("i-w4")
    world.swarm.create("db", 0)
    world.db = db = world.swarm.services["s-db"]
    db.spec["Mode"]["Replicated"]["Replicas"] = 1
    db.spec["TaskTemplate"] = {
        "ContainerSpec": {"Mounts": [MOUNT]},
        "Placement": {"Constraints": [f"node.labels.{LABEL_ZONE}==c"]},
    }
    db.fits = lambda node: pool.zone_of[f"i-{node[2:]}"] == "c"
    while not db.running():
        world.swarm.tick()
    return world


def test_a_roll_launches_nodes_until_one_is_in_a_durable_volumes_zone_then_shrinks(world):
    world.on_step = lambda: world.db.tasks or pytest.fail("the database has no node")
    done = world.roll(interrupt=True)
    assert len(done.came) == len(done.went) > 3
    assert list(world.pool.members.values()) == [NEW] * 3 and world.pool.desired == 3
    assert world.db.running() and any("needs one in its volume's zone" in line for line in world.lines)


@pytest.mark.parametrize("largest", [4, 5])
def test_a_roll_that_max_may_suffice_for_runs_with_a_warning(world, largest):
    world.pool.largest, world.pool.with_capacity = largest, "cab"
    plan = world.check_roll(interrupt=True)
    assert not plan.refused and any("Raise `max` to 6" in note for note in plan.notes)
    world.roll(interrupt=True)
    assert list(world.pool.members.values()) == [NEW] * 3 and world.db.running()


@pytest.mark.parametrize("largest", [3, 4])
def test_a_roll_is_refused_before_any_launch_if_an_emptier_zone_would_use_up_max(world, largest):
    world.pool.end(next(key for key in world.pool.members if world.pool.zone_of[key] == "a"))
    world.pool.largest, world.pool.writes = largest, []
    assert "Raise `max` to 6" in world.check_roll(interrupt=True).refused
    with pytest.raises(Failed, match=rf"db cannot move.*max of {largest}"):
        world.roll(interrupt=True)
    assert world.pool.writes == []


def test_a_roll_fails_at_max_before_the_task_stops_if_no_node_has_landed_in_its_zone(world):
    world.pool.largest, (task,) = 4, world.db.tasks
    with pytest.raises(Failed, match=r"db cannot move.*is at its max of 4"):
        world.roll(interrupt=True)
    assert world.db.tasks == [task] and world.pool.desired == 3


def test_a_roll_succeeds_with_the_max_that_its_refusal_names(world):
    world.pool.largest = 6
    world.roll(interrupt=True)
    assert list(world.pool.members.values()) == [NEW] * 3 and world.db.running()


def peak_of_failed_roll(world, message):
    world.pool.largest, (task,) = 30, world.db.tasks
    with pytest.raises(Failed, match=message) as failure:
        world.roll(interrupt=True)
    assert world.db.tasks == [task] and world.pool.desired == 3 and "`max`" not in str(failure.value)
    return max(size for size in world.pool.writes if isinstance(size, int))


@pytest.mark.parametrize(("with_capacity", "peak"), [("ab", 7), ("a", 10)])
def test_a_roll_stops_launching_if_the_volumes_zone_has_no_capacity(world, with_capacity, peak):
    world.pool.with_capacity = with_capacity
    assert peak_of_failed_roll(world, "launched its new nodes in other zones") <= peak


def test_a_roll_stops_launching_if_a_new_node_in_the_volumes_zone_cannot_run_the_task(world):
    constraints = world.db.spec["TaskTemplate"]["Placement"]["Constraints"]
    constraints += [f"node.id!=n-w{number}" for number in range(5, 40)]
    assert peak_of_failed_roll(world, "none can run the task") <= 9


def test_a_forced_roll_finishes_even_if_a_durable_volumes_zone_has_no_spare_node(world):
    world.pool.largest = 4
    world.roll(interrupt=True, force=True)
    assert list(world.pool.members.values()) == [NEW] * 3


def test_a_roll_dry_run_is_refused_if_no_node_can_launch_for_a_durable_volumes_task(world):
    world.pool.largest = 3
    assert "cannot be rescheduled" in world.check_roll(interrupt=True).refused


def test_a_roll_that_moves_a_task_with_a_durable_volume_needs_the_interrupt_option(world):
    assert "--interrupt" in world.check_roll().refused


def test_scale_in_keeps_the_last_node_in_the_zone_of_a_durable_volume(world):
    (task,) = world.db.tasks
    world.scale(1, interrupt=True, force=True, accept_exposure=True)
    assert world.db.tasks == [task] and [world.pool.zone_of[key] for key in world.pool.members] == ["c"]
