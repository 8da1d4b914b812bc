"""A dump loads with its own search path, and gets the wide one only if it needs that."""

import pytest

from quorate.data.stores import Server
from quorate.errors import Failed

from .databases import both_formats, content, created, dumped, rows

pytestmark = pytest.mark.slow
AGAIN = "Loading it again with a wide search path"
INTARRAY = "CREATE SCHEMA extensions; CREATE EXTENSION intarray SCHEMA extensions;"
POSTS = "CREATE TABLE posts (id int, tags int[]); INSERT INTO posts VALUES (1, '{1,NULL}');"
WRAPPER = """CREATE EXTENSION unaccent;
    CREATE FUNCTION plain(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT unaccent($1)';
    CREATE TABLE people AS SELECT 'Zoë'::text AS name;"""
NEEDS_PATH = f"{WRAPPER} ALTER TABLE people ADD CHECK (plain(name) <> '');"
OVERLOADS = f"""{POSTS} {INTARRAY}
    CREATE VIEW tagged AS SELECT id FROM posts WHERE tags @> '{{1}}';
    CREATE FUNCTION counted(int) RETURNS bigint
        BEGIN ATOMIC SELECT count(*) FROM posts WHERE tags @> ARRAY[$1]; END;
    CREATE VIEW archive AS SELECT to_jsonb(posts) FROM posts;
    CREATE SCHEMA api; CREATE FUNCTION api.to_jsonb(posts) RETURNS jsonb RETURN '1'::jsonb;"""
BEGIN = """CREATE TABLE bookings (id int PRIMARY KEY, begin date); INSERT INTO bookings VALUES (1, now());
    CREATE FUNCTION "begin"() RETURNS text LANGUAGE plpgsql AS 'begin return ''begin''; end';
    CREATE FUNCTION first_day() RETURNS date BEGIN ATOMIC SELECT "begin" FROM bookings; END;
    CREATE FUNCTION same_day("begin" date) RETURNS date RETURN "begin";
    CREATE PROCEDURE postpone() BEGIN ATOMIC UPDATE bookings SET "begin" = "begin" + 1; END;
    CREATE FUNCTION notes() RETURNS int LANGUAGE sql AS $$SELECT 1
-- TOC entry 99999 (class 1255 OID 1)
-- begin
$$;"""

IS_A = """CREATE EXTENSION citext;
    CREATE FUNCTION is_a(citext) RETURNS bool IMMUTABLE LANGUAGE sql AS $$SELECT $1 = 'a'$$;"""
LTREE = """CREATE EXTENSION ltree; CREATE FUNCTION child(ltree, text) RETURNS ltree IMMUTABLE LANGUAGE {};
    CREATE TABLE t (p ltree, n text, g ltree GENERATED ALWAYS AS (child(p, n)) STORED);
    INSERT INTO t VALUES ('top.a', 'b')"""
SILENT = {
    "ltree": LTREE.format("plpgsql AS 'BEGIN RETURN $1 || $2; END'"),
    "an exception handler": """CREATE EXTENSION unaccent;
        CREATE FUNCTION slug(text) RETURNS text IMMUTABLE LANGUAGE plpgsql
            AS 'BEGIN RETURN unaccent($1); EXCEPTION WHEN OTHERS THEN RETURN NULL; END';
        CREATE TABLE t (n text, g text GENERATED ALWAYS AS (slug(n)) STORED); INSERT INTO t VALUES ('Zoë')""",
    "a domain of citext": f"""{IS_A} CREATE DOMAIN email AS citext;
        CREATE TABLE t (n email, g bool GENERATED ALWAYS AS (is_a(n)) STORED); INSERT INTO t VALUES ('A')""",
}


def doubt(comparison):
    (hazard,) = comparison.hazards
    assert hazard.code == "ambiguous-name"
    return hazard.message


@both_formats
@pytest.mark.parametrize(
    "statements",
    [
        pytest.param(OVERLOADS, id="views and functions"),
        pytest.param(
            f"{POSTS} ALTER TABLE posts ADD CHECK (NOT tags && '{{0}}'); CREATE EXTENSION intarray",
            id="a check",
        ),
    ],
)
def test_an_overload_does_not_replace_a_built_in_name(postgres, reload, statements, form):
    source = created(postgres, statements)

    copy, comparison = reload(source, form)

    assert content(postgres, copy) == content(postgres, source)
    assert rows(postgres, copy) == rows(postgres, source)
    assert not postgres.said and not comparison.hazards


