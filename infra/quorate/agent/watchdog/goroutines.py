"""Read from a dump of the engine's goroutines whether its Raft loop is blocked.

The loop is `Node.Run` in SwarmKit's raft.go. It waits for work in its own `select`, also during a partition
or after the loss of quorum. On a slow machine it is running or in a system call, or waits for a goroutine
that is. Only a frozen loop waits in a function that it has called while nothing works on the swarm's state.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from http import HTTPStatus

from quorate.errors import Unknown
from quorate.swarm.docker.local_socket import ask

RAFT_LOOP = "/manager/state/raft.(*Node).Run("
STATE_PACKAGES = ("/manager/state/", "etcd/raft", "etcd.io/raft")
"""Code that the loop may be waiting for: SwarmKit's store, log and transport, and the Raft library."""
DUMP_SECONDS = 20.0
BLOCKED_STATES = ("semacquire", "sync.", "chan ", "select")
_HEADER = re.compile(r"goroutine (\d+) [^\[]*\[([^,\]]+)")


@dataclass(frozen=True)
class Goroutine:
    """`functions` lists the stack from the innermost call outward, and `locations` their files and lines."""

    id: int
    state: str
    functions: tuple[str, ...]
    locations: tuple[str, ...]

    @property
    def blocked(self) -> bool:
        return self.state.startswith(BLOCKED_STATES)

    @property
    def busy(self) -> bool:
        """Whether it uses or awaits a CPU, or is in a system call. `IO wait` is a wait for the network."""
        return not self.blocked and self.state != "IO wait"

    def calls(self, *names: str) -> bool:
        return any(name in function for function in self.functions for name in names)


def dump_goroutines(docker_host: str) -> str:
    """Return the stacks of the engine's goroutines, which takes none of its locks. Raises Unknown."""
    status, dump = ask(docker_host, "/debug/pprof/goroutine?debug=2", DUMP_SECONDS)
    if status != HTTPStatus.OK or not isinstance(dump, str):
        raise Unknown(f"the engine did not dump its goroutines (status {status})")
    return dump


def blocked_raft_loop(dump: str) -> Goroutine | None:
    """Return the Raft loop if it is blocked. Return None if it is idle, busy, or not in the dump."""
    goroutines = [goroutine for text in dump.split("\n\n") if (goroutine := _parse(text))]
    if any(goroutine.busy and goroutine.calls(*STATE_PACKAGES) for goroutine in goroutines):
        return None
    for goroutine in goroutines:
        if goroutine.calls(RAFT_LOOP) and goroutine.blocked and RAFT_LOOP not in goroutine.functions[0]:
            return goroutine
    return None


def _parse(text: str) -> Goroutine | None:
    header, *lines = text.partition("\ncreated by ")[0].strip().splitlines() or [""]
    found = _HEADER.match(header)
    if found is None:
        return None
    # Drop the arguments. GOTRACEBACK=system would add the runtime's frames, and registers to each location.
    functions = (line[: line.rfind("(") + 1] for line in lines if not line.startswith(("\t", "runtime.")))
    locations = (line.split()[0] for line in lines if line.startswith("\t") and line.strip())
    return Goroutine(int(found[1]), found[2], tuple(functions), tuple(locations))
