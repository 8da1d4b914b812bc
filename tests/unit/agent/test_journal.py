"""The format of agent log lines, and the suppression of repeats."""

import re

import pytest

from quorate.agent.journal import Journal


@pytest.mark.parametrize("level", ["info", "warning", "error"])
def test_an_agent_log_record_is_one_line_with_time_level_and_fields(level, capfd):
    getattr(Journal("join"), level)("disk 95%s\nfull", node="n1", reason='a "b"\nc', omitted=None)
    stamp, line = capfd.readouterr().err.split(" ", 1)
    assert re.fullmatch(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z", stamp)
    assert line == f'{level.upper()} join: disk 95%s full node=n1 reason="a \\"b\\"\\nc"\n'


def test_a_repeated_log_line_is_dropped_until_a_field_changes_or_it_is_reset(capfd):
    journal = Journal("steward")
    for node in "aabb":
        journal.warning("unreachable", once="voter", node=node)
    journal.forget("voter")
    journal.warning("unreachable", once="voter", node="b")
    assert re.findall(r"node=(\w)", capfd.readouterr().err) == ["a", "b", "b"]


def test_a_quiet_logger_does_not_silence_another_logger_with_the_same_name(capfd):
    Journal("steward", quiet=True).error("hidden")
    Journal("steward").info("shown")
    assert capfd.readouterr().err.split(" ", 1)[1] == "INFO steward: shown\n"
