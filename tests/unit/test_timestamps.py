"""The shared UTC timestamp format."""

from datetime import datetime

import pytest

from quorate.timestamps import format_timestamp, parse_timestamp


@pytest.mark.parametrize(
    "at", [0, 0.9, datetime(1970, 1, 1), datetime.fromisoformat("1970-01-01T02:00+02:00")]
)
def test_timestamps_are_written_in_utc_and_parse_back_to_the_same_time(at):
    assert format_timestamp(at) == "1970-01-01T00:00:00Z"
    assert parse_timestamp(format_timestamp(at)).timestamp() == 0
