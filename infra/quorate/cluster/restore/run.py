"""Request a restore or attach to the one in progress, and follow it until the cluster is healthy."""

from __future__ import annotations

import secrets
import time
from dataclasses import dataclass, replace

from quorate.client import follow_request
from quorate.client.waiting import polls
from quorate.cluster.restore.check import RestoreOptions, require_workers
from quorate.cluster.restore.client import RestoreClient
from quorate.contract.peers import PREVIOUS_RELEASE
from quorate.contract.recovery import RESUME_SECONDS
from quorate.contract.reports import OLD_SECONDS, Report
from quorate.contract.requests import Request
from quorate.contract.restore import (
    Phase,
    RecordedData,
    RestoreCode,
    RestoreFailed,
    RestoreProgress,
    RestoreRequest,
)
from quorate.errors import Failed, QuorateError
from quorate.suggestions import suggest
from quorate.swarm.backup.store import LATEST
from quorate.swarm.retry import Backoff, Deadline

SLOW_WORKER_SECONDS = 20.0  # after this long in one phase, name the workers that delay it
NEW_WORKER_SECONDS = 120.0
REBALANCE_SECONDS = 300.0
RESUME = "Run the same command again to continue"
CHECK_GROUPS = "Check that the manager groups can launch instances, and that their image supports restores"
PHASES = {
    Phase.DOWNLOADING: "downloading the backup",
    Phase.CONTACTING: "contacting the surviving workers",
    Phase.STOPPING: "stopping their tasks",
    Phase.STARTING: "starting the swarm",
    Phase.REJOINING: "waiting for the workers to rejoin",
    Phase.SCHEDULING: "scheduling tasks",
    Phase.DONE: "the swarm is restored",
}


def find_active(client: RestoreClient, options: RestoreOptions) -> RestoreRequest | None:
    """Return the request to resume, if any. Raises RestoreFailed if it is for another backup."""
    return _if_active(client, client.restore_request(), options)


def _if_active(
    client: RestoreClient, request: RestoreRequest | None, options: RestoreOptions
) -> RestoreRequest | None:
    if request is None:
        return None
    progress = client.progress()
    same = options.backup in {LATEST, request.backup} and bool(options.source) == request.from_source
    if progress is None or progress.request != request.id:
        active = not request.is_expired(time.time())
    elif progress.phase is Phase.DONE:
        active = same and _is_resumable(client, request, progress)
    else:
        active = not progress.finished
    if active and not same:
        source = " with --from" if request.from_source else ""
        first_step = ""
        if progress and not progress.finished:
            first_step = f"terminate {progress.owner} and immediately "
        raise RestoreFailed(
            RestoreCode.IN_PROGRESS,
            f"{request.by} is already restoring backup {request.backup}"
            f"{source}. Use the same arguments to follow it. "
            f"To abandon it, {first_step}run `{client.withdraw_command()}`",
        )
    return request if active else None


def _is_resumable(client: RestoreClient, request: RestoreRequest, done: RestoreProgress) -> bool:
    """Return whether the request of an interrupted command still describes the running swarm."""
    now = time.time()
    if now - (done.finished_at or request.at) > RESUME_SECONDS:
        return False
    report = client.report()
    if report and report.epoch > request.epoch:
        is_frozen = report.writable is False  # None means unknown.
        has_lost_quorum_again = report.age(now) > OLD_SECONDS or is_frozen
        if has_lost_quorum_again:
            return False
    managers = client.survivors(client.cluster, region=None, known={done.owner: "manager"}).managers
    return managers.get(done.owner) == "running"


def submit(
    client: RestoreClient, options: RestoreOptions, data: RecordedData | None = None
) -> RestoreRequest:
    """Request the restore of a backup ID. If another operator has just done so, return that request."""
    report = client.report()
    request = RestoreRequest(
        id=secrets.token_hex(8),
        at=time.time(),
        by=client.caller(),
        backup=options.backup,
        from_source=bool(options.source),
        given_up=options.give_up,
        epoch=report.epoch if report else 0,
        source_is_down=options.source_is_down,
        data=data or RecordedData(),
    )
    while True:
        last = client.restore_request()
        if active := _if_active(client, last, options):
            return active
        if client.post_restore(request, last):
            return request


def give_up_workers(client: RestoreClient, request: RestoreRequest, instances: tuple[str, ...]) -> None:
    """Tell the restore in progress not to wait for these workers."""
    if added := sorted(set(instances).difference(request.given_up)):
        progress = client.progress()
        workers = set(client.survivors(client.cluster, region=None, known={}).workers)
        if progress:
            workers.update(progress.workers)
        require_workers(added, workers)
        client.post_restore(replace(request, given_up=(*request.given_up, *added)), request)


def ignored_records(request: RestoreRequest, done: RestoreProgress) -> bool:
    """Return whether the manager was too old to compare the services with the request's data records."""
    return done.held is None and request.data != RecordedData()


def _stall_advice(progress: RestoreProgress | None) -> str:
    if progress is None or progress.finished:
        return CHECK_GROUPS
    return (
        f"If the restoring manager is stopped or stuck, terminate {progress.owner}, and another one will "
        f"start over. {CHECK_GROUPS}"
    )


