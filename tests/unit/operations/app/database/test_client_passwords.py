"""Passwords that clients have in secrets, in templates, or beside another one."""

import pytest

from quorate.operations.app.database.login import variables_of

from .....memory_swarm.cluster import service
from .managed_databases import CONSENT, assert_refused
from .real_rds import NEW, OLD, app, url

pytestmark = pytest.mark.slow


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


def test_neither_a_template_nor_a_stopped_service_decides_the_password(shop, rds):
    web = client(TEMPLATE=url("fill-me-in"), KEY=OLD)
    retired = client(DATABASE_URL=url("dev")) | {"deploy": {"replicas": 0}}

    shop.given(db() | {"web": web, "retired": retired})

    assert accepts(rds, OLD)


def test_a_leftover_url_does_not_replace_the_declared_password(shop, rds):
    files = db() | {"worker": client(DATABASE_URL=url("dev"))}
    assert_refused(shop.release(files), "database-exposed")

    result = shop.release(files | {"web": client("url")}, secrets=write_secrets(shop, url=url()))

    assert_refused(result, "rejects the password")
    assert accepts(rds, OLD)
    assert "--rerun" not in result.stderr


def test_a_switch_does_not_undo_alter_role_for_a_secret_or_an_env_file(shop, rds):
    shop.given(db())
    rds.psql(url(), f"ALTER ROLE shop PASSWORD '{NEW}'")
    rds.create("copy")
    clients = {"web": client("url"), "worker": client(DATABASE_URL=url(NEW), POSTGRES_PASSWORD=OLD)}
    secrets = write_secrets(shop, url=url(NEW))

    result = shop.release(db(database="copy") | clients, CONSENT, secrets=secrets)

    assert_refused(result, "web has in secret")
    assert_refused(result, "worker has in DATABASE_URL")
    shop.given(db(database="copy", password=NEW) | {"web": clients["web"]}, CONSENT, secrets=secrets)
    assert accepts(rds, NEW)


def test_a_rollback_enables_the_user_that_was_disabled(shop, rds):
    shop.given(app())
    shop.given(app(address=url(user="next"), POSTGRES_USER="next", POSTGRES_DB="shop"))
    rds.servers["main"].sql("ALTER ROLE shop NOLOGIN")
    rds.psql(url(user="next"), "CREATE TABLE orders AS SELECT 'kept'")

    assert "REASSIGN OWNED" in shop.succeed("rollback").output

    assert not rds.locked_out()
    rds.psql(url(user="next"), "REASSIGN OWNED BY next TO shop").check_returncode()
    assert rds.psql(url(), "TABLE orders").stdout == "kept\n"


def test_a_url_for_another_database_is_reported(shop, rds):
    shop.given(app())

    assert "another database than" in shop.given(app(address=url(name="typo")), "--check").output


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


def test_copies_of_a_password_file_must_change_with_it(shop, rds):
    files = db(password="", POSTGRES_PASSWORD_FILE="/run/secrets/own") | {"web": client("copy", "pgpass")}
    files["db"]["secrets"] = ["own"]
    shop.given(files, secrets=write_secrets(shop, own=OLD, copy=OLD, pgpass=f"db:5432:*:shop:{OLD}\n"))
    write_secrets(shop, own=NEW)

    result = shop.run("deploy")

    assert result.code == 1 and result.output.count("would keep the old password") == 2, result.output


def test_an_encoded_password_does_not_become_a_template(shop, rds):
    shop.given(app(password="a-password-with-{{-in-it"))

    variables = variables_of(shop.engine.stack("shop").specs["shop_db-setup"])
    assert not [name for name, value in variables.items() if "{{-" in value]


def test_a_rollback_warns_of_a_client_with_two_passwords(shop, rds):
    def files(declared, in_url):
        return db(password=declared) | {"web": client(DATABASE_URL=url(in_url), POSTGRES_PASSWORD=declared)}

    shop.given(files(OLD, OLD))
    shop.given(files(OLD, NEW))
    assert "this rollback does not set" in shop.succeed("rollback", "--check").output

    third = "the-third-long-password"
    shop.given(files(third, third))
    assert "URL has another" in shop.succeed("rollback", "--allow=database-password").output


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


@pytest.mark.parametrize("place", ["secret", "env file"])
def test_a_failed_release_does_not_undo_alter_role(shop, rds, place):
    def release(declared, **others):
        web = client("url") if place == "secret" else client(URL=url(NEW), POSTGRES_PASSWORD=declared)
        files = db(password=declared) | {"web": web, **others}
        return shop.release(files, secrets=write_secrets(shop, url=url(NEW)))

    assert release(OLD).code == 0
    rds.psql(url(), f"ALTER ROLE shop PASSWORD '{NEW}'").check_returncode()

    result = release(NEW, broken=service(script="exit 1", restart="always"))

    assert result.code == 1 and len(rds.setups) > 1, result.output
    assert accepts(rds, NEW), result.output


def test_a_placeholder_in_capitals_is_no_password(shop, rds):
    web = client("password", TEMPLATE=url("DB_PASSWORD"))

    shop.given(db() | {"web": web}, secrets=write_secrets(shop, password=OLD))

    assert accepts(rds, OLD)


def test_a_rollback_restores_the_password_of_a_url_in_a_secret(shop, rds):
    for password in (OLD, NEW):
        secrets = write_secrets(shop, url=url(password))
        shop.given(db(password=password) | {"web": client("url")}, secrets=secrets)

    shop.succeed("rollback", "--allow=database-password")

    assert accepts(rds, OLD)
