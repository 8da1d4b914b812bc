"""Elect one waiting manager to serve a restore request, and discard interrupted attempts.

An attempt is never resumed. Until it is done, the backup is the only state that matters, so a restarted
process discards its swarm and begins again. Another manager takes over only after EC2 reports that the owner
is terminated.
"""

from __future__ import annotations

import secrets
import time
import traceback
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from quorate.agent.restore.attempt import Attempt
from quorate.agent.restore.context import RestoreContext, write_private
from quorate.agent.restore.swarm_state import discard_state
from quorate.contract.backups import BackupError
from quorate.contract.events import EventKind
from quorate.contract.restore import Phase, RestoreCode, RestoreFailed, RestoreProgress, RestoreRequest
from quorate.errors import QuorateError, Unknown

OWNER_SECONDS = 5.0  # interval between checks that the owner still exists
WAIT_SECONDS = 0.3  # poll interval while another manager restores


@dataclass
class ManagerRestore:
    """A waiting manager's part in a restore.

    `heartbeat` extends its launch hook, and `pause` is the number of seconds until the next step is due.
    """

    context: RestoreContext
    heartbeat: Callable[[], None]
    pause: float = WAIT_SECONDS
    _owner_checked_at: float = float("-inf")

    @property
    def _marker(self) -> Path:
        """Exists while the engine's state belongs to an unfinished attempt. No other state is discarded."""
        return self.context.environment.state / "restoring"

    def step(self) -> bool:
        """Serve a pending request. Return whether a restore keeps this node from joining."""
        context = self.context
        if self._marker.exists():
            self._clean_up()
            return True
        if context.environment.certificate.exists():
            return False
        self.pause = WAIT_SECONDS
        try:
            request = context.items.request()
        except Unknown:
            return False  # An older stack's role cannot read the item, and joining does not depend on it.
        return request is not None and self._serve(request)

    def _serve(self, request: RestoreRequest) -> bool:
        context = self.context
        last = context.items.progress()
        if last is not None and not last.finished:
            if not self._is_abandoned(last):
                context.journal.info(f"waiting for {last.owner} to restore the swarm", once="restore")
                return True
            if last.request != request.id and request.is_expired(time.time()):
                return False
        elif request.is_expired(time.time()) or (last is not None and last.request == request.id):
            return False
        if context.metadata.must_terminate():
            return False
        own_progress = RestoreProgress(request.id, secrets.token_hex(8), context.identity.instance)
        if context.items.write_progress(own_progress, last):
            context.journal.info(
                f"restoring backup {request.backup}", by=request.by, attempt=own_progress.attempt
            )
            self._run(Attempt(context, request, own_progress, self.heartbeat, last))
        return True

    def _is_abandoned(self, progress: RestoreProgress) -> bool:
        me = self.context.identity.instance
        if progress.owner == me:
            return True
        if time.monotonic() - self._owner_checked_at < OWNER_SECONDS:
            return False
        self._owner_checked_at = time.monotonic()
        owner = self.context.aws.instances(me, [progress.owner]).get(progress.owner)
        return owner is None or owner.terminated

    def _run(self, attempt: Attempt) -> None:
        try:
            write_private(self._marker, "")
            attempt.run()
        except Exception as error:  # noqa: BLE001 - if join exited, the steward would adopt this swarm
            code, message = _describe(error)
            self.context.journal.error(f"restore failed: {message}", code=code)
            # Reporting the failure releases the lock, so this swarm must be gone first.
            self._clean_up()
            attempt.finish(Phase.FAILED, code, message)
        else:
            attempt.finish(Phase.DONE)
            self.pause = 0.0
            self.context.journal.info("restored the swarm")
            backup = attempt.request.backup
            self.context.journal.event(EventKind.BACKUP, "restore", backup, "requested", "restored the swarm")

    def _clean_up(self) -> None:
        context = self.context
        last = context.items.progress()
        if last is None or last.phase is not Phase.DONE or last.owner != context.identity.instance:
            context.journal.warning("discarding an unfinished restore")
            discard_state(context.engine, context.swarm)
        self._marker.unlink(missing_ok=True)


def _describe(error: Exception) -> tuple[str, str]:
    if isinstance(error, RestoreFailed):
        return error.code, str(error)
    if isinstance(error, BackupError):
        return RestoreFailed.from_backup_error(error).code, str(error)
    if isinstance(error, OSError):
        return RestoreCode.DISK, f"cannot write the backup to disk: {error}. Check the managers' disk size"
    if isinstance(error, QuorateError):
        return RestoreCode.STEP_FAILED, str(error)
    # The text of an unexpected error could contain a service's environment.
    at = traceback.extract_tb(error.__traceback__)[-1]
    place = f"{Path(at.filename).name}:{at.lineno}"
    return RestoreCode.STEP_FAILED, f"internal error: {type(error).__name__} in {place}. Please report it"
