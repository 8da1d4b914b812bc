"""Passwords that clients have in secrets, in templates, or beside another one."""

import pytest

from quorate.app.database.client import client_of
from quorate.app.database.clients import variables_of
from quorate.app.database.setup_plan import SetupPlanner
from quorate.deploy.stack_specs import with_container

from ....memory_swarm.cluster import service
from .managed_databases import CONSENT, assert_refused
from .real_rds import NEW, OLD, app, url

pytestmark = pytest.mark.slow

THIRD = "the-third-long-password"


def client(*secrets, **variables):
    return service(restart="always", depends_on=["db"], secrets=list(secrets), environment=variables)


def db(**settings):
    return {"db": app(**settings)["db"]}


def write_secrets(shop, **contents):
    for name, content in contents.items():
        (shop.folder / name).write_text(content)
    return {name: {"file": name} for name in contents}


def accepts(rds, password):
    return rds.psql(url(password), "SELECT 1").returncode == 0


def alter_role(rds, password=NEW):
    rds.servers["main"].sql(f"ALTER ROLE shop PASSWORD '{password}'")


def test_templates_and_stopped_services_neither_decide_the_password_nor_block_a_switch(shop, rds):
    clients = {
        "web": client("password", TEMPLATE=url("xxx")),
        "worker": client(TEMPLATE=url("fill-me-in"), KEY=OLD),
        "retired": client(DATABASE_URL=url("dev")) | {"deploy": {"replicas": 0}},
    }
    secrets = write_secrets(shop, password=OLD)
    shop.given(db() | clients, secrets=secrets)
    assert accepts(rds, OLD)
    rds.create("copy")

    shop.given(db(database="copy") | clients, CONSENT, secrets=secrets)

    assert accepts(rds, OLD)


@pytest.mark.part("data")
def test_a_template_blocks_neither_a_new_password_nor_a_rollback(shop, rds):
    for password, template in ((OLD, "xxx"), (NEW, "xxx"), (NEW, "yyy")):
        web = client("password", TEMPLATE=url(template))
        shop.given(db(password=password) | {"web": web}, secrets=write_secrets(shop, password=password))

    shop.succeed("rollback")

    assert accepts(rds, NEW)
    rds.setups.clear()
    web = client("password", TEMPLATE=url("xxx"), VERSION="2")
    shop.given(db(password=NEW) | {"web": web}, secrets=write_secrets(shop, password=NEW))
    assert not rds.setups


@pytest.mark.part("data")
def test_a_leftover_url_does_not_replace_the_declared_password(shop, rds):
    """The image may have the password, or the service may never connect."""
    for leftover in ("dev", "xxx"):
        result = shop.given(db() | {"worker": client(DATABASE_URL=url(leftover))})

        assert "rejects a password in its settings" in result.output
        assert accepts(rds, OLD)


@pytest.mark.part("data")
def test_no_rerun_is_advised_if_it_would_keep_the_password_of_another_service(shop, rds):
    shop.given(app())
    alter_role(rds)
    shop.given(app(address=url(NEW)))

    result = shop.release(app(address=url(NEW)) | {"worker": client(DATABASE_URL=url())}, "--no-rollback")

    for failure in (result, shop.run("restart", "worker")):
        assert_refused(failure, "Use one password")
        assert "--rerun" not in failure.output
    shop.given(app(password=NEW) | {"worker": client(DATABASE_URL=url(NEW))})
    assert not rds.locked_out()


@pytest.mark.part("data")
@pytest.mark.parametrize(("declared", "expected"), [(OLD, NEW), (THIRD, THIRD)])
def test_a_switch_to_a_copy_keeps_an_unseen_password_unless_it_is_changed(shop, rds, declared, expected):
    shop.given(db() | {"web": client()})
    alter_role(rds)
    rds.back_up("main", "copy")
    rds.create("copy")

    shop.given(db(database="copy", password=declared) | {"web": client()}, CONSENT)

    assert accepts(rds, expected)


@pytest.mark.part("data")
def test_a_rollback_undoes_a_password_change_that_left_no_history(shop, rds, monkeypatch):
    def run_as_0_5_0(planner, relay, *_, **__):
        return planner.run_of(relay, {}, [])

    with monkeypatch.context() as patch:
        patch.setattr(SetupPlanner, "login_run", run_as_0_5_0)
        for password in (OLD, NEW):
            secrets = write_secrets(shop, url=url(password))
            shop.given(db(password=password) | {"web": client("url")}, secrets=secrets)
    rds.psql(url(user="rdsadmin", name="quorate_setup"), "DROP TABLE passwords").check_returncode()

    shop.succeed("rollback", "--allow=database-password")

    assert accepts(rds, OLD)


