"""Which failures repeat a load with the wide search path, and which functions are then a hazard."""

from contextlib import nullcontext
from unittest.mock import MagicMock

import pytest

from quorate.data.postgres.failures import Failure, read_outcome
from quorate.data.postgres.load import Loader
from quorate.data.postgres.script import Script
from quorate.data.postgres.store import PostgresStore
from quorate.data.postgres.wide_path import (
    NeedsWidePath,
    ambiguities,
    misses_a_name,
    recheck_values,
    require_own_path,
)
from quorate.errors import Failed
from quorate.swarm.data.record import database


@pytest.mark.parametrize(("is_missing", "paths"), [(False, ["own"]), (True, ["own", "wide"])])
def test_the_dumps_own_path_comes_first_and_each_attempt_has_a_new_database(
    monkeypatch, tmp_path, is_missing, paths
):
    attempts = {}

    def load(loader, new, *_):
        attempts[new] = "wide" if loader.has_wide_path else "own"
        if is_missing and not loader.has_wide_path:
            raise NeedsWidePath(Failure("function plain(text) does not exist", "CREATE INDEX"))
        return Script()

    monkeypatch.setattr(Loader, "load", load)
    client = MagicMock(live="shop", **{"sql.return_value": "1"})
    monkeypatch.setattr("quorate.data.postgres.store.Permissions", MagicMock())
    said = []
    store = PostgresStore(database("shop_db", ""), "db", lambda: client, lambda: 0, said.append, "")

    store.load("new", tmp_path, lambda _: None)

    assert list(attempts.values()) == paths
    assert ["wide search path" in line for line in said] == ([True] if is_missing else [])


@pytest.mark.parametrize(
    ("error", "routine", "is_missing"),
    [
        ("42883: function plain(public.citext) does not exist", "ParseFuncOrColumn", True),
        ("42P01: Relation »orders« existiert nicht", "parserOpenTable", True),
        ('42704: type "cents" does not exist', "typenameType", True),
        ("42883: operator does not exist: public.ltree = public.ltree", "op_error", True),
        ("42883: function public.plain(text) does not exist", "ParseFuncOrColumn", False),
        ('42704: role "reader" does not exist', "get_role_oid", False),
        ("42501: permission denied for table orders", "aclcheck_error", False),
    ],
)
def test_only_a_missing_name_without_a_schema_needs_the_wide_path(error, routine, is_missing):
    output = f"psql:<stdin>:9: ERROR:  {error}\nLOCATION:  {routine}, a.c:1\npsql:<stdin>:9: STATEMENT:  COPY"

    (failure,) = read_outcome(output.encode()).failures

    assert misses_a_name(failure) == is_missing


@pytest.mark.parametrize(
    ("body", "mentions"),
    [
        ("SELECT Vat() FROM ORDERS", ["f() mentions orders, vat"]),
        ('TABLE "Año 2"', ["f() mentions año 2"]),
        ("EXECUTE $$orders$$", ["f() mentions orders"]),
        ("SELECT a<->b", ["f() mentions <->"]),
        ('SELECT app.vat() FROM "acme"."orders"', []),
        ("SELECT private FROM orders_2", []),
    ],
)
def test_a_body_is_ambiguous_if_it_has_a_shared_name_without_a_schema(body, mentions):
    assert list(ambiguities([("f()", body)], ["orders", "vat", "Año 2", "<->"])) == mentions


def test_no_body_is_ambiguous_without_shared_names():
    assert not list(ambiguities([("f()", "TABLE orders")], []))


@pytest.mark.parametrize(
    ("statement", "sqlstate", "has_function", "repeats"),
    [
        ("COPY public.t (n) FROM stdin", "P0001", "t", True),
        ("COPY public.t (n) FROM stdin", "P0001", "f", False),
        ("COPY public.t (n) FROM stdin", "53100", "t", False),
        ("ALTER TABLE ONLY public.t ADD CONSTRAINT c FOREIGN KEY (n)", "23503", "t", False),
        ("COMMENT ON POLICY own ON public.t", "42704", "t", False),
        ("ALTER TABLE public.t CLUSTER ON failed", "42704", "t", False),
    ],
)
def test_another_failure_needs_the_wide_path_only_if_a_function_can_cause_it(
    statement, sqlstate, has_function, repeats
):
    client = MagicMock(**{"sql.return_value": has_function})

    with pytest.raises(NeedsWidePath) if repeats else nullcontext():
        require_own_path(client, "new", [Failure("error", statement, sqlstate)])


def test_a_recheck_that_fails_leaves_the_values_in_doubt():
    (doubt,) = recheck_values(MagicMock(**{"sql.side_effect": Failed("no connection")}), "new", "")

    assert "cannot be checked (no connection)" in doubt.reason
