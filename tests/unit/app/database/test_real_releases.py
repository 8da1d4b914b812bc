"""Releases whose set-up and migrations run against real PostgreSQL."""

import io
import re
import shlex
import sys
from contextlib import ExitStack

import pytest

from ....memory_swarm.cluster import service
from .managed_databases import CONSENT
from .real_rds import NEW, app, url

pytestmark = pytest.mark.slow


def roll_back_if_advised(shop, result):
    if found := re.search(r"quorate (rollback.*)", result.output):
        shop.succeed(*shlex.split(found[1]))


def test_the_remedy_for_a_short_password_keeps_the_application_working(shop, rds, monkeypatch):
    (shop.folder / ".env").write_text(f"POSTGRES_PASSWORD=secret\nDATABASE_URL={url('secret')}\n")
    shop.write(app(password="${POSTGRES_PASSWORD}", address="${DATABASE_URL}"))
    shop.succeed("variables", "import", ".env")
    first = shop.succeed("deploy", "--allow=database-password-short")
    assert "variables set POSTGRES_PASSWORD" in first.output and not rds.locked_out()
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(NEW.encode())))
    shop.succeed("variables", "set", "POSTGRES_PASSWORD")

    result = shop.run("deploy")

    assert not rds.locked_out(), result.output


@pytest.mark.part("data")
def test_a_failed_migration_leaves_a_working_login(shop, rds):
    shop.given(app(sql="SELECT 1"))

    result = shop.release(app("2", NEW, sql="a mistake"), "--json")

    assert result.code == 1 and not rds.locked_out(), result.document["outcome"]


@pytest.mark.part("data")
def test_a_failed_server_and_any_printed_rollback_leave_a_working_login(shop, rds):
    shop.given(app())

    result = shop.release(app("2", NEW, script="exit 1"))
    roll_back_if_advised(shop, result)

    assert result.code == 1 and not rds.locked_out(), result.output


@pytest.mark.part("data")
def test_a_rotation_of_the_master_password_does_not_reach_the_application(shop, rds):
    """A container ignores POSTGRES_PASSWORD after its first start, so teams are used to ALTER ROLE."""
    shop.given(app())
    rds.psql(url(), f"ALTER ROLE shop PASSWORD '{NEW}'")
    shop.given(app(address=url(NEW)))
    assert not rds.locked_out()
    rds.rotate()

    result = shop.run("deploy")

    assert result.code == 0 and not rds.locked_out(), result.output


def test_a_switch_whose_setup_fails_leaves_the_old_database_serving(shop, rds):
    shop.given(app())
    rds.create("copy")
    rds.servers["copy"].sql("CREATE DATABASE other")

    result = shop.release(app("1", NEW, database="copy"), CONSENT)

    assert rds.relayed() == "main", result.output
    assert result.code == 1 and not rds.locked_out(), result.output


@pytest.mark.part("data")
def test_the_rollback_that_a_failed_switch_prints_is_accepted(shop, site, rds):
    shop.given(app())
    rds.back_up("main", "copy")
    rds.create("copy")

    result = shop.release(app("2", script="exit 1", database="copy"), CONSENT)
    roll_back_if_advised(shop, result)

    assert result.code == 1 and not rds.locked_out(), result.output
    assert site.responses() == {(200, "1")}


@pytest.mark.part("data")
def test_a_failed_release_that_renames_the_relay_is_restored(shop, rds):
    shop.given(app())
    files = app("2", script="exit 1")

    result = shop.release({"pg": files["db"], "web": files["web"] | {"depends_on": ["pg"]}}, "--json")

    assert result.document["outcome"] == "restored", result.stderr


def test_the_servers_time_zone_is_kept_or_reported(shop, rds):
    result = shop.release(app(TZ="Asia/Tokyo"))

    assert re.search(r"\bTZ\b", result.output) or rds.psql(url(), "SHOW timezone").stdout == "Asia/Tokyo\n"


@pytest.mark.part("data")
def test_the_fix_for_a_connection_leak_can_be_released_after_a_rotation(shop, rds):
    def files(version):
        return app(database="small") | {"worker": service(version, restart="always", depends_on=["db"])}

    rds.create("small", max_connections="8")  # Three are reserved.
    shop.given(files("1"))
    with ExitStack() as leaked:
        for _ in range(5):
            leaked.enter_context(rds.connect(url(), "small"))
        rds.rotate("small")

        result = shop.release(files("2"))

    assert result.code == 0, result.output
