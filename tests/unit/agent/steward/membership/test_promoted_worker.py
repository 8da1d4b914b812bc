"""The steward undoes its drain of a manually promoted worker that joins Raft late and is demoted."""

from types import SimpleNamespace

import pytest

from quorate.agent.steward.apply import update_node
from quorate.agent.steward.decide import decide
from quorate.agent.steward.state.actions import NodeAction
from quorate.agent.steward.state.memory import Memory

from ...scenes import changed, right_labels, snapshot_of, whole


class PromotedWorker:
    """Polls a cluster whose worker w2 was promoted, and applies the steward's updates of that node."""

    def __init__(self, **fields):
        self.scene, self.memory = whole(), Memory(leading_since={"n-a1": -60.0})
        self.poll(0, role="manager", labels=right_labels(self.host), **fields)

    @property
    def host(self):
        return self.scene.hosts["w2"]

    def poll(self, at, **fields):
        self.scene = changed(self.scene, {"at": at, "hosts": {"w2": fields}})
        snapshot = snapshot_of(self.scene)
        decision = decide(snapshot, self.memory)
        self.memory = decision.memory
        for action in decision.actions:
            if isinstance(action, NodeAction) and action.node == "n-w2":
                update_node(SimpleNamespace(update_node=self.update), action, *snapshot.named("n-w2"))

    def update(self, node, *, role=None, availability=None, labels=None, name=None, without_labels=()):
        kept = {key: value for key, value in node.labels.items() if key not in without_labels}
        fields = {
            "role": role or node.role,
            "availability": availability or node.availability,
            "labels": kept | (labels or {}),
        }
        self.scene = changed(self.scene, {"hosts": {"w2": fields}})

    def join_late(self):
        """Join Raft after the drain, and stop before the demotion completes."""
        self.poll(10)
        self.poll(20, reach="reachable")
        for at in range(21, 29):
            self.poll(at)
        assert (self.host.role, self.host.availability) == ("worker", "drain")


@pytest.mark.parametrize("has_new_leader", [False, True])
def test_a_worker_that_joins_late_runs_tasks_again_after_its_demotion(has_new_leader):
    worker = PromotedWorker()
    worker.join_late()
    if has_new_leader:
        worker.memory = Memory()

    worker.poll(29, reach=None)

    assert worker.host.availability == "active"
    assert worker.host.labels == right_labels(worker.host)


def test_an_operators_earlier_drain_stays():
    worker = PromotedWorker(availability="drain")
    worker.join_late()

    worker.poll(29, reach=None)

    assert worker.host.availability == "drain"


def test_an_operators_later_drain_stays_although_the_operator_activated_the_worker_first():
    worker = PromotedWorker()
    worker.join_late()
    worker.poll(29, reach=None, availability="active")

    worker.poll(100, availability="drain")

    assert worker.host.availability == "drain"


@pytest.mark.parametrize("fields", [{"healthy": False}, {"lifecycle": "Terminating:Wait"}], ids=str)
def test_a_worker_whose_instance_is_leaving_stays_drained(fields):
    worker = PromotedWorker()
    worker.join_late()

    worker.poll(29, reach=None, **fields)

    assert worker.host.availability == "drain"
