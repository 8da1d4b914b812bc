"""Drains, terminations, `pin` and `unpin` with a pinned service, and reports of data left behind."""

from dataclasses import replace

import pytest

from quorate.agent.steward.isolation import Isolation
from quorate.agent.steward.read_workload import WorkloadReader
from quorate.contract.requests import Request, RollProgress, StewardAnswer
from quorate.swarm.state.snapshot import Requests

from .pinned_swarm import PinnedSwarm, pinned_swarm, spec_of

DB = {"services": ("db",)}
RETURN = "service update --constraint-add node.labels.quorate.instance==i-w1 db`"


def test_draining_a_pinned_service_needs_the_interrupt_option_and_stops_the_service():
    swarm = pinned_swarm()
    forecast = swarm.check("drain", "w1")
    assert (forecast.code, forecast.services[0].fate, forecast.unplaced) == ("needs-interrupt", "pinned", {})
    assert swarm.submit("drain", "w1", force=True).code == "needs-interrupt"
    assert swarm.submit("drain", "w1", interrupt=True).state == "done"
    assert (swarm.pinned_to(), swarm.all_tasks[0].state) == ("w1", "pending")


@pytest.mark.parametrize(
    ("kind", "consent", "released"),
    [
        ("terminate", (), True),
        ("terminate", ("rows",), True),
        ("terminate", ("other",), False),
        ("terminate", None, False),
        ("roll", (), False),  # also sent by --check
        ("scale-in", (), False),
    ],
)
def test_consent_to_delete_volumes_releases_a_pin_only_when_the_instance_terminates(kind, consent, released):
    swarm = pinned_swarm()
    swarm.submit("drain", "w1", interrupt=True, delete_volumes=consent)
    swarm.check(kind, "i-w1", delete_volumes=consent, count=1)
    swarm.elect()
    swarm.run_pass()
    assert swarm.pinned_to() == "w1"
    swarm.change("w1", lifecycle="Terminating")
    swarm.run_pass()
    assert swarm.pinned_to() == (None if released else "w1")
    if released:
        swarm.start("w2")
        swarm.run_pass()
        assert (swarm.pinned_to(), swarm.homes()) == ("w2", {"db": "i-w2"})


def test_consent_from_an_abandoned_command_does_not_unpin_a_service_that_fails_later():
    swarm = pinned_swarm()
    swarm.check("terminate", "i-w1", delete_volumes=())
    swarm.run_pass(after=600)
    swarm.terminate("w1")
    swarm.start("")
    assert "pin-instance-gone" in swarm.run_pass()
    assert swarm.pinned_to() == "w1"


def test_a_service_stays_pinned_to_a_manager_being_replaced_until_it_is_drained():
    swarm = PinnedSwarm(managers_schedulable=True)
    swarm.change("b1", availability="active")
    swarm.deploy(spec_of(), on="b1")
    swarm.run_pass()
    request = Request("r", "replace", ("i-b1",), delete_volumes=("rows",))
    swarm.requests = Requests(request, StewardAnswer("r", roll=RollProgress(current="i-b1")))
    swarm.change("b1", lifecycle="Terminating:Wait")
    for _ in range(40):
        swarm.now += 30
        swarm.keeper.step(swarm.snapshot())
    assert swarm.pinned_to() == "b1"
    swarm.change("b1", availability="drain")
    swarm.start("")
    swarm.keeper.step(swarm.snapshot())
    assert swarm.pinned_to("db") is None


@pytest.mark.parametrize(("consent", "constraints"), [((), 0), (None, 1)])
def test_a_scale_in_dry_run_ignores_the_pin_of_a_service_whose_data_will_be_deleted(consent, constraints):
    swarm = pinned_swarm()
    swarm.requests = Requests(check=Request("c", "scale-in", ("i-w1",), delete_volumes=consent))
    snapshot = swarm.snapshot()
    occupancy = WorkloadReader(swarm, None, Isolation())._read_occupancy(snapshot, snapshot.workload)
    assert len(occupancy.services[0].constraints) == constraints


