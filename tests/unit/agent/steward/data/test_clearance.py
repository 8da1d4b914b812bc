"""Every call that lets a disk be deleted needs a clearance or an exemption."""

import ast
from dataclasses import replace
from pathlib import Path

import pytest

import quorate
from quorate.agent.steward.data.clearance import require_clearance
from quorate.agent.steward.decide import decide
from quorate.agent.steward.state import actions
from quorate.agent.steward.state.memory import Memory
from quorate.contract.inventory import LocalMount, MountKind
from quorate.contract.labels import LABEL_DRAIN_UNTIL
from quorate.contract.requests import REPLACE, Request, RollProgress, StewardAnswer
from quorate.errors import Failed
from quorate.swarm.state.inventories import NodeInventory, Replicas
from quorate.swarm.state.services import Workload, read_service, read_task
from quorate.swarm.state.snapshot import Requests

from ...scenes import changed, right_labels, snapshot_of, whole

ROWS = LocalMount(MountKind.VOLUME, "rows", ("db",))
POOL, SLOT = "q-worker-general", "q-manager-b-1"
WAITING = {"lifecycle": "Terminating:Wait"}
RETAINED = {"lifecycle": "Terminating:Retained", "healthy": False}
DEMOTED = {"role": "worker", "reach": None, "availability": "active"}
DOWN = DEMOTED | {"state": "down"}
TERMINATIONS = [
    actions.MarkUnhealthy("i-w1"),
    actions.EndInstance("general", "i-w1", False, ""),
    actions.SetDesired("general", POOL, 1, ""),
    actions.CompleteHook(POOL, "i-w1"),
    actions.AbandonLaunch(POOL, "i-w1"),
    actions.MarkUnhealthy("i-b1"),
    actions.ReplaceManager("i-b1"),
    actions.EndRetained("i-b1"),
    actions.CompleteHook(SLOT, "i-b1"),
]
CALLERS = {
    # The gateways.
    "complete_lifecycle_action": {"swarm/cloud/aws.py"},
    "set_instance_health": {"swarm/cloud/aws.py", "cluster/pools/group.py"},
    "set_desired_capacity": {"swarm/cloud/aws.py", "cluster/pools/group.py"},
    "terminate_instance_in_auto_scaling_group": {
        "swarm/cloud/aws.py",
        "cluster/pools/group.py",
        "project/lifecycle/teardown.py",  # `quorate down` names the local data and asks first.
    },
    # `recover` calls `require_consent`, and an image builder is not a node.
    "terminate_instances": {"cluster/recover/recovery.py", "image/amis.py"},
    "mark_unhealthy": {"agent/steward/apply.py"},
    "end_retained": {"agent/steward/apply.py"},
    "end_instance": {"agent/steward/apply.py", "swarm/cloud/aws.py"},
    # Join asks `may_hold_data`, and a teardown is exempt.
    "aws.complete": {
        "agent/steward/apply.py",
        "agent/join/launch_hook.py",
        "agent/dissolve_without_leader.py",
    },
    "pool.end": {"cluster/pools/clearance.py"},
    "group.end": set(),
    # A roll only raises the capacity.
    "set_desired": {
        "agent/steward/apply.py",
        "cluster/pools/clearance.py",
        "cluster/pools/roll.py",
    },
}


def snapshot(inventory=NodeInventory((ROWS,)), **change):  # noqa: B008 - immutable
    found = snapshot_of(changed(whole((1, 1, 1)), {"desired": {"general": 2}, "schedulable": True, **change}))
    nodes = found.inventories.nodes | {"i-w1": inventory, "i-b1": inventory}
    return replace(found, inventories=replace(found.inventories, nodes=nodes))


def cleared(action, found):
    try:
        require_clearance(action, found)
    except Failed:
        return False
    return True


@pytest.mark.parametrize("action", TERMINATIONS, ids=repr)
def test_terminating_an_instance_needs_a_fresh_volume_list_that_shows_no_data(action):
    empty = snapshot(NodeInventory())
    assert cleared(action, empty)
    assert not cleared(action, snapshot())
    assert not cleared(action, replace(empty, inventories=replace(empty.inventories, fresh=frozenset())))
    assert not cleared(action, replace(empty, groups=None))


@pytest.mark.parametrize(
    ("action", "change"),
    [
        (actions.SetDesired("general", POOL, 3, ""), {}),
        (actions.CompleteHook(POOL, "i-w1"), {"hosts": {"w1": WAITING}}),
        (actions.AbandonLaunch(POOL, "i-w1"), {"hosts": {"w1": {"lifecycle": "Pending:Wait"}}}),
        (actions.MarkUnhealthy("i-b1"), {"retaining": ["manager-b-1"]}),
        (actions.CompleteHook(SLOT, "i-b1"), {"hosts": {"b1": WAITING | {"ec2": "terminated"}}}),
        (actions.EndRetained("i-b1"), {"hosts": {"b1": RETAINED | DOWN | {"ec2": None}}}),
        (actions.EndRetained("i-b1"), {"deleting": ["general", "manager-a-1", "manager-b-1", "manager-c-1"]}),
    ],
    ids=["scale-out", "worker", "failed launch", "retained", "terminated", "forgotten", "teardown"],
)
def test_actions_exempt_from_the_termination_check_proceed_despite_local_data(action, change):
    assert cleared(action, snapshot(**change))


