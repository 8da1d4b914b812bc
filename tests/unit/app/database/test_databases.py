"""No command gives an application another database without consent."""

import json
from dataclasses import replace

import pytest

from quorate.app.operate.one_off_spec import plan_one_off
from quorate.app.variables.released import released_mask
from quorate.contract.databases import LABEL_SWITCHING
from quorate.contract.durable_volumes import VOLUMES_ITEM, DurableVolume, VolumeRegistry
from quorate.contract.volume_options import parse_options

from ....memory_swarm.cluster import service
from .managed_databases import (
    CONSENT,
    COPY,
    MAIN,
    MASTER,
    _databases,
    assert_refused,
    hosts,
    provide,
    services,
)

__all__ = ["_databases"]


def interrupt(shop, condition):
    def check(method, _path):
        if condition(method):
            shop.after_call.clear()
            raise KeyboardInterrupt

    shop.after_call.append(check)


def test_a_service_becomes_a_relay_and_only_its_setup_has_the_master_password(shop):
    result = shop.given(services(), networks={"default": {"internal": True}})

    state = shop.engine.stack("shop")
    templates = {name: spec["TaskTemplate"] for name, spec in state.specs.items()}
    assert [task.name for task in shop.swarm.history] == ["shop_db-setup", "shop_db", "shop_db", "shop_web"]
    assert [name for name in templates if templates[name]["ContainerSpec"].get("Secrets")] == [
        "shop_db-setup"
    ]
    assert [len(templates[name]["Networks"]) for name in ("shop_db", "shop_web")] == [2, 1]
    assert templates["shop_web"]["ContainerSpec"]["Sysctls"]["net.ipv4.tcp_retries2"] == "6"
    assert MASTER not in result.output + json.dumps(state.specs)
    relay = next(found for found in state.services if found.name == "shop_db")
    assert "master" not in json.dumps(plan_one_off(relay, state.services, state.tasks, volumes=True).spec)

    del shop.aws_secrets["rds!db"]  # A release that read it would fail.
    shop.succeed("deploy")
    assert len(shop.swarm.history) == 4
    shop.aws_secrets["rds!db"] = json.dumps({"password": "rotated"})
    shop.succeed("deploy", "--rerun=db-setup")
    assert [task.name for task in shop.swarm.history][4:] == ["shop_db-setup"]


@pytest.mark.parametrize("removed", [False, pytest.param(True, marks=pytest.mark.slow)])
def test_every_way_to_other_data_is_refused(shop, removed):
    shop.given(services())
    if removed:
        removal = shop.succeed("remove", "--yes")
        assert f"RDS instances to keep, which AWS bills: {MAIN.name}\n" in removal.stdout

    renamed = {"postgres": services("")["db"]}
    wrapped = {"db": services("")["db"] | {"command": ["docker-entrypoint.sh", "postgres"]}}
    for changed in (wrapped, services("copy"), services(""), services(POSTGRES_DB="typo"), renamed):
        assert_refused(shop.release(changed))
    provide(shop, replace(MAIN, resource_id="db-empty"))
    assert_refused(shop.release(services()))
    assert len(shop.swarm.history) == 4


def test_a_switch_never_serves_both_databases_and_is_not_undone_unasked(shop):
    shop.given(services())
    seen = []
    shop.after_call.append(lambda *_: seen.append(hosts(shop)))

    assert shop.release(services("copy", service("2", "exit 1")), CONSENT).code == 1
    assert hosts(shop) == {COPY.host}
    shop.succeed("rollback", "1")
    assert hosts(shop) == {COPY.host}
    assert_refused(shop.deploy("--revision=1"), "database-switch")
    provide(shop, replace(MAIN, resource_id="db-empty"), COPY)
    assert_refused(shop.run("rollback", "1", CONSENT), "database-missing")
    provide(shop, MAIN, COPY)
    shop.succeed("rollback", "1", CONSENT)

    assert hosts(shop) == {MAIN.host}
    assert max(map(len, seen)) == 1


@pytest.mark.slow
@pytest.mark.parametrize("database", ["main", ""])
def test_a_rollback_starts_the_other_database_before_it_restarts_the_clients(shop, database):
    first = services(database)
    first["db"]["healthcheck"] = {"test": "true", "interval": "5s"}
    shop.given(first)
    shop.given(services("copy"), CONSENT)
    expected = {MAIN.host if database else None}

    def web_tasks():
        return {task.id for task in shop.swarm.tasks if task.name == "shop_web"}

    def observe(*_):
        if web_tasks() - old_tasks:
            seen.append(hosts(shop))

    old_tasks = web_tasks()
    seen = []
    shop.after_call.append(observe)

    shop.succeed("rollback", "1", CONSENT)

    assert seen[0] == expected


