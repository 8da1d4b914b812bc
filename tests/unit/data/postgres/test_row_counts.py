"""The numbers of rows in tables that are too large to count."""

import pytest

from .databases import created, dumped

pytestmark = pytest.mark.slow


def orders(postgres, count):
    rows = f"SELECT n, repeat('x', 1000) FROM generate_series(1, {count}) n"
    return created(postgres, f"CREATE TABLE orders WITH (autovacuum_enabled = off) AS {rows}")


def test_a_live_table_keeps_its_number_when_the_server_resets_its_counters(postgres, load):
    live = orders(postgres, 20_000)
    postgres.sql(live, "ANALYZE")
    postgres.sql(live, "SELECT pg_stat_reset(); INSERT INTO orders VALUES (0)", "rdsadmin")
    store = postgres.store(live)

    load(store, dumped(postgres, orders(postgres, 1)))

    assert store.compare("new").differences == ["rows: orders 20,001 -> 1"]


def test_a_live_table_that_was_never_analyzed_is_counted(postgres, load):
    live = orders(postgres, 10_000)
    postgres.sql(live, "SELECT pg_stat_reset()", "rdsadmin")
    postgres.sql(live, "INSERT INTO orders TABLE orders")
    store = postgres.store(live)

    load(store, dumped(postgres, orders(postgres, 10_000), "-Fc"))

    (difference,) = store.compare("new").differences
    assert difference.endswith("20,000 -> about 10,000")


def test_a_live_table_is_counted_when_its_estimates_disagree(postgres, load):
    """The server subtracts the deleted rows again, from the result of ANALYZE."""
    live = orders(postgres, 30_000)
    postgres.sql(live, "DELETE FROM orders WHERE n <= 10000; ANALYZE orders")
    store = postgres.store(live)

    load(store, dumped(postgres, orders(postgres, 10_000), "-Fc"))

    (difference,) = store.compare("new").differences
    assert difference.endswith("20,000 -> about 10,000")
