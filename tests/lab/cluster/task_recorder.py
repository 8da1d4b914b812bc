"""Remembers a swarm's tasks, because the steward removes a migration's earlier runs."""

import threading

from .. import engine_api
from ..waiting import eventually


class TaskRecorder:
    """Polls a manager during a `with` block, more often than a task can be replaced and removed."""

    def __init__(self, engine):
        self._engine = engine
        self._tasks = {}
        self._lock = threading.Lock()
        self._stopped = threading.Event()
        self._thread = threading.Thread(target=self._poll)

    def __enter__(self):
        self._thread.start()
        return self

    def __exit__(self, *_exception):
        self._stopped.set()
        self._thread.join()

    def tasks(self):
        """Return the last known state of every task so far."""
        with self._lock:
            (listed,) = eventually(lambda: [engine_api.ask(self._engine, "/tasks")])
            self._tasks |= {task["ID"]: task for task in listed}
            return list(self._tasks.values())

    def _poll(self):
        while not self._stopped.wait(0.2):
            self.tasks()
