"""Steps are shown with their times: live on a terminal, as plain lines elsewhere."""

from __future__ import annotations

import io
import re

import pytest

from quorate.cli.progress import Steps


def test_progress_steps_outside_a_terminal_are_plain_lines_with_durations():
    stream = io.StringIO()
    with Steps(stream) as steps:
        steps.begin("local cloud")
        steps.tell("AWS on 127.0.0.1:4615")
        steps.note("a note")
        steps.done()
        steps.begin("joined")

    note, line = stream.getvalue().splitlines()
    assert note == "a note"
    assert re.fullmatch(r"  local cloud +\d+\.\d s  AWS on 127\.0\.0\.1:4615", line)


def test_a_failed_progress_step_is_marked():
    stream = io.StringIO()
    with pytest.raises(ValueError, match="no"), Steps(stream) as steps:
        steps.begin("joined")
        steps.tell("7 of 8")
        raise ValueError("no")

    assert re.fullmatch(r"x joined +\d+\.\d s  7 of 8\n", stream.getvalue())


def test_progress_steps_on_a_terminal_show_status_marks_and_durations():
    class Terminal(io.StringIO):
        def isatty(self) -> bool:
            return True

    stream = Terminal()
    with Steps(stream) as steps:
        steps.begin("local cloud")
        steps.done()
        steps.begin("engines")
        steps.tell("3 of 8")
        steps.done()

    assert stream.getvalue().count("✓") >= 2
    assert "local cloud" in stream.getvalue() and "3 of 8" in stream.getvalue()
