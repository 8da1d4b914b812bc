"""Report a manager that has no leader, and force a new cluster from it if an operator requests that."""

from __future__ import annotations

import os
import time
from dataclasses import dataclass, replace
from pathlib import Path

from quorate.agent.backup.log_tail import commit_log_tail
from quorate.agent.environment import Environment
from quorate.agent.forced_engine import ForcedEngine
from quorate.agent.journal import Journal
from quorate.agent.metadata import InstanceIdentity, Metadata
from quorate.atomic_write import sync_directory
from quorate.contract.backups import BackupError
from quorate.contract.events import EventKind
from quorate.contract.recovery import (
    RECOVER_ITEM,
    RecoverRequest,
    SurvivorPhase,
    SurvivorReport,
    survivor_item,
)
from quorate.contract.user_data import UserData
from quorate.errors import Unknown
from quorate.swarm.backup.archive import SNAPSHOTS, WAL, require_copyable, write_archive
from quorate.swarm.backup.wal import last_entry, last_snapshot
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.table import Table
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.docker.recovery_client import RecoveryEngine
from quorate.swarm.retry import Deadline

ELECTION_SECONDS = 60.0


@dataclass
class Survivor:
    """`item` is this instance's report, `swarm` the engine's state, and `copies` where it is saved."""

    aws: Aws
    engine: RecoveryEngine
    table: str
    item: str
    identity: InstanceIdentity
    swarm: Path
    copies: Path
    journal: Journal
    forced: ForcedEngine
    _last: SurvivorReport | None = None
    _election: Deadline | None = None

    def poll(self) -> None:
        """Report, and take the next step of a request. Call it only while there is no leader."""
        if self._election and not self._election.passed:
            return
        self.engine.release()  # Raises Unknown if the engine is down, and so could not be the survivor.
        request = Table(self.aws, self.table).read_item(RECOVER_ITEM, RecoverRequest.from_json)
        term, index = max(last_entry(self.swarm / WAL), last_snapshot(self.swarm / SNAPSHOTS))
        report = SurvivorReport(time.time(), term, index)
        last = self._last
        if request is None or request.survivor != self.identity.instance:
            self._report(report)
        elif last and last.request == request.id and last.phase is SurvivorPhase.FAILED:
            self._report(replace(last, term=term, index=index))
        elif (request.term, request.index) != (term, index):
            self._fail(replace(report, request=request.id), "its Raft log changed after the request was made")
        else:
            self._serve(request, replace(report, request=request.id))

    def _serve(self, request: RecoverRequest, report: SurvivorReport) -> None:
        try:
            report = replace(report, phase=SurvivorPhase.SAVED, detail=str(self._save(request)))
            found = self.aws.instances(self.identity.instance, request.others)
            if any(not found[other].terminated for other in request.others if other in found):
                self._report(report)
                return
            self._report(replace(report, phase=SurvivorPhase.FORCING))
            self.journal.warning("forcing a new cluster", request=request.id, saved=report.detail)
            caveat = self._keep_last_writes()
            self.forced.mark()  # The steward restarts the engine before it promotes a manager.
            self.engine.force_new_cluster(self.identity.address)
            self._election = Deadline(ELECTION_SECONDS)
            message = (
                f"forced a new cluster; changes that only the other managers had stored are lost{caveat}"
            )
            self.journal.event(EventKind.LEADER, "recover", self.identity.instance, "requested", message)
        except (BackupError, EngineRefused, OSError) as error:
            self._fail(report, str(error))

    def _keep_last_writes(self) -> str:
        """Return a suffix for the event if that fails. It is too late to cancel the recovery."""
        try:
            commit_log_tail(self.swarm, self.identity.address)
        except (Unknown, OSError) as error:
            self.journal.warning(f"cannot commit the end of the Raft log: {error}")
            return ", and the last changes on this manager may be too"
        return ""

    def _save(self, request: RecoverRequest) -> Path:
        copy = self.copies / f"before-recover-{request.term}-{request.index}.tar.gz"
        if not copy.exists():
            self.copies.mkdir(mode=0o700, parents=True, exist_ok=True)
            require_copyable(self.swarm, self.copies, 1)
            # The archive may not fit in memory. With a fixed name, interrupted attempts cannot pile up.
            partial = self.copies / "before-recover.partial"
            write_archive(self.swarm, partial)
            with partial.open("rb") as file:
                os.fsync(file.fileno())
            partial.replace(copy)
            sync_directory(self.copies)
        return copy

    def _fail(self, report: SurvivorReport, error: str) -> None:
        self.journal.error(f"cannot recover from this node: {error}", request=report.request)
        self._report(replace(report, phase=SurvivorPhase.FAILED, detail=error))

    def _report(self, report: SurvivorReport) -> None:
        self._last = report = replace(report, at=time.time())
        Table(self.aws, self.table).write_expiring(self.item, report.to_json(), report.at)


def survivor_on_node(
    user_data: UserData, identity: InstanceIdentity, environment: Environment, journal: Journal
) -> Survivor:
    """Return a `Survivor` that uses this node's engine and instance role."""
    return Survivor(
        Aws(user_data.region, environment.metadata),
        RecoveryEngine(environment.docker),
        user_data.table,
        survivor_item(Metadata(environment.metadata).node_report_item()),
        identity,
        environment.certificate.parents[1],
        environment.state / "backup",
        journal,
        ForcedEngine(environment),
    )
