"""The connection to a task's node, which is opened again when Session Manager ends it."""

from __future__ import annotations

import shlex
import subprocess
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager, suppress

from quorate.client.access.engine_tunnel import EngineTunnel
from quorate.client.waiting import polls
from quorate.errors import Failed, Unknown
from quorate.swarm.state.deployments import LOCK_SECONDS

_RETRY_SECONDS = 2.0
# A line of input means that the client has ended. Without one, only the connection has, and the guard of the
# next connection may take over by writing its own process ID.
_GUARD = """
container=$1 seconds=$2 owner=${TMPDIR:-/tmp}/quorate-task-$1
[ "$3" = first ] || [ -e "$owner" ] || exit
echo $$ >"$owner"
trap '' HUP PIPE
echo
exec >/dev/null 2>&1
if ! read -r _; then
    sleep "$seconds"
    [ "$(cat "$owner" || echo $$)" = $$ ] || exit
fi
rm -f "$owner"
docker kill "$container"
"""


class TaskConnection:
    """Keeps a task alive. The node kills it when this process ends, or stays away for a lock's lifetime."""

    tunnel: EngineTunnel

    def __init__(
        self,
        connect: Callable[[], AbstractContextManager[EngineTunnel]],
        container: str,
        say: Callable[[str], None],
    ) -> None:
        self.container = container
        self.is_abandoned = False
        self._connect = connect
        self._say = say
        self._held = ExitStack()
        self._open("first")
        self._used = self.tunnel

    def argv(self, *command: str) -> list[str]:
        """Return the local command line that runs a command on the node."""
        self._used = self.tunnel
        return self.tunnel.argv(shlex.join(command))

    def has_cut_command(self) -> bool:
        """Return whether the latest command has lost its connection, even if there is a new one."""
        return self._used.ends_soon()

    def require(self) -> None:
        if self.has_cut_command():
            raise Unknown(f"the connection to {self.tunnel.node} was lost")

    def restore(self, keep_lock: Callable[[], None]) -> None:
        """Reconnect if necessary. If that fails, the task's next command reports the lost connection."""
        if self.is_abandoned or not self.tunnel.lost:
            return
        self._say(f"the connection to {self.tunnel.node} was lost; reconnecting")
        self.close()
        for _ in polls(_RETRY_SECONDS, LOCK_SECONDS):
            keep_lock()
            try:
                with suppress(Unknown):
                    self._open("again")
                    self.is_abandoned = False
                    return
            except Failed as error:
                self._say(f"cannot reconnect: {error}")
                return

    def close(self) -> None:
        self.is_abandoned = True
        self._held.close()

    def _open(self, turn: str) -> None:
        guard = shlex.join(["sh", "-c", _GUARD, "guard", self.container, f"{LOCK_SECONDS:g}", turn])
        with ExitStack() as held:
            tunnel = held.enter_context(self._connect())
            held.enter_context(_guarding(tunnel, guard))
            self.tunnel = tunnel
            self._held = held.pop_all()


@contextmanager
def _guarding(tunnel: EngineTunnel, command: str) -> Iterator[None]:
    """A second process sends the guard its line, so that it arrives even if this one is killed."""
    pipe = subprocess.PIPE
    with (
        subprocess.Popen(
            tunnel.argv(command), stdin=pipe, stdout=pipe, stderr=subprocess.DEVNULL, start_new_session=True
        ) as guard,
        subprocess.Popen(
            ["/bin/sh", "-c", "read -r _; echo"], stdin=pipe, stdout=guard.stdin, start_new_session=True
        ),
    ):
        assert guard.stdout
        if not guard.stdout.readline():
            error = Unknown if tunnel.ends_soon() else Failed
            raise error(f"the task on {tunnel.node} was lost. Repeat the command")
        yield
