"""The operator's commands that terminate managers without the steward."""

from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from quorate.client.follow_request import RequestFailed
from quorate.cluster.managers import slots, stored_volumes
from quorate.cluster.pools.group_states import GroupState
from quorate.contract.cluster_names import ClusterNames
from quorate.contract.inventory import LocalMount, MountKind
from quorate.contract.reports import Report, ReportedWarning
from quorate.errors import Unknown
from quorate.swarm.cloud.inventory_store import encode
from quorate.swarm.state.inventories import NodeInventory

ROWS = (LocalMount(MountKind.VOLUME, "rows"),)
KEPT = (ReportedWarning("manager-kept", "i-1", "former manager i-1 is kept"),)


@pytest.fixture
def consent():
    def consent(stored, names, schedulable=True):
        def read(_item, parse):
            if isinstance(stored, Exception):
                raise stored
            return parse(stored if isinstance(stored, str) else encode({"i-1": stored})) if stored else None

        table = SimpleNamespace(
            read_item=read, plan=lambda: SimpleNamespace(managers_schedulable=schedulable)
        )
        return stored_volumes.require_consent(table, ["i-1"], names)

    return consent


@pytest.mark.parametrize("stored", [NodeInventory(ROWS), NodeInventory(replicated=ROWS)])
def test_without_a_leader_deleting_a_managers_last_known_volumes_needs_consent(consent, stored):
    for names in (None, ["other"]):
        with pytest.raises(RequestFailed, match=r"i-1 holds volume rows.*--delete-volumes"):
            consent(stored, names)
    assert consent(stored, ["rows"]) == consent(stored, []) == ("Terminating i-1 deletes volume rows",)
    assert consent(NodeInventory(disposable=ROWS), None) == ()


@pytest.mark.parametrize("stored", [None, "damaged", Unknown("AccessDenied")], ids=repr)
def test_unknown_volumes_of_a_manager_need_consent_only_if_managers_run_tasks(consent, stored):
    with pytest.raises(RequestFailed) as refusal:
        consent(stored, ["rows"])
    assert refusal.value.code == "data-unknown"
    assert consent(stored, []) == consent(stored, None, schedulable=False) == ()


@pytest.mark.parametrize(("warnings", "problem"), [(KEPT, ""), ((), "manager-a-1 is being replaced")])
def test_a_manager_retained_for_its_data_does_not_make_its_slot_show_as_degraded(
    monkeypatch, warnings, problem
):
    names, states = ClusterNames("q"), {"InService": 1, "Terminating:Retained": 1}
    group = GroupState(names.slot_group("manager-a-1"), 1, states, ids=("i-1", "i-2"))
    monkeypatch.setattr(slots, "group_states", lambda *_: [group])
    report = Report(0.0, "swarm", "a1", 1, 1, "none", warnings=warnings)
    assert slots.manager_problems(Mock(names=names), report) == problem