@pytest.mark.slow
@pytest.mark.parametrize("database", ["main", ""])
def test_a_stuck_task_of_an_unchanged_database_does_not_hold_up_a_rollback(shop, database):
    shop.given(services(database))
    shop.given(services(database, service("2")))
    stuck = next(task for task in shop.swarm.tasks if task.name == "shop_db")
    stuck.state = "ready"
    stuck.start_at = shop.swarm.now + 3600

    result = shop.run("rollback", "--timeout=1m")

    assert shop.environment("shop_web")["VERSION"] == "1", result.output


@pytest.mark.slow
def test_a_repeated_rollback_waits_for_the_relays_that_are_still_starting(shop):
    def tasks(name):
        return [task for task in shop.swarm.history[earlier:] if task.name == name]

    shop.given(services())
    shop.given(services("copy", service("2")), CONSENT)
    earlier = len(shop.swarm.history)
    shop.swarm.pull_seconds = 20
    interrupt(shop, lambda _: tasks("shop_db"))
    assert shop.run("rollback", "1", CONSENT).code == 130

    shop.succeed("rollback", "1", CONSENT)

    assert tasks("shop_web")[0].created > tasks("shop_db")[0].started


@pytest.mark.slow
def test_a_rollback_restores_the_clients_of_a_database_that_fails_to_start(shop):
    shop.given(services(""))
    shop.given(services("main", service("2")), CONSENT)
    shop.on_sleep.append(lambda: shop.swarm.registry.missing.add("postgres:17"))

    result = shop.run("rollback", "1", CONSENT)

    assert_refused(result, "could not pull")
    assert shop.environment("shop_web")["VERSION"] == "1"


@pytest.mark.slow
def test_a_failed_setup_or_an_allowed_rollback_brings_the_container_back(shop):
    shop.given(services(""))
    assert_refused(shop.release(services()))

    assert shop.release(services(EXIT="1"), CONSENT).code == 1

    assert hosts(shop) == {None}
    shop.given(services(), CONSENT)
    shop.succeed("rollback", "1")
    assert hosts(shop) == {MAIN.host}
    shop.succeed("rollback", "1", CONSENT)
    assert hosts(shop) == {None}


@pytest.mark.slow
@pytest.mark.parametrize(("database", "options"), [(MAIN, []), (COPY, [CONSENT])])
def test_an_interrupted_switch_can_be_abandoned_or_finished(shop, database, options):
    shop.given(services())
    shop.succeed("scale", "db=3")
    interrupt(shop, lambda _: not hosts(shop))
    assert shop.release(services("copy"), CONSENT).code == 130

    shop.given(services(database.name), *options)

    assert hosts(shop) == {database.host}
    assert LABEL_SWITCHING not in shop.engine.stack("shop").specs["shop_db"]["Labels"]


@pytest.mark.slow
def test_a_failed_release_restores_the_relays_that_an_interrupted_switch_has_stopped(shop):
    shop.given(services())
    interrupt(shop, lambda _: not hosts(shop))
    assert shop.release(services("copy"), CONSENT).code == 130

    assert shop.release(services("copy", EXIT="1"), CONSENT).code == 1

    assert hosts(shop) == {MAIN.host}


@pytest.mark.slow
def test_the_record_survives_an_interrupted_removal_and_a_failed_release(shop):
    other = {"stats": services("")["db"]}
    shop.given(services() | {"stats": other["stats"] | {"depends_on": ["db"]}})
    interrupt(shop, lambda method: method == "DELETE" and "shop_db" not in shop.names("service"))
    assert shop.run("remove", "--yes").code == 130
    shop.succeed("remove", "--yes")
    assert shop.release(services(EXIT="1") | other).code == 1

    assert_refused(shop.release(services("") | other))


@pytest.mark.slow
def test_the_documented_move_needs_one_consent_and_keeps_the_writers_stopped(shop):
    def release(database):
        files = services(database)
        files["db"]["volumes"] = ["data:/var/lib/postgresql/data"]
        shop.given(
            files, CONSENT, "--allow=not-pinned", volumes={"data": {"x-quorate": {"storage": "pinned"}}}
        )

    release("")
    shop.succeed("scale", "web=0")
    for database, host in (("main", MAIN.host), ("", None)):
        release(database)
        assert (hosts(shop), hosts(shop, "shop_web")) == ({host}, set())


