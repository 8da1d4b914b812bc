"""As steps of `quorate up`, the lab's commands suggest no next command."""

from unittest.mock import MagicMock

import pytest

from quorate_lab.cli import start, tree, up


@pytest.mark.parametrize("command", [start, up])
def test_no_hints_omits_the_next_commands(command, monkeypatch, capsys):
    monkeypatch.setattr(command, "Lab", MagicMock())
    monkeypatch.setattr(tree, "show", MagicMock())

    assert command.run([]) == 0
    assert "next:" in capsys.readouterr().out
    assert command.run(["--no-hints"]) == 0
    assert "next:" not in capsys.readouterr().out
