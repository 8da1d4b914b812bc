"""The result of a load into real PostgreSQL, and the errors that end it."""

import os
from dataclasses import replace

import pytest

from quorate.data.postgres.load import Loader
from quorate.data.shell import Shell
from quorate.errors import Failed

from .databases import both_formats, content, created, dumped, rows
from .drawn_schemas import PATH, drawn_schema

pytestmark = pytest.mark.slow


@pytest.fixture
def fill(postgres, tmp_path):
    """Run the attempt with the wide search path."""

    def fill(dump, live="postgres"):
        new = created(postgres)
        (tmp_path / "dump").write_bytes(dump)
        loader = Loader(postgres.store(live).client, 20 * 2**30, postgres.said.append, keeps_failures=True)
        return new, loader.load(new, tmp_path / "dump", lambda _: None)

    return fill


@pytest.mark.parametrize("seed", range(int(os.environ.get("QUORATE_TEST_SCHEMAS", "8"))))
def test_a_drawn_schema_loads_identically_or_the_load_names_its_risk(postgres, load, seed):
    schema = drawn_schema(seed, postgres.store("postgres").client.server_version)
    source = created(postgres, schema.statements)
    chunks = []
    postgres.store(source).export(chunks.append, lambda _: None)
    store = postgres.store(source if seed % 3 else created(postgres))

    load(store, dumped(postgres, source) if seed % 5 < 2 else b"".join(chunks))

    said = " ".join(postgres.said)
    hazards = [hazard.code for hazard in store.compare("new").hazards]
    assert ("wide search path" in said) == schema.needs_path
    assert ("PostgreSQL's own function" in said) == (schema.needs_path and schema.has_overloads)
    assert hazards == (["ambiguous-name"] if schema.shares_a_function else [])
    copy = store.location("new")
    if not (schema.needs_path and schema.has_overloads):
        assert content(postgres, copy) == content(postgres, source)
        assert hazards or rows(postgres, copy, PATH) == rows(postgres, source, PATH)


def test_an_archive_loads_a_table_that_pg_dump_puts_before_a_function_that_it_needs(postgres, fill):
    statements = """CREATE FUNCTION z(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1';
        CREATE FUNCTION b(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT z($1)';
        CREATE TABLE t (id int, same int GENERATED ALWAYS AS (b(id)) STORED);
        CREATE FUNCTION a() RETURNS SETOF t LANGUAGE sql AS 'TABLE t'"""
    source = created(postgres, statements)

    new, _ = fill(dumped(postgres, source, "-Fc"))

    assert content(postgres, new) == content(postgres, source)


@both_formats
def test_a_dump_of_one_schema_gets_the_live_extensions_that_can_be_created(postgres, fill, form):
    extensions = "CREATE SCHEMA hé; CREATE EXTENSION citext SCHEMA hé; CREATE EXTENSION pg_buffercache;"
    live = created(postgres, f"{extensions} CREATE TABLE users AS SELECT 'a'::hé.citext", "rdsadmin")

    new, script = fill(dumped(postgres, live, form, "--schema=public", "--encoding=LATIN1"), live)

    assert postgres.sql(new, "TABLE users") == "a"
    assert not script.failures
    (warning,) = postgres.said
    assert "pg_buffercache cannot be created in the copy: permission denied" in warning


@both_formats
def test_the_dump_decides_the_schema_of_its_own_extension(postgres, fill, form):
    live = created(postgres, "CREATE EXTENSION citext")
    source = created(
        postgres, "CREATE SCHEMA x; CREATE EXTENSION citext SCHEMA x; SELECT 'a'::x.citext INTO t"
    )

    new, _ = fill(dumped(postgres, source, form), live)

    assert content(postgres, new) == content(postgres, source)


@both_formats
def test_only_the_live_search_path_chooses_between_two_functions(postgres, fill, form):
    statements = """CREATE SCHEMA a; CREATE FUNCTION a.rate() RETURNS int RETURN 1;
        CREATE SCHEMA b; CREATE FUNCTION b.rate() RETURNS int RETURN 2;
        SET search_path = public, b; ALTER DATABASE :"DBNAME" SET search_path FROM CURRENT;
        CREATE FUNCTION price() RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT rate()';
        CREATE TABLE prices (id int, price int GENERATED ALWAYS AS (price()) STORED);
        INSERT INTO prices VALUES (1)"""
    source = created(postgres, statements)

    new, _ = fill(dumped(postgres, source, form), source)

    assert postgres.sql(new, "SELECT price FROM prices") == "2"
    with pytest.raises(Failed, match=r"function rate\(\) does not exist"):
        fill(dumped(postgres, source, form))


