"""`deploy` refuses durable volumes that cannot work, and constrains their services to the right zone."""

from dataclasses import replace
from types import SimpleNamespace

import pytest

from quorate.contract.durable_volumes import Role, VolumeRegistry
from quorate.contract.inventory import LocalMount, MountKind
from quorate.contract.labels import LABEL_ZONE
from quorate.contract.volume_options import VolumeOptions
from quorate.contract.volume_requests import VolumeOperation, VolumeRequest
from quorate.deploy.check.capacity import check_capacity
from quorate.deploy.check.labels import invalid_labels
from quorate.deploy.findings import Level
from quorate.deploy.plan.durable_zones import VolumeFacts, plan_volumes
from quorate.deploy.read.cluster import read_volume_facts
from quorate.errors import Unknown
from quorate.placement.inputs import NodeInfo, Occupancy, Task
from quorate.swarm.state.inventories import NodeInventory
from quorate.swarm.state.occupancy import read_service
from quorate.swarm.state.pins import Pin, with_pin
from quorate.swarm.state.services import ServiceTask, SwarmService, constraints_of
from quorate.swarm.state.stacks import StackState, as_written
from quorate.swarm.state.volume_marks import invalid_marks
from quorate.swarm.state.volume_zone import with_volume_zone

from ..agent.steward.volumes.world import PLAN, ZONE_A, ZONE_B
from .volume_specs import IN_A, IN_B, PER_SLOT, spec_of, volume

NODES = tuple(
    NodeInfo(name, zone=zone, memory=memory, labels={LABEL_ZONE: zone})
    for name, zone, memory in (("a1", ZONE_A, 8), ("b1", ZONE_B, 4), ("b2", ZONE_B, 4))
)


def facts_of(*volumes, local=(), operation=None):
    mounts = tuple(LocalMount(MountKind.VOLUME, name, ()) for name in local)
    return VolumeFacts(PLAN, VolumeRegistry(1, volumes, operation=operation), {"i-1": NodeInventory(mounts)})


def plan(*specs, facts=None, live=(), outside=(), tasks=(), **options):
    services = tuple(SwarmService(spec["Name"], 1, spec) for spec in (*live, *outside))
    now = Occupancy(
        NODES,
        tuple(read_service({"ID": service.id, "Spec": service.spec}) for service in services),
        tuple(Task(task.service, task.node) for task in tasks),
    )
    return plan_volumes(
        SimpleNamespace(services=lambda: services, occupancy=lambda: now),
        facts=facts or facts_of(),
        specs={spec["Name"]: spec for spec in specs},
        before=StackState(services[: len(live)], tuple(tasks)),
        **options,
    )


def only_problem(found):
    (problem,) = [finding for finding in found.findings if finding.level is Level.PROBLEM]
    return f"{problem.code}: {problem.message}"


def only_warning(found):
    (finding,) = found.findings
    assert finding.level is not Level.PROBLEM
    return finding.message


@pytest.mark.parametrize(
    ("spec", "code", "fix"),
    [
        (spec_of(UpdateConfig={"Order": "start-first"}), "start-first", "order: stop-first"),
        (spec_of(RollbackConfig={"Order": "start-first"}), "start-first", "rollback_config"),
        (spec_of(Mode={"Global": {}}), "global", "mode: replicated"),
        (spec_of(Mode={"GlobalJob": {}}), "global", "mode: replicated"),
        (
            spec_of(Mode={"ReplicatedJob": {"MaxConcurrent": 2, "TotalCompletions": 2}}),
            "replicas",
            "replicas: 1",
        ),
        (spec_of(Labels={"quorate.scale.max": "3"}), "autoscaled", "quorate.scale.*"),
        (spec_of(replicas=2), "replicas", f"name: '{PER_SLOT}'"),
        (spec_of(options={"size": "20", "sise": "1"}), "options", "expected one of size, type"),
        (spec_of(options={"type": "gp3"}), "options", "size: 20"),
        (spec_of(source="data-{{.Node.ID}}"), "name", "{{.Task.Slot}}"),
        (spec_of(source=""), "name", "2 to 255"),
        (spec_of(options={"size": "20", "zone": "euw1-az9"}), "zone", f"{ZONE_A}, {ZONE_B}"),
        (spec_of(options={"size": "20", "zone": ZONE_A}, constraints=[IN_B]), "zone", "Remove that"),
    ],
)
def test_a_service_that_cannot_work_is_refused_with_the_fix(spec, code, fix):
    problem = only_problem(plan(spec))
    assert problem.startswith(f"volume-{code}: ") and fix in problem


