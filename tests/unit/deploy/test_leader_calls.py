"""Engine calls are retried across leader changes, but permanent errors are not retried."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from threading import Event
from types import SimpleNamespace
from unittest.mock import MagicMock

import pytest

from quorate.client.access import leader_calls
from quorate.client.access.leader_calls import LeaderCalls
from quorate.client.access.session_manager import LoginError
from quorate.errors import Unknown
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.retry import Backoff

NO_RESPONSE = Unknown("the engine did not answer")


@pytest.fixture(autouse=True)
def _no_pauses(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(leader_calls, "PAUSES", Backoff(sleep=lambda _: None))


def call_leader(leaders: list, responses: list, events: list[str]) -> object:
    """Make one call. Each connection uses the next of `leaders`, each attempt the next of `responses`."""

    def next_of(given: list) -> object:
        if isinstance(found := given.pop(0), Exception):
            raise found
        return found

    @contextmanager
    def connect() -> Iterator[SimpleNamespace]:
        name = next_of(leaders)
        events.append(f"open {name}")
        yield SimpleNamespace(docker_host=f"unix:///{name}")
        events.append(f"close {name}")

    return LeaderCalls(connect, lambda _: None).ask(lambda _: next_of(responses))


@pytest.mark.parametrize(
    "loss", [NO_RESPONSE, EngineRefused("list", 503, "This node is not a swarm manager")]
)
def test_a_deploy_engine_call_is_retried_on_the_new_leader_after_an_election(loss: Exception) -> None:
    events: list[str] = []
    assert call_leader(["a", Unknown("nobody leads"), "b"], [loss, "answer"], events) == "answer"
    assert events == ["open a", "close a", "open b"]


def test_deploy_retries_an_update_out_of_sequence_error_on_the_same_connection() -> None:
    overtaken = EngineRefused("update", 500, "rpc error: code = Unknown desc = update out of sequence")
    assert call_leader(["a"], [overtaken, "answer"], []) == "answer"


@pytest.mark.parametrize("status", [400, 404, 409, 501])
def test_deploy_raises_a_permanent_engine_error_without_a_retry(status: int) -> None:
    with pytest.raises(EngineRefused):
        call_leader(["a", "b"], [EngineRefused("update", status, "no"), "answer"], [])


def test_deploy_does_not_retry_if_its_first_connection_to_the_leader_fails() -> None:
    with pytest.raises(Unknown, match="no such table"):
        call_leader([Unknown("no such table"), "a"], ["answer"], [])


def test_a_deploy_fails_with_an_unknown_outcome_if_no_leader_is_elected_in_time(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(leader_calls, "SUCCESSOR_SECONDS", 0.0)
    with pytest.raises(Unknown, match="no leader has responded"):
        call_leader(["a", "b"], [NO_RESPONSE, "answer"], [])


def test_a_deploy_that_cannot_log_in_again_does_not_report_a_lost_leader(monkeypatch):
    leaders = ["a", LoginError("could not log in")]

    class UntilLastLogin:
        passed = property(lambda _: not leaders)

    monkeypatch.setattr(leader_calls, "Deadline", lambda _: UntilLastLogin())
    with pytest.raises(Unknown, match=r"^could not log in\. Run the same command again"):
        call_leader(leaders, [NO_RESPONSE], [])


def test_the_first_call_gets_the_error_or_the_connection_of_an_early_login() -> None:
    login = MagicMock()
    leader = LeaderCalls(MagicMock(side_effect=[NO_RESPONSE, login]), print)
    leader.connect_early()
    with pytest.raises(Unknown):
        leader.ask(lambda _: None)

    leader.connect_early()
    assert leader.ask(lambda _: leader.connection) is login.__enter__.return_value
    leader.close()
    login.__exit__.assert_called_once()


def test_an_unused_early_login_is_closed_without_waiting_for_it() -> None:
    may_finish, closed = Event(), Event()

    @contextmanager
    def connect() -> Iterator[SimpleNamespace]:
        assert may_finish.wait(30)
        yield SimpleNamespace(docker_host="unix:///a")
        closed.set()

    leader = LeaderCalls(connect, print)
    leader.connect_early()
    leader.close()
    may_finish.set()

    assert closed.wait(30)
