"""One attempt to restore a backup on this manager.

No task is stopped until the backup is unpacked and every surviving worker has responded. The swarm does not
start until all of them have stopped their tasks, so no task can run twice.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property, partial
from typing import Any

from quorate.agent.forced_engine import ForcedEngine
from quorate.agent.restore.context import RestoreContext, poll_seconds
from quorate.agent.restore.hold import SchedulingHold
from quorate.agent.restore.outdated_data import OutdatedData, find_outdated
from quorate.agent.restore.swarm_state import announce_address, compact_log, discard_state
from quorate.contract.backups import Manifest
from quorate.contract.engines import is_older
from quorate.contract.labels import LABEL_INSTANCE, LABEL_POOL, LABEL_ROLE, LABEL_ZONE
from quorate.contract.plan import Plan
from quorate.contract.port_numbers import MANAGER_PORT
from quorate.contract.reports import shortened_texts
from quorate.contract.restore import (
    Phase,
    RestoreCode,
    RestoreFailed,
    RestoreProgress,
    RestoreRequest,
    WorkerReport,
)
from quorate.errors import Failed, Unknown
from quorate.swarm.backup.archive import extract_archive
from quorate.swarm.backup.store import BackupStore, node_store
from quorate.swarm.cloud.zone_outage import is_zone_outage
from quorate.swarm.docker import manager_rpc
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.docker.local_socket import listening
from quorate.swarm.retry import Backoff, Deadline
from quorate.swarm.state.fencing import OFF, find_survivors, known_roles, require_same_swarm
from quorate.swarm.state.occupancy import Raw
from quorate.swarm.state.snapshot import Claim, Group, Instance

RETRY_SECONDS = 120.0  # how long a step may keep failing
PROBE_SECONDS = 0.5
INGRESS_SETUP_SECONDS = 1.0
EC2_SECONDS = 3.0  # interval between checks whether an awaited worker has stopped


@dataclass
class Attempt:
    """`progress` is the item that claimed the request, and `previous` what it replaced."""

    context: RestoreContext
    request: RestoreRequest
    progress: RestoreProgress
    heartbeat: Callable[[], None]
    previous: RestoreProgress | None = None
    _groups: Mapping[str, Group] = field(default_factory=dict)
    _instances: Mapping[str, Instance] = field(default_factory=dict)
    _listed_at: float = 0.0
    _reports: dict[str, WorkerReport] = field(default_factory=dict)
    _node: str = ""
    _raft: Raw | None = None

    def run(self) -> None:
        """Run all phases. Raises QuorateError or OSError, after which the swarm must be discarded."""
        self._phase(Phase.DOWNLOADING, self._check_backup, self._check_survivors, self._unpack)
        self._phase(Phase.CONTACTING, self._await_workers)
        self._phase(Phase.STOPPING, self._await_workers)
        # Only a forced engine starts with an expired certificate, and `_move` waits for its renewal.
        self._phase(
            Phase.STARTING, self._start, self._hold_scheduling, self._move, self._restart, self._publish_token
        )
        self._phase(Phase.REJOINING, self._await_workers, self._admit_workers)
        self._phase(
            Phase.SCHEDULING,
            self._hold.place_stateful_tasks,
            self._hold.release,
            self._await_steady_tasks,
            self._hold.release_stateful_tasks,
            self._hold.check_placement,
            self._publish_claim,
        )

    def finish(self, phase: Phase, code: str = "", message: str = "") -> None:
        """Write the outcome. Retry indefinitely, because an unconfirmed write may have taken effect."""
        final = replace(
            self.progress, phase=phase, waiting_for=(), code=code, message=message, finished_at=time.time()
        )
        for _ in Backoff().rounds():
            try:
                self.context.items.write_progress(final, self.progress)
                return
            except Unknown as error:
                self.context.journal.warning(f"{error}; trying again", once="restore")
                self.heartbeat()

    def _phase(self, phase: Phase, *steps: Callable[[], bool | None]) -> None:
        """Run each step until it succeeds. A step returns False to be polled again, without a deadline."""
        self._retry(lambda: self._report(phase=phase, waiting_for=(), message=""))
        self.context.journal.info(f"restore phase: {phase}")
        for step in steps:
            while self._retry(step) is False:
                time.sleep(poll_seconds(len(self.progress.workers)))

    def _retry(self, step: Callable[[], bool | None]) -> bool | None:
        deadline = None
        pauses = Backoff(first=0.1).pauses()
        failure = ""
        while True:
            self.heartbeat()
            try:
                if self.context.metadata.must_terminate():
                    raise Failed("Auto Scaling is terminating the restoring manager")
                self._report(message=failure)
                return step()
            except (Unknown, EngineRefused) as error:
                if deadline is not None and deadline.passed:
                    raise
                # A single failure, such as a version conflict, is not worth showing to the operator.
                failure = str(error) if deadline else ""
                deadline = deadline or Deadline(RETRY_SECONDS)
                self.context.journal.warning(f"{error}; trying again", once="restore")
            time.sleep(next(pauses))

    def _report(self, **changes: Any) -> None:
        changed = replace(self.progress, **changes)
        if changed != self.progress and not self.context.items.write_progress(changed, self.progress):
            raise Failed("another manager has taken over the restore")
        self.progress = changed

    # Before anything changes

    @cached_property
    def _plan(self) -> Plan:
        if (plan := self.context.table.read_plan()) is None:
            raise Unknown("the table has no plan. Run `pulumi up --refresh`")
        return plan

    @cached_property
    def _store(self) -> BackupStore:
        own = self._plan.backup.bucket if self._plan.backup else ""
        if not (bucket := self._plan.restore_from if self.request.from_source else own):
            raise RestoreFailed(RestoreCode.NO_BACKUP, "the stack's `backup` key names no such bucket")
        return node_store(self.context.user_data.region, self.context.metadata.endpoint, bucket)

    @cached_property
    def _manifest(self) -> Manifest:
        return self._store.manifest(self.request.backup)

    def _check_backup(self) -> None:
        require_same_swarm(self._manifest, self.context.table.read_claim())
        own = self.context.engine.release()
        needed = self._manifest.engine_version
        if is_older(own, needed):
            raise RestoreFailed(
                RestoreCode.OLDER_ENGINE,
                f"the backup needs Docker Engine {needed} or later, but the manager runs {own}. "
                "Publish a newer image, and terminate the waiting managers",
            )

    def _check_survivors(self) -> None:
        """Repeat the command's check, and also probe for managers that AWS lists as something else."""
        context = self.context
        me = self.context.identity.instance
        self._groups = context.aws.groups_tagged(context.user_data.cluster)
        known = known_roles(self._manifest, self.previous)
        listed = [instance.id for group in self._groups.values() for instance in group.instances]
        self._instances, self._listed_at = self._look_up(listed, known), time.monotonic()
        survivors = find_survivors(context.user_data.cluster, self._groups.values(), self._instances, known)
        survivors.require_no_managers()
        if me not in survivors.waiting:
            raise Unknown("no manager group lists this instance as waiting")
        ports = {
            f"{instance.address}:{MANAGER_PORT}": instance.id
            for instance in self._instances.values()
            if instance.address
        }
        active = {ports[address]: "running" for address in listening(list(ports), PROBE_SECONDS)}
        replace(survivors, managers=active).require_no_managers()
        # Another stack's workers read another table. The command has checked that they are stopped.
        own = self._manifest.cluster == context.user_data.cluster
        workers = tuple(instance for instance in survivors.workers if own or instance in listed)
        self._report(workers=workers, cluster_id=self._manifest.cluster_id, address=self._address)

    def _look_up(self, listed: Sequence[str], known: Mapping[str, str]) -> dict[str, Instance]:
        """Describe the instances. Only another stack's may be unreachable, if the operator accepted that."""
        aws = self.context.aws
        me = self.context.identity.instance
        try:
            return aws.instances(me, [*listed, *known])
        except Unknown as error:
            foreign = self._manifest.cluster != self.context.user_data.cluster
            if not (foreign and self.request.source_is_down and is_zone_outage(error)):
                raise
        source = {node.instance for node in self._manifest.nodes}
        found = aws.instances(me, [*listed, *known.keys() - source])
        for instance in sorted(instance for instance in source if known.get(instance) == "manager"):
            try:
                found |= aws.instances(me, [instance])
            except Unknown as error:
                if not is_zone_outage(error):
                    raise
        return found

    def _unpack(self) -> None:
        archive = self.context.environment.state / "restore.tar.gz"
        try:
            self._store.download(self._manifest, archive)
            discard_state(self.context.engine, self.context.swarm)
            extract_archive(archive, self.context.swarm)
        finally:
            archive.unlink(missing_ok=True)

    # The workers

    def _await_workers(self) -> bool:
        """Return whether each worker has completed this phase, is stopped, or was given up."""
        context = self.context
        workers = self.progress.workers
        reports = context.items.worker_reports(context.arn, workers)
        self._reports = {
            instance: report
            for instance, report in reports.items()
            if (report.attempt, report.phase) == (self.progress.attempt, self.progress.phase)
        }
        if self.progress.phase is Phase.REJOINING:
            # A worker may only speak for the node at its own address.
            ready = {(node.id, node.address) for node in context.engine.nodes() if node.ready}
            self._reports = {
                instance: report
                for instance, report in self._reports.items()
                if instance in self._instances and (report.node, self._instances[instance].address) in ready
            }
        missing = [instance for instance in workers if instance not in self._reports]
        if missing and time.monotonic() - self._listed_at >= EC2_SECONDS:
            self._instances = context.aws.instances(context.identity.instance, workers)
            if (request := context.items.request()) and request.id == self.request.id:
                self.request = replace(self.request, given_up=request.given_up)
            self._listed_at = time.monotonic()
        running = {instance.id for instance in self._instances.values() if instance.state not in OFF}
        waiting = [
            instance for instance in missing if instance in running and instance not in self.request.given_up
        ]
        self._report(waiting_for=shortened_texts(waiting))
        return not waiting

    def _admit_workers(self) -> None:
        """Label the workers now, because tasks are scheduled before the steward starts."""
        zones = self.context.aws.zone_ids() if self._reports else {}
        pools = {
            instance.id: {**pool.labels, LABEL_ROLE: "worker", LABEL_POOL: pool.name}
            for pool in self._plan.pools
            if pool.group in self._groups
            for instance in self._groups[pool.group].instances
        }
        for instance in self._reports.keys() & self._instances.keys():
            zone = zones.get(self._instances[instance].zone_name, "")
            report = self._reports[instance]
            labels = {**pools.get(instance, {}), LABEL_INSTANCE: instance, LABEL_ZONE: zone}
            self._hold.admit(instance, report.node, labels, report.tasks)

    # The swarm

    @property
    def _address(self) -> str:
        return f"{self.context.identity.address}:{MANAGER_PORT}"

    @cached_property
    def _hold(self) -> SchedulingHold:
        remove_task = partial(
            manager_rpc.remove_task, self._address, self.context.environment.root_certificate
        )
        return SchedulingHold(self.context.engine, self._node, self.heartbeat, remove_task)

    @cached_property
    def _outdated(self) -> OutdatedData:
        own = self.context.user_data
        is_foreign = (self._manifest.cluster, self._manifest.region) != (own.cluster, own.region)
        return find_outdated(self.context.engine.services(), self.request.data, is_foreign=is_foreign)

    def _start(self) -> None:
        ForcedEngine(self.context.environment).mark()
        self._node = self.context.engine.force_new_cluster(self.context.identity.address)
        if (found := self.context.engine.swarm()[0]) != self._manifest.cluster_id:
            raise RestoreFailed(
                RestoreCode.DAMAGED,
                f"the archive contains swarm {found}, not {self._manifest.cluster_id}. Choose another backup",
            )

    def _hold_scheduling(self) -> None:
        self._hold.begin(frozenset(self.progress.workers), self._outdated.services)

    def _move(self) -> None:
        engine = self.context.engine
        self._raft = self._raft or engine.raft_settings()
        announce_address(self.context.swarm, self._address)
        compact_log(engine, self.context.swarm)
        engine.reconfigure(self._raft, rotate_tokens=True)

    def _restart(self) -> None:
        # An engine that is stopped while it creates its ingress network takes five seconds longer to exit
        # ("timeout while waiting for ingress network removal"). The API does not report when it is done.
        time.sleep(INGRESS_SETUP_SECONDS)
        ForcedEngine(self.context.environment).restart()

    def _publish_token(self) -> None:
        user_data = self.context.user_data
        token = self.context.engine.swarm()[1]
        assert user_data.token_key is not None
        self.context.aws.put_parameter(user_data.token_parameter, token, user_data.token_key)

    def _await_steady_tasks(self) -> bool:
        done = self._hold.await_steady_tasks()
        self._report(waiting_for=shortened_texts(self._hold.unsteady))
        return done

    def _publish_claim(self) -> None:
        warnings = [*self._outdated.warnings, *sorted(self._hold.warnings)]
        self._report(warnings=shortened_texts(warnings), held=shortened_texts(sorted(self._hold.stopped)))
        claim = Claim("READY", cluster_id=self._manifest.cluster_id, addresses=(self._address,))
        if not self.context.table.publish_addresses(claim):
            raise RestoreFailed(RestoreCode.OTHER_SWARM, "another swarm has claimed this cluster")
