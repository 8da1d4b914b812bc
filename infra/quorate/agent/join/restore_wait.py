"""Suspend the boot sequence while this node takes part in a restore or a quorum recovery."""

from __future__ import annotations

import time

from quorate.agent.backup.leader_watch import LeaderWatch
from quorate.agent.join.launch_hook import LaunchHook
from quorate.agent.restore.claim import ManagerRestore
from quorate.agent.restore.context import RestoreContext
from quorate.agent.restore.worker import WorkerRejoin
from quorate.errors import Unknown
from quorate.swarm.docker.client import EngineRefused

RETRY_SECONDS = 2.0


class RestoreWait:
    """A restore involves managers that have never joined, and workers that have."""

    def __init__(self, context: RestoreContext, hook: LaunchHook) -> None:
        self._context = context
        self._hook = hook
        self._manager = ManagerRestore(context, hook.heartbeat)
        self._worker = WorkerRejoin(context)
        self._watch = LeaderWatch(context.user_data, context.identity, context.environment, context.journal)

    def __call__(self) -> bool:
        """Block until no restore involves this node, and return whether one did."""
        manages = self._context.user_data.manages
        involved = False
        if manages == self._hook.was_completed:
            if manages and self._watch.election.passed:
                self._watch.poll()
            return False
        while True:
            try:
                if not (self._manager.step() if manages else self._worker.step()):
                    return involved
                pause = self._manager.pause if manages else self._worker.pause
            except (Unknown, EngineRefused) as error:
                self._context.journal.warning(f"{error}; trying again", once="restore")
                pause = RETRY_SECONDS
            involved = True
            self._hook.heartbeat()
            time.sleep(pause)
