"""A database's store against real PostgreSQL and pg_dump. As on RDS, its user is not a superuser."""

import gzip
import subprocess
from dataclasses import replace

import pytest

from quorate.data.stores import Server
from quorate.errors import Failed

pytestmark = pytest.mark.slow

CONTENT = """TABLE notes; TABLE words; TABLE events; SELECT quoted(), one(), lo_get(7);
SELECT last_value FROM notes_id_seq"""


def from_elsewhere(dump):
    """The dump now names the live database, and an owner that does not exist."""
    for line in (b"\n\nDROP DATABASE old", b"CREATE DATABASE old", b"ALTER DATABASE old"):
        dump = dump.replace(line, line.replace(b"old", b"live"))
    return dump.replace(b"\\connect old", b"\\connect live", 1).replace(b"mailer", b"stranger")


SOURCES = {
    "create": lambda pg: gzip.compress(from_elsewhere(pg.dump("--clean", "--create"))),
    "clean-inserts-crlf": lambda pg: pg.dump("--clean", "--inserts", "-ESQL_ASCII").replace(b"\n", b"\r\n"),
    "custom": lambda pg: gzip.compress(pg.dump("-Fc", "-Z0", "--clean", "--create")),
    "server": lambda pg: Server(pg.url),
}


@pytest.mark.parametrize("kind", SOURCES)
def test_a_source_is_loaded_beside_the_live_database(postgres, live, load, kind):
    postgres.said.clear()

    load(live, SOURCES[kind](postgres), kind)

    assert postgres.sql(f"live_quorate_{kind}", CONTENT) == postgres.sql("old", CONTENT, "mailer")
    assert postgres.sql(f"live_quorate_{kind}", "SELECT count(*) FROM notes", "reader") == "2"
    assert postgres.sql("live", "TABLE orders") == "42"
    assert not postgres.said
    live.delete(kind)
    assert kind not in live.copies()


BAD_SOURCES = {
    "truncated: it does not end": lambda pg: pg.dump().partition(b"\n50\n")[0],
    "The dump is truncated": lambda pg: pg.dump("-Fc")[:-3],
    "find block.*truncated": lambda pg: pg.dump("-Fc", "-Z0").partition(b"1\n\0")[0][:-11],
    "with --encoding": lambda pg: pg.dump("--encoding=SQL_ASCII").replace(b"\\\\connect", b"Zo\xeb"),
    "does not exist, in `COPY public.early": lambda pg: pg.dump("--data-only"),
    "PostgreSQL 9.., which is too new": lambda pg: pg.dump().replace(b"base version ", b"base version 9"),
    "password authentication failed": lambda pg: Server(pg.url.replace("p%40", "x")),
}


@pytest.mark.parametrize("cause", BAD_SOURCES)
def test_a_bad_source_is_refused_with_its_cause_and_leaves_nothing(postgres, live, load, cause):
    before = live.client.databases()

    with pytest.raises(Failed, match=cause):
        load(live, BAD_SOURCES[cause](postgres))

    assert live.client.databases() == before


def test_a_load_is_ended_when_it_reaches_the_reserved_space(postgres, live, load):
    sizes = "SELECT sum(pg_database_size(oid)) + (SELECT sum(size) FROM pg_ls_waldir()) FROM pg_database"
    used = int(postgres.sql("postgres", sizes))
    small = replace(live, allocated_bytes=lambda: int((used + 2**30 + 24 * 2**20) / 0.95))
    rows = b"CREATE TABLE public.big AS SELECT repeat('x', 1000) FROM generate_series(1, 30000);"
    before = live.client.databases()

    with pytest.raises(Failed, match="too little free space"):
        load(small, postgres.dump() + rows + b"SELECT pg_sleep(3600);")

    assert live.client.databases() == before


def test_a_switch_keeps_the_settings_and_the_access_of_other_roles(postgres, load):
    name = "it's a=b \\ é"
    postgres.sql("postgres", f"CREATE DATABASE \"{name}\" TEMPLATE template0 LOCALE 'C' CONNECTION LIMIT 50")
    setup = """
        ALTER DATABASE :"DBNAME" SET search_path = '$user', public;
        ALTER DATABASE :"DBNAME" SET datestyle = 'SQL, DMY';
        ALTER ROLE shop IN DATABASE :"DBNAME" SET timezone = 'Asia/Tokyo';
        REVOKE TEMP ON DATABASE :"DBNAME" FROM PUBLIC;
        ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT SELECT ON TABLES TO reader;
        CREATE TABLE words (); REVOKE ALL ON words FROM reader;
        CREATE TABLE notes ();"""
    postgres.sql(name, setup)
    postgres.sql(name, "ALTER TABLE notes OWNER TO web", "rdsadmin")
    settings = """SHOW search_path; SHOW datestyle; SHOW timezone;
        SELECT datcollate, datconnlimit, unnest(datacl)::text
            FROM pg_database WHERE datname = :'DBNAME' ORDER BY 3;
        SELECT has_table_privilege('reader', 'words', 'SELECT');
        SELECT has_schema_privilege('web', 'public', 'CREATE')"""
    before = postgres.sql(name, settings)
    store = postgres.store(name)
    chunks = []
    postgres.store("old", "mailer").export(chunks.append, lambda _: None)

    assert load(store, b"".join(chunks)) == sum(map(len, chunks))
    store.switch("new", "kept")

    assert postgres.sql(name, settings) == before
    assert postgres.sql(name, "INSERT INTO notes DEFAULT VALUES RETURNING id", "web") == "3"
    assert postgres.sql(name, "SELECT count(*) FROM events", "reader") == "100"
    assert postgres.sql(name, "SELECT count(*) FROM pg_stats WHERE tablename = 'early'") == "1"


