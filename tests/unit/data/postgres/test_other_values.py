"""A load whose stored values may differ from the source's is not switched to without consent."""

import pytest

from quorate.data.stores import Server

from .databases import created, dumped

pytestmark = pytest.mark.slow
FLAGGED = """
    CREATE FUNCTION public.is_admin({0}.citext) RETURNS bool IMMUTABLE LANGUAGE sql
        AS $$SELECT $1 = 'admin'$$;
    CREATE TABLE public.users (name {0}.citext,
        admin bool GENERATED ALWAYS AS (public.is_admin(name)) STORED);
    INSERT INTO public.users VALUES ('Admin')"""


@pytest.mark.parametrize(
    "statements",
    [
        pytest.param(
            "CREATE SCHEMA extensions; CREATE EXTENSION citext SCHEMA extensions;"
            "SET search_path = public, extensions;" + FLAGGED.format("extensions"),
            id="the source's clients had a longer path",
        ),
        pytest.param(
            "CREATE EXTENSION citext; CREATE SCHEMA app; SET search_path = app;" + FLAGGED.format("public"),
            id="the source's clients had a shorter path",
        ),
    ],
)
def test_other_values_are_a_hazard(postgres, load, statements):
    source = created(postgres, statements)
    store = postgres.store(created(postgres))

    load(store, dumped(postgres, source, "-Fc"))

    values = [postgres.sql(name, "SELECT admin FROM users") for name in (source, store.location("new"))]
    assert values[0] == values[1] or store.compare("new").hazards, (values, postgres.said)


@pytest.mark.parametrize("kind", ["server", "stack"])
@pytest.mark.parametrize(("path", "hazards"), [("public", []), ("app", ["ambiguous-name"])])
def test_a_running_source_shows_whether_the_values_differ(postgres, load, kind, path, hazards):
    setup = f"CREATE EXTENSION citext; CREATE SCHEMA app; SET search_path = {path};"
    source = created(postgres, setup + FLAGGED.format("public"))
    url = f"postgres://shop@/{source}?host={postgres.variables['PGHOST']}"
    store = postgres.store(created(postgres))

    load(store, Server(url) if kind == "server" else postgres.store(source))

    assert [hazard.code for hazard in store.compare("new").hazards] == hazards