def test_a_volume_cannot_be_mounted_at_two_paths():
    spec = spec_of()
    mounts = spec["TaskTemplate"]["ContainerSpec"]["Mounts"]
    mounts.append({**mounts[0], "Target": "/backup"})
    assert only_problem(plan(spec)).startswith("volume-repeated: db mounts durable volume data more than")


def test_durable_volumes_need_their_key():
    facts = VolumeFacts(replace(PLAN, durable_volumes=None))
    assert "durableVolumes: true" in only_problem(plan(spec_of(), facts=facts))
    assert not plan(spec_of(options={}), facts=facts).findings


def test_two_running_services_cannot_share_a_volume():
    assert "volume-shared: web and db" in only_problem(plan(spec_of(), spec_of("web")))
    assert "driver_opts.owner" in only_problem(plan(spec_of(), spec_of("chown")))
    other_stack = spec_of("other", "data-2")
    assert "data-2" in only_problem(plan(spec_of(source=PER_SLOT, replicas=2), outside=[other_stack]))
    assert not plan(spec_of(), spec_of("tool", replicas=0)).findings


def test_a_renamed_service_takes_over_its_volume_only_with_prune():
    assert "volume-shared" in only_problem(plan(spec_of("new"), live=[spec_of()]))
    assert plan(spec_of("new"), live=[spec_of()], facts=facts_of(volume()), prune=True).zones == {
        "new": ZONE_A
    }


@pytest.mark.parametrize("rollback", [False, True])
def test_a_registered_name_is_refused_without_its_driver(rollback):
    found = plan(spec_of(options={}), facts=facts_of(volume()), rollback=rollback)
    assert "`driver: quorate-ebs` and `driver_opts: {size: 20}`" in only_problem(found)


def test_a_caller_without_table_access_relies_on_the_live_spec():
    def denied():
        raise Unknown("access denied")

    facts, live = read_volume_facts(SimpleNamespace(plan=denied)), [with_volume_zone(spec_of(), ZONE_A)]
    assert "volume-driver-missing" in only_problem(plan(spec_of(options={}), facts=facts, live=live))
    outdated = spec_of(options={"size": "20", "zone": ZONE_B})
    assert plan(outdated, facts=facts, live=live).zones == {"db": ZONE_A}
    # The volume may exist in any zone, so only the steward can add the constraint.
    assert plan(spec_of(), facts=facts).zones == {}


def test_a_local_volume_of_the_same_name_must_be_imported():
    reported, unreported = (
        plan(spec_of(), facts=facts_of(local=["data"])),
        plan(spec_of(), live=[spec_of(options={})]),
    )
    assert "on i-1" in only_problem(reported) and "volume import data" in only_problem(unreported)
    imported = plan(spec_of(), facts=facts_of(volume(), local=["data"]))
    assert "docker volume rm" in only_warning(imported)


def test_a_name_with_only_retired_copies_is_refused():
    assert "volume restore data" in only_problem(plan(spec_of(), facts=facts_of(volume(role=Role.RETIRED))))


def test_a_service_is_not_deployed_while_its_volume_is_restored():
    operation = VolumeOperation(VolumeRequest("1", "restore", "data"))
    assert "volume-busy" in only_problem(plan(spec_of(), facts=facts_of(volume(), operation=operation)))


def test_a_volume_grows_but_never_shrinks():
    facts, smaller = facts_of(volume()), spec_of(options={"size": "10"})
    assert not plan(spec_of(options={"size": "30"}), facts=facts).findings
    assert "Set `size: 20`" in only_problem(plan(smaller, facts=facts))
    rolled_back = plan(smaller, facts=facts, rollback=True)
    assert "keeps its size of 20 GiB" in only_warning(rolled_back)


