"""Commands after a killed release, with real PostgreSQL behind the in-memory swarm."""

import re

import pytest

from ....memory_swarm.interruptions import run_until
from .managed_databases import CONSENT
from .real_rds import NEW, app, url

pytestmark = pytest.mark.slow


def kill_release(shop, files, condition, *options):
    shop.write(files)
    assert run_until(shop, condition, "kill", "deploy", *options) is None
    shop.sleep(120)


def assert_fails_and_repairs(shop, rds, *command):
    result = shop.run(*command)
    assert rds.locked_out(), result.output
    assert result.code == 1 and "shop_web cannot log in" in result.stderr, result.output
    assert "long-password" not in result.output
    shop.succeed(*re.findall(r"`quorate (.*?)`", result.stderr)[-1].split())
    assert not rds.locked_out()


def test_a_killed_password_change_fails_restart_and_scale_until_it_is_repaired(shop, rds):
    shop.given(app())
    kill_release(shop, app("2", NEW), lambda: len(rds.setups) == 2)

    assert shop.run("restart", "web").code == 1
    assert "may be unable to log in" in shop.succeed("scale", "web=0").output
    assert_fails_and_repairs(shop, rds, "scale", "web=1")

    rds.setups.clear()
    shop.succeed("restart", "web")
    assert not rds.setups


@pytest.mark.part("data")
def test_a_restart_reports_the_relay_that_a_killed_switch_has_stopped(shop, rds):
    shop.given(app())
    rds.create("other")
    kill_release(shop, app(database="other"), lambda: not rds.relayed(), CONSENT)

    assert_fails_and_repairs(shop, rds, "restart", "web")
    assert rds.relayed() == "main"


@pytest.mark.part("data")
def test_only_a_rejected_password_fails_a_restart_after_a_failed_migration(shop, rds):
    shop.given(app())
    assert shop.release(app(sql="a mistake")).code == 1
    shop.write(app())
    assert "log in" not in shop.succeed("restart", "web").output

    rds.servers["main"].sql("ALTER ROLE shop CONNECTION LIMIT 0")
    assert "was not checked" in shop.succeed("restart", "web").output

    rds.servers["main"].sql("ALTER ROLE shop CONNECTION LIMIT -1")
    rds.psql(url(), f"ALTER ROLE shop PASSWORD '{NEW}'").check_returncode()
    assert_fails_and_repairs(shop, rds, "restart", "web")


@pytest.mark.part("data")
def test_a_rollback_stays_on_the_database_of_a_killed_switch_that_renames_the_relay(shop, rds):
    shop.given(app())
    rds.create("other")
    files = app("2", NEW, database="other", address=url(NEW, host="pg"))
    renamed = {"pg": files["db"], "web": files["web"] | {"depends_on": ["pg"]}}
    kill_release(shop, renamed, lambda: rds.relayed("pg"), CONSENT)

    shop.succeed("rollback", "--allow=database-password")

    assert rds.relayed() == "other"
    assert not rds.locked_out()


@pytest.mark.part("data")
def test_giving_up_a_killed_password_change_restores_a_manual_password(shop, rds):
    shop.given(app())
    rds.psql(url(), f"ALTER ROLE shop PASSWORD '{NEW}'").check_returncode()
    shop.given(app(address=url(NEW)))
    rds.setups.clear()
    kill_release(shop, app("2", "the-third-long-password"), lambda: rds.setups)
    assert rds.locked_out()

    shop.given(app(address=url(NEW)))

    assert not rds.locked_out()


@pytest.mark.part("data")
@pytest.mark.parametrize("name", ["db", "store"])
def test_the_original_files_deploy_after_a_killed_change_of_the_database_name(shop, rds, name):
    shop.given(app())
    files = {name: app(POSTGRES_DB="other")["db"]}
    kill_release(shop, files, lambda: len(rds.setups) == 2, CONSENT)

    shop.given(app())

    assert not rds.locked_out()
