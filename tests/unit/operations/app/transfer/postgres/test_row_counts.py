"""The numbers of rows in tables that are too large to count."""

import pytest

from .databases import created, dumped

pytestmark = pytest.mark.slow


def orders(postgres, count):
    rows = f"SELECT n, repeat('x', 1000) FROM generate_series(1, {count}) n"
    return created(postgres, f"CREATE TABLE orders WITH (autovacuum_enabled = off) AS {rows}")


def test_a_loaded_table_has_its_own_number_of_rows_before_and_after_the_switch(postgres, load):
    """A session's report of its inserts depends on timing, so this loads three times."""
    store = postgres.store(orders(postgres, 20_000))
    dump = dumped(postgres, orders(postgres, 10_000), "-Fc")

    for copy in ("first", "second", "third"):
        load(store, dump, copy)
        assert store.compare(copy).differences == ["rows: orders about 20,000 -> about 10,000"]
    store.switch("third", "kept")

    assert store.compare("kept").differences == ["rows: orders about 10,000 -> about 20,000"]


def test_a_live_table_keeps_its_number_when_the_server_resets_its_counters(postgres, load):
    live = orders(postgres, 20_000)
    postgres.sql(live, "ANALYZE")
    postgres.sql(live, "SELECT pg_stat_reset(); INSERT INTO orders VALUES (0)", "rdsadmin")
    store = postgres.store(live)

    load(store, dumped(postgres, orders(postgres, 1)))

    assert store.compare("new").differences == ["rows: orders about 20,000 -> 1"]
