"""Allow one deployment per stack at a time, so that concurrent pipelines cannot mix their files.

The lock is a Swarm config, whose name is unique. It survives leader changes and needs no AWS permission. The
holder updates a label every few seconds. A waiting client takes over when the label stops changing, so clocks
are never compared.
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
from quorate.swarm.state.deployments import LABEL_LOCK_OF, LOCK_SECONDS

LABEL_HOLDER = "quorate.holder"
LABEL_HEARTBEAT = "quorate.heartbeat"
RENEWAL_SECONDS = 10.0
EXPIRY_SECONDS = LOCK_SECONDS
_TIMESTAMP_LENGTH = len("YYYY-MM-DDThh:mm:ss")


class DeployLock:
    """One client's handle on a stack's lock. All methods are safe to retry after a lost response."""

    def __init__(self, stack: str, clock: Callable[[], float] = time.monotonic) -> None:
        self._stack = stack
        self._clock = clock
        self._nonce = secrets.token_hex(16).encode()
        self._renewed = 0.0
        self._renewed_wall_time = 0.0
        self._renewed_through: StackEngine | None = None
        self._has_tried = False
        self._last_seen: tuple[object, ...] = ()
        self._unchanged_since = 0.0

    def take(self, engine: StackEngine) -> str | None:
        """Acquire the lock and return None, or return its current holder."""
        # The lock is usually free, so the first attempt does not look for it.
        is_first = not self._has_tried
        self._has_tried = True
        config = None if is_first else self._find(engine)
        if config and config.data != self._nonce:
            # Restart the timer on a new connection: the holder could not renew without a leader either.
            seen = (config.id, config.version, engine)
            if seen != self._last_seen:
                self._last_seen = seen
                self._unchanged_since = self._clock()
            if self._clock() - self._unchanged_since < EXPIRY_SECONDS:
                holder = config.labels.get(LABEL_HOLDER, "an unknown user")
                return f"{holder} since {config.created[:_TIMESTAMP_LENGTH]}Z"
            engine.remove_config(config)
            config = None
        if config is None:
            labels = {LABEL_LOCK_OF: self._stack, LABEL_HOLDER: this_user()}
            try:
                engine.create_config(f"quorate-lock.{self._stack}", labels, self._nonce)
            except EngineRefused as refusal:
                if refusal.status != HTTPStatus.CONFLICT:
                    raise
                return self.take(engine) if is_first else "a concurrent client"
        self._note_renewal(engine)
        return None

    def renew(self, engine: StackEngine) -> None:
        """Renew the lock if that is due, or the connection is new. Raises Failed if the lock was lost."""
        # The monotonic clock stands still while a laptop sleeps.
        elapsed = max(self._clock() - self._renewed, abs(time.time() - self._renewed_wall_time))
        if elapsed < RENEWAL_SECONDS and engine is self._renewed_through:
            return
        config = self._find(engine)
        if config is None or config.data != self._nonce:
            raise Failed(
                f"this deployment of {self._stack} has lost its lock: it was removed, or expired after "
                f"{EXPIRY_SECONDS:g} s without renewal. Another deployment may be running. Use --check to "
                "compare the services with the file"
            )
        engine.label_config(config, {LABEL_HEARTBEAT: str(config.version)})
        self._note_renewal(engine)

    def release(self, engine: StackEngine) -> None:
        """Release the lock if this client holds it."""
        config = self._find(engine)
        if config and config.data == self._nonce:
            engine.remove_config(config)

    def _note_renewal(self, engine: StackEngine) -> None:
        self._renewed = self._clock()
        self._renewed_wall_time = time.time()
        self._renewed_through = engine

    def _find(self, engine: StackEngine) -> SwarmConfig | None:
        configs = engine.configs(LABEL_LOCK_OF, self._stack)
        return configs[0] if configs else None


def this_user() -> str:
    """Return this machine's user and hostname."""
    with suppress(KeyError, OSError):  # A CI container may run as a UID that has no username.
        return f"{getpass.getuser()}@{socket.gethostname()}"
    return socket.gethostname()
