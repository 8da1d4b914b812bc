"""The setup script, against real PostgreSQL with RDS's roles. POSTGRES_BIN selects another version."""

import gzip
import lzma
import os
import re
import secrets
import subprocess
from pathlib import Path

import pytest

from quorate.app import database
from quorate_lab.cloud.database_views import postgres_programs
from quorate_lab.databases.server import Server, ServerFolder

SCRIPT = Path(database.__file__).with_name("setup.sh")
PASSWORD = 'it\'s "$odd" `id` \\ :x'
USER_TIMEOUT = "SELECT reset_val || ' ' || source FROM pg_settings WHERE name = 'tcp_user_timeout'"
"""On a Unix socket, SHOW always prints 0."""


@pytest.fixture
def setup(scratch, monkeypatch):
    """Yield a function that runs the script. The working directory has the init scripts."""
    programs = os.environ.get("POSTGRES_BIN") or postgres_programs()
    monkeypatch.setattr("quorate_lab.databases.server.postgres_programs", lambda: programs)
    root = scratch / "pg"
    folder = ServerFolder(root, secrets.token_hex(4))
    server = Server(folder, folder.path / "data")
    server.initialize("quorate")
    (root / "hba").write_text("local all rdsadmin trust\nlocal all all scram-sha-256\n")
    (root / "master").write_text("master$:#")
    (root / "init").mkdir()
    monkeypatch.chdir(root / "init")
    environment = {
        "PATH": f"{programs}:/usr/bin:/bin",
        "PGHOST": str(root / "data"),
        "POSTGRES_PASSWORD": PASSWORD,
        "QUORATE_STACK": "shop",
        "QUORATE_INSTANCE": "db-1",
        "QUORATE_IDENTIFIER": "main",
        "QUORATE_MASTER_USER": "quorate",
        "QUORATE_MASTER_PASSWORD_FILE": str(root / "master"),
        "QUORATE_INIT_SCRIPTS": str(root / "init"),
    }

    def run(sql="", *, fails=False, **variables):
        argv = ["bash", SCRIPT, *(["psql", "-XAtqwc", sql] if sql else [])]
        result = subprocess.run(
            argv,
            env=environment | variables,
            capture_output=True,
            text=True,
            check=False,
            start_new_session=True,
        )
        assert bool(result.returncode) == fails, result.stderr
        return result.stderr if fails else result.stdout.strip()

    try:
        server.start({"hba_file": f"{folder.path}/hba", "log_statement": "all", "logging_collector": "on"})
        server.sql("ALTER ROLE quorate PASSWORD 'master$:#'")
        yield run
    finally:
        server.kill()


def test_each_init_script_runs_once_and_a_failed_one_is_repeated(setup):
    names = {"POSTGRES_USER": 'My "shop\'s"', "POSTGRES_DB": "Shop-1; x"}
    Path("1.sql").write_text("CREATE TABLE runs (); CREATE EXTENSION missing")
    assert "quorate run" in setup(fails=True, **names)
    Path("1.sql").write_text("CREATE TABLE runs AS SELECT 1 AS n")
    Path("2.sh").write_text("false; true")
    Path("3.sql.gz").write_bytes(gzip.compress(b"INSERT INTO runs VALUES (3)"))
    setup(fails=True, **names)
    Path("2.sh").write_text('"${psql[@]}" -c "INSERT INTO runs VALUES (2)"; exit 0')

    setup(**names)
    Path("4.sql").write_text("DROP TABLE runs")
    setup(**names, POSTGRES_PASSWORD="replaced")

    assert setup("SELECT array_agg(n) FROM runs", **names, POSTGRES_PASSWORD="replaced") == "{1,2,3}"
    assert "authentication failed" in setup("SELECT 1", fails=True, **names)
    log = "".join(file.read_text() for file in Path("../data/log").iterdir())
    assert "CREATE ROLE" in log and "$odd" not in log and "replaced" not in log


def test_a_restore_sets_only_a_candidate_that_the_server_has_accepted(setup):
    candidates = {"QUORATE_CANDIDATES": "a-template\nmanual", "QUORATE_USABLE": "2"}
    setup(**candidates)
    setup("ALTER ROLE postgres PASSWORD 'manual'")
    setup(**candidates, QUORATE_CHECK_LOGIN="true", fails=True)
    setup(POSTGRES_PASSWORD="replaced")

    setup(**candidates, QUORATE_SET_PASSWORD="restore")

    assert setup("SELECT 1", POSTGRES_PASSWORD="manual") == "1"


