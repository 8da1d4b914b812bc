"""Request a page of a node's sampler through the leader, because only managers can reach the samplers."""

from __future__ import annotations

import shlex
from collections.abc import Callable
from ipaddress import IPv4Address

from quorate.errors import Unknown
from quorate.swarm.metrics.pages import FetchedPage, PageAddress, read_page

LeaderShell = Callable[[str, bytes], bytes]
"""Runs a command on the leader with the given input and returns its output, or raises Unknown."""


def sampler_page(shell: LeaderShell, address: PageAddress, seconds: float, max_bytes: int) -> FetchedPage:
    """Return the page, or why it is missing. Raises ValueError if the host is not an IPv4 address."""
    # Bash opens the connection as descriptor 3, sends its input there, and prints the response.
    connect = f"exec 3<>/dev/tcp/{IPv4Address(address.host)}/{address.port}"
    script = f"{connect} && cat >&3 && head -c {max_bytes} <&3"
    # `timeout` exits with 124 when the time has passed.
    on_failure = f"[ $? != 124 ] || echo timed out after {seconds} s >&2; exit 1"
    command = f"timeout {seconds} bash -c {shlex.quote(script)} || {{ {on_failure}; }}"
    try:
        return read_page(shell(command, address.request))
    except Unknown as error:
        # Bash reports a failed connection only as text: "bash: /dev/tcp/HOST/PORT: Connection refused".
        reason = str(error).rpartition(": ")[2]
        return FetchedPage(trouble=reason.lower())
