"""Which unresponsive instances the steward replaces, and when it stops."""

from dataclasses import replace

import pytest

from quorate.agent.steward.decide import decide
from quorate.agent.steward.state.actions import MarkUnhealthy
from quorate.agent.steward.state.memory import Memory
from quorate.contract.inventory import LocalMount, MountKind
from quorate.contract.plan import PlannedPool
from quorate.swarm.state.inventories import NodeInventory

from ...scenes import changed, right_labels, snapshot_of, whole

DOWN = {"state": "down"}
HUNG = {"state": "down", "reach": "unreachable"}
NEW = {"assignment": "general", "zone": "a"}
BOOTING = {**NEW, "lifecycle": "Pending:Wait", "node": None}


class Fleet:
    """Workers w1, w2, ... in pool `general`, except for those in pool `batch`."""

    def __init__(self, workers, batch=()):
        hosts = {name: {"assignment": "batch"} for name in batch}
        desired = {"general": workers - len(batch), "batch": len(batch)}
        self.scene = changed(whole(workers=workers), {"hosts": hosts, "desired": desired})
        self.memory, self.protected, self.inventories = Memory(), set(), {}
        self.zones = tuple(snapshot_of(self.scene).zones)
        self.replaced_after()

    def replaced_after(self, interval=50, **hosts):
        """Change hosts, poll five times, by default beyond the timeout, and return the marked hosts."""
        self.scene, marked = changed(self.scene, {"hosts": hosts}), []
        for _ in range(5):
            self.scene = replace(self.scene, at=self.scene.at + interval)
            decision = decide(self._snapshot(), self.memory)
            self.memory = decision.memory
            marked += [
                action.instance[2:] for action in decision.actions if isinstance(action, MarkUnhealthy)
            ]
        self.warnings = {warning.code: warning.message for warning in decision.warnings}
        assert "skipped" not in self.warnings
        return sorted(set(marked))

    def _snapshot(self):
        found = snapshot_of(self.scene)
        if found.groups is None:
            return found
        for name, group in found.groups.items():
            listed = tuple(
                replace(instance, protected=instance.id in self.protected) for instance in group.instances
            )
            found.groups[name] = replace(group, instances=listed, zones=self.zones)
        pools = (*found.plan.pools, PlannedPool("batch", "q-batch", {"tier": "batch"}))
        inventories = replace(found.inventories, nodes={**found.inventories.nodes, **self.inventories})
        return replace(found, plan=replace(found.plan, pools=pools), inventories=inventories)


def down(count):
    return {f"w{number + 1}": DOWN for number in range(count)}


@pytest.mark.parametrize("workers", [1, 2, 3])
def test_one_dead_worker_in_a_small_pool_is_replaced(workers):
    assert Fleet(workers).replaced_after(w1=DOWN) == ["w1"]


def test_workers_just_marked_unhealthy_count_as_being_replaced_despite_stale_reads():
    assert Fleet(12, batch=["w2"]).replaced_after(**down(2)) == ["w1"]
    assert Fleet(0).replaced_after(a2=HUNG, b2=HUNG) in (["a2"], ["b2"])


def test_marking_an_instance_unhealthy_is_repeated_if_it_had_no_effect():
    fleet = Fleet(3)
    assert [name for _ in range(5) for name in fleet.replaced_after(**down(2))] == ["w1"] * 5


@pytest.mark.parametrize("new_leader", [False, True])
@pytest.mark.parametrize("unresponsive", [2, pytest.param(12, marks=pytest.mark.slow)])
def test_the_next_worker_replacement_waits_for_a_ready_successor(unresponsive, new_leader):
    fleet = Fleet(12)
    assert fleet.replaced_after(**down(unresponsive)) == ["w1"]
    for change in ({"w1": None}, {"w20": BOOTING}, {"w20": None}, {"w21": BOOTING}):
        fleet.memory = Memory() if new_leader else fleet.memory
        assert fleet.replaced_after(**change) == []
        assert "is Ready in pool general" in fleet.warnings["replacement-paused"]
    assert fleet.replaced_after(w21={"node": "", "lifecycle": "InService"}) == ["w2"]


def test_cut_off_workers_get_time_to_reconnect_once_a_successor_has_joined():
    fleet = Fleet(4)
    assert fleet.replaced_after(**down(4)) == ["w1"]
    assert fleet.replaced_after(w1=None, w20=BOOTING) == []

    assert fleet.replaced_after(interval=5, w20={"node": "", "lifecycle": "InService"}) == []

    assert fleet.replaced_after(w2={"state": "ready"}, w3={"state": "ready"}) == ["w4"]


