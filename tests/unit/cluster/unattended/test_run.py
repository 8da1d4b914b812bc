"""Unattended upgrades of a simulated pool, which the real steward serves. The managers are scripted."""

from dataclasses import replace
from types import SimpleNamespace
from unittest.mock import Mock, create_autospec

import pytest

from quorate.agent.steward.failures import skipped
from quorate.agent.steward.reporting.service_warnings import BELOW_COUNT, CRASH_LOOP
from quorate.client import request_table
from quorate.cluster.pools import roll
from quorate.cluster.unattended import run, workers
from quorate.cluster.unattended.images import ClusterImages
from quorate.cluster.unattended.managers import Managers
from quorate.cluster.unattended.outcome import NewNodeFailed, Skipped
from quorate.contract.forecasts import ServiceForecast
from quorate.contract.reports import ReportedWarning
from quorate.contract.requests import Request
from quorate.errors import Failed, Unknown
from quorate.swarm.rules.refusals import service_refusals
from quorate.swarm.state.services import Leaving

from ....sampling import sampled
from ..pools import simulated_pool
from ..pools.global_service_pool import GlobalServicePool
from ..pools.roll_checks import assert_restored, assert_rolled
from ..pools.simulated_pool import NEW, OLD, ORIGINAL


class PatchWorld(GlobalServicePool):
    """`pool.writes` also records the backup and the replaced managers, in order."""

    def __init__(self, monkeypatch):
        super().__init__(monkeypatch)
        for module in (request_table, workers):
            monkeypatch.setattr(module, "time", roll.time)
        monkeypatch.setattr(workers, "_SILENT_SECONDS", 2)
        monkeypatch.setattr(run, "backup_config", lambda _: True)
        monkeypatch.setattr(run, "take_backup", lambda *_: self.back_up())
        self.old_managers = ["i-m1", "i-m2"]
        self.managers = managers = create_autospec(Managers, instance=True)
        managers.due = lambda images=(): [] if images else list(self.old_managers)
        managers.remaining = lambda: set(self.old_managers)
        managers.problems.return_value = managers.obstacle.return_value = None
        managers.replace_failed_successor.return_value = False
        managers.replace.side_effect = lambda name: (
            self.old_managers.remove(name) or self.pool.writes.append(name)
        )
        self.images = create_autospec(ClusterImages, instance=True)
        self.images.agent_changes.return_value = False
        self.images.roll_back.side_effect = self.roll_back
        self.pool.autoscaled = lambda: False
        self.table.active_roll = self.table.roll

    def back_up(self):
        self.pool.writes.append("backup")
        return SimpleNamespace(last_id="b1")

    def roll_back(self, _failed):
        self.pool.next_launch = lambda: OLD
        yield NEW.image, OLD.image

    def upgrade(self, *, check=False):
        request = Request("", "roll", at=str(self.now), seconds=20, unattended=True)
        pools = workers.Workers(self.table, [self.pool], request, self.say)
        upgrade = run.UnattendedUpgrade(self.table, request, self.say, self.managers, pools, self.images)
        return upgrade.check() if check else upgrade.run()

    def kill_upgrade(self, when):
        def kill():
            if when():
                self.on_step = lambda: None
                raise KeyboardInterrupt

        self.on_step = kill
        with pytest.raises(KeyboardInterrupt):
            self.upgrade()

    def singleton(self, name, **labels):
        """Create a service that cannot move without an interruption, and return its instance."""
        self.swarm.create(name, 1)
        service = self.swarm.services[f"s-{name}"]
        service.spec["Labels"] |= {f"quorate.{key}": value for key, value in labels.items()}
        self.wanted[service.id] = service.spec
        return f"i-{service.tasks[0].node[2:]}"

    def old_workers(self):
        assert (self.pool.desired, len(self.pool.members), self.table.record) == (4, 4, None)
        return [instance for instance in self.pool.members if instance in ORIGINAL]


@pytest.fixture
def world(monkeypatch):
    return PatchWorld(monkeypatch)