def test_a_switch_copies_the_password_that_the_source_accepts(shop, rds):
    web = {"web": client("url", POSTGRES_PASSWORD=OLD, TEMPLATE=url("a-template"))}
    secrets = write_secrets(shop, url=url(NEW))
    shop.given(db() | web, secrets=secrets)
    alter_role(rds)
    rds.create("copy")

    result = shop.given(db(database="copy") | web, CONSENT, secrets=secrets)

    assert accepts(rds, NEW)
    assert NEW not in f"{result.output} {shop.engine.stack('shop').specs}"


@pytest.mark.part("data")
def test_a_switch_from_a_source_that_is_down_sets_the_declared_password_and_warns(shop, rds):
    shop.given(app())
    rds.create("copy")
    rds.servers["main"].kill()

    assert "has not confirmed" in shop.given(app(database="copy"), CONSENT).output
    assert not rds.locked_out()


def test_a_switch_with_a_new_user_also_sets_the_serving_login(shop, rds):
    shop.given(app())
    rds.create("copy")
    login = {"address": url(NEW, user="next"), "POSTGRES_USER": "next", "POSTGRES_DB": "shop"}

    shop.given(app("2", NEW, database="copy", **login), CONSENT)

    assert accepts(rds, OLD)
    assert not rds.locked_out()


def test_a_manual_password_must_change_with_the_declared_one_and_is_restored(shop, rds):
    shop.given(app())
    alter_role(rds)
    shop.given(app(address=url(NEW)))

    assert_refused(shop.release(app(password=THIRD, address=url(NEW))), "would keep the old password")
    result = shop.release(app(password=THIRD, sql="a mistake"))

    assert result.code == 1 and "db-setup has run" not in result.stderr
    assert not rds.locked_out()


@pytest.mark.part("data")
def test_a_rollback_restores_one_manual_password_after_another(shop, rds):
    shop.given(app())
    for password in (NEW, THIRD):
        alter_role(rds, password)
        shop.given(app(address=url(password)))

    assert_refused(shop.run("rollback"), "database-password")
    shop.succeed("rollback", "--allow=database-password")

    assert accepts(rds, NEW)


def test_a_client_of_the_relay_gets_the_password_that_works(shop, rds):
    shop.given(db() | {"web": client(TEMPLATE=url("a-template"), DATABASE_URL=url(NEW), KEY=OLD)})
    services = shop.engine.stack("shop").services
    relay = next(found for found in services if found.name == "shop_db")
    spec = with_container(client_of(relay, services).spec, {"Args": ["psql", "-Xwc", "SELECT 1"]})

    for password in (OLD, NEW):
        alter_role(rds, password)
        shop.engine.write_service(None, {**spec, "Name": password}, "")
        shop.sleep(10)

        assert (rds.setups[-1].name, rds.setups[-1].state) == (password, "complete")


@pytest.mark.part("data")
def test_a_rollback_enables_the_user_that_was_disabled(shop, rds):
    shop.given(app())
    shop.given(app(address=url(user="next"), POSTGRES_USER="next", POSTGRES_DB="shop"))
    rds.servers["main"].sql("ALTER ROLE shop NOLOGIN")
    rds.psql(url(user="next"), "CREATE TABLE orders AS SELECT 'kept'")

    assert "REASSIGN OWNED" in shop.succeed("rollback").output

    assert not rds.locked_out()
    rds.psql(url(user="next"), "REASSIGN OWNED BY next TO shop").check_returncode()
    assert rds.psql(url(), "TABLE orders").stdout == "kept\n"


@pytest.mark.part("data")
def test_a_url_for_another_database_is_reported(shop, rds):
    shop.given(app())

    assert "another database than" in shop.given(app(address=url(name="typo")), "--check").output


@pytest.mark.part("data")
def test_another_database_may_keep_the_old_password_and_a_container_warns_of_a_new_one(shop, rds):
    def release(password, stats_password, *options):
        stats = db(password=stats_password)["db"] | {"volumes": ["data:/var/lib/postgresql/data"]}
        del stats["x-quorate"]
        web = client(DATABASE_URL=url(password), STATS_URL=url(stats_password, host="stats"))
        files = db(password=password) | {"stats": stats, "web": web}
        volumes = {"data": {"x-quorate": {"storage": "pinned"}}}
        return shop.given(files, "--allow=not-pinned", *options, volumes=volumes).output

    release(OLD, OLD)

    assert "keeps its login" not in release(NEW, OLD, "--check")
    assert "keeps its login" in release(OLD, NEW, "--check")


@pytest.mark.part("data")
def test_copies_of_a_password_file_must_change_with_it(shop, rds):
    files = db(password="", POSTGRES_PASSWORD_FILE="/run/secrets/own") | {"web": client("copy", "pgpass")}
    files["db"]["secrets"] = ["own"]
    shop.given(files, secrets=write_secrets(shop, own=OLD, copy=OLD, pgpass=f"db:5432:*:shop:{OLD}\n"))
    write_secrets(shop, own=NEW)

    result = shop.run("deploy")

    assert result.code == 1 and result.output.count("would keep the old password") == 2, result.output


