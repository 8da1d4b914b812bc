"""Commands print any name in any locale."""

import os
import subprocess
import sys

import pytest

PROGRAM = r"""
from quorate.cli.command import run_command
run_command("test", lambda argv: print("Zo\xeb" + argv[0]))
"""


@pytest.mark.parametrize(("utf8", "name"), [("0", rb"Zo\xeb"), ("1", "Zoë".encode())])
def test_unencodable_output_and_undecodable_arguments_are_escaped(utf8, name):
    env = {**os.environ, "LC_ALL": "C", "PYTHONUTF8": utf8, "PYTHONIOENCODING": ""}
    done = subprocess.run([sys.executable, "-c", PROGRAM, b"\xff"], env=env, capture_output=True, check=False)
    assert (done.returncode, done.stdout) == (0, name + rb"\udcff" + b"\n")
