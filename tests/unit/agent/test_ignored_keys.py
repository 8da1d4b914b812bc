"""An agent logs once which user data and plan keys it ignores, and continues."""

from __future__ import annotations

import json
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from quorate.agent.join import __main__ as join
from quorate.agent.metadata import InstanceIdentity
from quorate.agent.steward import __main__ as steward
from quorate.agent.steward.observe import Observer
from quorate.contract.plan import read_plan
from quorate.contract.user_data import read_user_data
from quorate.errors import Unknown
from quorate.swarm.cloud.dynamodb import TableItems

WRITTEN = Path(__file__).resolve().parents[2] / "contract/reader_1"
IGNORED = "ignored keys that this image does not support: 'log_driver'"


class NewerUserData:
    """A metadata service whose manager user data has an extra key. It serves nothing else."""

    endpoint = "http://127.0.0.1:9"

    def __init__(self, endpoint: str) -> None:
        pass

    def wait_for(self, path: str, deadline: Any) -> bytes:
        document = json.loads((WRITTEN / "user_data_manager.json").read_text())
        return json.dumps(document | {"log_driver": "journald"}).encode()

    def identity(self, deadline: Any) -> InstanceIdentity:
        raise Unknown("no identity here")


@pytest.mark.parametrize("agent", [join, steward])
def test_an_agent_logs_the_user_data_keys_that_it_ignores(
    agent: Any, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(agent, "Metadata", NewerUserData)
    assert agent.main() != 0
    lines = capsys.readouterr().err.splitlines()
    assert len(lines) == 2 and lines[0].endswith(f"user-data: {IGNORED}")


def test_a_steward_logs_unknown_plan_keys_and_still_uses_the_plan() -> None:
    user_data = read_user_data((WRITTEN / "user_data_manager.json").read_bytes())
    document = json.dumps(json.loads((WRITTEN / "plan.json").read_text()) | {"log_driver": "journald"})
    unused: Any = SimpleNamespace()
    observer = Observer(user_data, InstanceIdentity("i-1", "10.0.0.1"), unused, unused, unused, unused)
    assert observer._read_plan(TableItems({"plan": {"document": {"S": document}}})) == read_plan(document)
    assert observer.troubles == [f"plan: {IGNORED}"]
