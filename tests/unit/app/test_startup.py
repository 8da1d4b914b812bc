"""What a command costs before its first write: modules, logins, child processes and round trips."""

import subprocess
import sys
from unittest.mock import Mock

import pytest

from quorate.client.access import leader_engine
from quorate.client.access.early_login import early_login, take_login
from quorate.errors import Failed

from ...memory_swarm import parsed_files
from ...memory_swarm.cluster import service
from ...memory_swarm.site import routed

LIST_MODULES_AT_LOGIN = """
import sys
from quorate.cli import account, main
from quorate.client.access import early_login
account.announce_account = lambda *_: None
early_login.early_login = early_login.take_login = lambda _: sys.exit(print(*sys.modules))
main.run(sys.argv[1:])
"""


@pytest.fixture
def logins(shop, monkeypatch):
    events = []

    def log_in(_table, stack):
        events.append("open")
        stack.callback(events.append, "close")
        return shop.tunnel

    monkeypatch.setattr(leader_engine, "_try_managers", log_in)
    return events


@pytest.mark.parametrize("command", ["deploy", "ps"])
def test_the_login_starts_before_most_modules_are_imported(shop, monkeypatch, command):
    shop.write({"web": service()})
    monkeypatch.setenv("AWS_DEFAULT_REGION", "us-east-1")
    monkeypatch.setenv("AWS_ENDPOINT_URL", "unused://aws.invalid")

    modules = subprocess.check_output(
        [sys.executable, "-c", LIST_MODULES_AT_LOGIN, command], text=True
    ).split()

    assert not {"docker", "requests", "jinja2", "asyncio"}.intersection(modules)
    assert 0 < sum(name.startswith("quorate.") for name in modules) <= 130


def test_a_release_logs_in_once_and_logs_out(shop, logins):
    shop.given({"web": service()})

    assert logins == ["open", "close"]


def test_invalid_files_leave_no_login_open(shop, logins):
    result = shop.release({"web": service(no_such_key=1)})

    assert (result.code, logins) == (2, ["open", "close"])


def test_a_failed_login_is_reported_once_and_hides_no_error_in_the_files(shop, monkeypatch):
    monkeypatch.setattr(leader_engine, "_try_managers", log_in := Mock(side_effect=Failed("denied")))

    result = shop.release({"web": service()})
    assert (result.code, result.output.count("denied"), log_in.call_count) == (1, 1, 1)

    assert "no_such_key" in shop.release({"web": service(no_such_key=1)}).output


def test_a_reconnection_does_not_reuse_the_early_login(shop, logins):
    with early_login(shop.table):
        for _ in range(2):
            with take_login(shop.table):
                logins.append("use")

    assert logins == ["open", "use", "close"] * 2


def test_a_release_needs_few_processes_and_round_trips_for_its_first_write(shop, site, monkeypatch):
    shop.given({"web": routed()})
    monkeypatch.setattr(parsed_files, "IS_ENABLED", False)
    monkeypatch.setattr(subprocess, "Popen", start := Mock(wraps=subprocess.Popen))
    costs = []

    def record(_method, path):
        if "/services/" in path and path.endswith("/update"):
            costs.append({"processes": start.call_count, "round trips": shop.round_trips})

    shop.before_call.append(record)
    shop.round_trips = 0
    shop.given({"web": routed("2")})

    assert costs == [{"processes": 4, "round trips": 18}]


def test_the_mfa_code_is_requested_before_the_login_starts(shop, logins, monkeypatch):
    monkeypatch.setattr(f"{early_login.__module__}.prompt_for_mfa", lambda _: logins.append("prompt"))

    shop.given({"web": service()})

    assert logins == ["prompt", "open", "close"]