def test_the_backup_and_a_canary_precede_the_managers_and_a_second_run_changes_nothing(world):
    outcome = world.upgrade()
    assert (outcome.code, outcome.replaced) == ("", ["i-m1", "i-m2", *ORIGINAL])
    assert world.pool.writes[:5] == ["backup", 5, "i-w5", "i-m1", "i-m2"]
    assert_rolled(world)

    world.pool.writes.clear()
    assert (world.upgrade().code, world.pool.writes) == ("", [])


def test_a_new_agent_goes_to_the_managers_first(world):
    world.images.agent_changes.return_value = True
    world.kill_upgrade(lambda: world.pool.desired == 5)
    assert world.pool.writes == ["backup", "i-m1", "i-m2", 5]


@pytest.mark.parametrize(
    "trouble",
    sampled(
        [
            {"writable": False},
            {"resting": {"w1": "down"}},
            {"pools": ()},
            {"services": None},
            {"warnings": (skipped("service checks", Unknown("the engine timed out")),)},
            *(
                {"warnings": (ReportedWarning(code, "x", "x"),)}
                for code in ("drill", BELOW_COUNT, CRASH_LOOP)
            ),
        ],
        every=2,
    ),
)
def test_an_unhealthy_cluster_is_not_changed(world, trouble):
    report = world.table.report
    world.table.report = lambda: replace(report(), **trouble)
    assert (world.upgrade(check=True).code, world.upgrade().code) == ("degraded", "degraded")
    assert world.pool.writes == []


def test_the_second_manager_is_not_touched_if_the_first_leaves_the_cluster_degraded(world):
    world.managers.problems = lambda: "m3 is unreachable" * (len(world.old_managers) == 1)
    assert (world.upgrade().code, world.old_managers) == ("degraded", ["i-m2"])


@pytest.mark.slow
def test_a_service_that_fails_after_the_last_replacement_fails_the_run(world):
    report, failing = world.table.report, (ReportedWarning(CRASH_LOOP, "web", "web keeps failing"),)
    world.table.report = lambda: replace(
        report(), warnings=() if set(ORIGINAL) & set(world.pool.members) else failing
    )
    assert (world.upgrade().code, world.old_workers()) == ("degraded", [])


def test_a_failed_backup_changes_nothing(world):
    world.back_up = Mock(side_effect=Failed("the backup failed"))
    assert (world.upgrade().code, world.pool.writes) == ("failed", [])


def test_blocked_nodes_are_skipped_as_forecast_and_the_others_are_replaced(world):
    unlabelled, labelled = world.singleton("cron"), world.singleton("db", maintenance="interrupt")
    holder = next(instance for instance in ORIGINAL if instance not in {unlabelled, labelled})
    world.store(holder, "uploads")
    world.managers.obstacle = {"i-m1": Skipped("protected", "")}.get
    forecast = world.upgrade(check=True)
    assert world.pool.writes == []

    outcome = world.upgrade()

    assert outcome == replace(forecast, backup="b1")
    assert outcome.code == "nodes-outdated" and {"i-m2", labelled} < set(outcome.replaced)
    codes = {instance: skipped.code for instance, skipped in outcome.skipped.items()}
    assert codes == {"i-m1": "protected", unlabelled: "needs-interrupt", holder: "holds-data"}
    assert "quorate.maintenance=interrupt" in outcome.skipped[unlabelled].reason
    assert set(world.old_workers()) == {unlabelled, holder}


def test_the_label_gives_no_consent_to_an_operators_roll(world):
    world.singleton("db", maintenance="interrupt")
    assert world.check_roll().code == "needs-interrupt"


def test_a_node_that_gains_data_during_the_roll_is_skipped(world):
    world.on_step = lambda: "i-w1" in world.pool.writes and world.store("i-w3", "uploads")
    assert list(world.upgrade().skipped) == world.old_workers() == ["i-w3"]


@pytest.mark.slow
def test_a_node_whose_task_outlasts_the_drain_is_skipped(world):
    busy = world.singleton("batch", drain="hold")
    assert world.upgrade().skipped[busy].code == "busy"
    assert world.old_workers() == [busy]


def test_a_pool_at_its_max_is_skipped_because_an_old_worker_would_go_first(world):
    world.pool.largest = 4
    assert list(world.upgrade().skipped) == world.old_workers() == ORIGINAL


