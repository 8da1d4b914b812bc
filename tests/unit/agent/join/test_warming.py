"""A warm pool instance boots once to pull images, and joins when it is started for its group."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from quorate.agent.environment import Environment
from quorate.agent.join import __main__ as join_main
from quorate.agent.join import warming
from quorate.agent.journal import Journal
from quorate.contract.user_data import read_user_data
from quorate.errors import Failed
from quorate.swarm.docker.client import EngineRefused

WRITTEN = Path(__file__).resolve().parents[3] / "contract/reader_1/user_data_worker.json"
WORKER = replace(read_user_data(WRITTEN.read_bytes()), warm="yes", warm_images="nginx:1.27 gone")


@dataclass
class Instance:
    """A warm pool instance that records what join does at each start."""

    disk: Path
    target: bytes | None = b"Warmed:Stopped"
    done: list[str] = field(default_factory=list)

    def start(self, monkeypatch: pytest.MonkeyPatch) -> int:
        hook = SimpleNamespace(
            heartbeat=lambda: None,
            complete=lambda: self.done.append("in service"),
            complete_warming=lambda: self.done.append("stopped"),
        )
        fakes: dict[str, Any] = {
            "LaunchHook": lambda *_, **__: hook,
            "answers": lambda docker: True,
            "Engine": lambda _: SimpleNamespace(pull=self._pull),
            "CoordinationTable": lambda *_: None,
        }
        for name, fake in fakes.items():
            monkeypatch.setattr(join_main, name, fake)
        monkeypatch.setattr(join_main.Boot, "become_member", lambda _: self.done.append("joined"))
        monkeypatch.setattr(warming, "PULL_SECONDS", 0.0)
        metadata: Any = SimpleNamespace(
            must_terminate=lambda: False,
            endpoint="",
            identity=lambda _: SimpleNamespace(instance="i-1"),
            wait_for=self._target,
        )
        environment = Environment("", "", self.disk, self.disk, self.disk / "none")
        return join_main._boot(environment, Journal("join", quiet=True), metadata, WORKER)

    def _target(self, path: str, deadline: object) -> bytes:
        if self.target is None:
            raise Failed(f"metadata {path}: the service has none (404)")
        return self.target

    def _pull(self, image: str, meanwhile: object) -> None:
        if image == "gone":
            raise EngineRefused(f"pull of {image}", 404, "manifest unknown")
        self.done.append(image)


def test_a_warm_pool_instance_pulls_images_and_joins_only_at_its_second_start(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    instance = Instance(tmp_path)
    assert instance.start(monkeypatch) == 0
    assert instance.done == ["nginx:1.27", "stopped"]
    # It joins even if the metadata service still reports the warm state.
    assert instance.start(monkeypatch) == 0
    assert instance.done[2:] == ["joined", "in service"]


@pytest.mark.parametrize("target", [b"InService", None])
def test_an_instance_not_known_to_be_in_the_warm_pool_joins_immediately(
    target: bytes | None, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    instance = Instance(tmp_path, target)
    assert instance.start(monkeypatch) == 0
    assert instance.done == ["joined", "in service"]
