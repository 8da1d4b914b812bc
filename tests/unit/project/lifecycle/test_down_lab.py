"""`quorate down` in a lab names only what still exists."""

import json
import os
from pathlib import Path

import pytest

from quorate.cli.lifecycle import down
from quorate.contract.name_preview import NAME_PREVIEW_VARIABLE
from quorate.project.lifecycle import down_steps
from quorate.project.lifecycle.preview import parse_preview

from .account_resources import create_data
from .program_state import cluster_entries, use_own_program


@pytest.mark.slow
@pytest.mark.parametrize("is_destroyed", [True, False])
def test_a_check_lists_services_only_while_the_cluster_exists(operator, monkeypatch, capsys, is_destroyed):
    use_own_program()
    entries = cluster_entries("blue")
    volume = create_data(operator, "blue")["volume"]
    Path(".lab").mkdir()
    resources = [] if is_destroyed else [entry | {"retain": False} for entry in entries]
    Path(".lab/state.json").write_text(json.dumps({"resources": resources, "intents": []}))

    def preview(_console):
        assert os.environ[NAME_PREVIEW_VARIABLE]
        steps = [{"op": "create", "urn": entry["urn"], "newState": entry} for entry in entries]
        return parse_preview(json.dumps({"steps": steps}))

    monkeypatch.setattr(down_steps, "preview_lab", preview)
    monkeypatch.setattr(down_steps, "take_down", lambda _, *arguments: down_steps._take_down_lab(*arguments))

    assert down.run(["--delete-data", "--check"]) == 0

    output = capsys.readouterr().out
    assert volume in output
    assert ("all of its services" in output) is not is_destroyed
