"""Runs the shell commands of a remedy against the in-memory swarm."""

import io
import json
import re
import subprocess
import sys

import pytest

RECORDER = """
quorate() {
    "$PYTHON" -c 'import json, sys
reads = sys.argv[1:3] == ["variables", "set"] and "=" not in sys.argv[3]
print(json.dumps([sys.argv[1:], sys.stdin.read() if reads else ""]))' "$@"
}
"""


def run_printed(shop, remedy, typed=""):
    """Let a real shell evaluate the remedy's first command, and run its calls of `quorate` in order."""
    command = re.search(r"`([^`]*quorate [^`]*)`", remedy)[1]
    script = ["sh", "-c", f'PYTHON="$0"{RECORDER}{command}', sys.executable]
    calls = subprocess.run(script, input=typed, capture_output=True, text=True, check=True).stdout
    for arguments, stdin in map(json.loads, calls.splitlines()):
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(stdin.encode())))
            shop.succeed(*arguments)
