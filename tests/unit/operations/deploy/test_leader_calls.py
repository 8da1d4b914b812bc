"""A call outlives the leader that it was meant for, and a refusal for good is not repeated."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from types import SimpleNamespace

import pytest

from quorate.errors import Unknown
from quorate.operations.deploy import leader_calls
from quorate.operations.deploy.leader_calls import LeaderCalls
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.retry import Backoff

SILENCE = Unknown("the engine did not answer")


@pytest.fixture(autouse=True)
def _no_pauses(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(leader_calls, "PAUSES", Backoff(sleep=lambda _: None))


def ask(leaders: list, answers: list, events: list[str]) -> object:
    """Makes one call. Each connection finds the next of `leaders`, each try gets the next of `answers`."""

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

    return LeaderCalls(connect, lambda _: None).ask(lambda _: next_of(answers))


@pytest.mark.parametrize("loss", [SILENCE, EngineRefused("list", 503, "This node is not a swarm manager")])
def test_a_call_is_made_again_at_the_successor_after_an_election(loss: Exception) -> None:
    events: list[str] = []
    assert ask(["a", Unknown("nobody leads"), "b"], [loss, "answer"], events) == "answer"
    assert events == ["open a", "close a", "open b"]


def test_a_write_that_was_overtaken_is_made_again_over_the_same_connection() -> None:
    overtaken = EngineRefused("update", 500, "rpc error: code = Unknown desc = update out of sequence")
    assert ask(["a"], [overtaken, "answer"], []) == "answer"


@pytest.mark.parametrize("status", [400, 404, 409, 501])
def test_a_refusal_for_good_is_passed_on(status: int) -> None:
    with pytest.raises(EngineRefused):
        ask(["a", "b"], [EngineRefused("update", status, "no"), "answer"], [])


def test_a_cluster_that_is_not_reached_at_all_is_not_waited_for() -> None:
    with pytest.raises(Unknown, match="no such table"):
        ask([Unknown("no such table"), "a"], ["answer"], [])


def test_a_swarm_without_a_leader_is_given_up_as_not_known(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(leader_calls, "SUCCESSOR_SECONDS", 0.0)
    with pytest.raises(Unknown, match="no leader has responded"):
        ask(["a", "b"], [SILENCE, "answer"], [])
