"""`quorate lab zone` passes its options to the lab's daemon, or refuses them before any change."""

from __future__ import annotations

import json
from types import SimpleNamespace
from typing import Any

import pytest

from quorate.errors import UsageError
from quorate_lab.cli import zone as command
from quorate_lab.daemon import control_socket
from quorate_lab.switchboard import Switchboard


@pytest.fixture
def requests(monkeypatch: pytest.MonkeyPatch) -> list[dict[str, str]]:
    """Records the requests to the daemon."""
    received: list[dict[str, str]] = []

    def ask(directory: str, method: str, path: str, document: dict[str, str], timeout: float) -> Any:
        received.append(document)
        return {"changed": True}

    monkeypatch.setattr(control_socket, "ask", ask)
    return received


def run(*arguments: str) -> None:
    host = SimpleNamespace(name="ip-10-0-0-4", role="manager", zone="use1-az1", state="running")
    lab: Any = SimpleNamespace(directory="", desired=lambda: None, hosts=lambda: [host], command=str)
    lab.switches = Switchboard(lab)
    assert command.zone(lab, command.parser().parse_args(arguments)) == 0


@pytest.mark.parametrize(("options", "percent"), [((), "20"), (("--percent", "100"), "100")])
def test_a_lossy_zone_loses_the_given_percentage_or_twenty(requests, capsys, options, percent):
    run("lossy", "use1-az1", "--json", *options)

    assert requests == [{"zone": "use1-az1", "action": "lossy", "percent": percent}]
    document = json.loads(capsys.readouterr().out)
    assert f"loses {percent}%" in document.pop("summary")
    assert document == {"schema": 1, "zone": "use1-az1", "action": "lossy"}


@pytest.mark.parametrize(
    ("arguments", "reason"),
    [
        ("lossy use1-az1 --percent 0", "from 1 to 100"),
        ("lossy use1-az1 --percent 101", "from 1 to 100"),
        ("lossy use1-az9", "available zones: use1-az1"),
        ("lossy use1-az1 --partition", "--partition applies only to"),
        ("down use1-az1 --percent 20", "--percent applies only to"),
    ],
)
def test_an_invalid_or_inapplicable_lab_zone_option_changes_nothing(requests, arguments, reason):
    with pytest.raises(UsageError, match=reason):
        run(*arguments.split())

    assert not requests
