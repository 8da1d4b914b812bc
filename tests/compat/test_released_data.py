"""Today's commands import each release's export, and continue from the states that its commands left."""

import re
import stat
from contextlib import ExitStack
from operator import attrgetter
from pathlib import Path

import pytest

from quorate import __version__
from quorate.client.data_records.store import RecordStore

from ..unit.app.database.managed_databases import assert_refused
from ..unit.app.database.real_rds import NEW, create_template, url
from .data_states import read_states, recorded_site
from .record_data import SCHEDULE, write_many_volumes, write_project

RECORDINGS = sorted(Path(__file__).with_name("data").iterdir())
WITH_PERIODS = [folder for folder in RECORDINGS if "periods" in (folder / "states.jsonl").read_text()]
LIVE = ("live", "live")
EXPORTED = ("exported", "exported")
slow = pytest.mark.slow


@pytest.fixture(params=RECORDINGS, ids=attrgetter("name"))
def recording(request):
    return request.param


@pytest.fixture(scope="module")
def empty_instance(tmp_path_factory):
    return create_template(tmp_path_factory.mktemp("pg"))


@pytest.fixture
def open_state(recording, empty_instance, real_compose, tmp_path_factory, monkeypatch):
    states = read_states(recording / "states.jsonl")
    root = tmp_path_factory.mktemp("site")  # The path of a socket must be short.
    with ExitStack() as stack:
        yield lambda name: stack.enter_context(recorded_site(states[name], root, empty_instance, monkeypatch))


def record_of(site):
    return RecordStore(site.shop.table.session, "memory").read("shop")


def assert_serves(site, version, contents):
    record = record_of(site)
    assert site.shop.running().count(f"web {version}") == 2
    assert site.read() == contents
    assert not record.switch and not record.pending


def test_the_current_release_has_a_recording():
    assert __version__ in {folder.name for folder in RECORDINGS}


@slow
def test_an_export_is_imported_with_its_rows_sequences_modes_and_links(open_state, recording):
    site = open_state("password-changed")

    site.shop.succeed("data", "import", recording / "export", "--yes")

    assert site.read() == EXPORTED
    site.sql("INSERT INTO orders (item) VALUES ('tea')")
    assert site.sql("TABLE orders ORDER BY id").split() == ["1|café", "2|", "3|tea"]
    link = site.uploads / "latest"
    assert link.readlink() == Path("menus/café")
    assert (link.read_text(), stat.S_IMODE(link.stat().st_mode)) == ("soup\n", 0o640)


@slow
def test_a_rollback_finds_its_password_in_the_instances_history(open_state):
    site = open_state("password-changed")

    site.shop.succeed("rollback", "--allow=database-password")

    assert site.shop.environment("shop_web")["DATABASE_URL"] == url(NEW)
    assert not site.rds.locked_out()


@slow
def test_a_half_loaded_copy_can_only_be_deleted(open_state):
    site = open_state("half-loaded")
    (copy,) = record_of(site).copies
    copies = "SELECT count(*) FROM pg_database WHERE datname ~ '^shop.'"
    assert site.sql(copies) == "1"

    assert_refused(site.shop.run("data", "restore", copy.name, "--yes"), "is incomplete")
    site.shop.succeed("data", "delete", copy.name, "--yes")

    assert site.sql(copies) == "0"
    assert_serves(site, "1", LIVE)


@slow
@pytest.mark.parametrize(("choice", "contents"), [("Finish", EXPORTED), ("undo", LIVE)])
def test_half_switched_data_starts_only_after_a_printed_command(open_state, choice, contents):
    site = open_state("half-switched")
    assert site.read() == ("exported", "live")

    start = site.shop.run("start")
    assert_refused(start, "is unfinished")
    site.shop.succeed(*re.search(f"{choice} it with `quorate (.*?)`", start.stderr)[1].split(), "--yes")

    assert_serves(site, "1", contents)


@slow
@pytest.mark.parametrize(
    ("state", "version"),
    [("import-not-started", "1"), ("restore-pending", "2"), ("restore-not-started", "2")],
)
def test_a_killed_switch_is_finished_and_starts_the_application(open_state, state, version):
    site = open_state(state)
    assert f"web {version}" not in site.shop.running()
    assert bool(record_of(site).pending) == (state == "restore-pending")

    site.shop.succeed("data", "restore", record_of(site).switch.incoming, "--yes")

    assert_serves(site, version, EXPORTED)


@slow
def test_a_stopped_application_returns_to_its_copy_and_starts_as_it_was(open_state):
    site = open_state("stopped")
    shop = site.shop
    (copy,) = record_of(site).copies
    assert "not verified" in shop.succeed("history").stdout

    shop.succeed("data", "restore", copy.name, "--yes")
    assert set(shop.running()) == {"db None"}
    shop.succeed("start")

    assert_serves(site, "2", LIVE)
    assert "agent 1" in shop.running()
    assert SCHEDULE.items() <= shop.engine.service("shop_nightly").labels.items()
    assert "not verified" not in shop.succeed("history").stdout


@slow
def test_a_record_in_the_swarm_supersedes_the_parameter(open_state):
    site = open_state("record-in-swarm")
    assert record_of(site).identities["shop_db"].startswith("main/")

    site.shop.succeed("deploy")

    assert record_of(site).identities["shop_db"].startswith("other/")


@slow
@pytest.mark.parametrize("recording", WITH_PERIODS, ids=attrgetter("name"), indirect=True)
def test_a_release_keeps_the_recorded_times_at_which_the_instance_changed(open_state):
    site = open_state("held")
    periods = record_of(site).periods
    assert [period.instances["shop_db"] for period in periods] == ["main", "other", "main"]

    write_project(site.shop, "3")
    site.shop.succeed("deploy")

    assert record_of(site).periods == periods


@slow
def test_held_services_start_only_with_a_release_on_the_recorded_data(open_state):
    site = open_state("held")
    shop = site.shop

    assert_refused(shop.run("scale", "web=1"), "a swarm restore has held it")
    write_project(shop, "3", database="other")
    assert_refused(shop.run("deploy"), "database-change")
    write_project(shop, "3")
    shop.succeed("deploy")

    assert {"agent 1", "web 3"} <= set(shop.running())
    assert site.read() == EXPORTED


@slow
def test_a_compressed_record_protects_its_volumes_in_a_new_cluster(open_state):
    shop = open_state("without-cluster").shop
    parameter = shop.ssm.get_parameter(Name="/quorate/memory/variables/_data/shop-staging")["Parameter"]
    assert '"zlib"' in parameter["Value"]

    write_many_volumes(shop, "new")
    assert_refused(shop.run("deploy", "--env=staging"), "files-on-efs")
    write_many_volumes(shop, "old")
    shop.succeed("deploy", "--env=staging")
