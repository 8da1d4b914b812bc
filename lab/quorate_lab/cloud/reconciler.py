"""Reconcile Auto Scaling groups in a thread that wakes on changes and deadlines."""

from __future__ import annotations

import logging
from collections.abc import Callable
from threading import Condition, RLock, Thread

from moto.autoscaling.models import autoscaling_backends

from quorate_lab.cloud import moto_backends
from quorate_lab.cloud.scaling.group_backend import GroupBackend
from quorate_lab.cloud.timing import Timing

log = logging.getLogger(__name__)

_RETRY_SECONDS = 1.0
"""The delay before retrying a group whose reconciliation failed."""


class Reconciler:
    """A thread that reconciles Auto Scaling groups, and completes Spot interruptions and EBS operations."""

    def __init__(self, lock: RLock, timing: Timing, publish: Callable[[], None]) -> None:
        self._lock = lock
        self._timing = timing
        self._publish = publish
        self._condition = Condition()
        self._woken = False
        self._stopped = False
        self._terminated_since: dict[str, float] = {}
        self._thread = Thread(target=self._run, name="auto scaling", daemon=True)

    def start(self) -> None:
        self._thread.start()

    def wake(self) -> None:
        with self._condition:
            self._woken = True
            self._condition.notify()

    def stop(self) -> None:
        with self._condition:
            self._stopped = True
            self._condition.notify()
        if self._thread.is_alive():
            self._thread.join(timeout=10)

    def _run(self) -> None:
        while True:
            with self._condition:
                self._woken = False
            with self._lock:
                due = self._pass(self._timing.clock())
                self._publish()
            with self._condition:
                wait = None if due is None else max(0.0, due - self._timing.clock())
                self._condition.wait_for(lambda: self._woken or self._stopped, wait)
                if self._stopped:
                    return

    def _pass(self, now: float) -> float | None:
        """Terminate interrupted Spot Instances, finish due EBS operations and reconcile Auto Scaling groups.

        Returns when the next pass is due, or None if no pass is needed until something changes.
        """
        due = [at for backend in moto_backends.ec2_in_use() for at in backend.end_interrupted(now)]
        try:
            due += [at for backend in moto_backends.ec2_in_use() for at in backend.ebs.advance()]
        except Exception:
            log.exception("failed to advance the volumes")
            due.append(now + _RETRY_SECONDS)
        for _account, _region, backend in list(autoscaling_backends.iter_backends()):
            assert isinstance(backend, GroupBackend)
            for group in backend.groups():
                try:
                    next_due = group.reconcile(now)
                except Exception:
                    log.exception("failed to reconcile group %s", group.name)
                    next_due = now + _RETRY_SECONDS
                if next_due is not None:
                    due.append(next_due)
        due.extend(self._remove_terminated(now))
        return min(due, default=None)

    def _remove_terminated(self, now: float) -> list[float]:
        """Remove instances that were terminated long enough ago. Return the removal times of the others.

        On AWS, too, a terminated instance stays visible for a while (EC2 User Guide).
        """
        due: list[float] = []
        seen: dict[str, float] = {}
        for backend in moto_backends.ec2_in_use():
            for instance in backend.all_instances():
                if instance.state != "terminated":
                    continue
                since = self._terminated_since.get(instance.id, now)
                if since + self._timing.vanish <= now:
                    backend.forget_instance(instance.id)
                    continue
                seen[instance.id] = since
                due.append(since + self._timing.vanish)
        self._terminated_since = seen
        return due