@both_formats
def test_failed_objects_are_returned_and_the_rest_is_loaded(postgres, fill, form):
    statements = """CREATE EXTENSION pg_buffercache;
        CREATE TABLE notes AS SELECT 1;
        CREATE POLICY own ON notes TO reader USING (true);
        ALTER DATABASE :"DBNAME" SET timezone = 'Asia/Tokyo'"""
    source = created(
        postgres, statements, "rdsadmin", "TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'de'"
    )

    new, script = fill(dumped(postgres, source, form, "--create").replace(b"reader", b"absent"))

    extension, policy = script.failures
    assert extension.error == 'permission denied to create extension "pg_buffercache"'
    assert policy.statement == "CREATE POLICY own ON public.notes TO absent USING (true)"
    assert postgres.sql(new, "TABLE notes") == "1"
    assert script.locale["icu_locale"] == "de"
    assert script.setting_values == {"timezone": "'Asia/Tokyo'"}


@both_formats
@pytest.mark.parametrize("options", [(), ("--inserts",)])
def test_a_failed_row_ends_the_load_and_is_not_quoted(postgres, fill, form, options):
    source = created(postgres, "CREATE TABLE t (a text CHECK (a < 'q')); INSERT INTO t VALUES ('normal')")
    dump = dumped(postgres, source, form, *options).replace(b"normal", b"secret")

    with pytest.raises(
        Failed, match=r"violates check constraint .* in `(COPY|INSERT INTO) public.t"
    ) as error:
        fill(dump)

    assert "secret" not in str(error.value)


@both_formats
def test_the_rows_of_a_failed_table_never_run_as_statements(postgres, fill, form):
    statements = """CREATE EXTENSION citext;
        CREATE TABLE t AS SELECT 'CREATE ROLE from_row;'::citext FROM generate_series(1, 50000)"""
    dump = dumped(postgres, created(postgres, statements), form, "--schema=public")

    with pytest.raises(Failed, match=r'type "public.citext" does not exist, in `CREATE TABLE public.t'):
        fill(dump)

    assert not postgres.sql("postgres", "SELECT to_regrole('from_row')")


ENDINGS = {
    "inside a transaction": b"BEGIN; DELETE FROM notes;",
    "already exists": b"BEGIN; CREATE TABLE public.notes (); COMMIT;",
    "terminating connection": b"CREATE TABLE public.t AS SELECT pg_terminate_backend(pg_backend_pid());",
    "disk_full": b"""CREATE FUNCTION public.f() RETURNS int LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END';
        CREATE MATERIALIZED VIEW public.v AS SELECT f();""",
}


@pytest.mark.parametrize("cause", ENDINGS)
def test_an_error_that_concerns_more_than_one_object_ends_the_load(postgres, fill, cause):
    with pytest.raises(Failed, match=cause):
        fill(postgres.dump() + ENDINGS[cause])


@both_formats
@pytest.mark.parametrize(
    ("extension", "statements"),
    [
        ("pg_trgm", "CREATE FUNCTION similarity(text, text) RETURNS real RETURN 7"),
        ("isn", "CREATE DOMAIN isbn AS text; CREATE TABLE books AS SELECT 'unknown'::isbn"),
    ],
)
def test_a_live_extension_yields_to_the_dumps_own_names(postgres, load, form, extension, statements):
    store = postgres.store(created(postgres, f"CREATE EXTENSION citext; CREATE EXTENSION {extension}"))
    source = created(postgres, f"CREATE EXTENSION citext; SELECT 'a'::citext INTO users; {statements}")

    load(store, dumped(postgres, source, form, "--schema=public", "--quote-all-identifiers"))

    assert content(postgres, store.location("new")) == content(postgres, source)
    comparison = store.compare("new")
    assert f"extensions: removes {extension}" in comparison.differences
    assert not comparison.hazards


def test_output_that_ends_early_is_no_success(postgres, fill, monkeypatch):
    """Docker can drop a command's output, which lists the failed objects, and still report status 0."""
    run = Shell.load
    monkeypatch.setattr(Shell, "load", lambda *args, **options: replace(run(*args, **options), output=b""))

    with pytest.raises(Failed, match="ended early"):
        fill(postgres.dump())