def test_a_function_that_only_analyze_calls_keeps_the_dumps_own_path(postgres, reload):
    source = created(postgres, f"{OVERLOADS} {WRAPPER} CREATE STATISTICS s ON (plain(name)) FROM people")

    copy, comparison = reload(source, "-Fc")

    assert content(postgres, copy) == content(postgres, source)
    assert not postgres.said
    # PostgreSQL 17 and later analyze with a fixed search path, so that fails in the source too.
    assert bool(comparison.hazards) == (postgres.store(source).client.server_version >= 17)


@pytest.mark.parametrize("name", SILENT)
def test_other_values_on_the_applications_path_repeat_the_load(postgres, reload, name):
    source = created(postgres, SILENT[name])

    copy, comparison = reload(source, "-Fc")

    assert rows(postgres, copy) == rows(postgres, source)
    (line,) = postgres.said
    assert "other values for public.t.g" in line and AGAIN in line
    assert "the values of public.t.g depend on the search path" in doubt(comparison)


def test_a_function_with_its_own_search_path_leaves_no_doubt(postgres, reload):
    source = created(postgres, f"{SILENT['ltree']}; ALTER FUNCTION child SET search_path = public")

    copy, comparison = reload(source, "-Fc")

    assert rows(postgres, copy) == rows(postgres, source)
    assert not postgres.said and not comparison.hazards


def test_forced_row_security_neither_hides_other_values_nor_is_lifted(postgres, reload):
    forced = (
        "ALTER TABLE t ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY; CREATE POLICY p ON t USING (true)"
    )
    source = created(postgres, f"{SILENT['ltree']}; {forced}")

    copy, _ = reload(source, "-Fc")

    assert rows(postgres, copy) == rows(postgres, source)
    assert content(postgres, copy) == content(postgres, source)


def test_a_name_that_is_only_displayed_by_the_path_does_not_repeat_the_load(postgres, reload):
    statements = """CREATE FUNCTION f(text) RETURNS text LANGUAGE sql AS 'SELECT $1'; CREATE TABLE posts ();
        CREATE MATERIALIZED VIEW m AS SELECT 'posts'::regclass, f('A'), now()"""

    reload(created(postgres, statements), "-Fc")

    assert AGAIN not in "".join(postgres.said)


def test_computing_the_values_again_fires_no_event_trigger(postgres, load):
    statements = """CREATE SEQUENCE events;
        CREATE FUNCTION count_event() RETURNS event_trigger LANGUAGE plpgsql
            AS $$BEGIN PERFORM nextval('public.events'); END$$;
        CREATE EVENT TRIGGER audit ON ddl_command_end WHEN TAG IN ('CREATE FUNCTION')
            EXECUTE FUNCTION count_event()"""
    source = created(postgres, statements, "rdsadmin")
    store = postgres.store(source, user="rdsadmin")

    load(store, dumped(postgres, source, "-Fc"))

    assert postgres.sql(store.location("new"), "SELECT is_called FROM events", "rdsadmin") == "f"
    assert postgres.sql(store.location("new"), "SELECT evtenabled FROM pg_event_trigger", "rdsadmin") == "O"


@pytest.mark.parametrize("others", ["", ", now(), random()"], ids=["stable", "with the time"])
def test_a_materialized_view_is_computed_again_through_views_and_functions(postgres, reload, others):
    statements = f"""{IS_A} CREATE FUNCTION bound(citext) RETURNS bool RETURN is_a($1);
        CREATE VIEW v AS SELECT bound('A'); CREATE MATERIALIZED VIEW m AS SELECT bound{others} FROM v"""
    source = created(postgres, statements)

    copy, _ = reload(source, "-Fc")

    assert postgres.sql(copy, "SELECT bound FROM m") == postgres.sql(source, "SELECT bound FROM m")
    assert "other values for public.m" in postgres.said[-1]


@pytest.mark.parametrize(
    "columns",
    ["now(), random() < 0.5", "clock_timestamp(), gen_random_uuid()", "tags @> '{1}', 'posts'::regclass"],
)
def test_a_view_that_differs_for_another_reason_keeps_the_dumps_own_path(postgres, reload, columns):
    view = f"CREATE MATERIALIZED VIEW m AS SELECT is_a('a'), {columns} FROM posts;"
    overload = "CREATE FUNCTION f(int[], int[]) RETURNS bool RETURN false;"
    overload += "CREATE OPERATOR @> (FUNCTION = f, LEFTARG = int[], RIGHTARG = int[])"

    reload(created(postgres, IS_A + POSTS + view + overload), "-Fc")

    assert not postgres.said