def test_another_stack_or_database_name_needs_consent(setup):
    setup()
    setup("CREATE TABLE kept AS SELECT 1")

    assert "of stack shop" in setup(fails=True, QUORATE_STACK="other", POSTGRES_PASSWORD="other")
    assert "database-change" in setup(fails=True, POSTGRES_DB="typo")
    assert "of stack shop" in setup(fails=True, QUORATE_STACK="other", QUORATE_INSTANCE="db-2")
    assert setup("TABLE kept") == "1"
    assert "superuser" in setup("CREATE ROLE root SUPERUSER", fails=True).lower()

    copy = {
        "QUORATE_STACK": "staging",
        "QUORATE_INSTANCE": "db-2",
        "QUORATE_IDENTIFIER": "copy",
        "POSTGRES_USER": "new",
        "POSTGRES_DB": "postgres",
    }
    setup(**copy)
    assert setup("TABLE kept", **copy) == "1"


def test_loaded_data_gets_no_init_script_and_a_dropped_database_stays_dropped(setup):
    setup()
    setup("CREATE DATABASE loaded")
    setup("CREATE TABLE kept AS SELECT 1", POSTGRES_DB="loaded")
    Path("1.sql").write_text("DROP TABLE kept")

    setup(POSTGRES_DB="loaded", QUORATE_ALLOW_CHANGE="true")

    assert setup("TABLE kept", POSTGRES_DB="loaded") == "1"
    setup("DROP DATABASE loaded")
    assert "was dropped" in setup(fails=True, POSTGRES_DB="loaded")


def test_unfinished_init_scripts_do_not_run_on_tables_that_were_loaded_since(setup):
    Path("1.sh").write_text('psql -c "CREATE TABLE IF NOT EXISTS own ()"; false')
    for _ in range(2):
        assert "repeats this script" in setup(fails=True)
    setup("CREATE TABLE kept AS SELECT 1")
    Path("1.sh").write_text('psql -c "DROP TABLE kept"')

    assert "could drop tables" in setup(fails=True)

    Path("1.sh").unlink()
    setup()
    assert setup("TABLE kept") == "1"


def test_a_restored_instance_never_gets_an_empty_database(setup):
    restored = {"QUORATE_INSTANCE": "db-2", "QUORATE_ALLOW_CHANGE": "true"}
    master = {"POSTGRES_USER": "quorate", "POSTGRES_PASSWORD": "master$:#", "POSTGRES_DB": "postgres"}
    setup("CREATE DATABASE legacy", **master)
    assert "databases: legacy." in setup(fails=True, **restored)

    setup(POSTGRES_DB="legacy")
    setup("DROP DATABASE legacy")
    assert "databases: none." in setup(fails=True, POSTGRES_DB="legacy", **restored)


def test_unfinished_init_scripts_do_not_run_on_rows_that_were_loaded_since(setup):
    Path("1.sh").write_text('psql -c "DROP TABLE IF EXISTS orders; CREATE TABLE orders (n int)"; false')
    setup(fails=True)
    setup("INSERT INTO orders VALUES (1)")

    assert "could drop tables" in setup(fails=True)
    assert setup("TABLE orders") == "1"


def test_unfinished_init_scripts_do_not_run_on_rows_that_were_changed_since(setup):
    Path("1.sh").write_text('psql -c "DROP TABLE IF EXISTS orders; CREATE TABLE orders AS SELECT 0 n"; false')
    setup(fails=True)
    setup("UPDATE orders SET n = 1")

    setup(fails=True)

    assert setup("TABLE orders") == "1"


def test_an_init_script_may_force_row_security(setup):
    Path("1.sql").write_text(
        "CREATE TABLE orders AS SELECT 'a' tenant;"
        "ALTER TABLE orders ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;"
        "CREATE POLICY own ON orders USING (tenant = current_setting('app.tenant'))"
    )

    assert "is ready" in setup()


