"""Standard output and standard error keep their order where Python's own streams do."""

import subprocess
import sys

PROGRAM = """
import sys
from quorate.cli.command import run_command
run_command("test", lambda _: print("first") or print("second", file=sys.stderr) or 0)
"""


def test_unbuffered_output_is_not_held_back_until_the_command_ends():
    output = subprocess.check_output(
        [sys.executable, "-u", "-c", PROGRAM], stderr=subprocess.STDOUT, text=True
    )
    assert output.split() == ["first", "second"]