@pytest.mark.parametrize("change", [{"unknown_zones": ["b"]}, {"deleting": ["manager-b-1"]}], ids=str)
def test_a_manager_in_a_failed_zone_or_removed_slot_still_gets_the_termination_check(change):
    assert not cleared(actions.CompleteHook(SLOT, "i-b1"), snapshot(hosts={"b1": WAITING}, **change))


def test_a_down_manager_does_not_count_as_terminated_while_its_zone_is_unreadable():
    outage = snapshot(hosts={"b1": RETAINED | DOWN}, unknown_zones=["b"])
    assert not cleared(actions.EndRetained("i-b1"), outage)


def test_marking_a_protected_manager_unhealthy_needs_the_termination_check():
    found = snapshot(NodeInventory(), retaining=["manager-b-1"])
    protected = tuple(replace(instance, protected=True) for instance in found.groups[SLOT].instances)
    groups = found.groups | {SLOT: replace(found.groups[SLOT], instances=protected)}
    assert not cleared(actions.MarkUnhealthy("i-b1"), replace(found, groups=groups))


@pytest.mark.parametrize("node", [DOWN, {"node": None}], ids=["down", "removed"])
def test_a_running_manager_is_checked_for_volumes_even_if_its_node_is_not_ready(node):
    found, release = (
        snapshot(NodeInventory(), hosts={"b1": WAITING | node}),
        actions.CompleteHook(SLOT, "i-b1"),
    )
    assert cleared(release, found)
    assert not cleared(release, replace(found, inventories=replace(found.inventories, fresh=frozenset())))


@pytest.mark.parametrize("begun", [False, True], ids=["active", "drain begun"])
@pytest.mark.parametrize(("inventory", "drained"), [(NodeInventory(), True), (NodeInventory((ROWS,)), False)])
def test_a_former_manager_with_data_is_not_drained(inventory, drained, begun):
    labels = right_labels(whole((1, 1, 1)).hosts["b1"], schedulable=True)
    paused = {"availability": "pause", "labels": labels | {LABEL_DRAIN_UNTIL: "900"}}
    found = snapshot(inventory, hosts={"b1": WAITING | DEMOTED | (paused if begun else {})})
    assert (actions.Drain("n-b1") in decide(replace(found, requests=Requests()), Memory()).actions) == drained
    # While the table is unreadable, a replacement may be waiting for this node's services.
    assert actions.Drain("n-b1") not in decide(replace(found, requests=None), Memory()).actions


def test_a_responsive_manager_gets_the_termination_check_even_if_ec2_omits_it():
    found = snapshot(hosts={"b1": WAITING | DEMOTED | {"ec2": None}})
    assert not cleared(actions.CompleteHook(SLOT, "i-b1"), found)


@pytest.mark.parametrize(
    ("schedulable", "last", "released"),
    [(False, NodeInventory(), True), (True, NodeInventory(), False), (False, NodeInventory((ROWS,)), False)],
)
def test_a_failed_sampler_blocks_termination_only_of_a_manager_that_ran_tasks(schedulable, last, released):
    found = snapshot(last, schedulable=schedulable, hosts={"b1": WAITING | DEMOTED})
    found = replace(found, inventories=replace(found.inventories, errors={"i-b1": "timed out"}))
    assert cleared(actions.CompleteHook(SLOT, "i-b1"), found) == released


@pytest.mark.parametrize(
    ("request_id", "state", "cancel", "roll", "consents"),
    [
        ("r", "open", False, RollProgress(current="i-b1"), True),
        ("r", "done", False, RollProgress(replaced=("i-b1",)), True),
        ("r", "open", False, RollProgress(queued=("i-b1",), current="i-c1"), False),
        ("r", "open", True, RollProgress(current="i-b1"), False),
        ("r", "failed", False, RollProgress(current="i-b1"), False),
        ("later", "open", False, RollProgress(current="i-b1"), False),
    ],
)
def test_consent_to_delete_volumes_covers_only_the_manager_named_in_the_request(
    request_id, state, cancel, roll, consents
):
    request = Request(request_id, REPLACE, ("i-b1",), cancel=cancel, delete_volumes=("rows",))
    found = replace(snapshot(), requests=Requests(request, StewardAnswer("r", state, roll=roll)))
    assert cleared(actions.CompleteHook(SLOT, "i-b1"), found) == consents


