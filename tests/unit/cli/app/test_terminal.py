"""The output of `quorate deploy` and `quorate rollback` on a pseudo-terminal."""

import io
import json
import os
import re
from contextlib import nullcontext, redirect_stdout
from functools import partial

import pytest
import requests

from quorate.app.build import bake
from quorate.app.release import candidate
from quorate.app.release import command as release
from quorate.cli import main
from quorate.errors import Failed, Unknown
from quorate_transcripts.terminal import final_screen

from ....memory_swarm.cluster import service
from ....memory_swarm.interruptions import has_task
from ....memory_swarm.site import Site, routed
from ....pseudo_terminal import pseudo_terminal
from ...app.release_services import DATA

pytestmark = pytest.mark.slow

STYLE = re.compile(r"\x1b\[[\d;]*m")
SHOW_CURSOR = "\x1b[?25h"


@pytest.fixture(autouse=True)
def cache(tmp_path, monkeypatch, real_compose):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    return tmp_path / "cache"


def screen(*arguments, raises=None):
    """Return the lines that stay on the terminal, without their durations, and then those of the error."""
    with pseudo_terminal() as shown, pytest.raises(raises) if raises else nullcontext() as error:
        main.run(arguments)
    assert re.findall(r"\x1b\[\?25.", shown.decode())[-1] == SHOW_CURSOR
    text = re.sub(r" +\d+\.\d s  ", ": ", final_screen(shown.decode())) + (str(error.value) if raises else "")
    return [line for line in text.splitlines() if not line.startswith("cluster memory:")]


def with_migration(web, version="1", script="exit 0"):
    waits = {"depends_on": {"migrate": {"condition": "service_completed_successfully"}}}
    return {"web": web | waits, "migrate": service(version, script), "cache": service()}


def test_a_release_and_a_rollback_leave_one_line_for_each_changed_service(shop, monkeypatch):
    Site(shop, monkeypatch)
    shop.given(with_migration(routed("1")))
    shop.write(with_migration(routed("2")))

    ready = "✓ web: 1 of 1 task ready"
    url = "https://shop.example.com"
    assert screen("deploy") == [ready, "shop: released revision 2", url]
    assert screen("rollback") == [ready, "shop: revision 1 is restored as revision 3", url]


def test_verbose_shows_every_service_and_does_not_claim_that_a_skipped_migration_ran(shop):
    assert "the migration has completed" in shop.given(with_migration(service())).output

    text = "\n".join(screen("deploy", "--verbose"))

    assert "shop_cache is unchanged" in text and "shop_migrate  the migration was not run again" in text
    assert "the migration has completed" not in text


@pytest.mark.parametrize("no_color", ["", "1"])
def test_a_narrow_terminal_keeps_results_and_commands_whole(shop, no_color):
    shop.write({"web": service("1")})

    with pseudo_terminal(NO_COLOR=no_color, COLUMNS="20") as shown:
        main.run(["deploy", "--env", "staging"])

    *_, row, result, hint = final_screen(shown.decode()).splitlines()
    assert row.startswith("✓ web") and row.endswith("1 of 1 task ready")
    assert result == "shop-staging: released revision 1"
    assert hint.startswith("Next: `quorate ps --env staging`")
    assert bool(STYLE.search(shown.decode())) is not bool(no_color)
    spinning = re.findall(r"[\u2800-\u28ff][^\r\x1b]*", STYLE.sub("", shown.decode()))
    assert max(map(len, spinning)) < 20


def test_a_failure_says_what_is_serving_then_the_cause_the_changes_and_the_next_command(shop):
    line = "[red] the database refused the connection, and this line is wider than the terminal"
    shop.given(with_migration(service()), "--env", "staging")
    shop.write(with_migration(service("2", f"echo {line} >&2;exit 3"), version="2"))

    *progress, finding, state, cause, kept, step = screen("deploy", "--env", "staging", raises=Failed)

    assert finding.endswith("stops-first]")
    assert "✓ migrate: the migration has completed" in progress
    assert progress[-4:] == [
        "✗ web: 0 of 1 task ready",
        "web: last log lines:",
        f"    {line}",
        "✓ restore web: 1 of 1 task ready",
    ]
    assert state == "the release failed. The previous release, revision 1, is running."
    assert cause.startswith("  Cause  web exited with code 3 on ")
    assert kept == "  Kept   Migration migrate has run, and its changes stay applied"
    assert step == "  Next   See `quorate logs web --env staging`"


def test_a_start_that_is_too_slow_names_its_check_and_the_setting(shop):
    def database(test):
        return {"db": service(volumes=["data:/data"], healthcheck={"test": test, "interval": "5s"})}

    shop.given(database("true"), **DATA)
    shop.write(database("echo refused; exit 1"), **DATA)

    lines = screen("deploy", raises=Failed)

    assert lines[-4] == "  Cause  db has failed (0 of 1 task ready)"
    assert "health check `echo refused; exit 1` fails: the last probe exited with 1: refused" in lines[-3]
    assert lines[-2].endswith("not healthy after 60 s. If it needs more time, set `healthcheck.start_period`")


