"""Run commands in a root shell on a VM's second serial port, one at a time."""

from __future__ import annotations

import re
import socket
import time
from pathlib import Path
from secrets import randbelow, token_hex

from quorate.errors import Failed

UNIT = "systemd/system/quorate-lab-console.service"
FILES = {
    UNIT: """[Unit]
Description=The lab's shell
StartLimitIntervalSec=0
DefaultDependencies=no
After=dev-ttyS1.device systemd-remount-fs.service

[Service]
Type=simple
Environment=TERM=dumb
ExecStartPre=/bin/stty -F /dev/ttyS1 raw -echo
ExecStart=/bin/sh -c 'cat </dev/ttyS1 | exec /bin/bash --norc --noprofile >/dev/ttyS1 2>&1'
Restart=always
RestartSec=1
""",
    "systemd/system/sysinit.target.d/lab.conf": "[Unit]\nWants=quorate-lab-console.service\n",
}
"""Files below /run that make the shell a unit, which starts early and runs for as long as the VM does."""

GREETING_SECONDS = 5.0
"""The time that a shell has to answer before it is greeted again."""
RETRY_SECONDS = 0.5
COMMAND_SECONDS = 300.0
"""The time that a command has: without KVM, and beside other VMs, `docker run` may take minutes."""


class Console:
    """One VM's shell behind a Unix socket. Use it from one thread at a time."""

    def __init__(self, path: Path) -> None:
        self._path = path
        self._socket: socket.socket | None = None

    def close(self) -> None:
        if self._socket is not None:
            self._socket.close()
            self._socket = None

    def run(self, command: str, timeout: float = COMMAND_SECONDS) -> str:
        """Runs a command and returns what it printed.

        Raises Failed when it ends with another code than 0, or not in time.
        """
        code, text = self.attempt(command, timeout)
        if code != 0:
            raise Failed(f"in the VM, `{command}` exited with code {code}: {text.strip()[-800:]}")
        return text

    def attempt(self, command: str, timeout: float = COMMAND_SECONDS) -> tuple[int, str]:
        """Runs a command and returns its exit code and what it printed.

        Raises Failed when it does not end in time, or the VM is switched off meanwhile.
        """
        deadline = time.monotonic() + timeout
        self._greet(deadline)
        mark = token_hex(8)
        # the mark is put together in the VM, so that an echo of the command is not taken for its end
        ending = f"printf '\\n%s%s %d\\n' {mark[:8]} {mark[8:]} $?"
        try:
            self._send(f"{{ {command}\n}} 2>&1 </dev/null; {ending}\n")
            text = self._until(re.compile(rf"\n{mark} (\d+)\r?\n"), deadline, command)
        except OSError as error:
            raise Failed(f"in the VM, `{command}` lost its connection: {error}") from error
        found = re.search(rf"\n{mark} (\d+)\r?\n", text)
        assert found is not None
        return int(found[1]), text[: found.start()].replace("\r\n", "\n")

    def _greet(self, deadline: float) -> None:
        """Connects, and greets the shell until it answers: it may have come up since the last command."""
        while True:
            try:
                if self._socket is None:
                    self._socket = self._connect()
                # The port loses what comes before it is opened, and the shell runs the rest. So there are no
                # quotes, of which it could get half a pair, and no letters: dd would read all that follows.
                mark = f"{randbelow(10**8):08}"
                self._send(f"\nprintf %s%s\\\\n ready- {mark}\n")
                patience = min(deadline, time.monotonic() + GREETING_SECONDS)
                self._until(re.compile(f"ready-{mark}\r?\n"), patience, "a greeting")
                return
            except (Failed, OSError) as error:
                self.close()
                if time.monotonic() > deadline:
                    raise Failed(f"the VM's shell at {self._path} does not respond: {error}") from error
                time.sleep(RETRY_SECONDS)

    def _connect(self) -> socket.socket:
        stream = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        stream.settimeout(min(1.0, GREETING_SECONDS))
        stream.connect(str(self._path))
        return stream

    def _connected(self) -> socket.socket:
        # Whoever switches the VM off closes its console, from another thread.
        if (stream := self._socket) is None:
            raise OSError("the VM's serial port was closed")
        return stream

    def _send(self, text: str) -> None:
        self._connected().sendall(text.encode())

    def _until(self, pattern: re.Pattern[str], deadline: float, what: str) -> str:
        text = ""
        while not pattern.search(text):
            if time.monotonic() > deadline:
                raise Failed(f"in the VM, `{what}` timed out; last output: {text[-300:]!r}")
            try:
                more = self._connected().recv(65536)
            except TimeoutError:
                continue
            if not more:
                raise OSError("the VM's serial port was closed")
            text += more.decode(errors="replace")
        return text
