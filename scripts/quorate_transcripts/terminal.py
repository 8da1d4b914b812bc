"""Run a command on a pseudo-terminal, and find the text that stays on its screen."""

from __future__ import annotations

import os
import re
import select
import termios
from threading import Event, Thread

from quorate_transcripts.shell import Shell

_ROWS_AND_COLUMNS = (50, 120)
_CONTROL = re.compile(r"(\x1b\[[\d;?]*[A-Za-z]|\r|\n)")


def run_on_terminal(shell: Shell, command: str) -> tuple[int, str]:
    """Return a command's exit code and its final screen."""
    controller, device = os.openpty()
    termios.tcsetwinsize(device, _ROWS_AND_COLUMNS)
    output = bytearray()
    ended = Event()

    def read() -> None:
        # A daemon that the command starts may keep the terminal open.
        while True:
            has_ended = ended.is_set()
            if select.select([controller], [], [], 0.1)[0]:
                output.extend(os.read(controller, 65536))
            elif has_ended:
                return

    reader = Thread(target=read)
    reader.start()
    try:
        # If the shell itself opened the terminal, closing it would hang up the shell.
        code, _ = shell.run(f"( {command} ) >{os.ttyname(device)} 2>&1")
    finally:
        ended.set()
        reader.join()
        os.close(device)
        os.close(controller)
    return code, final_screen(output.decode())


def final_screen(output: str) -> str:
    """Apply the cursor movements of a live display, and drop colours. Long lines are not wrapped."""
    lines = [""]
    row = 0
    column = 0
    for part in _CONTROL.split(output):
        if part == "\r":
            column = 0
        elif part == "\n":
            row += 1
            if row == len(lines):
                lines.append("")
        elif part == "\x1b[1A":
            row = max(0, row - 1)
        elif part == "\x1b[2K":
            lines[row] = ""
        elif not part.startswith("\x1b"):
            lines[row] = lines[row][:column] + part + lines[row][column + len(part) :]
            column += len(part)
    return "\n".join(lines).rstrip() + "\n"
