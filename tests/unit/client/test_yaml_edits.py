"""An edit changes one key, and keeps the rest of the text."""

import pytest

from quorate.client.yaml_edits import NotEditable, with_value


@pytest.mark.parametrize(
    ("text", "value", "expected"),
    [
        ("a:\n  b: old  # é\nc: !reset []\n", "new", "a:\n  b: new  # é\nc: !reset []\n"),
        ("a:\n  x:\n  - 1 # x\n\n# c\nc: 1", 2, "a:\n  x:\n  - 1 # x\n  b: 2\n\n# c\nc: 1"),
        ("a:\r\n  x: 1\r\n", "no", "a:\r\n  x: 1\r\n  b: 'no'\r\n"),
        ('{"a": {"x": 1}}', "2027-01-05T09:30:00Z", '{"a": {"x": 1, b: \'2027-01-05T09:30:00Z\'}}'),
        ("a: {}", 1, "a: {b: 1}"),
        ("a: # none\nc: 1", 1, "a: {b: 1} # none\nc: 1"),
        ("c: |\n  text\n", 1, "c: |\n  text\na: {b: 1}\n"),
        ("c: &c 1\na:\n  x: *c\n", 2, "c: &c 1\na:\n  x: *c\n  b: 2\n"),
        ("a:\n  b:\n    x: 1\n  # c\n  c: 1\n", {"z": 2}, "a:\n  b: {z: 2}\n  # c\n  c: 1\n"),
        ("a:\n  b:\n    x: 1 # x\n  # c\n  c: 1\n", None, "a:\n  # c\n  c: 1\n"),
        ("a: {b: 1, c: 2}", None, "a: {c: 2}"),
        ("a: {c: 2, b: 1}", None, "a: {c: 2}"),
    ],
)
def test_an_edit_keeps_comments_and_can_be_repeated(text, value, expected):
    assert with_value(text, ("a", "b"), value) == expected
    assert with_value(expected, ("a", "b"), value) == expected


@pytest.mark.parametrize(
    "text", ["a: &a {b: 1}\nc: *a", "c: &c {x: 1}\na: *c", "<<: {a: {x: 1}}", "a: [1]", "a: {", ""]
)
def test_an_edit_that_would_change_other_values_is_refused(text):
    with pytest.raises(NotEditable):
        with_value(text, ("a", "b"), 2)
