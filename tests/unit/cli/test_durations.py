"""The duration format of command options and scaling labels."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.durations import format_duration, parse_duration


@pytest.mark.parametrize(
    ("text", "seconds"), [("90", 90), ("1.5", 1.5), ("10m", 600), ("1h30m", 5400), ("1d", 86_400)]
)
def test_a_valid_duration_is_parsed_into_seconds(text, seconds):
    assert parse_duration(text, 1, 86_400) == seconds


@pytest.mark.parametrize("text", ["", "0", "-5", "25h", "1h30", "10ms", "1.5", "nan", "inf", "٣", "9" * 400])
def test_an_invalid_duration_is_rejected_with_the_allowed_range(text):
    with pytest.raises(ValueError, match="from 1s to 1d"):
        parse_duration(text, 1, 86_400, whole=True)


@given(st.integers(0, 10**9))
def test_a_formatted_duration_parses_to_the_same_value(seconds):
    assert parse_duration(format_duration(seconds), 0, 10**9) == seconds
