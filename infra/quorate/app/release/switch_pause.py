"""Stop an application while its database moves to another instance.

Any service can have connections or cached rows, even if its spec does not show that it is a client.
"""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import contextmanager

from quorate.app.operate.pause import Pause
from quorate.app.release.session import ReleaseSession
from quorate.errors import Failed
from quorate.swarm.data.record import Switch


@contextmanager
def stopped_for_switch(session: ReleaseSession, instance: str) -> Iterator[None]:
    """Requires the lock. An application that its user has stopped stays stopped."""
    pause = Pause.of(session)
    specs = session.look().specs
    session.data.require_no_switch(specs, session.application.env)
    if refused := list(filter(session.policy.refuses, pause.hazards(session.delete_volumes))):
        session.approve(preview=None, findings=refused)
    pause.wait_until_stoppable()
    record = session.data.read(specs)
    starts = record.switch is not None or not pause.is_stopped()
    if starts:
        # The release records its own progress, so a repeated command needs to know only of the start.
        session.data.record_copies(specs, record.copies, Switch.pending_start(instance, time.time()))
    pause.stop()
    try:
        yield
    except Failed:
        if starts and not session.data.read(specs).pending:
            _start(session, pause)
        raise
    if starts:
        _start(session, pause)


def _start(session: ReleaseSession, pause: Pause) -> None:
    session.state.is_stopped = False
    session.state.urls = pause.start()
    pause.forget_pending_start()
