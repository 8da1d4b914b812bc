"""For any arguments, `quorum-layout` prints a result with the right exit code, or a one-line error."""

from __future__ import annotations

import contextlib
import io
import json

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.cli.quorum_layout import run
from quorate.errors import QuorateError

NUMBERS = st.one_of(
    st.integers(-2, 12).map(str),
    st.sampled_from(
        ["", "0", "99", "100", "1e-300", "1e300", "0.5", "1", "nan", "inf", "-1", "٣", "1_0", "x"]
    ),
    st.floats(allow_nan=True).map(str),
)
LAYOUTS = st.one_of(
    st.lists(st.integers(0, 4), min_size=1, max_size=5).map(lambda counts: ",".join(map(str, counts))),
    st.sampled_from(
        ["", "0", "0,0", "99", "50,50", "1," * 17 + "1", "2,2,1 ", "٣,1", "-1,2", "--", "1,1,1,1,1,1,1,1"]
    ),
    st.text(max_size=6),
)
NAMES = st.one_of(
    st.sampled_from(["a", "b", "c", "eu/a", "a=0.5", "=", "a=", "a=2", "<!--", "\x1b[2J", "x" * 70]),
    st.text(max_size=4),
)
COUNTS = st.one_of(st.integers(-2, 12).map(str), st.sampled_from(["3-5", "3,4", "5-3", "1-9", "3-", "-"]))
GOALS = st.one_of(
    st.sampled_from(["none", "node", "zone", "zone+node", "2-zones", "region"]), st.text(max_size=3)
)
FIGURES = {
    **dict.fromkeys(
        ("--zone-outage", "--node-outage", "--zone-loss", "--node-loss"), st.one_of(NUMBERS, st.just("0.01"))
    ),
    "--together": st.sampled_from(["a+b=0.1", "a+b+c=1", "a+a=0.1", "a+b", "+=0"]),
    "--region-outage": NUMBERS,
    "--instance-type": st.sampled_from(["t3.small", "t9", ""]),
    "--egress": st.sampled_from(["single", "endpoints", "none"]),
}
RATES = ("--node-mtbf", "--node-mttr", "--zone-mtbf", "--zone-mttr")
SHARED = {"--survive": GOALS, "--zone": NAMES, "--json": None}
SUBCOMMANDS = {
    "check": (1, {**SHARED, **FIGURES, "--zones": NUMBERS, "--strict": None}),
    "plan": (
        0,
        {**SHARED, **FIGURES, "--managers": COUNTS, "--zones": NUMBERS, "--strict": None, "--top": NUMBERS},
    ),
    "frontier": (0, {**SHARED, **FIGURES, "--zones": COUNTS, "--strict": None}),
    "move": (
        2,
        {
            **SHARED,
            "--replace": NAMES,
            "--replace-all": None,
            "--max-managers": NUMBERS,
            "--spare-zone": None,
        },
    ),
    "gate": (
        0,
        {
            **SHARED,
            "--members": NUMBERS,
            "--reachable": NUMBERS,
            "--target": st.sampled_from(["up", "down", "left"]),
            "--layout": LAYOUTS,
            "--reachable-layout": LAYOUTS,
            "--leaves": NAMES,
        },
    ),
}


@st.composite
def calls(draw: st.DrawFn) -> list[str]:
    """Draw a call of one subcommand with any of its options."""
    subcommand = draw(st.sampled_from(sorted(SUBCOMMANDS)))
    layouts, options = SUBCOMMANDS[subcommand]
    arguments = [subcommand, *(draw(LAYOUTS) for _ in range(layouts))]
    if subcommand in ("plan", "frontier"):
        arguments += ["--managers", draw(COUNTS), "--zones", draw(st.integers(1, 5).map(str))]
    for option in draw(st.lists(st.sampled_from(sorted(options)), max_size=4)):
        arguments += [option] if options[option] is None else [option, draw(options[option])]
    if subcommand in ("check", "plan") and draw(st.booleans()):
        arguments += [argument for rate in RATES for argument in (rate, draw(st.floats(1e-9, 1e9).map(str)))]
    return arguments


def refuse_constant(name: str) -> None:
    """Reject NaN and Infinity, which are not valid JSON."""
    raise AssertionError(f"{name} in the answer")


@pytest.mark.slow
@given(arguments=calls())
def test_any_planner_arguments_give_a_result_or_a_one_line_error(arguments: list[str]) -> None:
    stdout, stderr = io.StringIO(), io.StringIO()
    with contextlib.redirect_stdout(stdout), contextlib.redirect_stderr(stderr):
        try:
            code = run(arguments)
        except QuorateError as error:
            assert stdout.getvalue() == ""
            assert "\n" not in str(error)
            assert len(str(error)) < 600
            return
    assert code in (0, 1)
    # A long search also reports its progress.
    lines = [line for line in stderr.getvalue().splitlines() if ": searching, " not in line]
    assert len(lines) == code
    if "--json" in arguments:
        assert json.loads(stdout.getvalue(), parse_constant=refuse_constant)["schema"] == 1
    else:
        assert "nan" not in stdout.getvalue().split()