def test_an_overload_outside_the_applications_path_is_a_hazard(postgres, reload):
    statements = """CREATE SCHEMA api; CREATE FUNCTION api.to_jsonb(int) RETURNS jsonb RETURN '0'::jsonb;
        CREATE FUNCTION f(int) RETURNS jsonb IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN to_jsonb($1); END';
        CREATE TABLE t (n int, g jsonb GENERATED ALWAYS AS (f(n)) STORED); INSERT INTO t VALUES (1)"""
    source = created(postgres, statements)

    copy, comparison = reload(source, "-Fc")

    assert rows(postgres, copy) == rows(postgres, source)
    assert "the values of public.t.g depend on the search path" in doubt(comparison)


def test_a_view_that_writes_is_not_computed_again(postgres, reload):
    statements = """CREATE SEQUENCE s;
        CREATE FUNCTION f() RETURNS bigint LANGUAGE sql AS $$SELECT nextval('public.s')$$;
        CREATE MATERIALIZED VIEW m AS SELECT f()"""

    copy, comparison = reload(created(postgres, statements), "-Fc")

    assert postgres.sql(copy, "SELECT f = last_value FROM m, s") == "t"
    assert "public.m cannot be computed again" in doubt(comparison)


def test_a_live_extension_does_not_replace_a_built_in_name(postgres, load):
    source = created(postgres, f"{POSTS} CREATE VIEW tagged AS SELECT tags @> '{{1}}' FROM posts")
    store = postgres.store(created(postgres, "CREATE EXTENSION intarray"))

    load(store, dumped(postgres, source, "-Fc"))

    assert rows(postgres, store.location("new")) == rows(postgres, source)


@pytest.mark.parametrize("options", [("-Fc",), ("-Fp",), ("-Fp", "--inserts")], ids=" ".join)
@pytest.mark.parametrize("others", ["", NEEDS_PATH], ids=["own path", "wide path"])
def test_functions_can_use_the_name_begin(postgres, reload, others, options):
    source = created(postgres, BEGIN + others)

    copy, comparison = reload(source, *options)

    assert content(postgres, copy) == content(postgres, source)
    assert not comparison.hazards


def test_a_failed_object_takes_no_function_named_begin_with_it(postgres, load):
    source = created(postgres, f"{BEGIN} CREATE VIEW later AS SELECT lower('a')")
    store = postgres.store(source)

    load(store, dumped(postgres, source, "-Fc").replace(b"SELECT lower(", b"SELECT 1 + ,("))

    (failure,) = store.compare("new").differences[1:]
    assert "CREATE VIEW public.later" in failure
    assert postgres.sql(store.location("new"), 'SELECT "begin"(), first_day() IS NULL') == "begin|f"


