"""Run each outage, restore the cluster and compare the outcome with the prediction."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import nullcontext, suppress
from dataclasses import replace
from typing import TYPE_CHECKING

from quorate.errors import Failed, Refused, Unknown
from quorate.swarm.rules.drill_result import (
    LEADER,
    NO_LEADER,
    PREDICTION_SECONDS,
    DrillResult,
    has_leader,
)
from quorate_lab import folder
from quorate_lab.drill import service
from quorate_lab.drill.predict import Loss, host_losses, pair_losses, zone_losses
from quorate_lab.hosts.states import MANAGER, WORKER, HostState
from quorate_lab.progress_listener import ProgressListener

if TYPE_CHECKING:
    from quorate_lab.lab import Lab
    from quorate_lab.status import Status

NO_LEADER_SECONDS = 45.0
"""How long to watch an outage that is predicted to leave no leader."""
POLL_SECONDS = 0.25


def drill(lab: Lab, only: str, progress: ProgressListener) -> Iterator[DrillResult]:
    """Run the outages selected by `only` (`zones`, `hosts`, `all` or `pairs`), and yield each result.

    Raises Refused unless the cluster is healthy at the start. Even after an error or an interrupt, the failed
    zones and hosts are restored and the drill's service is removed.
    """
    with folder.exclusive(lab.directory, "drill"):
        status = lab.status()
        if not status.healthy:
            raise Refused(
                "drill",
                "requires a healthy cluster",
                "; ".join(status.trouble),
                f"Check `{lab.command('status')}`, then run the drill again",
            )
        hosts = lab.hosts()
        losses: list[Loss] = []
        if only in {"zones", "all"}:
            losses += zone_losses(status.spread)
        if only in {"hosts", "all"}:
            losses += host_losses(status.spread, hosts)
        if only == "pairs":
            losses += pair_losses(status.spread)
        role = role_that_runs_tasks(status)
        replicas = max(3, sum(host.role == role for host in hosts)) if role else 0
        engine = next(str(host.docker_host) for host in hosts if host.role == MANAGER)
        with service.running(lambda: engine, lab.image(), replicas, role) if role else nullcontext():
            rehearsal = Rehearsal(lab, replicas, role, progress)
            rehearsal.wait_whole()
            for loss in losses:
                yield rehearsal.rehearse(loss)


def role_that_runs_tasks(status: Status) -> str | None:
    """Return the node role that runs the outage drill's test service, or None if no node runs tasks."""
    if status.workers:
        return WORKER
    return MANAGER if status.desired and status.desired.plan.managers_schedulable else None


class Rehearsal:
    """Simulates outages on a cluster that runs a test service with `replicas` tasks on nodes of one role.

    If no node can run tasks, there is no service, `replicas` is 0, and only quorum is tested.
    """

    def __init__(self, lab: Lab, replicas: int, role: str | None, progress: ProgressListener) -> None:
        self._lab = lab
        self._replicas = replicas
        self._role = role
        self._progress = progress

    def wait_whole(self) -> None:
        """Wait until the cluster is healthy and all replicas of the test service respond to every client."""
        self._lab.wait_healthy()
        hosts = self._lab.hosts()
        if self._wait_for(lambda: self._at_full_count(hosts, frozenset())) is None:
            raise Failed(f"the drill's service did not reach {self._replicas} tasks on the healthy cluster")
        since = time.time()
        runners = self._runners(hosts)
        if self._wait_for(lambda: service.answered(runners, since, self._replicas)) is None:
            raise Failed("the drill's clients received no responses on the healthy cluster")

    def rehearse(self, loss: Loss) -> DrillResult:
        """Start an outage, observe the outcome, end the outage, and wait for the cluster to recover."""
        self._progress.begin(loss.name)
        hosts = self._lab.hosts()
        labelled = {node.instance: node.id for node in self._lab.status().nodes}
        lost = frozenset(labelled.get(host.instance_id, "") for host in hosts if loss.takes(host))
        survivors = [host for host in hosts if not loss.takes(host)]
        start = time.monotonic()
        wall_start = time.time()
        try:
            self._start_outage(loss)
            result = self._watch(loss, survivors, lost, start, wall_start)
        finally:
            self._end_outage(loss)
        self._progress.tell(f"{result.seen}, predicted {result.predicted}")
        ended = time.monotonic()
        self.wait_whole()
        self._progress.done()
        return replace(result, seconds_to_recovery=round(time.monotonic() - ended, 1))

    def _start_outage(self, loss: Loss) -> None:
        for zone in loss.zones:
            self._lab.switches.zone_down(zone)
        if loss.host is not None:
            self._lab.switches.host_kill(loss.host)

    def _end_outage(self, loss: Loss) -> None:
        for zone in loss.zones:
            self._lab.switches.zone_up(zone)
        if loss.host is not None:
            self._lab.switches.host_start(loss.host)

    def _watch(
        self,
        loss: Loss,
        survivors: Sequence[HostState],
        lost: frozenset[str],
        start: float,
        wall_start: float,
    ) -> DrillResult:
        leader_at = self._wait_for(
            lambda: self._leader(survivors, lost),
            PREDICTION_SECONDS if loss.keeps_quorum else NO_LEADER_SECONDS,
        )
        to_leader = None if leader_at is None else leader_at - start
        recovered_at = None
        runners = self._runners(survivors)
        if leader_at is not None and (runners or self._role is None):
            recovered_at = self._wait_for(lambda: self._at_full_count(survivors, lost))
        requests = service.requests(runners, wall_start, time.time())
        return DrillResult(
            lost=loss.name,
            predicted=LEADER if loss.keeps_quorum else NO_LEADER,
            seen=NO_LEADER if leader_at is None else LEADER,
            seconds_to_leader=None if to_leader is None else round(to_leader, 1),
            seconds_to_full_count=None if recovered_at is None else round(recovered_at - start, 1),
            failed_requests=len(requests.failed),
            requests=requests.sent,
        )

    def _runners(self, hosts: Sequence[HostState]) -> list[HostState]:
        """Return the hosts that run the outage drill's test service and its clients."""
        return [host for host in hosts if host.role == self._role]

    def _leader(self, survivors: Sequence[HostState], lost: frozenset[str]) -> str | None:
        """Return the Docker address of a surviving manager that sees a leader and quorum, or None."""
        from quorate.swarm.docker.client import Engine

        for host in survivors:
            if host.role != MANAGER or host.docker_host is None:
                continue
            with suppress(Failed, Unknown):
                if has_leader(Engine(host.docker_host, timeout=2.0).nodes(), lost):
                    return host.docker_host
        return None

    def _at_full_count(self, survivors: Sequence[HostState], lost: frozenset[str]) -> bool:
        from docker.errors import DockerException
        from requests import RequestException

        engine = self._leader(survivors, lost)
        if engine is None:
            return False
        if not self._replicas:
            return True
        try:
            return service.count(engine, lost) >= self._replicas
        except (DockerException, RequestException):
            return False

    def _wait_for(self, condition: Callable[[], object], seconds: float = PREDICTION_SECONDS) -> float | None:
        """Return the monotonic time at which the condition became true, or None on timeout."""
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            if condition():
                return time.monotonic()
            time.sleep(POLL_SECONDS)
        return None
