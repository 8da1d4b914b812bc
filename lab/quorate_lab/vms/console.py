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
"""Files under /run for the shell's systemd unit, which starts early and runs as long as the VM."""

GREETING_SECONDS = 5.0
"""How long to wait for the shell to respond to a probe before probing again."""
RETRY_SECONDS = 0.5
COMMAND_SECONDS = 300.0
"""The default command timeout. Without KVM, and beside other VMs, `docker run` can take minutes."""


class Console:
    """A VM's root shell, reached through a Unix socket. Use it from one thread at a time."""

    def __init__(self, path: Path) -> None:
        self._path = path
        self._socket: socket.socket | None = None

    def close(self) -> None:
        if self._socket is not None:
            self._socket.close()
            self._socket = None

    def run(self, command: str, timeout: float = COMMAND_SECONDS) -> str:
        """Run a command in the VM's root shell, and return its output.

        Raises Failed if it exits with a nonzero code or times out.
        """
        code, text = self.attempt(command, timeout)
        if code != 0:
            raise Failed(f"in the VM, `{command}` exited with code {code}: {text.strip()[-800:]}")
        return text

    def attempt(self, command: str, timeout: float = COMMAND_SECONDS) -> tuple[int, str]:
        """Run a command in the VM's root shell, and return its exit code and output.

        Raises Failed if it times out or the VM is powered off.
        """
        deadline = time.monotonic() + timeout
        self._probe_shell(deadline)
        mark = token_hex(8)
        # The VM assembles the end marker, so that an echo of the command is not mistaken for it.
        ending = f"printf '\\n%s%s %d\\n' {mark[:8]} {mark[8:]} $?"
        try:
            self._send(f"{{ {command}\n}} 2>&1 </dev/null; {ending}\n")
            text = self._until(re.compile(rf"\n{mark} (\d+)\r?\n"), deadline, command)
        except OSError as error:
            raise Failed(f"in the VM, `{command}` lost its connection: {error}") from error
        match = re.search(rf"\n{mark} (\d+)\r?\n", text)
        assert match is not None
        return int(match[1]), text[: match.start()].replace("\r\n", "\n")

    def _probe_shell(self, deadline: float) -> None:
        """Connect to the VM's serial console, and probe its shell until it responds.

        It may still be starting.
        """
        while True:
            try:
                if self._socket is None:
                    self._socket = self._connect()
                # The serial port drops input sent before it is open, and the shell runs the remainder. So the
                # probe has no quotes, which could be left unbalanced, and the marker has no letters, which
                # could spell `dd` and consume all later input.
                mark = f"{randbelow(10**8):08}"
                self._send(f"\nprintf %s%s\\\\n ready- {mark}\n")
                probe_deadline = min(deadline, time.monotonic() + GREETING_SECONDS)
                self._until(re.compile(f"ready-{mark}\r?\n"), probe_deadline, "a greeting")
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
        # Another thread closes the console when it powers off the VM.
        if (stream := self._socket) is None:
            raise OSError("the VM's serial port was closed")
        return stream

    def _send(self, text: str) -> None:
        self._connected().sendall(text.encode())

    def _until(self, pattern: re.Pattern[str], deadline: float, description: str) -> str:
        text = ""
        while not pattern.search(text):
            if time.monotonic() > deadline:
                raise Failed(f"in the VM, `{description}` timed out; last output: {text[-300:]!r}")
            try:
                chunk = self._connected().recv(65536)
            except TimeoutError:
                continue
            if not chunk:
                raise OSError("the VM's serial port was closed")
            text += chunk.decode(errors="replace")
        return text
