"""Standard output and standard error keep their order on a terminal."""

import os
import subprocess
import sys

PROGRAM = """
import sys
from quorate.cli.command import run_command
run_command("test", lambda _: print("first") or print("second", file=sys.stderr) or 0)
"""


def test_unbuffered_output_is_not_held_back_until_the_command_ends():
    screen, terminal = os.openpty()
    with os.fdopen(screen) as lines, os.fdopen(terminal):
        subprocess.run([sys.executable, "-u", "-c", PROGRAM], stdout=terminal, stderr=terminal, check=True)
        assert [next(lines), next(lines)] == ["first\n", "second\n"]