@pytest.mark.part("data")
def test_an_encoded_password_does_not_become_a_template(shop, rds):
    shop.given(app(password="a-password-with-{{-in-it"))

    variables = variables_of(shop.engine.stack("shop").specs["shop_db-setup"])
    assert not [name for name, value in variables.items() if "{{-" in value]


@pytest.mark.part("data")
def test_a_rollback_restores_the_one_of_two_passwords_that_had_worked(shop, rds):
    def files(declared, in_url):
        return db(password=declared) | {"web": client(DATABASE_URL=url(in_url), POSTGRES_PASSWORD=declared)}

    assert "rejects a password in its settings" in shop.given(files(OLD, NEW)).output
    alter_role(rds)
    shop.given(files(THIRD, THIRD))

    shop.succeed("rollback", "--allow=database-password")

    assert accepts(rds, NEW)


def test_a_setup_with_other_work_repeats_neither_the_password_nor_an_init_script(shop, rds):
    def release(statement):
        (shop.folder / "init.sql").write_text(statement)
        files = db()
        files["db"]["configs"] = [{"source": "init", "target": "/docker-entrypoint-initdb.d/init.sql"}]
        shop.given(files, configs={"init": {"file": "init.sql"}})

    release("CREATE TABLE orders AS SELECT 'kept'")
    rds.psql(url(), f"ALTER ROLE shop PASSWORD '{NEW}'")

    release("DROP TABLE orders")

    assert len(rds.setups) == 2
    assert rds.psql(url(NEW), "TABLE orders").stdout == "kept\n"


@pytest.mark.parametrize(
    "place",
    ["bare", *(pytest.param(place, marks=pytest.mark.part("data")) for place in ("url", "env file"))],
)
def test_a_failed_release_does_not_undo_alter_role(shop, rds, place):
    def release(declared, **others):
        web = client(URL=url(NEW), POSTGRES_PASSWORD=declared) if place == "env file" else client(place)
        files = db(password=declared) | {"web": web, **others}
        return shop.release(files, secrets=write_secrets(shop, url=url(NEW), bare=NEW))

    assert release(OLD).code == 0
    rds.psql(url(), f"ALTER ROLE shop PASSWORD '{NEW}'").check_returncode()

    result = release(NEW, broken=service(script="exit 1", restart="always"))

    assert result.code == 1 and len(rds.setups) > 1, result.output
    assert accepts(rds, NEW), result.output


@pytest.mark.part("data")
def test_a_rollback_restores_the_password_of_a_url_in_a_secret(shop, rds):
    for password in (OLD, NEW):
        secrets = write_secrets(shop, url=url(password))
        shop.given(db(password=password) | {"web": client("url")}, secrets=secrets)

    shop.succeed("rollback", "--allow=database-password")

    assert accepts(rds, OLD)


@pytest.mark.part("data")
def test_a_preview_does_not_blame_another_tool_for_a_restored_login(shop, rds):
    shop.given(app())
    shop.given(app("2", NEW))
    shop.succeed("rollback", "--allow=database-password")

    for files in (app(), app("2", NEW)):
        assert "another tool" not in shop.given(files, "--check").output


@pytest.mark.slow
def test_an_equal_value_in_an_unrelated_variable_only_warns(shop, rds):
    def files(password, **others):
        web = client(DATABASE_URL=url(password), SMTP_PASSWORD=OLD, TEST_DB_PASSWORD=OLD, **others)
        return db(password=password) | {"web": web}

    shop.given(files(OLD), "--allow=sample-secret")

    assert_refused(shop.release(files(NEW, TEST_DB_HOST="db"), "--check"), "would keep the old password")
    assert shop.given(files(NEW)).output.count("[equal-password") == 2


@pytest.mark.slow
def test_a_login_under_a_frameworks_own_names_must_change_with_the_password(shop, rds):
    def files(password):
        shared = {"POSTGRES_PASSWORD": password}  # As from a common env file.
        jdbc = "jdbc:postgresql://db/shop"
        return db(password=password) | {
            "spring": client(SPRING_DATASOURCE_URL=jdbc, SPRING_DATASOURCE_PASSWORD=OLD, **shared),
            "lowercase": client(sql__host="db", sql__password=OLD, **shared),
            "mixed": client(DATABASE_HOST="db", SQL_PASSWORD=OLD),
            "implicit": client(APP_DB_PASSWORD=OLD),
            "plain": client(DB_PASSWORD=OLD, **shared),
            "pooled": client(DATABASE_URL=url(OLD).replace("@db", "@pooler")),
            "mailer": client(SMTP_PASSWORD=OLD),
        }

    shop.given(files(OLD), "--allow=sample-secret")

    findings = shop.release(files(NEW), "--check", "--json").document["findings"]

    refused = {found["subject"] for found in findings if "would keep the old password" in found["cause"]}
    assert refused == {f"shop_{name}" for name in files(NEW).keys() - {"db", "mailer"}}
