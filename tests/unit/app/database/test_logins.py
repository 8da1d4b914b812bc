"""Password changes and switches, with real PostgreSQL behind the in-memory swarm."""

import shlex

import pytest

from quorate.app.release.switch import switch_database
from quorate.cli.app import rollback
from quorate.cli.app.release_report import release_command
from quorate.cluster.status.databases import read_databases

from ....memory_swarm.cluster import service
from .managed_databases import CONSENT, assert_refused
from .real_rds import NEW, OLD, app, url

pytestmark = pytest.mark.slow


def test_a_rollback_restores_the_login_with_consent_also_after_a_rotation(shop, rds):
    weak = app(password="shop", sql="SELECT 1")  # The user and the database have that name too.
    shop.given(weak, "--allow=database-password-short", "--allow=sample-secret")
    assert "TZ is Asia/Tokyo, but" in shop.given(app("2", NEW, sql="SELECT 1", TZ="Asia/Tokyo")).output
    rds.rotate()

    assert_refused(shop.run("rollback"), "database-password")
    result = shop.succeed("rollback", "--allow=database-password")

    assert "shop_db-setup will run" in result.output
    assert not rds.locked_out()
    for command in (["deploy"], ["rollback", "--allow=database-password"]):
        shop.succeed(*command)
        assert not rds.locked_out()


def test_a_rejected_url_fails_the_release_and_the_printed_command_repairs_it(shop, rds):
    shop.given(app())
    rds.psql(url(), f"ALTER ROLE shop PASSWORD '{NEW}'").check_returncode()
    shop.given(app(address=url(NEW)))

    result = shop.release(app())

    assert_refused(result, "rejects the password")
    assert not rds.locked_out()
    shop.succeed(*shlex.split(result.stderr.rpartition("To repair it: quorate")[2]))
    assert not rds.locked_out()
    assert not [name for name in shop.names("service") if "-run-" in name]


def test_an_old_password_is_found_in_secrets_although_swarm_never_returns_one(shop, rds):
    files = {
        "db": app(password="", POSTGRES_PASSWORD_FILE="/run/secrets/password")["db"],
        "worker": service(secrets=["settings"], restart="always"),
    }
    files["db"]["secrets"] = ["password"]
    (shop.folder / "password").write_text(f"{OLD}\n")
    (shop.folder / "settings").write_text(f"password: {OLD}\n")
    shop.given(files, secrets={name: {"file": name} for name in ("password", "settings")})

    (shop.folder / "password").write_text(f"{NEW}\n")
    assert_refused(shop.run("deploy"), "would keep the old password")

    (shop.folder / "settings").write_text(f"password: {NEW}\n")
    shop.succeed("deploy")
    assert rds.psql(url(NEW), "SELECT 1").returncode == 0


def test_a_switch_sets_the_serving_login_and_runs_no_migration(shop, rds):
    shop.given(app(sql="CREATE TABLE orders AS SELECT 'kept' note"))
    rds.back_up("main", "copy")
    shop.given(app("2", NEW, sql="DROP TABLE orders"))
    rds.create("copy")

    for _ in range(2):
        with release_command(rollback.parser().parse_args([CONSENT])) as release:
            switch_database(release, "shop_db", read_databases(release.table).named("copy"))

    assert rds.psql(url(NEW), "TABLE orders").stdout == "kept\n"
    assert not rds.locked_out()


@pytest.mark.part("data")
def test_a_switch_keeps_a_manual_password_in_separate_variables(shop, rds):
    def files(password, database):
        login = {"DB_HOST": "db", "DB_USER": "shop", "DB_PASSWORD": password, "REPORTS": "pg://bi:x@db/shop"}
        return {"db": app(database=database)["db"], "worker": service(environment=login, restart="always")}

    assert "neither sets nor tests" in shop.given(files(OLD, "main")).output
    rds.back_up("main", "copy")
    rds.create("copy")
    rds.psql(url(), f"ALTER ROLE shop PASSWORD '{NEW}'")
    assert "neither sets nor tests" not in shop.given(files(NEW, "main")).output

    shop.given(files(NEW, "copy"), CONSENT)

    assert rds.psql(url(NEW), "SELECT 1", "copy").returncode == 0


@pytest.mark.part("data")
def test_a_rollback_undoes_a_release_that_has_only_set_its_password(shop, rds):
    def interrupt(*_):
        if len(rds.setups) == 2:
            shop.after_call.remove(interrupt)
            raise KeyboardInterrupt

    shop.given(app())
    shop.after_call.append(interrupt)
    assert shop.release(app("2", NEW)).code == 130
    assert rds.locked_out()

    shop.succeed("rollback", "--allow=database-password")

    assert not rds.locked_out()
