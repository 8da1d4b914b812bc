"""The planner verifies the move files that earlier releases wrote."""

import json
from pathlib import Path

import pytest

from quorate import layout
from quorate.cli.quorum_layout import run
from quorate.layout.move_files import LATER_FIELDS, read_move, verify

MOVE_FILES = Path(__file__).with_name("move_files")


def saved(name):
    return json.loads((MOVE_FILES / f"{name}.json").read_text())


@pytest.mark.parametrize("name", sorted(file.stem for file in MOVE_FILES.iterdir()))
def test_every_step_of_a_saved_layout_move_file_passes_verification(name):
    document = saved(name)
    plan = read_move(document)
    assert plan.to_json()["steps"] == document["steps"]
    for number, members in enumerate([plan.move.start, *(step.layout for step in plan.move.steps)], 1):
        assert verify(plan, members, members, number).allowed


def test_an_edited_layout_move_file_without_a_digest_is_refused():
    document = saved("87ab50c-grow")
    document["steps"][0]["meets_goal"] = True
    with pytest.raises(layout.LayoutError, match="changed after it was written"):
        read_move(document)


@pytest.mark.parametrize("field", sorted(LATER_FIELDS))
def test_a_newer_layout_move_file_that_lacks_a_field_is_refused(field):
    document = saved("299a3ec-replace")
    del document[field]
    with pytest.raises(layout.LayoutError, match="changed after it was written"):
        read_move(document)


@pytest.mark.parametrize("call", ["check 2,2,1", "plan --managers 3", "move 2,2,1 2,2,1 --replace-all"])
def test_zone_names_given_to_the_layout_planner_may_contain_spaces(call, capsys):
    assert run([*call.split(), "--zone=Rack 1", "--zone=Rack 2", "--zone=Rack 3", "--json"]) == 0
    assert '"Rack 1"' in capsys.readouterr().out