def test_a_removed_container_is_remembered(shop):
    shop.given(services(""))
    shop.succeed("remove", "--yes")

    assert_refused(shop.release(services()))


@pytest.mark.slow
def test_a_container_of_another_name_cannot_take_a_relays_clients(shop):
    container = {"pg": services("")["db"] | {"networks": {"default": {"aliases": ["db"]}}}}
    shop.given(container)
    shop.given(services(), CONSENT)

    assert_refused(shop.deploy("--revision=1"), "database-switch")
    assert_refused(shop.release(services() | container), "pg also answers to db")


@pytest.mark.slow
def test_a_client_does_not_get_the_database_of_a_failed_switch(shop):
    shop.given(services())
    assert shop.release(services(POSTGRES_DB="other", EXIT="1"), CONSENT).code == 1

    state = shop.engine.stack("shop")
    relay = next(found for found in state.services if found.name == "shop_db")
    assert "POSTGRES_DB" not in json.dumps(
        plan_one_off(relay, state.services, state.tasks, volumes=True).spec
    )


def test_a_rollback_to_an_earlier_password_is_refused(shop):
    shop.given(services())
    shop.given(services(web=service("2"), POSTGRES_PASSWORD="another-long-password"))

    assert_refused(shop.run("rollback"), "database-password")


def test_staging_keeps_its_container_and_makes_a_short_password_a_hazard(shop):
    short = services(POSTGRES_PASSWORD="${SECRET:-short}")
    assert "variables set SECRET`" in shop.given(short, "--allow=database-password-short").output

    shop.succeed("deploy", "--env=staging")

    assert hosts(shop, "shop-staging_db") == {None}
    assert_refused(shop.run("deploy"), "database-exposed")
    (shop.folder / "compose.quorate.staging.yaml").write_text("services: {db: {x-quorate: {database: main}}}")
    assert_refused(shop.run("deploy", "--env=staging", CONSENT), "database-in-use")


def test_a_new_cluster_does_not_ignore_the_data_that_it_has_taken_over(shop):
    provide(shop, replace(MAIN, restored=True))
    assert_refused(shop.release(services("")))

    volume = DurableVolume("key", "shop_data", "use1-az1", parse_options({"size": "20"}))
    shop.table.write(VOLUMES_ITEM, document=VolumeRegistry(1, (volume,)).to_json())
    mounting = services()
    mounting["db"]["volumes"] = ["data:/var/lib/postgresql/data"]
    assert_refused(shop.release(mounting, volumes={"data": {}}))


def test_a_missing_instance_or_another_version_cannot_be_allowed(shop):
    assert_refused(shop.release(services("other"), CONSENT), "database-missing")
    provide(shop, replace(MAIN, version=16))
    assert_refused(shop.release(services(), CONSENT), "database-unsupported")


@pytest.mark.slow
def test_deleting_only_the_database_line_moves_to_a_container_with_consent(shop):
    shop.given(services())
    edited = services()
    edited["db"]["x-quorate"] = None

    assert_refused(shop.release(edited))
    shop.given(edited, CONSENT)

    assert hosts(shop) == {None}


@pytest.mark.slow
def test_a_rollback_undoes_a_password_that_was_set_for_another_database_of_the_instance(shop):
    shop.given(services())
    renamed = services(POSTGRES_DB="other", POSTGRES_PASSWORD="another-long-password")["db"]
    broken = service("2", "exit 1", depends_on=["store"])
    assert shop.release({"store": renamed, "web": broken}, CONSENT).code == 1

    assert_refused(shop.run("rollback", "1", CONSENT), "database-password")
    result = shop.succeed("rollback", "1", CONSENT, "--allow=database-password")

    assert "preparing the database and its login" in result.output


def test_the_names_that_quorate_gives_the_setup_are_not_masked(shop):
    host = "main-744f5120.c9akciq32.us-east-1.rds.amazonaws.com"
    provide(shop, replace(MAIN, identifier="main-744f5120", host=host))
    overlay = "x-quorate: {cluster: memory, stack: b2b-shop, project: ours, rules: 2}"
    (shop.folder / "compose.quorate.yaml").write_text(overlay)
    (shop.folder / "compose.yaml").write_text(json.dumps({"services": services()}))
    shop.succeed("deploy")

    mask = released_mask(shop.engine.stack("b2b-shop").specs)

    assert mask("b2b-shop_web main-744f5120 a-long-enough-password") == "b2b-shop_web main-744f5120 ***"
    assert mask(host) == host