@both_formats
@pytest.mark.parametrize(
    ("cause", "statements"),
    [
        ("function unaccent(text) does not exist", NEEDS_PATH),
        (
            'relation "rates" does not exist',
            """CREATE TABLE rates AS SELECT 19 AS rate;
            CREATE FUNCTION known() RETURNS bool LANGUAGE sql AS 'SELECT count(*) >= 0 FROM rates';
            CREATE TABLE prices (id int CHECK (known())); INSERT INTO prices VALUES (1)""",
        ),
        (
            'type "cents" does not exist',
            """CREATE DOMAIN cents AS int;
            CREATE FUNCTION valid(int) RETURNS bool LANGUAGE sql AS 'SELECT $1::cents > 0';
            CREATE TABLE prices (net int CHECK (valid(net))); INSERT INTO prices VALUES (1)""",
        ),
        (
            "operator does not exist: public.hstore = public.hstore",
            """CREATE EXTENSION hstore; CREATE TABLE edits AS SELECT ''::hstore AS old, ''::hstore AS new;
            CREATE VIEW changed AS SELECT old IS DISTINCT FROM new FROM edits""",
        ),
        (
            "violates check constraint",
            """CREATE EXTENSION citext;
            CREATE FUNCTION is_admin(citext) RETURNS bool LANGUAGE sql AS $$SELECT $1 = 'admin'$$;
            CREATE TABLE admins (name citext CHECK (is_admin(name))); INSERT INTO admins VALUES ('Admin')""",
        ),
        ("return type mismatch", LTREE.format("sql AS 'SELECT $1 || $2'")),
        (
            "could not create unique index",
            f"""{IS_A} CREATE TABLE t (k int, s citext); INSERT INTO t VALUES (1, 'A'), (1, 'b');
            CREATE UNIQUE INDEX ON t (k) WHERE NOT is_a(s)""",
        ),
        (
            "bad name",
            """CREATE EXTENSION unaccent; CREATE FUNCTION ok(text) RETURNS bool LANGUAGE plpgsql
                AS $$BEGIN RETURN unaccent($1) > ''; EXCEPTION WHEN OTHERS THEN RAISE 'bad name'; END$$;
            CREATE TABLE t (n text CHECK (ok(n))); INSERT INTO t VALUES ('a')""",
        ),
    ],
    ids=["function", "table", "type", "operator", "an extension's operator", "result", "index", "handler"],
)
def test_a_missing_name_repeats_the_load_with_the_wide_path(postgres, reload, cause, statements, form):
    source = created(postgres, statements)

    copy, comparison = reload(source, form)

    (line,) = postgres.said
    assert cause in line and AGAIN in line
    assert content(postgres, copy) == content(postgres, source)
    assert not comparison.hazards


@pytest.mark.parametrize("options", [("--table=posts", "--table=tagged"), ()], ids=["function", "role"])
def test_an_object_that_no_path_can_find_keeps_the_dumps_own_path(postgres, load, options):
    statements = """CREATE FUNCTION twice(int) RETURNS int IMMUTABLE RETURN 2 * $1;
        CREATE INDEX ON posts (twice(id)); CREATE POLICY own ON posts TO reader USING (true);
        COMMENT ON POLICY own ON posts IS 'x'; CREATE FUNCTION f() RETURNS int LANGUAGE sql AS 'SELECT 1';"""
    source = created(postgres, OVERLOADS + statements)
    store = postgres.store(source)

    load(store, dumped(postgres, source, "-Fc", *options).replace(b"reader", b"absent"))

    assert not postgres.said
    assert [hazard.code for hazard in store.compare("new").hazards] == ["failed-objects"]
    assert postgres.sql(store.location("new"), "TABLE tagged") == "1"


@pytest.mark.parametrize("kind", ["server", "stack"])
def test_a_stream_is_dumped_again_for_the_wide_path(postgres, load, kind):
    many = "INSERT INTO people SELECT repeat('x', 1000) FROM generate_series(1, 5000)"
    source = created(postgres, NEEDS_PATH + many)
    url = f"postgres://shop@/{source}?host={postgres.variables['PGHOST']}"
    store = postgres.store(created(postgres))

    load(store, Server(url) if kind == "server" else postgres.store(source))

    assert content(postgres, store.location("new")) == content(postgres, source)


def test_both_attempts_together_report_the_size_of_the_file_once(postgres, load):
    source = created(postgres, NEEDS_PATH)
    dump = dumped(postgres, source)

    assert load(postgres.store(source), dump) == len(dump)


def test_an_interruption_between_the_attempts_leaves_no_database(postgres, load):
    def interrupt(_):
        raise KeyboardInterrupt

    source = created(postgres, NEEDS_PATH)
    store = postgres.store(source)
    store.say = interrupt
    before = store.client.databases()

    with pytest.raises(KeyboardInterrupt):
        load(store, dumped(postgres, source))

    assert store.client.databases() == before


def test_a_load_can_need_both_the_wide_path_and_fewer_extensions(postgres, load):
    source = created(postgres, f"{NEEDS_PATH} CREATE DOMAIN isbn AS text")
    store = postgres.store(created(postgres, "CREATE EXTENSION isn"))

    load(store, dumped(postgres, source, "-Fc"))

    assert content(postgres, store.location("new")) == content(postgres, source)


def test_a_name_that_the_wide_path_lacks_too_fails_the_load(postgres, load):
    source = created(postgres, NEEDS_PATH)

    with pytest.raises(Failed, match=r"cannot load database db: function unaccent\(text\) does not exist"):
        load(postgres.store(created(postgres)), dumped(postgres, source, "--schema=public"))

    assert len(postgres.said) == 1


