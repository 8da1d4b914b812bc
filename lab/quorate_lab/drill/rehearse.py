"""Run each outage, restore the cluster and compare the outcome with the prediction."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import nullcontext, suppress
from dataclasses import asdict, dataclass
from typing import TYPE_CHECKING, Any

from quorate.errors import Failed, Refused, Unknown
from quorate.layout import quorum
from quorate_lab import folder
from quorate_lab.drill import service
from quorate_lab.drill.predict import Loss, host_losses, pair_losses, zone_losses
from quorate_lab.hosts.states import MANAGER, WORKER, HostState
from quorate_lab.progress_listener import ProgressListener

if TYPE_CHECKING:
    from quorate_lab.lab import Lab
    from quorate_lab.status import Status

LEADER, NO_LEADER = "leader", "no leader"
PREDICTION_SECONDS = 120.0
"""The time that a prediction has to come true."""
NO_LEADER_SECONDS = 45.0
"""The time without a leader after which the quorum counts as lost: an election takes less."""
POLL_SECONDS = 0.25


@dataclass(frozen=True)
class DrillResult:
    """One outage: what was predicted, and what was seen.

    The seconds run from the outage to a leader, and to the service at its full count; None if that never
    came.
    """

    lost: str
    predicted: str
    seen: str
    seconds_to_leader: float | None
    seconds_to_full_count: float | None
    failed_requests: int
    requests: int

    @property
    def as_predicted(self) -> bool:
        """True when the leader is as predicted and, where there is one, the service is back at its count."""
        if self.predicted != self.seen:
            return False
        return self.seen == NO_LEADER or self.seconds_to_full_count is not None

    def to_json(self) -> dict[str, Any]:
        return {**asdict(self), "as_predicted": self.as_predicted}


def drill(lab: Lab, only: str, progress: ProgressListener) -> Iterator[DrillResult]:
    """Rehearses `zones`, `hosts`, `all` (both) or `pairs`; yields the result of each outage as it comes.

    Raises Refused unless the cluster is whole, and leaves it whole.

    However it ends, what it took down is up again and its service is removed.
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
    """Returns the role of the nodes for the drill's service; None where the cluster runs no task at all."""
    if status.workers:
        return WORKER
    return MANAGER if status.desired and status.desired.plan.managers_schedulable else None


class Rehearsal:
    """One cluster with the drill's service on it, `replicas` tasks on nodes of one role.

    Where nothing runs tasks there is no service, `replicas` is 0, and only the quorum is rehearsed.
    """

    def __init__(self, lab: Lab, replicas: int, role: str | None, progress: ProgressListener) -> None:
        self._lab = lab
        self._replicas = replicas
        self._role = role
        self._progress = progress

    def wait_whole(self) -> None:
        """Waits until the cluster is whole, the service is at its count and every client is answered."""
        self._lab.wait_healthy()
        hosts = self._lab.hosts()
        if self._wait_for(lambda: self._at_full_count(hosts, frozenset())) is None:
            raise Failed(f"the drill's service did not reach {self._replicas} tasks on the healthy cluster")
        since, runners = time.time(), self._runners(hosts)
        if self._wait_for(lambda: service.answered(runners, since, self._replicas)) is None:
            raise Failed("the drill's clients received no responses on the healthy cluster")

    def rehearse(self, loss: Loss) -> DrillResult:
        """Takes the loss down, watches, brings it back and waits until all is whole."""
        self._progress.begin(loss.name)
        hosts = self._lab.hosts()
        labelled = {node.instance: node.id for node in self._lab.status().nodes}
        lost = frozenset(labelled.get(host.instance_id, "") for host in hosts if loss.takes(host))
        rest = [host for host in hosts if not loss.takes(host)]
        began, at = time.monotonic(), time.time()
        try:
            self._take_down(loss)
            result = self._watch(loss, rest, lost, began, at)
        finally:
            self._bring_back(loss)
        self._progress.tell(f"{result.seen}, predicted {result.predicted}")
        self.wait_whole()
        self._progress.done()
        return result

    def _take_down(self, loss: Loss) -> None:
        for zone in loss.zones:
            self._lab.switches.zone_down(zone)
        if loss.host is not None:
            self._lab.switches.host_kill(loss.host)

    def _bring_back(self, loss: Loss) -> None:
        for zone in loss.zones:
            self._lab.switches.zone_up(zone)
        if loss.host is not None:
            self._lab.switches.host_start(loss.host)

    def _watch(
        self, loss: Loss, rest: Sequence[HostState], lost: frozenset[str], began: float, at: float
    ) -> DrillResult:
        led = self._wait_for(
            lambda: self._leader(rest, lost), PREDICTION_SECONDS if loss.keeps_quorum else NO_LEADER_SECONDS
        )
        to_leader = None if led is None else led - began
        full = None
        runners = self._runners(rest)
        if led is not None and (runners or self._role is None):
            full = self._wait_for(lambda: self._at_full_count(rest, lost))
        requests = service.requests(runners, at, time.time())
        return DrillResult(
            lost=loss.name,
            predicted=LEADER if loss.keeps_quorum else NO_LEADER,
            seen=NO_LEADER if led is None else LEADER,
            seconds_to_leader=None if to_leader is None else round(to_leader, 1),
            seconds_to_full_count=None if full is None else round(full - began, 1),
            failed_requests=len(requests.failed),
            requests=requests.sent,
        )

    def _runners(self, hosts: Sequence[HostState]) -> list[HostState]:
        """Returns those hosts that run the service and its clients."""
        return [host for host in hosts if host.role == self._role]

    def _leader(self, rest: Sequence[HostState], lost: frozenset[str]) -> str | None:
        """Finds a manager's engine that lists a leader outside the loss and a quorum of managers."""
        from quorate.swarm.docker.client import Engine

        for host in rest:
            if host.role != MANAGER or host.docker_host is None:
                continue
            with suppress(Failed, Unknown):
                nodes = Engine(host.docker_host, timeout=2.0).nodes()
                members = [node for node in nodes if node.reachability is not None]
                alive = [node for node in members if node.reachable and node.id not in lost]
                if len(alive) >= quorum(len(members)) and any(node.leader for node in alive):
                    return host.docker_host
        return None

    def _at_full_count(self, rest: Sequence[HostState], lost: frozenset[str]) -> bool:
        from docker.errors import DockerException
        from requests import RequestException

        engine = self._leader(rest, lost)
        if engine is None:
            return False
        if not self._replicas:
            return True
        try:
            return service.count(engine, lost) >= self._replicas
        except (DockerException, RequestException):
            return False

    def _wait_for(self, condition: Callable[[], object], seconds: float = PREDICTION_SECONDS) -> float | None:
        """Returns when (monotonic seconds) the condition was first true; None if it was not in time."""
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            if condition():
                return time.monotonic()
            time.sleep(POLL_SECONDS)
        return None