def test_unpin_starts_the_service_with_an_empty_volume_and_pins_it_to_its_new_node():
    swarm = pinned_swarm()
    swarm.terminate("w1")
    swarm.start("")
    assert swarm.check("unpin", **DB).changes == ("db",)
    assert swarm.pinned_to() == "w1"
    assert swarm.submit("unpin", **DB).state == "open"
    assert swarm.pinned_to() is None
    swarm.start("w3")
    for _ in range(3):
        warnings = swarm.run_pass()
    assert (swarm.requests.answer.state, swarm.pinned_to(), warnings) == ("done", "w3", {})


def test_pin_moves_a_service_to_another_copy_of_its_data_and_reports_the_old_copy():
    swarm = pinned_swarm()
    swarm.store_copy("w2")
    assert swarm.submit("pin", "w2", **DB).state == "open"
    assert (swarm.pinned_to(), swarm.homes()) == ("w2", {"db": "i-w2"})
    swarm.start("w2")
    assert "pin db i-w1" in swarm.run_pass()["data-left-behind"]
    assert swarm.requests.answer.state == "done"
    again = swarm.submit("pin", "i-w2", **DB)
    assert (again.state, again.changed) == ("done", False)


def test_a_pin_request_times_out_if_the_services_task_does_not_start():
    swarm = pinned_swarm()
    answer = swarm.submit("pin", "w2", force=True, seconds=2, **DB)
    assert (answer.state, answer.code, swarm.pinned_to()) == ("failed", "timed-out", "w2")


@pytest.mark.parametrize(
    ("arguments", "service", "reason"),
    [
        (["unpin"], "db", "its data is available"),
        (["unpin"], "dbx", "no such service"),
        (["unpin"], "pair", "2 replicas"),
        (["unpin", "w2"], "db", "takes one service"),
        (["pin", "w2"], "db", "no copy of rows"),
        (["pin", "w9"], "db", "no such node"),
        (["pin", "a1"], "db", "managersSchedulable"),
    ],
)
def test_a_pin_request_that_would_abandon_data_or_cannot_work_is_refused(arguments, service, reason):
    swarm = pinned_swarm()
    swarm.deploy(spec_of("pair", replicas=2))
    assert reason in swarm.check(*arguments, services=(service,)).refused
    answer = swarm.submit(*arguments, services=(service,))
    assert answer.state == "refused" and reason in answer.reason
    assert swarm.updates == []


def test_the_pin_command_is_refused_unless_volume_pinning_is_enabled():
    assert "pinVolumes" in PinnedSwarm(pin_volumes=False).submit("pin", "w1", **DB).reason


def moved_swarm(**settings):
    swarm = PinnedSwarm(pin_volumes=False)
    swarm.deploy(spec_of(**settings), on="w2")
    swarm.store_copy("w1")
    swarm.store_copy("w2")
    return swarm


def test_status_undrain_and_rebalance_report_data_left_behind_without_pinning():
    swarm = moved_swarm()
    message = swarm.run_pass()["data-left-behind"]
    assert "volume rows behind on w1" in message and message.endswith(RETURN)
    for arguments in (["undrain", "w1"], ["level"]):
        assert swarm.check(*arguments).notes == (message,)
        assert [event.text for event in swarm.submit(*arguments).events] == [message]
    assert swarm.submit("undrain", "w2").events == ()


def test_undrain_reports_data_left_behind_from_current_tasks_instead_of_cached_ones():
    swarm = moved_swarm()
    snapshot = swarm.snapshot
    swarm.snapshot = lambda: replace(found := snapshot(), inventories=replace(found.inventories, replicas={}))
    assert swarm.check("undrain", "w1").notes[0].endswith(RETURN)


def test_a_global_or_stopped_service_is_not_reported_as_leaving_data_behind():
    assert "data-left-behind" not in moved_swarm(mode={"Global": {}}).run_pass()
    stopped = moved_swarm()
    stopped.start("")
    assert "data-left-behind" not in stopped.run_pass()
