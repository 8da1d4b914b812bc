"""Which differences between two databases are shown, and which need --allow."""

from dataclasses import replace

import pytest

from quorate.data.postgres.differences import from_live, hazards
from quorate.data.postgres.failures import Failure
from quorate.data.postgres.inventory import Inventory, Table
from quorate.data.postgres.script import Script

PLAIN = Table(1, is_counted=True, owner="shop", has_row_security=False, forces_row_security=False)
SECURED = replace(PLAIN, has_row_security=True)
FORCED = replace(SECURED, forces_row_security=True)


def codes_of(*databases):
    return [hazard.code for hazard in hazards("db", *databases)]


def database(table):
    return Inventory({"Notes": table} if table else {})


@pytest.mark.parametrize(
    ("source_owner", "live", "copy", "codes"),
    [
        ("shop", PLAIN, None, ["empty-source"]),
        ("shop", replace(PLAIN, rows=0), None, []),
        ("shop", PLAIN, replace(PLAIN, rows=0), []),
        ("other", None, SECURED, ["row-security"]),
        ("other", PLAIN, SECURED, ["row-security"]),
        ("other", None, FORCED, []),
        ("other", None, PLAIN, []),
        ("other", SECURED, SECURED, []),
        ("other", replace(SECURED, rows=0), SECURED, ["row-security"]),
        ("shop", None, SECURED, []),
        ("shop", SECURED, PLAIN, ["row-security"]),
        ("shop", FORCED, SECURED, ["row-security"]),
        ("shop", replace(SECURED, owner="other"), SECURED, ["row-security"]),
    ],
)
def test_lost_rows_and_lost_row_security_are_hazards(source_owner, live, copy, codes):
    source = Script()
    source.permissions.append(f'ALTER TABLE public."Notes" OWNER TO {source_owner};'.encode())

    assert codes_of(source, database(live), database(copy)) == codes


def test_an_empty_source_is_a_hazard_even_if_only_one_live_table_has_rows():
    live = Inventory({"orders": PLAIN, "sessions": replace(PLAIN, rows=0)})

    assert codes_of(Script(), live, Inventory()) == ["empty-source"]


def test_a_function_that_the_wide_path_may_have_misled_is_a_hazard():
    source = Script()
    source.ambiguities.append("report() mentions orders")

    assert codes_of(source, database(PLAIN), database(PLAIN)) == ["ambiguous-name"]


def test_an_unreadable_live_database_does_not_hide_the_sources_hazards():
    source = Script()
    source.failures.append(Failure("no such function", "CREATE VIEW totals"))

    assert codes_of(source, None, Inventory()) == ["failed-objects", "empty-source"]


def test_a_long_list_starts_with_the_greatest_loss_and_omits_similar_estimates():
    live = {f"t{rows}": replace(PLAIN, rows=rows, is_counted=False) for rows in range(100, 900, 100)}
    copy = dict.fromkeys(live, replace(PLAIN, rows=95))

    (line,) = from_live(Inventory(live), Inventory(copy))

    assert line.startswith("rows: t800 about 800 -> 95, t700")
    assert line.endswith(" and 2 more")