def test_a_copy_replaces_the_default_database_under_an_open_session(postgres, load):
    postgres.sql("postgres", "CREATE TABLE orders AS SELECT 42; CREATE DATABASE quorate_loading_killed")
    load(postgres.store("postgres", "rdsadmin", allocated=0), postgres.store("old", "mailer"))
    store = postgres.store("postgres")
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "bufsize": 0}

    with subprocess.Popen(["psql", "-XAt", "postgres", "reader"], env=postgres.variables, **pipes) as session:
        session.stdin.write(b"SELECT 1;\n")
        assert session.stdout.readline() == b"1\n"
        store.switch("new", "kept")
    store.switch("new", "kept")
    with pytest.raises(Failed, match="expected the databases"):
        store.switch("missing", "other")

    assert postgres.sql("postgres", CONTENT, "rdsadmin") == postgres.sql("old", CONTENT, "mailer")
    assert store.copies() == ["kept"]
    assert postgres.sql("postgres_quorate_kept", "TABLE orders") == "42"
    assert "quorate_loading_killed" not in store.client.databases()


def test_a_dropped_database_can_be_replaced(postgres, load):
    store = postgres.store("dropped")

    load(store, postgres.dump())
    store.switch("kept", "new")  # This undoes a switch that has not begun.
    store.switch("new", "kept")

    assert postgres.sql("dropped", "SELECT count(*) FROM notes") == "2"


def test_an_export_whose_end_docker_has_dropped_is_not_whole(live):
    shell = live.client.shell
    lossy = replace(
        shell, command=lambda argv: ["sh", "-c", '"$@" </dev/null | head -c 900', "sh", *shell.command(argv)]
    )
    store = replace(live, connect=lambda: replace(live.client, shell=lossy))

    with pytest.raises(Failed, match="has not arrived"):
        store.export(lambda _: None, lambda _: None)


def test_loads_and_deletions_leave_the_other_copies(postgres, live, load):
    load(live, postgres.dump(), "earlier")

    load(live, postgres.dump(), "later")
    live.delete("later")

    assert postgres.sql("live_quorate_earlier", "SELECT count(*) FROM notes") == "2"


@pytest.fixture(scope="module")
def hosted(postgres):
    """A source with an old encoding, its own settings and a private schema; a target that `web` owns."""
    postgres.sql("postgres", "CREATE DATABASE hosted TEMPLATE template0 ENCODING LATIN1 LOCALE 'C'")
    source = """SET client_encoding = UTF8;
        ALTER DATABASE hosted SET search_path = public, heroku_ext;
        ALTER DATABASE hosted SET timezone = 'Asia/Tokyo';
        ALTER DATABASE hosted SET tcp_user_timeout = 20000;
        ALTER ROLE shop IN DATABASE hosted SET work_mem = '8MB';
        REVOKE ALL ON SCHEMA public FROM PUBLIC;
        CREATE TABLE orders AS SELECT lo_from_bytea(7, 'a');
        CREATE TABLE años AS SELECT 'Zoë'"""
    postgres.sql("hosted", source)
    postgres.sql("postgres", "CREATE DATABASE site OWNER web; ALTER DATABASE site SET timezone = 'UTC'")
    postgres.sql("site", "CREATE TABLE orders (); GRANT SELECT ON orders TO reader", "web")
    return postgres.store("site")


@pytest.mark.parametrize("option", ["-Fc", "--no-owner"])
def test_the_applications_roles_can_use_a_foreign_dump(postgres, hosted, load, option):
    postgres.said.clear()

    load(hosted, postgres.run("pg_dump", "-U", "shop", "--create", option, "hosted"), option)

    copy = f"site_quorate_{option}"
    assert postgres.sql(copy, "TABLE años", "web") == "Zoë"
    assert postgres.sql(copy, "SELECT lo_get(7)", "web") == "\\x61"
    assert postgres.sql(copy, "TABLE orders", "reader") == "7"
    assert not postgres.said
    warning = hosted.compare(option).differences[-1]
    assert "search_path, timezone, work_mem" in warning and "heroku_ext" not in warning


def test_an_export_fails_if_pg_dump_does(postgres):
    with pytest.raises(Failed, match="permission denied"):
        postgres.store("old", "reader").export(lambda _: None, lambda _: None)


def test_a_pipeline_fails_if_its_first_command_does(live):
    assert live.client.run("unzipped", "cat", stdin=gzip.compress(b"rows")[:-4]).status


def test_a_switch_whose_second_rename_fails_leaves_the_live_database(postgres, live):
    postgres.sql("postgres", "CREATE DATABASE live_quorate_foreign", "rdsadmin")

    with pytest.raises(Failed, match="must be owner"):
        live.switch("foreign", "kept")

    assert postgres.sql("live", "TABLE orders") == "42"


def test_other_databases_are_named_including_postgres_if_it_has_tables(postgres, live):
    postgres.sql("postgres", "DROP SCHEMA public CASCADE; CREATE SCHEMA public")  # Another test fills it.
    before = {entry.name for entry in live.left_out()}
    postgres.sql("postgres", "CREATE TABLE misplaced AS SELECT 1")
    after = {entry.name for entry in live.left_out()}
    postgres.sql("postgres", "DROP TABLE misplaced")

    assert "db/old" in before and "db/live" not in before
    assert after - before == {"db/postgres"}
