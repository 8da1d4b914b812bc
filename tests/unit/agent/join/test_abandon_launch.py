"""Join resolves its launch hook after any error, and never abandons an instance that may be a member."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from quorate.agent.environment import Environment
from quorate.agent.join import __main__ as join_main
from quorate.agent.join.cluster_id_check import NodeCertificate
from quorate.agent.journal import Journal
from quorate.contract.node_reports import NodeReport
from quorate.errors import EXIT_UNKNOWN, Failed, Unknown
from quorate.swarm.docker.client import Membership
from quorate.swarm.state.snapshot import Claim

from .manager_user_data import MANAGER

OURS = Claim("READY", cluster_id="ours", addresses=("10.0.0.2:2377",))
NO_FILES = Environment("", "", Path(), Path("/nonexistent"), Path("/nonexistent"))


def aws_timeout() -> None:
    raise Unknown("AWS did not answer")


@dataclass
class FailingJoin:
    """Runs a join that raises `error`, and records its launch hook results and journal lines."""

    error: Exception = field(default_factory=lambda: ValueError("unexpected"))
    swarm: str | None = None
    state: str = "inactive"
    claim: Callable[[], Claim | None] = lambda: OURS
    answers: list[str] = field(default_factory=list)
    lines: list[str] = field(default_factory=list)
    reports: dict[str, NodeReport] = field(default_factory=dict)

    def run(self, monkeypatch: pytest.MonkeyPatch) -> int:
        certificate = NodeCertificate(self.swarm, "swarm-worker") if self.swarm else None
        hook = SimpleNamespace(
            heartbeat=lambda: None,
            complete=lambda: self.answers.append("CONTINUE"),
            abandon=lambda reason: self.answers.append(f"ABANDON: {reason}"),
        )
        fakes: dict[str, Any] = {
            "LaunchHook": lambda *_, **__: hook,
            "answers": lambda docker: True,
            "read_certificate": lambda path: certificate,
            "Engine": lambda _: SimpleNamespace(membership=lambda: Membership(self.state)),
            "CoordinationTable": lambda *_: SimpleNamespace(
                read_claim=self.claim, write_node_report=self.reports.__setitem__
            ),
        }
        for name, fake in fakes.items():
            monkeypatch.setattr(join_main, name, fake)
        monkeypatch.setattr(join_main.Boot, "become_member", self._fail)
        journal = Journal("join")
        monkeypatch.setattr(journal, "emit", lambda text, *_: self.lines.append(text))
        metadata: Any = SimpleNamespace(
            endpoint="",
            identity=lambda _: SimpleNamespace(instance="i-1"),
            must_terminate=lambda: False,
            node_report_item=lambda: "report#i-1",
        )
        return join_main._boot(NO_FILES, journal, metadata, MANAGER)

    def _fail(self) -> None:
        raise self.error


@pytest.mark.parametrize(
    ("error", "code", "expected"),
    [
        (Failed("it is the wrong swarm"), 1, "it is the wrong swarm"),
        (KeyError("state"), EXIT_UNKNOWN, "internal error: KeyError in test_abandon_launch.py"),
        (RecursionError("deep"), EXIT_UNKNOWN, "RecursionError"),
    ],
)
def test_any_join_error_abandons_the_launch_hook_and_logs_one_line(
    error: Exception, code: int, expected: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    join = FailingJoin(error)
    assert join.run(monkeypatch) == code
    (result,), (line,) = join.answers, join.lines
    assert result.startswith("ABANDON: ") and expected in result
    assert line.startswith("failed: ") and expected in line
    assert expected in join.reports["report#i-1"].failure


@pytest.mark.parametrize(
    "join",
    [
        FailingJoin(swarm="ours", state="active"),
        FailingJoin(swarm="ours", state="pending"),
        FailingJoin(swarm="ours", state="active", claim=lambda: None),
        FailingJoin(swarm="ours", state="active", claim=aws_timeout),
    ],
    ids=["member", "member without a leader", "claim lost", "claim unknown"],
)
def test_a_failed_join_does_not_abandon_the_launch_hook_of_a_possible_member(
    join: FailingJoin, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert join.run(monkeypatch) == EXIT_UNKNOWN
    assert join.answers == []
    assert "not abandoned because this node may be a member" in join.lines[-1]


def test_a_node_that_is_still_in_another_swarm_abandons_its_launch_hook(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    join = FailingJoin(Failed("joined swarm theirs"), swarm="theirs", state="active")
    assert join.run(monkeypatch) == 1
    assert join.answers == ["ABANDON: joined swarm theirs"]
