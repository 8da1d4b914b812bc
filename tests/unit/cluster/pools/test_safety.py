"""`scale` and `roll` delete no data without consent, and leave a pool at its size when they fail."""

from dataclasses import replace

import pytest

from quorate.client.follow_request import forecast
from quorate.cluster.pools.outdated import outdated
from quorate.contract.forecasts import DrainForecast, shortened
from quorate.contract.inventory import LocalMount, MountKind
from quorate.contract.requests import Request
from quorate.errors import Failed
from quorate.swarm.state.inventories import NodeInventory

from ....sampling import sampled
from ...agent.steward.drain.fake_cluster import add_service, run_to_end
from .roll_checks import assert_restored, assert_rolled, interrupt_roll, raises_code
from .simulated_pool import NEW, ORIGINAL, SimulatedPool

REPLICA = NodeInventory(replicated=(LocalMount(MountKind.VOLUME, "pgdata", ("db",)),))
COMMANDS = pytest.mark.parametrize(
    "run", [SimulatedPool.roll, lambda world, **options: world.scale(1, **options)], ids=["roll", "scale"]
)


@pytest.fixture
def world(monkeypatch):
    return SimulatedPool(monkeypatch)


def assert_untouched(world):
    assert (world.pool.writes, world.table.drains, world.table.record) == ([], [], None)


@COMMANDS
@pytest.mark.parametrize("options", [{}, {"interrupt": True, "force": True}, {"delete_volumes": ("other",)}])
def test_without_consent_removing_nodes_lists_their_volumes_and_changes_nothing(world, run, options):
    for instance in ORIGINAL:
        world.store(instance, "pgdata")
    with pytest.raises(Failed, match="--delete-volumes") as refusal:
        run(world, **options)
    assert str(refusal.value).count(") holds volume pgdata") == 4
    assert (refusal.value.exit_code, refusal.value.code) == (1, "holds-data")
    assert_untouched(world)


@COMMANDS
@pytest.mark.parametrize("consent", [(), ("pgdata",)])
def test_removing_nodes_with_consent_names_each_deleted_volume(world, run, consent):
    for instance in ORIGINAL:
        world.store(instance, "pgdata")
    terminated = run(world, delete_volumes=consent).went
    assert len(terminated) >= 3
    assert all(f"({instance}) deletes volume pgdata" in " ".join(world.lines) for instance in terminated)


def test_a_node_removal_refused_for_lack_of_capacity_also_lists_the_volumes_at_risk(world):
    add_service(world, 4, Placement={"MaxReplicas": 2})
    world.store("i-w1", "pgdata")
    world.store("i-w2", "pgdata")
    with pytest.raises(Failed, match=r"holds volume pgdata.*\n.*would be unschedulable"):
        world.scale(1)


def test_scale_in_prefers_to_remove_nodes_without_data(world):
    world.store("i-w2", "pgdata")
    world.scale(1)
    assert list(world.pool.members) == ["i-w2"]


@COMMANDS
def test_no_flag_overrides_scale_in_protection(world, run):
    world.pool.protected = {"i-w3", "i-w4"}
    with raises_code("protected"):
        run(world, delete_volumes=(), interrupt=True, force=True)
    assert_untouched(world)


@COMMANDS
def test_a_node_is_kept_if_a_volume_appears_during_its_drain(world, run):
    world.on_step = lambda: world.table.drains and world.store(f"i-{world.table.drains[0][0][2:]}", "late")
    with raises_code("holds-data", "late"):
        run(world)
    assert_restored(world)


@pytest.mark.parametrize("command", [pytest.param("roll", marks=pytest.mark.slow), "scale"])
def test_nodes_with_replicated_data_are_removed_one_at_a_time_while_it_is_healthy(world, command):
    service, running = add_service(world, 4), []
    world.inventories = dict.fromkeys(ORIGINAL, REPLICA)
    end = world.pool.end

    def end_and_restart_a_replica(instance, **options):
        running.append(service.running())
        end(instance, **options)
        service.tasks[0].starts_in = 15

    world.pool.end = end_and_restart_a_replica
    world.roll(surge=3) if command == "roll" else world.scale(2)
    assert {len(nodes) for nodes in world.table.drains} == {1} and set(running) == {4}
    assert any("db has 3 of 4 healthy tasks" in line for line in world.lines)


def test_nodes_that_get_replicas_during_their_drain_are_terminated_one_at_a_time(world):
    service = add_service(world, 4)
    running = []
    end = world.pool.end

    def add_replicas_once_draining():
        if world.table.drains:
            world.inventories = dict.fromkeys(ORIGINAL, REPLICA)

    def end_and_restart_a_replica(instance, **options):
        running.append(service.running())
        end(instance, **options)
        service.tasks[0].starts_in = 15

    world.on_step = add_replicas_once_draining
    world.pool.end = end_and_restart_a_replica
    world.scale(2)
    assert len(world.table.drains[0]) == 2
    assert running == [4, 4]


@pytest.mark.parametrize("largest", [pytest.param(4, marks=pytest.mark.slow), 9])
def test_a_roll_dry_run_names_every_obstacle_and_the_suggested_retry_works(world, largest):
    world.pool.largest = largest
    add_service(world, RestartPolicy={"Condition": "none"}).tasks[0].node = "n-w4"
    world.store("i-w3", "pgdata")
    refused = world.check_roll().refused
    assert "--interrupt" in refused and "--delete-volumes" in refused
    with raises_code("holds-data", "db would be interrupted, because it has one replica"):
        world.roll()
    assert_untouched(world)
    world.roll(interrupt=True, delete_volumes=())
    assert_rolled(world)