def test_init_scripts_can_give_objects_to_the_roles_that_they_create(setup):
    Path("1.sql").write_text(
        "-- It's a second role.\nCREATE USER a PASSWORD 'x;'; CREATE DATABASE a OWNER a;\n"
        "CREATE TABLE notes AS SELECT '\nCREATE USER b;' note; ALTER TABLE notes OWNER TO a;\n"
        "COPY notes FROM stdin;\nCREATE USER c;\n\\.\n"
    )
    Path("2.sh").write_text(
        'psql -v ON_ERROR_STOP=1 <<END\n create role "B b";\nCREATE SCHEMA b AUTHORIZATION "B b";\nEND\n'
    )
    Path("3.sql.xz").write_bytes(lzma.compress(b"CREATE TABLE b.packed AS SELECT 3"))

    setup()

    assert setup("TABLE notes") == "CREATE USER b;\nCREATE USER c;"
    assert setup("TABLE b.packed") == "3"
    assert setup("SELECT has_schema_privilege('public', 'public', 'CREATE')") == "f"


def test_a_script_that_needs_a_superuser_gets_a_way_out(setup):
    Path("1.sql").write_text("CREATE ROLE root SUPERUSER;\nCREATE SCHEMA AUTHORIZATION root;")

    assert "remove x-quorate.database" in setup(fails=True)


def test_only_a_new_database_gets_the_time_zone(setup):
    assert "warning" not in setup(TZ="Asia/Tokyo")

    assert "TZ is Europe/Paris, but the database uses Asia/Tokyo" in setup(TZ="Europe/Paris")
    assert setup("SHOW timezone") == "Asia/Tokyo"


def test_every_role_and_database_gets_the_timeout_for_dead_clients(setup):
    Path("1.sql").write_text("CREATE DATABASE archive")
    setup(POSTGRES_DB="shop")
    setup("CREATE USER reports PASSWORD 'reports'")
    setup("CREATE DATABASE later")

    for name in ("shop", "archive", "later"):
        assert setup(USER_TIMEOUT, POSTGRES_DB=name) == "20000 user"
    for name in ("shop", "archive"):
        login = {"POSTGRES_USER": "reports", "POSTGRES_PASSWORD": "reports", "POSTGRES_DB": name}
        assert setup(USER_TIMEOUT, **login) == "20000 database"
    assert setup(USER_TIMEOUT, PGOPTIONS="-c tcp_user_timeout=0") == "0 client"

    setup(POSTGRES_USER="successor", POSTGRES_DB="shop")
    assert setup(USER_TIMEOUT, POSTGRES_USER="successor", POSTGRES_DB="shop") == "20000 user"


@pytest.mark.parametrize(
    ("target", "source"), [("ROLE CURRENT_USER", "user"), ("DATABASE postgres", "database")]
)
def test_a_timeout_that_the_user_has_chosen_stays_in_effect(setup, target, source):
    Path("1.sql").write_text(f"ALTER {target} SET tcp_user_timeout = 0")

    setup()

    assert setup(USER_TIMEOUT) == f"0 {source}"


def test_the_servers_timeout_stays_until_a_restore_into_a_group_without_it(setup):
    def configure(statement):
        commands = ("-c", f"ALTER SYSTEM {statement}", "-c", "SELECT pg_reload_conf()")
        login = ("-h", Path("../data").resolve(), "-U", "rdsadmin", "postgres")
        subprocess.run([f"{postgres_programs()}/psql", *commands, *login], check=True)

    configure("SET tcp_user_timeout = 0")
    setup()
    assert setup(USER_TIMEOUT) == "0 configuration file"

    configure("RESET tcp_user_timeout")
    setup(QUORATE_INSTANCE="db-2", QUORATE_SET_PASSWORD="false")
    assert setup(USER_TIMEOUT) == "20000 user"


def test_the_documented_commands_let_the_script_of_postgis_run_again(setup):
    page = Path(__file__).parents[3] / "docs/apps/databases.md"
    create = "psql -c 'CREATE DATABASE template_postgis IS_TEMPLATE true'"
    Path("10_postgis.sh").write_text(f"{create}; false")
    setup(fails=True)
    Path("10_postgis.sh").write_text(create)
    assert "quorate docs databases setup-and-init-scripts" in setup(fails=True)

    for statement in re.findall(r"-c '([^']* template_postgis[^']*)'", page.read_text()):
        setup(statement)

    assert "the database is ready" in setup()