def test_two_departing_managers_with_replicated_data_do_not_wait_for_each_other():
    demoted = WAITING | DEMOTED
    replica = NodeInventory(replicated=(ROWS,))
    found = snapshot(replica, hosts={"b1": demoted, "c1": demoted})
    nodes, replicas = found.inventories.nodes | {"i-c1": replica}, {"db": Replicas(2, ("n-b1", "n-c1"))}
    found = replace(found, inventories=replace(found.inventories, nodes=nodes, replicas=replicas))
    assert [cleared(actions.CompleteHook(SLOT, instance), found) for instance in ("i-b1", "i-c1")] == [
        True,
        False,
    ]


@pytest.mark.parametrize(("manager", "allowed"), [(RETAINED, True), (WAITING, False)])
def test_a_retained_manager_with_replicated_data_does_not_block_other_terminations(manager, allowed):
    found = snapshot(NodeInventory(replicated=(ROWS,)), hosts={"b1": manager | DEMOTED})
    replicas = {"db": Replicas(3, ("n-b1", "n-w1", "n-w2"))}
    found = replace(found, inventories=replace(found.inventories, replicas=replicas))
    assert cleared(actions.EndInstance("general", "i-w1", False, ""), found) == allowed


def test_quorum_repair_does_not_wait_for_a_former_managers_replicated_data():
    hosts = {
        "b1": WAITING | DOWN,
        "b1x": {"assignment": "manager-b-1", "zone": "b", "role": "manager", "reach": "reachable"},
        "c1": {"state": "down", "reach": "unreachable"},
    }
    scene = changed(whole((2, 2, 1), 3), {"hosts": hosts, "retaining": ["manager-b-1", "manager-c-1"]})
    replicas, memory, decided = {"db": Replicas(3, ("n-w1",))}, Memory(), []
    for at in range(0, 200, 20):
        found = snapshot_of(replace(scene, at=at, survive="none"))
        nodes = found.inventories.nodes | dict.fromkeys(("i-b1", "i-c1"), NodeInventory(replicated=(ROWS,)))
        decision = decide(
            replace(found, inventories=replace(found.inventories, nodes=nodes, replicas=replicas)), memory
        )
        memory, decided = decision.memory, [*decided, *decision.actions]
    assert actions.MarkUnhealthy("i-c1") in decided and actions.Remove("n-b1") not in decided


@pytest.mark.parametrize("runs", [True, False], ids=["running", "pending"])
@pytest.mark.parametrize(
    "mode", [{"Replicated": {"Replicas": 1}}, {"Global": {}}], ids=["replicated", "global"]
)
@pytest.mark.parametrize(
    ("constraint", "paused"), [("node.role!=nothing", True), ("node.role==manager", False)]
)
def test_a_departing_manager_is_paused_only_if_services_can_run_elsewhere(constraint, paused, mode, runs):
    labels = {"quorate.instance": "i-a1", "quorate.slot": "manager-a-1", "quorate.schedulable": "true"}
    labels |= {"quorate.zone": "a", "quorate.role": "manager"}
    manager = WAITING | {"availability": "active", "labels": labels}
    found = snapshot_of(changed(whole((1,), 1), {"schedulable": True, "hosts": {"a1": manager}}))
    template = {"ContainerSpec": {"Image": "proxy"}, "Placement": {"Constraints": [constraint]}}
    spec = {"Name": "proxy", "TaskTemplate": template, "Mode": mode}
    service = read_service({"ID": "s1", "Version": {"Index": 1}, "Spec": spec})
    task = read_task(
        {
            "ID": "t1",
            "ServiceID": "s1",
            "NodeID": "n-a1",
            "Slot": 1,
            "DesiredState": "running",
            "Status": {"State": "running"},
            "Spec": template,
        }
    )
    decided = decide(replace(found, workload=Workload((service,), (task,) if runs else ())), Memory()).actions
    assert (actions.Label("n-a1", {actions.LABEL_DEPARTING: "true"}, "pause") in decided) == paused


def test_only_modules_that_run_the_termination_check_make_calls_that_delete_a_disk():
    root, found = Path(quorate.__file__).parent, {name: set() for name in CALLERS}
    for path in root.rglob("*.py"):
        source = path.read_text()
        if not any(name in source for name in CALLERS):
            continue
        for node in ast.walk(ast.parse(source)):
            used = ast.unparse(node) if isinstance(node, ast.Attribute) else getattr(node, "value", None)
            for name in CALLERS:
                if isinstance(used, str) and f".{used}".endswith(f".{name}"):
                    found[name].add(str(path.relative_to(root)))
    assert {name: paths - CALLERS[name] for name, paths in found.items() if paths - CALLERS[name]} == {}
    assert "agent/steward/apply.py" in found["mark_unhealthy"]