def test_a_roll_dry_run_names_manually_set_node_labels_and_services_that_need_them(world):
    world.labels = {"n-w1": {"disk": "ssd"}, "n-w2": {"disk": "ssd"}}
    add_service(world, Placement={"Constraints": ["node.labels.disk==ssd"]})
    plan = world.check_roll(interrupt=True)
    assert plan.notes[0].startswith("w1 has labels that its replacement will not get: disk=ssd. ")
    assert plan.code == "no-capacity" and "node.labels.disk==ssd" in plan.refused
    assert world.check_roll(force=True).code == "needs-interrupt"


@pytest.mark.parametrize(("largest", "code"), [(4, "no-capacity"), (5, "")])
def test_a_roll_dry_run_counts_a_new_nodes_capacity_only_if_it_can_launch_first(world, largest, code):
    world.pool.largest = largest
    service = add_service(
        world, 4, Placement={"MaxReplicas": 1, "Constraints": ["node.labels.tier==general"]}
    )
    for task in service.tasks:
        task.node = f"n-w{task.slot}"
    assert world.check_roll().code == code


def test_a_roll_dry_run_refuses_a_service_whose_update_is_paused(world):
    add_service(world, 2).halted = True
    assert world.check_roll().code == "update-paused"


def test_a_failed_drain_restores_the_pool_size_and_a_retry_succeeds(world):
    service = add_service(world, 2)
    service.hangs = True
    with pytest.raises(Failed, match=r"task db\.\d .* is starting.*desired size is 4 again"):
        world.roll()
    assert_restored(world)
    service.hangs = False
    world.roll()
    assert_rolled(world)


@pytest.mark.slow
def test_repeated_rolls_to_a_bad_image_cost_a_pool_at_its_max_only_one_node(world):
    world.pool.largest, world.pool.joins = 4, False
    with pytest.raises(Failed, match="Already terminated: i-w1,"):
        world.roll()
    assert (world.pool.desired, world.table.record) == (4, None)
    with pytest.raises(Failed, match="did not become schedulable"):
        world.roll()
    assert (world.pool.desired, list(world.pool.members)) == (4, ORIGINAL[1:])


@pytest.mark.parametrize("largest", sampled([4, 9], every=2))
@pytest.mark.parametrize("seconds", sampled(range(1, 12, 2), every=3))
def test_a_resumed_roll_respects_the_limit_on_extra_nodes(world, seconds, largest):
    world.pool.largest = largest
    interrupt_roll(world, lambda: world.now >= seconds)
    world.roll(resume=True)
    assert {len(nodes) for nodes in world.table.drains} == {1} and world.pool.launched == 8
    assert_rolled(world)


def test_a_resumed_roll_that_is_refused_for_local_data_restores_the_pool_size(world):
    interrupt_roll(world, lambda: world.table.drains)
    world.store("i-w4", "pgdata")
    with raises_code("holds-data", "pgdata"):
        world.roll(resume=True)
    assert_restored(world)


def test_a_roll_treats_a_node_in_a_removed_zone_as_outdated(world):
    first, *others = (replace(instance, launch=NEW) for instance in world.pool.instances())
    world.pool.instances = lambda: (replace(first, zone_removed=True), *others)
    assert [instance.id for instance in outdated(world.pool)] == [first.id]


def test_a_drain_refusal_that_lists_a_thousand_nodes_is_shortened_to_fit_in_dynamodb():
    volumes = {f"i-{number}": ("v" * 64,) * 20 for number in range(1000)}
    found = DrainForecast(
        "r", f"{volumes}. Move the data", notes=tuple(map(str, volumes.items())), volumes=volumes
    )
    assert len(shortened(found).to_json()) < 200_000 and shortened(found).refused.endswith("Move the data")


# Mixed versions


def test_the_steward_refuses_the_drain_of_a_cli_without_a_termination_check(world):
    world.store("i-w1", "pgdata")
    world.ask("drain", "i-w1", interrupt=True, protocol=1)
    response = run_to_end(world)
    assert (response.state, response.code) == ("refused", "old-client")
    assert world.swarm.available["n-w1"] == "active"


def test_the_steward_chooses_no_node_for_a_cli_without_a_termination_check(world):
    check = Request("r", "scale-in", tuple(ORIGINAL), count=2, protocol=1)
    response = forecast(world.table, check)
    assert (response.code, response.chosen) == ("old-client", {})
    assert "too old" in response.refused


@COMMANDS
def test_roll_and_scale_change_nothing_under_a_leader_without_a_termination_check(world, run):
    read = world.table.forecast
    world.table.forecast = lambda: (found := read()) and replace(found, protocol=1)
    with raises_code("old-leader"):
        run(world)
    assert_untouched(world)


def test_launches_are_not_cancelled_while_aws_could_terminate_a_node_with_data(world):
    world.store("i-w1", "pgdata")
    world.pool.launch = lambda: None

    for size in (6, 4):
        with pytest.raises(Failed, match=r"set-instance-protection.*holds volume pgdata"):
            world.scale(size)
        assert world.pool.writes == [6]

    world.pool.protected.add("i-w1")
    world.scale(4)
    assert_restored(world)


def test_a_roll_without_ec2_capacity_cancels_its_launch_using_its_volume_consent(world):
    world.store("i-w1", "pgdata")
    world.pool.launch = lambda: None
    with pytest.raises(Failed, match="desired size is 4 again"):
        world.roll(delete_volumes=("pgdata",))
    assert_restored(world)