def test_workers_that_may_still_reconnect_do_not_delay_a_manager_replacement():
    fleet = Fleet(4)
    fleet.replaced_after(**down(4))
    assert fleet.replaced_after(interval=26, w1=None, w20=BOOTING, b2=HUNG) == []

    assert fleet.replaced_after(interval=5, w20={"node": "", "lifecycle": "InService"}) == ["b2"]


def test_a_failed_ec2_read_does_not_resume_paused_worker_replacements():
    fleet = Fleet(4)
    fleet.replaced_after(**down(4))
    assert fleet.replaced_after(w1=None, w20=BOOTING) == []

    fleet.scene = replace(fleet.scene, unknown_zones=("a", "b", "c"))
    assert fleet.replaced_after(interval=1) == []
    fleet.scene = replace(fleet.scene, unknown_zones=())

    assert fleet.replaced_after() == []


def test_a_worker_that_recovers_is_not_mistaken_for_a_replaced_workers_successor():
    fleet = Fleet(4)
    fleet.replaced_after(**down(4))
    assert fleet.replaced_after(w1=None, w2={"state": "ready"}) == []


def test_a_failed_poll_or_lower_capacity_does_not_resume_paused_worker_replacements():
    fleet = Fleet(4)
    fleet.replaced_after(**down(4))
    fleet.scene = replace(fleet.scene, groups_known=False)
    fleet.replaced_after(w1=None)
    fleet.scene = replace(fleet.scene, groups_known=True, desired={"general": 3})
    assert fleet.replaced_after() == []


@pytest.mark.parametrize("new_leader", [False, True])
@pytest.mark.parametrize(("workers", "replaced"), [(10, ["w2"]), (9, []), (2, [])])
def test_replacements_pause_in_other_pools_only_if_too_many_workers_are_unresponsive(
    workers, replaced, new_leader
):
    fleet = Fleet(workers, batch=["w2"])
    assert fleet.replaced_after(**down(2)) == ["w1"]
    fleet.memory = Memory() if new_leader else fleet.memory
    assert fleet.replaced_after(w1=None, w20=BOOTING) == replaced
    if not replaced:
        assert f"2 of {workers} workers are unresponsive, the limit is 20%" in str(fleet.warnings)


def test_a_lost_zone_does_not_count_towards_the_unresponsive_worker_limit():
    fleet = Fleet(15, batch=["w2"])
    zone = {f"w{number}": DOWN for number in range(3, 16, 3)}
    assert fleet.replaced_after(c1=HUNG, **zone, **down(2)) == ["w1"]
    assert fleet.replaced_after(w1=None) == ["w2"]


def test_a_pool_that_was_already_below_its_size_still_gets_one_worker_replaced():
    fleet = Fleet(4)
    fleet.memory = Memory()
    fleet.replaced_after(w4=None)
    assert fleet.replaced_after(**down(2)) == ["w1"]


def test_paused_worker_replacements_do_not_delay_a_manager_replacement():
    fleet = Fleet(4)
    fleet.replaced_after(**down(4))
    assert fleet.replaced_after(w1=None, b2=HUNG) == ["b2"]


@pytest.mark.parametrize(
    ("cause", "remedy"),
    [("pgdata", "Reboot"), ("protected", "set-instance-protection"), ("drained", "cluster undrain i-w1")],
)
def test_a_node_that_cannot_be_replaced_is_reported_and_blocks_no_other(cause, remedy):
    fleet = Fleet(3)
    if cause == "pgdata":
        fleet.inventories["i-w1"] = NodeInventory(data=(LocalMount(MountKind.VOLUME, cause),))
    elif cause == "protected":
        fleet.protected.add("i-w1")
    else:
        fleet.replaced_after(w1={"availability": "drain"})
    assert fleet.replaced_after(**down(2)) == ["w2"]
    assert fleet.replaced_after(w2=None, w20=NEW) == []
    assert all(text in fleet.warnings["node-not-replaced"] for text in ("i-w1", cause, remedy))
    fleet.protected, fleet.inventories = set(), {}
    assert fleet.replaced_after(w1={"availability": "active"}) == ["w1"]


@pytest.mark.parametrize("scaling_in", [False, True])
def test_an_unresponsive_node_that_quorate_drained_itself_is_replaced(scaling_in):
    fleet = Fleet(3)
    labels = right_labels(fleet.scene.hosts["w1"]) | {"quorate.unneeded": "true"} if scaling_in else {}
    assert fleet.replaced_after(w1={**DOWN, "availability": "drain", "labels": labels}) == ["w1"]
