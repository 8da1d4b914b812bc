"""Move a surviving worker to the restored swarm.

An engine only dials the managers that it last knew, so it must leave and join again. Leaving keeps volumes
but deletes the node certificate. With a saved copy of it, the engine joins under its previous node ID.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, dataclass, field, replace
from typing import Any

from quorate.agent import kept_volumes
from quorate.agent.forced_engine import ForcedEngine
from quorate.agent.restore.context import RestoreContext, poll_seconds, write_private
from quorate.agent.restore.swarm_state import discard_state
from quorate.agent.sampler.inventory import ANONYMOUS_NAME, LABEL_SERVICE
from quorate.contract.port_numbers import GOSSIP_PORT
from quorate.contract.restore import Phase, RestoreProgress, WorkerReport
from quorate.errors import Unknown
from quorate.swarm.backup.archive import CERTIFICATES
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.docker.local_socket import listening
from quorate.swarm.docker.node_lookup import has_node
from quorate.swarm.docker.recovery_client import LABEL_TASK_NAME
from quorate.swarm.retry import Backoff, Deadline
from quorate.swarm.state.volumes import is_runtime_path

IDLE_SECONDS = 1.0
LISTEN_SECONDS = 2.0
OVERLAY_SECONDS = 15.0
GRACE_SECONDS = 10
STATEFUL_GRACE_SECONDS = 60  # a container does not record its service's grace period
CONCURRENT_STOPS = 256
IDENTITY_ATTEMPTS = 3  # then the certificate is assumed to be expired, or from another CA


@dataclass(frozen=True)
class RejoinRecord:
    """What the worker must remember once it has left. `joined` is the attempt whose swarm it has joined."""

    node: str = ""
    certificates: Mapping[str, str] = field(default_factory=dict, repr=False)
    tasks: Sequence[str] = ()
    left: bool = False
    joined: str = ""


class WorkerRejoin:
    """Follows the progress item. `pause` is the number of seconds until the next step is due."""

    def __init__(self, context: RestoreContext) -> None:
        self._context = context
        self._record_file = context.environment.rejoin_record
        self._finished_file = self._record_file.with_name("rejoined")
        self._reported: tuple[str, Phase] | None = None
        self._identity_failures = 0
        self.pause = IDLE_SECONDS

    def step(self) -> bool:
        """Do what the current phase requires. Return whether a restore involves this worker.

        Raises Unknown or EngineRefused, after which the step can be repeated.
        """
        try:
            return self._step()
        except OSError as error:
            raise Unknown(f"cannot rejoin the restored swarm: {error}") from error

    def _step(self) -> bool:
        record = self._load()
        try:
            progress = self._context.items.progress()
        except Unknown:
            if record.left:
                raise
            return False  # An older stack's role cannot read the item, and a reboot does not depend on it.
        if progress is not None:
            self.pause = max(poll_seconds(len(progress.workers)), IDLE_SECONDS if progress.finished else 0)
        if progress is None or not (record.left or self._is_expected(progress)):
            self._record_file.unlink(missing_ok=True)
            return False
        if self._reported == (progress.attempt, progress.phase):
            return True
        match progress.phase:
            case Phase.DOWNLOADING | Phase.FAILED:
                return True
            case Phase.CONTACTING:
                self._remember(record)  # fails now, before any task has stopped, if the disk is full
            case Phase.STOPPING | Phase.STARTING:
                self._leave(record)
            case Phase.REJOINING | Phase.SCHEDULING | Phase.DONE:
                if record.joined != progress.attempt:
                    self._rejoin(record, progress)
        self._report(progress)
        return True

    def _is_expected(self, progress: RestoreProgress) -> bool:
        finished = (
            self._finished_file.exists() and self._finished_file.read_bytes() == progress.attempt.encode()
        )
        listed = self._context.identity.instance in progress.workers
        return listed and not finished and progress.phase is not Phase.FAILED

    def _report(self, progress: RestoreProgress) -> None:
        context = self._context
        record = self._load()
        if progress.phase is Phase.DONE:
            write_private(self._finished_file, progress.attempt)
            self._record_file.unlink()
        else:
            node = context.engine.membership().node_id if progress.phase is Phase.REJOINING else ""
            report = WorkerReport(progress.attempt, progress.phase, tuple(record.tasks), node)
            context.items.write_worker_report(context.arn, report)
        self._reported = progress.attempt, progress.phase

    def _remember(self, record: RejoinRecord) -> RejoinRecord:
        """Save the node's identity and stateful tasks, unless an earlier attempt has stopped the tasks."""
        if record.left:
            return record
        engine = self._context.engine
        swarm = self._context.swarm
        if any((swarm / "raft").glob("wal-v3-encrypted/*.wal")):
            raise Unknown("this worker was promoted and has Raft state, which leaving would delete")
        containers = [
            container
            for container in engine.task_containers()
            if container["State"] == "running" and container.get("Mounts")
        ]
        node = engine.membership().node_id
        certificates = {name: (swarm / name).read_text() for name in CERTIFICATES if (swarm / name).exists()}
        tasks = [container["Labels"][LABEL_TASK_NAME].rpartition(".")[0] for container in containers]
        return self._save(RejoinRecord(node=node, certificates=certificates, tasks=tasks))

    def _leave(self, record: RejoinRecord) -> RejoinRecord:
        record = self._save(replace(self._remember(record), left=True, joined=""))
        engine = self._context.engine
        self._context.journal.info("stopping all tasks for a restore", once="restore")
        # Leaving would delete the containers together with their anonymous volumes.
        containers = engine.task_containers()
        self._record_anonymous_volumes(containers)
        with ThreadPoolExecutor(CONCURRENT_STOPS) as pool:
            list(
                pool.map(
                    lambda container: engine.remove_container(container["Id"], _grace(container)), containers
                )
            )
        discard_state(engine, self._context.swarm)
        return record

    def _record_anonymous_volumes(self, containers: Sequence[Mapping[str, Any]]) -> None:
        """Keep the volumes in the node's inventory once their containers are gone."""
        directory = self._context.environment.state / kept_volumes.DIRECTORY
        for container in containers:
            service = container["Labels"].get(LABEL_SERVICE, "")
            for mount in container.get("Mounts") or ():
                if ANONYMOUS_NAME.fullmatch(mount.get("Name") or ""):
                    write_private(directory / mount["Name"], f"{service}:{mount['Destination']}\n")

    def _rejoin(self, record: RejoinRecord, progress: RestoreProgress) -> None:
        context = self._context
        # A worker that returns later may find that the restoring manager has been replaced.
        claim = context.table.read_claim() if progress.finished else None
        if not (managers := listening(claim.addresses if claim else [progress.address], LISTEN_SECONDS)):
            raise Unknown("no manager of the restored swarm is reachable")
        token = context.aws.get_parameter(context.user_data.token_parameter)
        record = self._leave(record)
        # The engine removes its overlays in the background. New tasks must not use their old addresses.
        for _ in Backoff(first=0.1, most=0.5).rounds(Deadline(OVERLAY_SECONDS)):
            if not context.engine.has_overlays():
                break
        else:
            context.journal.warning("the engine has kept an overlay network of the previous swarm")
        self._free_gossip_port()
        try:
            if not self._restore_identity(record, managers):
                discard_state(context.engine, context.swarm)
            # The engine verifies the managers against the saved CA, or against the digest in the token.
            context.engine.join(context.identity.address, managers, token)
        except (Unknown, EngineRefused):
            self._identity_failures += 1
            raise
        self._identity_failures = 0
        self._save(replace(record, joined=progress.attempt))
        context.journal.info(f"rejoined the restored swarm {progress.cluster_id}", once="restore")

    def _free_gossip_port(self) -> None:
        """Restart an engine that kept its gossip listener, because its overlays would reach no other node.

        When workers leave together, the last announcement can time out, and the engine then skips its
        cleanup (see `clusterLeave` in libnetwork's networkdb/cluster.go).
        """
        context = self._context
        if listening([f"{context.identity.address}:{GOSSIP_PORT}"], LISTEN_SECONDS):
            context.journal.warning("restarting Docker, which kept its gossip port open after leaving")
            engine = ForcedEngine(context.environment)
            engine.mark()
            engine.restart()

    def _restore_identity(self, record: RejoinRecord, managers: Sequence[str]) -> bool:
        """Put the saved certificates back. Return whether the restored swarm knows their node."""
        complete = record.node and set(record.certificates) == set(CERTIFICATES)
        if not complete or self._identity_failures >= IDENTITY_ATTEMPTS:
            return False
        for name, text in record.certificates.items():
            write_private(self._context.swarm / name, text)
        return has_node(managers, self._context.environment.root_certificate, record.node)

    def _load(self) -> RejoinRecord:
        try:
            return RejoinRecord(**json.loads(self._record_file.read_bytes()))
        except (FileNotFoundError, ValueError, TypeError):
            # Without the record, the worker joins as a new node and inherits its labels.
            return RejoinRecord()

    def _save(self, record: RejoinRecord) -> RejoinRecord:
        write_private(self._record_file, json.dumps(asdict(record)))
        return record


def _grace(container: Mapping[str, Any]) -> int:
    writes = any(
        mount.get("RW") and mount.get("Type") != "tmpfs" and not is_runtime_path(mount.get("Source") or "/")
        for mount in container.get("Mounts") or ()
    )
    return STATEFUL_GRACE_SECONDS if writes else GRACE_SECONDS
