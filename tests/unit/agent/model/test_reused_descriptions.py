"""Faults on a worker whose description the leader reuses, which takes two workers in one zone."""

from contextlib import closing
from dataclasses import replace

import pytest

from quorate.agent.steward import leader, read_instances
from quorate.agent.steward.data.collector import InventoryCollector
from quorate.contract.inventory import LocalMount, MountKind
from quorate.contract.items import CHECK_ITEM, DOCUMENT
from quorate.contract.requests import TERMINATE, Request
from quorate.swarm.state.inventories import NodeInventory, Replicas

from ....sampling import sampled
from .processes import Violation
from .traces import heal
from .world import World

WORKER = "i-07"
FAULTS = {
    "terminated": {"do": "terminate", "where": WORKER},
    "terminated through its hook": {"do": "end in order", "where": WORKER},
    "stopped": {"do": "host stop", "where": WORKER},
    "interrupted": {"do": "interrupt", "where": WORKER, "code": "marked-for-termination"},
    "promoted": {"do": "promote by hand", "where": WORKER},
}


def run(fault):
    with closing(World((1, 1, 1), workers=4, spot=True)) as world:
        world.do(do="launch")
        world.do(do="expect whole")
        world.do(do="wait", seconds=20)
        assert any(
            WORKER in look.reused for record in world.witness.records.values() for look in record.looks
        )
        world.do(**FAULTS[fault])
        world.do(do="wait", seconds=200)
        heal(world)


@pytest.mark.parametrize("fault", sampled(FAULTS, every=3))
def test_in_the_fault_model_no_action_rests_on_a_reused_description(fault):
    run(fault)


def test_the_fault_model_detects_a_steward_that_acts_on_a_reused_description(monkeypatch):
    monkeypatch.setattr(read_instances, "_is_steady", lambda known, listed, node: not node.member)
    with pytest.raises(Violation, match=f"on an old description of {WORKER}"):
        run("terminated through its hook")


@pytest.mark.parametrize(
    ("source", "stage"), [("attach", "_repair_membership"), ("refresh", "_manage_workload")]
)
def test_the_leader_describes_the_holder_of_a_new_replica_before_it_decides(monkeypatch, source, stage):
    collect, decide, reused = getattr(InventoryCollector, source), getattr(leader.Leader, stage), []

    def with_replicas(*arguments):
        snapshot = collect(*arguments)
        mount = LocalMount(kind=MountKind.VOLUME, name="data", services=("db",))
        inventories = replace(
            snapshot.inventories,
            nodes={**snapshot.inventories.nodes, "i-04": NodeInventory(replicated=(mount,))},
            replicas={"db": Replicas(2, tuple(node.id for node in snapshot.nodes if not node.member))},
        )
        return replace(snapshot, inventories=inventories)

    def record(self, snapshot, draft):
        if snapshot.inventories.replicas:
            reused.append(self._observer._instances.reused)
        return decide(self, snapshot, draft)

    with closing(World((1, 1, 1), workers=4)) as world:
        world.do(do="launch")
        world.do(do="expect whole")
        world.do(do="wait", seconds=20)
        assert any(record.looks and record.looks[-1].reused for record in world.witness.records.values())
        monkeypatch.setattr(InventoryCollector, source, with_replicas)
        monkeypatch.setattr(leader.Leader, stage, record)
        check = Request("c", TERMINATE, ("i-05",))
        world.cloud.table[CHECK_ITEM] = {"id": {"S": CHECK_ITEM}, DOCUMENT: {"S": check.to_json()}}
        world.pass_by(3)
    assert reused and not any(reused)