@dataclass
class RestoreFollower:
    """Follows one request. Every step is safe to repeat."""

    client: RestoreClient
    request: RestoreRequest
    deadline: Deadline
    say: follow_request.Say
    _shown: tuple[str, str] = ("", "")
    _earlier: Report | None = None

    def run(self) -> RestoreProgress:
        """Return the final progress, including any warning about the rebalance. Raises RestoreFailed."""
        self._earlier = self.client.report()
        progress = self._await_swarm()
        if ignored_records(self.request, progress):
            self.say(progress.owner, _not_compared())  # The remaining steps take minutes.
            progress = replace(progress, warnings=(*progress.warnings, _not_compared()))
        self._await_managers()
        self._await_new_workers(progress)
        if problem := self._rebalance():
            warning = f"services were not rebalanced: {problem}. Run {suggest('cluster rebalance')}"
            progress = replace(progress, warnings=(*progress.warnings, warning))
        self.client.close_restore(self.request)
        return progress

    def _await_swarm(self) -> RestoreProgress:
        phase = None
        slow = Deadline(SLOW_WORKER_SECONDS)
        for _ in polls(follow_request.TABLE_SECONDS):
            progress = self.client.progress()
            if progress is None or progress.request != self.request.id:
                if self.request.is_expired(time.time()):
                    raise RestoreFailed(
                        RestoreCode.TIMED_OUT,
                        f"the request expired before a manager claimed it. {_stall_advice(progress)}",
                    )
                self._still_waiting(
                    "restore", "waiting for a new manager to claim the request", _stall_advice(progress)
                )
                continue
            if progress.phase is Phase.FAILED:
                raise RestoreFailed(
                    progress.code,
                    f"restore failed on {progress.owner}: {progress.message}. Any stopped tasks stay "
                    "stopped until a restore succeeds. Run the command again, with this or another backup",
                )
            text = PHASES[progress.phase]
            if progress.finished:
                self.say(progress.owner, text)
                finished = progress
                break
            if progress.phase is not phase:
                phase = progress.phase
                slow = Deadline(SLOW_WORKER_SECONDS)
            if progress.message:
                text += f": {progress.message}; trying again"
            elif progress.waiting_for and phase is Phase.SCHEDULING:
                text += f": holding {', '.join(progress.waiting_for):.300} in place until they run steadily"
            elif progress.waiting_for and (slow.passed or self.deadline.passed):
                text += f": waiting for {', '.join(progress.waiting_for)} (skip a worker with --give-up)"
            self._still_waiting(progress.owner, text, _stall_advice(progress))
        return finished

    def _await_managers(self) -> None:
        for _ in polls(follow_request.TABLE_SECONDS):
            report = self._report()
            if report is None or not report.planned:
                self._still_waiting("managers", "waiting for the leader's next report", _check_status())
                continue
            reachable = sum(1 for manager in report.managers if manager.reachable)
            planned = sum(report.planned.values())
            text = f"{reachable} of {planned} managers are reachable"
            if report.writable is False:  # None means unknown.
                text += ", but the swarm cannot commit a write"
            elif reachable >= planned:
                self.say("managers", text)
                return
            self._still_waiting("managers", text, _check_status())

    def _await_new_workers(self, progress: RestoreProgress) -> None:
        """Give the workers that were launched during the outage time to join before the rebalance."""
        client = self.client
        new: set[str] = set()
        for group in client.groups(client.cluster):
            _, pool_name = client.names.slot_or_pool(group.name)
            if pool_name:
                new.update(instance.id for instance in group.instances if instance.stays)
        new.difference_update(progress.workers)
        deadline = Deadline(min(NEW_WORKER_SECONDS, self.deadline.left))
        for _ in Backoff(most=1.0).rounds(deadline):
            if report := self._report():
                for pool in report.pools:
                    new -= {node for node, active in pool.nodes.items() if active}
            if not new:
                return
            self._show("workers", f"waiting for new workers to join: {len(new)}")

    def _rebalance(self) -> str:
        """Rebalance all services, and return the problem if that fails."""
        seconds = max(1.0, min(REBALANCE_SECONDS, self.deadline.left))
        wanted = Request(
            secrets.token_hex(8), "level", by=self.request.by, at=follow_request.now(), seconds=seconds
        )
        self._show("services", "rebalancing")
        try:
            try:
                request, _ = follow_request.submit(self.client, wanted)
            except Failed:
                # Another operator who follows this restore may have just submitted the same request.
                request, _ = follow_request.submit(self.client, wanted)
            response = follow_request.follow(
                self.client, request, lambda event: self.say(event.about, event.text)
            )
        except QuorateError as error:
            return str(error)
        return "" if follow_request.succeeded(response) else response.reason

    def _report(self) -> Report | None:
        """Return the leader's report, unless it is from before the restore or before this command."""
        report = self.client.report()
        if report is None or report == self._earlier:
            return None
        return report if report.epoch > self.request.epoch else None

    def _show(self, subject: str, text: str) -> None:
        if self._shown != (subject, text):
            self._shown = subject, text
            self.say(subject, text)

    def _still_waiting(self, subject: str, text: str, advice: str) -> None:
        self._show(subject, text)
        if self.deadline.passed:
            raise RestoreFailed(RestoreCode.TIMED_OUT, f"timed out: {text}. {advice}. {RESUME}")


def _check_status() -> str:
    return f"The swarm is restored: check {suggest('cluster status')}"


def _not_compared() -> str:
    return (
        "the manager's image is too old to hold services. If an application's database, volumes or password "
        f"changed after the backup, it now uses the old ones: run {suggest('stop')} at once, and then "
        f"{suggest('deploy')} of Quorate {PREVIOUS_RELEASE}, which works with this image"
    )
