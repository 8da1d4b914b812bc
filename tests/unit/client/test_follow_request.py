"""Commands poll quickly for a response at first, and then slow down."""

from itertools import pairwise
from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from quorate.client import waiting
from quorate.client.follow_request import TABLE_SECONDS, forecast
from quorate.contract.forecasts import DrainForecast
from quorate.contract.requests import Request


@pytest.fixture
def pauses(monkeypatch):
    slept = []
    monkeypatch.setattr(waiting, "time", SimpleNamespace(sleep=slept.append, monotonic=lambda: sum(slept)))
    return slept


def table_that_responds_after(seconds, pauses):
    return Mock(forecast=lambda: DrainForecast("mine") if sum(pauses) >= seconds else None)


@pytest.mark.parametrize(("seconds", "last_pause"), [(0.1, 0.04), (10, TABLE_SECONDS)])
def test_polls_for_a_forecast_start_quickly_and_slow_down(pauses, seconds, last_pause):
    forecast(table_that_responds_after(seconds, pauses), Request("mine", "drain"))
    assert pauses[-1] == pytest.approx(last_pause, abs=0.01)


def test_a_check_that_another_client_replaced_is_not_posted_again_at_once(pauses):
    table, posted = table_that_responds_after(2, pauses), []
    table.check.return_value = Request("other", "drain")
    table.post_check = lambda _: posted.append(sum(pauses))
    forecast(table, Request("mine", "drain"))
    assert min(later - earlier for earlier, later in pairwise(posted)) >= TABLE_SECONDS