@both_formats
@pytest.mark.parametrize(
    ("mention", "statements"),
    [
        (
            "public.item() mentions orders",
            """CREATE SCHEMA acme; CREATE TABLE acme.orders AS SELECT 'of acme' AS item;
            CREATE SCHEMA zeta; CREATE TABLE zeta.orders AS SELECT 'of zeta' AS item;
            SET search_path = zeta;
            CREATE FUNCTION public.item() RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT item FROM orders';
            CREATE TABLE summary (id int, item text GENERATED ALWAYS AS (public.item()) STORED);
            INSERT INTO summary VALUES (1)""",
        ),
        (
            "app.gross(integer) mentions vat",
            """CREATE FUNCTION public.vat() RETURNS int IMMUTABLE RETURN 16;
            CREATE SCHEMA app; CREATE FUNCTION app.vat() RETURNS int IMMUTABLE RETURN 19;
            SET search_path = app, public;
            CREATE FUNCTION gross(int) RETURNS int IMMUTABLE
                LANGUAGE plpgsql AS 'BEGIN RETURN $1 + vat(); END';
            CREATE TABLE prices (net int, gross int GENERATED ALWAYS AS (gross(net)) STORED);
            INSERT INTO prices VALUES (100)""",
        ),
        (
            "public.label(text) mentions concat",
            f"""{NEEDS_PATH} CREATE SCHEMA api;
            CREATE FUNCTION api.concat(text, text) RETURNS text RETURN $1 || $2;
            CREATE FUNCTION label(text) RETURNS text LANGUAGE sql AS 'SELECT concat($1, NULL::text)'""",
        ),
        (
            "zeta.words mentions docs",
            f"""{NEEDS_PATH} CREATE SCHEMA acme; CREATE TABLE acme.docs AS SELECT to_tsvector('acme') AS v;
            CREATE SCHEMA zeta; CREATE TABLE zeta.docs AS SELECT to_tsvector('zeta') AS v;
            CREATE MATERIALIZED VIEW zeta.labels AS SELECT 'docs' AS label, docs.v FROM zeta.docs;
            CREATE MATERIALIZED VIEW zeta.words AS SELECT word FROM ts_stat('SELECT v FROM docs')
                WITH NO DATA""",
        ),
    ],
    ids=["tenants", "public and another schema", "a built-in function", "a query in a view"],
)
def test_a_name_of_several_schemas_is_a_hazard_on_the_wide_path(postgres, reload, mention, statements, form):
    _, comparison = reload(created(postgres, statements), form)

    (hazard,) = comparison.hazards
    assert hazard.code == "ambiguous-name"
    assert hazard.message.endswith(f": {mention}")


def test_a_function_that_the_wide_path_cannot_mislead_is_no_hazard(postgres, reload):
    statements = """CREATE SCHEMA acme; CREATE TABLE acme.orders (); CREATE TABLE orders ();
        CREATE EXTENSION citext; CREATE EXTENSION pgcrypto;
        CREATE FUNCTION named() RETURNS void LANGUAGE sql AS 'DELETE FROM acme.orders';
        CREATE FUNCTION fixed() RETURNS void SET search_path = acme LANGUAGE sql AS 'DELETE FROM orders';
        CREATE FUNCTION bound() RETURNS void BEGIN ATOMIC DELETE FROM orders; END;
        CREATE FUNCTION later() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN DELETE FROM orders; END';
        CREATE FUNCTION token() RETURNS text LANGUAGE sql AS 'SELECT max(gen_random_uuid()::text)'"""

    _, comparison = reload(created(postgres, NEEDS_PATH + statements), "-Fc")

    assert AGAIN in postgres.said[0]
    assert not comparison.hazards


def test_the_wide_path_names_the_objects_that_may_have_got_an_overload(postgres, reload):
    harmless = """CREATE EXTENSION citext; CREATE EXTENSION pgcrypto;
        CREATE TABLE t (id uuid DEFAULT public.gen_random_uuid(), mail citext CHECK (mail <> ''));"""

    reload(created(postgres, NEEDS_PATH + harmless + OVERLOADS), "-Fc")

    _, warning = postgres.said
    assert warning.count(";") == 2
    assert "public.archive uses function api.to_jsonb(public.posts)" in warning
    assert "public.counted(integer) uses operator extensions.@>" in warning
    assert "public.tagged uses operator extensions.@>" in warning