def test_changing_the_snapshot_schedule_says_that_the_old_snapshots_remain_billed():
    hourly = spec_of(options={"size": "20", "snapshots": "hourly"})
    warning = only_warning(plan(hourly, facts=facts_of(volume())))
    assert "daily snapshots of data stop expiring, and remain billed" in warning

    without = replace(volume(), options=VolumeOptions(20, snapshots="none"))
    assert not plan(hourly, facts=facts_of(without)).findings
    assert not plan(spec_of(), facts=facts_of(volume())).findings


def test_an_existing_volume_decides_the_zone():
    found = plan(spec_of(options={"size": "20", "zone": ZONE_B}), facts=facts_of(volume()))
    assert constraints_of(found.constrain({"db": spec_of()})["db"]) == [IN_A]
    # After a restore, the file may name a lost zone.
    assert f"Set `zone: {ZONE_A}`" in only_warning(found) and ZONE_B not in only_warning(found)


@pytest.mark.parametrize("constraint", [IN_B, IN_A.replace("==", " != ")])
def test_a_constraint_that_excludes_the_volumes_zone_is_refused(constraint):
    assert constraint in only_problem(plan(spec_of(constraints=[constraint]), facts=facts_of(volume())))


def test_the_volumes_of_the_slots_in_use_must_share_a_zone():
    spec = spec_of(source=PER_SLOT, replicas=2)
    facts = facts_of(volume("data-1"), volume("data-2", ZONE_B), volume("data-3"))
    assert f"data-2 in {ZONE_B}" in only_problem(plan(spec, facts=facts))
    tasks = [ServiceTask(f"t{slot}", "db", "a1", slot) for slot in (1, 3)]
    assert plan(spec, facts=facts, live=[spec], tasks=tasks).zones == {"db": ZONE_A}


def test_a_new_volume_goes_where_its_task_fits_and_has_a_second_node():
    assert plan(spec_of()).zones == {"db": ZONE_B}
    assert plan(spec_of(memory=6)).zones == {"db": ZONE_A}
    assert plan(spec_of(constraints=[IN_B.replace("==", "!=")])).zones == {"db": ZONE_A}
    three = [spec_of(name, f"{name}-data", memory=3) for name in "xyz"]
    assert plan(*three).zones == {"x": ZONE_B, "y": ZONE_B, "z": ZONE_A}


def test_a_service_that_gains_a_volume_stays_in_its_zone():
    live = [spec_of(source="logs", options={})]
    assert plan(spec_of(), live=live, tasks=[ServiceTask("t", "db", "a1", 1)]).zones == {"db": ZONE_A}


def test_the_constraint_is_replaced_and_removed_without_touching_the_users():
    spec = spec_of(constraints=["node.role==worker"])
    moved = with_volume_zone(with_pin(with_volume_zone(spec, ZONE_A), Pin("quorate.instance", "i-1")), ZONE_B)
    assert IN_B in constraints_of(moved) and IN_A not in constraints_of(moved)
    assert as_written(moved) == spec
    assert not invalid_marks(moved["Labels"]) and not list(invalid_labels("db", moved))
    own = spec_of(constraints=[IN_A.replace("==", " == ")])
    assert with_volume_zone(own, ZONE_A) == own == as_written(with_volume_zone(own, ZONE_B))


@pytest.mark.parametrize(
    ("nodes", "code", "fix"),
    [
        ([replace(node, volume_plugin=False) for node in NODES], "volume-plugin", "cluster upgrade"),
        (NODES[1:], "volume-zone-empty", "cluster scale"),
    ],
)
def test_a_zone_without_a_node_that_has_the_plugin_is_reported_with_the_fix(nodes, code, fix):
    specs = {"db": with_volume_zone(spec_of(), ZONE_A)}
    (problem,) = check_capacity(Occupancy(tuple(nodes), (), ()), specs, set(), set(), lambda _: ()).findings
    assert problem.code == code and fix in problem.message
