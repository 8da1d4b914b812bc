"""Lets one deploy of a stack run at a time, so that two pipelines never leave a mixture of their files.

The lock is a config of the swarm, whose name only one can have. So it outlives a leader and needs no right on
AWS. Its holder changes a label every few seconds. Whoever waits takes it over after seeing no change for
a while, so no two clocks are compared.
"""

from __future__ import annotations

import getpass
import secrets
import socket
import time
from collections.abc import Callable
from contextlib import suppress
from http import HTTPStatus

from quorate.errors import Failed
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.docker.stack_client import StackEngine, SwarmConfig

LABEL_LOCK_OF = "quorate.lock-of"
LABEL_HOLDER = "quorate.holder"
LABEL_HEARTBEAT = "quorate.heartbeat"
RENEWAL_SECONDS = 10.0
EXPIRY_SECONDS = 90.0
"""Longer than a holder needs to find the successor of a leader that is lost."""


class DeployLock:
    """The lock of one stack, as one command sees it. Every method may be repeated after a lost answer."""

    def __init__(self, stack: str, clock: Callable[[], float] = time.monotonic) -> None:
        self._stack = stack
        self._clock = clock
        self._nonce = secrets.token_hex(16).encode()
        self._renewed = 0.0
        self._watched: tuple[tuple[object, ...], float] = (), 0.0

    def take(self, engine: StackEngine) -> str | None:
        """Takes the lock and returns None, or returns who holds it."""
        found = self._find(engine)
        if found and found.data != self._nonce:
            # With the engine in it: while there was no leader, the holder could not renew either.
            seen = (found.id, found.version, engine)
            if seen != self._watched[0]:
                self._watched = seen, self._clock()
            if self._clock() - self._watched[1] < EXPIRY_SECONDS:
                return f"{found.labels.get(LABEL_HOLDER, 'an unknown user')} since {found.created[:19]}Z"
            engine.remove_config(found)
            found = None
        if found is None:
            labels = {LABEL_LOCK_OF: self._stack, LABEL_HOLDER: _this_user()}
            try:
                engine.create_config(f"quorate-lock.{self._stack}", labels, self._nonce)
            except EngineRefused as refusal:
                if refusal.status != HTTPStatus.CONFLICT:
                    raise
                return "a concurrent client"
        self._renewed = self._clock()
        return None

    def renew(self, engine: StackEngine) -> None:
        """Shows that the holder lives, if that is due; raises Failed if the lock is no longer its own."""
        if self._clock() - self._renewed < RENEWAL_SECONDS:
            return
        found = self._find(engine)
        if found is None or found.data != self._nonce:
            raise Failed(
                f"this deployment of {self._stack} has lost its lock: it was removed, or expired after "
                f"{EXPIRY_SECONDS:g} s without renewal. Another deployment may be running. Use --check to "
                "compare the services with the file"
            )
        engine.label_config(found, {LABEL_HEARTBEAT: str(found.version)})
        self._renewed = self._clock()

    def release(self, engine: StackEngine) -> None:
        """Removes the lock if it is this one's."""
        found = self._find(engine)
        if found and found.data == self._nonce:
            engine.remove_config(found)

    def _find(self, engine: StackEngine) -> SwarmConfig | None:
        return next(iter(engine.configs(LABEL_LOCK_OF, self._stack)), None)


def _this_user() -> str:
    with suppress(KeyError, OSError):  # a pipeline's container may run under a number without a name
        return f"{getpass.getuser()}@{socket.gethostname()}"
    return socket.gethostname()
