"""A bad release of a service with data ends early, unless the service may have data to recover or upgrade."""

import pytest

from ....memory_swarm.cluster import IMAGE, service
from ..release_services import DATA, container

slow = pytest.mark.slow
FAILS = "echo refused; exit 1"
RUNS = "touch /ready; sleep 99999"


def database(version="1", script=RUNS, image=IMAGE, **check):
    check = {"test": "test -e /ready", "interval": "5s", "retries": 2, **check}
    return {"db": service(version, script, image=image, volumes=["data:/data"], healthcheck=check)}


def starting_after(seconds, **keys):
    return database("2", f"sleep {seconds}; {RUNS}", **keys)


def bad_release(shop, services, *options):
    """Return the result, and for how many seconds the bad task has run."""
    known = len(shop.swarm.history)
    result = shop.release(services, *options, **DATA)
    assert result.code == 1, result.output
    task = shop.swarm.history[known]
    return result, task.ended - task.started


@pytest.mark.slow
def test_a_check_that_never_passes_is_shown_and_rolled_back_after_a_minute(shop):
    shop.given(database(), **DATA)

    result, seconds = bad_release(shop, database(test=FAILS))

    assert 60 <= seconds < 70
    assert f"health check `{FAILS}` fails: the last probe exited with 1: refused; 50 s left" in result.output
    assert "set `healthcheck.start_period`" in result.stderr.splitlines()[-1]
    assert container(shop, "db")["Healthcheck"]["Test"] == ["CMD-SHELL", "test -e /ready"]
    assert shop.running() == ["db 1"]


@pytest.mark.slow
def test_a_good_start_of_45_seconds_succeeds_and_keeps_the_period_for_swarm(shop):
    shop.given(database(), **DATA)

    result = shop.given(starting_after(45), **DATA)

    assert "20 s left" in result.output
    assert container(shop, "db")["Healthcheck"]["StartPeriod"] == 600 * 10**9


@pytest.mark.parametrize(
    ("check", "allowed"),
    [
        ({"interval": "20s", "retries": 5}, 100),
        pytest.param({"test": "sleep 10; exit 1", "retries": 6}, 90, marks=slow),
        pytest.param({"start_period": "10m"}, 610, marks=slow),
    ],
)
def test_a_release_waits_for_as_long_as_the_files_check_allows(shop, check, allowed):
    shop.given(database(), **DATA)

    _, seconds = bad_release(shop, database(**{"test": FAILS, **check}))

    assert allowed <= seconds < allowed + 10


@slow
def test_the_start_period_of_the_image_counts(shop):
    shop.swarm.registry.push("db:1", healthcheck={"Test": ["CMD", "true"], "StartPeriod": 120 * 10**9})
    shop.given(database(image="db:1"), **DATA)

    _, seconds = bad_release(shop, database(image="db:1", test=FAILS))

    assert 130 <= seconds < 140


@slow
def test_a_start_that_passes_the_last_allowed_check_succeeds(shop):
    shop.given(database(), **DATA)

    shop.given(starting_after(89, interval="30s", retries=3), **DATA)


@pytest.mark.parametrize("reason", ["first release", "new image", "killed"])
def test_a_task_that_may_have_work_on_its_data_keeps_ten_minutes(shop, reason):
    if reason != "first release":
        shop.given(database(script=f"trap '' TERM; {RUNS}" if reason == "killed" else RUNS), **DATA)
    if reason == "new image":
        shop.swarm.registry.push(IMAGE)

    result = shop.given(starting_after(80), **DATA)

    assert "`test -e /ready` fails" in result.output and "9 min left" in result.output


def test_a_task_on_another_volume_keeps_ten_minutes(shop):
    shop.given(database(), **DATA)
    services = starting_after(80)
    services["db"]["volumes"] = ["restored:/data"]
    options = {"type": "nfs", "o": "addr=files", "device": ":/snapshot"}

    shop.given(services, "--allow=volume-replaced", volumes={"restored": {"driver_opts": options}})


@pytest.mark.slow
def test_a_task_that_follows_an_unfinished_start_keeps_ten_minutes(shop):
    shop.given(database(), **DATA)
    assert shop.release(database(test=FAILS), "--no-rollback", **DATA).code == 1

    shop.given(starting_after(80), **DATA)


@slow
def test_the_restore_after_a_bad_release_keeps_ten_minutes(shop):
    shop.given(starting_after(80), **DATA)

    bad_release(shop, database(test=FAILS))

    assert shop.running() == ["db 2"]


@slow
@pytest.mark.parametrize(("timeout", "left", "limit"), [("2m", "2 min", 105), ("15m", "10 min", 610)])
def test_a_release_after_a_kill_is_rolled_back_by_the_timeout_or_the_period(shop, timeout, left, limit):
    shop.given(database(script=f"trap '' TERM; {RUNS}"), **DATA)

    result, seconds = bad_release(shop, database(test=FAILS), f"--timeout={timeout}")

    assert left in next(line for line in result.output.splitlines() if line.endswith(" left"))
    assert limit <= seconds < limit + 15
    assert shop.running() == ["db 1"]


@slow
def test_the_check_and_its_output_hide_a_variables_value(shop):
    shop.given(database(), **DATA)
    shop.succeed("variables", "set", "PASSWORD=a-long-secret")

    result, _ = bad_release(shop, database(test="echo ${PASSWORD}; exit 1"))

    assert "s left" in result.output and "a-long-secret" not in result.output
