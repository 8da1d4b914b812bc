"""Read from a dump of the engine's goroutines whether its Raft loop is blocked.

The loop is `Node.Run` in SwarmKit's raft.go. It waits for work in its own `select`, also during a partition
or after the loss of quorum. On a slow machine it is running or in a system call, or waits for a goroutine
that is. Only a frozen loop waits in a function that it has called while nothing else makes progress.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from http import HTTPStatus

from quorate.errors import Unknown
from quorate.swarm.docker.local_socket import ask

RAFT_LOOP = "/manager/state/raft.(*Node).Run("
STATE_WORK = (
    "/manager/state/",
    "etcd/raft",
    "etcd.io/raft",
    "/wal.",
    "/snap.",
    "/ioutils.Atomic",
    "syscall.Fsync",
)
"""SwarmKit's store and transport, the Raft library and its files, and writes of the node's key."""
LOGGER = "/logrus."
"""Its lock is held while the journal does not read. For other code, `IO wait` means a wait for a peer."""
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

    def calls(self, *names: str) -> bool:
        return any(name in function for function in self.functions for name in names)


def dump_goroutines(docker_host: str) -> str:
    """Return the stacks of the engine's goroutines, which takes none of its locks. Raises Unknown."""
    status, dump = ask(docker_host, "/debug/pprof/goroutine?debug=2", DUMP_SECONDS)
    if status != HTTPStatus.OK or not isinstance(dump, str):
        raise Unknown(f"the engine did not dump its goroutines (status {status})")
    return dump


def parse_dump(dump: str) -> list[Goroutine]:
    """Return the goroutines of a dump, skipping any text that is not one."""
    return [goroutine for text in dump.split("\n\n") if (goroutine := _parse(text))]


def blocked_raft_loop(goroutines: Iterable[Goroutine]) -> Goroutine | None:
    """Return the Raft loop if it waits in a function that it has called."""
    for goroutine in goroutines:
        if goroutine.calls(RAFT_LOOP) and goroutine.blocked and RAFT_LOOP not in goroutine.functions[0]:
            return goroutine
    return None


def may_be_slow(goroutines: Iterable[Goroutine]) -> bool:
    """Return whether the loop could be waiting for code that needs only a CPU, a disk or the journal."""
    return any(
        goroutine.calls(LOGGER) if goroutine.state == "IO wait" else goroutine.calls(LOGGER, *STATE_WORK)
        for goroutine in goroutines
        if not goroutine.blocked
    )


def _parse(text: str) -> Goroutine | None:
    header, *lines = text.partition("\ncreated by ")[0].strip().splitlines() or [""]
    found = _HEADER.match(header)
    if found is None:
        return None
    # Drop the arguments. GOTRACEBACK=system would add the runtime's frames, and registers to each location.
    functions = (line[: line.rfind("(") + 1] for line in lines if not line.startswith(("\t", "runtime.")))
    locations = (line.split()[0] for line in lines if line.startswith("\t") and line.strip())
    return Goroutine(int(found[1]), found[2], tuple(functions), tuple(locations))
