"""Errors in price and round-trip tables name the file and the line."""

import pytest

from quorate.errors import UsageError

PRICES = """{
 "date": "a \\"hours\\": [{, date",
 "instances": {"t3.small": 0.02,
\t"t3.l\\u0061rge": 0.08},
 "currency": "USD",
 "hours": 730
}"""
RTT = """{"note": {"zones": [[], {}]},
 "zones": ["a",
  "b"],
 "rtt_ms": [
  [0.1, 0.2],
  [0.3,
   0.4]]
}"""


@pytest.mark.parametrize(
    ("option", "old", "new", "line"),
    [
        ("prices", "0.08", '"0,08"', 4),
        ("prices", "730", "-1", 6),
        ("prices", "730", "NaN", 6),
        ("prices", '"USD"', "1", 5),
        ("prices", '"currency"', '"curency"', 5),
        ("prices", '"currency"', '"hours"', 6),
        ("prices", "t3.small", "T3.small", 3),
        ("prices", "t3.small", "t3.large", 4),
        ("prices", '"instances":', '"instances": [], "schema":', 3),
        ("prices", '"date":', '"date": 2026, "schema":', 2),
        ("rtt", "0.4", '"0.4ms"', 7),
        ("rtt", "0.2", "null", 5),
        ("rtt", "0.3,", "", 6),
        ("rtt", "[0.1, 0.2],", "", 4),
        ("rtt", "[0.1, 0.2]", "1", 5),
        ("rtt", '"b"', '"a"', 3),
        ("rtt", '"b"', '"A"', 3),
        ("rtt", '"b"', '"\\u001b"', 3),
        ("rtt", '"rtt_ms":', '"rtt_ms": 1, "other":', 4),
    ],
)
def test_an_invalid_value_in_a_planner_input_table_is_reported_with_its_line_number(
    planner, option, old, new, line
):
    content = {"prices": PRICES, "rtt": RTT}[option].replace(old, new)
    with pytest.raises(UsageError, match=f"'f', line {line}: "):
        planner(f"check 2,1 --{option} f", f=content)