@pytest.mark.parametrize("managers", sampled([[], ["i-m1"]], every=2))
@pytest.mark.parametrize(("joins", "proxy"), [(False, None), (True, "rejected"), (True, "pending")])
def test_a_faulty_worker_image_is_rolled_back_and_costs_no_node(world, managers, joins, proxy):
    world.old_managers, world.pool.joins, world.new = list(managers), joins, proxy
    outcome = world.upgrade()
    assert (outcome.code, outcome.rolled_back, outcome.replaced) == (
        "rolled-back",
        {NEW.image: OLD.image},
        [],
    )
    world.images.roll_back.assert_called_once_with("general")
    assert_restored(world)


def test_a_faulty_manager_image_costs_no_worker_and_no_second_manager(world):
    world.managers.replace.side_effect = NewNodeFailed("it did not join")
    assert world.upgrade().code == "rolled-back"
    world.managers.replace.assert_called_once()
    world.images.roll_back.assert_called_once_with(None)
    assert_restored(world)


@pytest.mark.parametrize(("data", "code"), [(False, "rolled-back"), (True, "node-unhealthy")])
def test_a_rollback_replaces_a_node_with_the_faulty_image_unless_it_holds_data(
    world, monkeypatch, data, code
):
    def fail(_manager):
        monkeypatch.setattr(simulated_pool, "NEW", OLD)
        raise NewNodeFailed("it did not join")

    world.pool.members["i-w4"], world.managers.replace = NEW, fail
    if data:
        world.store("i-w4", "uploads")
    assert world.upgrade().code == code
    assert world.old_workers() == ORIGINAL[: 3 + data]


def test_a_capacity_shortage_or_an_unknown_response_rolls_nothing_back(world):
    world.pool.launch = lambda: None
    world.pool.launch_failure = lambda _: "We currently do not have sufficient t3.small capacity"
    assert world.upgrade().code == "node-unhealthy"
    assert_restored(world)

    world.pool.launch_failure = Mock(side_effect=Unknown("throttled"))
    with pytest.raises(Unknown):
        world.upgrade()
    world.images.roll_back.assert_not_called()


@pytest.mark.parametrize("seconds", sampled(range(0, 22, 3), every=4))
def test_the_next_run_finishes_a_killed_one(world, seconds):
    world.kill_upgrade(lambda: world.now > seconds)
    assert world.upgrade().code == ""
    assert_rolled(world)
    assert set(world.swarm.available.values()) == {"active"}


def test_a_faulty_canary_of_a_killed_run_is_removed_and_its_image_rolled_back(world):
    world.new = "rejected"
    world.kill_upgrade(lambda: "n-w5" in world.swarm.available)
    assert world.upgrade().code == "rolled-back"
    assert_restored(world)


@pytest.mark.parametrize("unattended", [True, False])
def test_a_roll_whose_command_may_be_running_is_not_taken_over(world, unattended):
    world.table.record = record = Request("other", "roll", ("general",), renewed=1000, unattended=unattended)
    if unattended:
        world.on_step = lambda: world.table.renew_roll(replace(record, renewed=1001))
    assert (world.upgrade().code, world.table.record.id, world.pool.writes) == ("failed", "other", [])


def test_autoscaling_is_paused_whenever_the_pool_grows(world):
    holds, paused, resize = [None], [], world.pool.set_desired
    world.pool.autoscaled = lambda: True
    world.table.hold, world.table.write_hold = lambda _: holds[-1], lambda _, hold: holds.append(hold)
    world.pool.set_desired = lambda count: paused.append(holds[-1].until > 0) or resize(count)
    assert world.upgrade().code == ""
    assert (set(paused), holds[-1].until) == ({True}, 0)


@pytest.mark.parametrize("fate", [Leaving.PINNED, Leaving.NOWHERE])
def test_the_label_gives_no_consent_to_stopping_a_service_that_cannot_move(fate):
    service = ServiceForecast("db", 1, fate, interruptible=True)
    assert list(service_refusals(Request("", "roll", unattended=True), [service]))
