"""The output of `quorate deploy` on a pseudo-terminal."""

import io
import json
import re
from contextlib import redirect_stdout

import pytest

from quorate.cli import main
from quorate.errors import Failed

from ....memory_swarm.cluster import service
from ....pseudo_terminal import pseudo_terminal

pytestmark = pytest.mark.slow

STYLE = re.compile(r"\x1b\[[\d;]*m")
SHOW_CURSOR = "\x1b[?25h"


@pytest.mark.parametrize("no_color", ["", "1"])
def test_a_release_shows_its_steps_its_result_and_the_next_step(shop, no_color):
    shop.write({"web": service("1")})

    with pseudo_terminal(NO_COLOR=no_color) as shown:
        main.run(["deploy", "--env", "staging"])

    progress, _, result = STYLE.sub("", shown.decode()).partition(SHOW_CURSOR)
    assert "✓ prepare and check" in progress and "✓ update and verify" in progress
    assert result.splitlines()[0] == "shop-staging: released revision 1"
    assert result.splitlines()[-1].startswith("Next: `quorate ps --env staging`")
    assert bool(STYLE.search(shown.decode())) is not bool(no_color)


def test_a_failed_release_marks_its_step_and_keeps_log_lines_whole(shop):
    line = "[red] the database refused the connection, and this line is wider than the terminal"
    shop.write({"web": service("1", f"echo {line} >&2;exit 3")})

    with pseudo_terminal(NO_COLOR="1") as shown, pytest.raises(Failed):
        main.run(["deploy"])

    text = shown.decode()
    assert "✗ update and verify" in text and line in text
    assert text.endswith(SHOW_CURSOR)


def test_json_and_redirected_output_have_no_live_display(shop):
    shop.write({"web": service("1")})

    with pseudo_terminal() as shown:
        with redirect_stdout(io.StringIO()) as redirected:
            main.run(["deploy"])
        main.run(["deploy", "--json"])

    assert redirected.getvalue().endswith("shop: released revision 1\n")
    assert "\x1b" not in redirected.getvalue() and SHOW_CURSOR not in shown.decode()
    assert json.loads(shown.splitlines()[-1])["outcome"] == "released"
