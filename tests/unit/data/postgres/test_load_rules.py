"""One short case on a real server for each rule of a load. The slow tests have the variations."""

import shutil
import subprocess

import pytest

from quorate_lab.cloud.database_views import postgres_programs

from .databases import content, created, dumped, rows
from .test_row_counts import orders
from .test_search_path import AGAIN, BEGIN, NEEDS_PATH, OVERLOADS, SILENT


def can_create_namespaces():
    return shutil.which("unshare") and not subprocess.call(["unshare", "--pid", "true"])


pytestmark = [
    pytest.mark.needs(f"{postgres_programs() or '/usr/lib/postgresql'}/initdb"),
    pytest.mark.skipif(not can_create_namespaces(), reason="the server's namespace needs root"),
]


def test_a_dump_with_overloads_and_the_name_begin_loads_as_it_is_written(postgres, reload):
    source = created(postgres, OVERLOADS + BEGIN)

    copy, comparison = reload(source, "-Fc")

    assert content(postgres, copy) == content(postgres, source)
    assert not postgres.said and not comparison.hazards


def test_a_missing_name_repeats_the_load_and_a_shared_name_is_then_a_hazard(postgres, reload):
    tenants = """CREATE SCHEMA acme; CREATE TABLE acme.orders (); CREATE TABLE orders ();
        CREATE FUNCTION clear() RETURNS void LANGUAGE sql AS 'DELETE FROM orders'"""

    _, comparison = reload(created(postgres, NEEDS_PATH + tenants), "-Fc")

    assert AGAIN in postgres.said[0]
    assert [hazard.code for hazard in comparison.hazards] == ["ambiguous-name"]


def test_a_generated_column_keeps_the_values_of_the_source(postgres, reload):
    source = created(postgres, SILENT["ltree"])

    copy, _ = reload(source, "-Fp")

    assert rows(postgres, copy) == rows(postgres, source)


def test_a_loaded_table_has_its_own_number_of_rows_before_and_after_the_switch(postgres, load):
    """A session's report of its inserts depends on timing, so this loads three times."""
    live = orders(postgres, 20_000)
    postgres.sql(live, "ANALYZE")
    store = postgres.store(live)
    dump = dumped(postgres, orders(postgres, 10_000), "-Fc")

    for copy in ("first", "second", "third"):
        load(store, dump, copy)
        assert store.compare(copy).differences == ["rows: orders about 20,000 -> about 10,000"]
    store.switch("third", "kept")

    assert store.compare("kept").differences == ["rows: orders about 10,000 -> about 20,000"]