def test_a_service_with_ready_tasks_and_a_failing_route_is_marked_as_failed(shop, monkeypatch):
    site = Site(shop, monkeypatch)
    shop.given({"web": routed("1")})
    shop.write({"web": routed("2")})
    monkeypatch.setattr(site, "_status", lambda _: 502 if "web 2" in shop.running() else 200)

    lines = screen("deploy", "--no-rollback", raises=Failed)

    assert [line for line in lines if line[0] in "✓✗"] == ["✗ web: failed"]
    assert "  Not rolled back: --no-rollback was given" in lines
    assert "502" in lines[-3] and lines[-1].endswith("To roll back: quorate rollback 1")


def test_an_internal_service_appears_only_when_it_fails(shop, monkeypatch):
    monkeypatch.setattr(candidate, "creators", lambda _: {"shop_migrate"})
    shop.write(with_migration(service()))
    assert "migrate" not in "".join(screen("deploy"))

    shop.write(with_migration(service("2"), "2", "exit 1"))
    assert {"✗ migrate: the migration has failed", "- web: not updated"} <= {*screen("deploy", raises=Failed)}


def test_a_note_is_shown_once_and_a_warning_every_time(shop, cache):
    web = service(ports=["127.0.0.1:80:80"], environment={"COLOR": "${UNSET_COLOR}"})
    shop.write({"web": web})

    def shown(*options):
        text = "\n".join(screen("deploy", "--allow=variable-unset", *options))
        assert "[variable-unset" in text and "To publish" not in text
        return re.findall(r"note: the ports of (\w+)", text)

    assert shown() == ["web"]
    shop.write({"api": web, "web": web})
    assert shown() == ["api"]
    assert shown("--check") == ["api", "web"]
    (record,) = (cache / "quorate/notes").iterdir()
    record.unlink()
    record.mkdir()
    assert shown() == ["api", "web"]


@pytest.mark.parametrize(("command", "raises"), [((), None), (("exit 3",), Failed)])
def test_a_warning_stays_once_between_the_services_and_the_result(shop, command, raises):
    shop.write({"web": service("1", *command, environment={"COLOR": "${UNSET_COLOR}"})})

    text = "\n".join(screen("deploy", "--allow=variable-unset", raises=raises))

    assert text.count("[variable-unset") == 1
    assert text.index("task ready") < text.index("[variable-unset") < text.rindex("release")


def test_a_failed_build_shows_its_warning_and_its_masked_log(shop, monkeypatch):
    target = {"args": {"API_TOKEN": "f00dfeedc0ffee42"}, "secret": [], "network": "none"}

    def run_bake(_command, log, *, say, progress, **_):
        step = "#5 [2/2] RUN login f00dfeedc0ffee42"
        say(progress(step))
        log.write_text(f"{step}\n#5 denied\x1b[2K\n")
        return 1

    def build(draft, report, *_):
        bake.bake(draft, {"web": target}, os.environ, partial(report, "shop"))

    monkeypatch.setattr(bake, "run_logged", run_bake)
    monkeypatch.setattr(release, "build_images", build)
    shop.write({"web": service()})

    warning, row, step, denial, _ = screen("deploy", raises=Failed)

    assert "warning: this Docker Buildx ignores build.network of web" in warning
    assert row == "✗ build web: failed"
    assert "RUN login" in step and "f00d" not in step
    assert denial == r"    #5 denied\x1b[2K"


@pytest.mark.parametrize(
    ("fault", "raised", "message"),
    [
        (KeyboardInterrupt, KeyboardInterrupt, "The submitted updates continue"),
        (requests.ConnectionError, Unknown, "the result of the release is unknown"),
    ],
)
def test_an_unfinished_release_shows_no_success(shop, fault, raised, message):
    shop.given({"web": service("1")})
    shop.write({"web": service("2")})
    has_started = has_task(shop, "shop_web", "2", "running")

    def fail(*_):
        if has_started():
            raise fault

    shop.before_call.append(fail)
    text = "\n".join(screen("deploy", raises=raised))

    assert "- web: 0 of 1 task ready" in text and "✓" not in text
    assert message in text and text.endswith("To roll back: quorate rollback 1")


def test_json_and_redirected_output_have_no_live_display(shop):
    shop.write({"web": service("1")})

    with pseudo_terminal() as shown:
        with redirect_stdout(io.StringIO()) as redirected:
            main.run(["deploy"])
        main.run(["deploy", "--json"])

    assert redirected.getvalue().endswith("shop: released revision 1\n")
    assert "\x1b" not in redirected.getvalue() and SHOW_CURSOR not in shown.decode()
    assert json.loads(shown.splitlines()[-1])["outcome"] == "released"


def test_a_scheduled_job_is_not_left_waiting_for_its_migration(shop):
    job = service(deploy={"mode": "replicated-job", "labels": {"quorate.job.schedule": "0 3 * * *"}})
    shop.write(with_migration(job, script="sleep 3"))

    text = "\n".join(screen("deploy"))

    assert "web is scheduled" in text and "waiting" not in text
