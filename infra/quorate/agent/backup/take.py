"""Take one backup: copy the running engine's state, restore the copy in isolation, and upload it."""

from __future__ import annotations

import shutil
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from itertools import islice
from pathlib import Path

from quorate.agent.backup.objects import LIST_SECONDS, Objects, differences, list_objects
from quorate.agent.backup.temporary_engine import temporary_engine
from quorate.agent.restore.homes import has_slot_volumes, renumbered_slots
from quorate.contract.backups import BackupError, BackupReason, Manifest, ManifestNode, backup_id
from quorate.errors import QuorateError
from quorate.swarm.backup.archive import extract_archive, require_copyable, sha256_of, write_archive
from quorate.swarm.backup.store import BackupStore
from quorate.swarm.docker.recovery_client import RecoveryEngine
from quorate.swarm.state.pins import pinned_instance
from quorate.swarm.state.service_state import Phase, service_state
from quorate.swarm.state.services import SwarmService

ATTEMPTS = 3
RETRIED = frozenset({BackupReason.ENGINE, BackupReason.VERIFICATION})
COPIES = 3  # the archive, its unpacked files, and a snapshot that the temporary engine may write


@dataclass(frozen=True)
class BackupSource:
    """The leader to back up. `swarm` is its engine's state, and `work` is deleted after each attempt."""

    cluster: str
    region: str
    instance: str
    docker: str
    swarm: Path
    work: Path


def take_backup(source: BackupSource, store: BackupStore) -> Manifest:
    """Store a verified backup. Raises BackupError."""
    for _ in range(ATTEMPTS - 1):
        try:
            return _attempt(source, store)
        except BackupError as error:
            if error.reason not in RETRIED:
                raise
    return _attempt(source, store)


def _attempt(source: BackupSource, store: BackupStore) -> Manifest:
    archive = source.work / "archive.tar.gz"
    try:
        shutil.rmtree(source.work, ignore_errors=True)
        source.work.mkdir(mode=0o700, parents=True)
        require_copyable(source.swarm, source.work, COPIES)
        manifest = _copy_and_verify(source, archive)
        with _failing_as(BackupReason.UPLOAD, "cannot upload the backup"):
            store.upload(manifest, archive)
        return manifest
    except OSError as error:
        raise BackupError(BackupReason.DISK, f"cannot copy the swarm's state: {error}") from error
    finally:
        shutil.rmtree(source.work, ignore_errors=True)


def _copy_and_verify(source: BackupSource, archive: Path) -> Manifest:
    at = time.time()
    engine = RecoveryEngine(source.docker, LIST_SECONDS)
    with _failing_as(BackupReason.ENGINE, "cannot read the swarm"):
        cluster_id = engine.swarm()[0]
        version = engine.release()
        nodes = engine.nodes()
        before = list_objects(source.docker)
        services = engine.services()
        idle = _idle_services(engine, services)
        # A restore discards entries above the commit index on disk, which only the next write flushes.
        engine.reconfigure()
        write_archive(source.swarm, archive)
        after = list_objects(source.docker)
    node_id, copy = _restore(archive, source.work, cluster_id)
    if found := list(islice(differences(before, copy, after), 3)):
        raise BackupError(BackupReason.VERIFICATION, f"the copy does not match the swarm: {', '.join(found)}")
    return Manifest(
        id=backup_id(at, cluster_id),
        at=at,
        cluster=source.cluster,
        region=source.region,
        cluster_id=cluster_id,
        node_id=node_id,
        instance=source.instance,
        engine_version=version,
        counts={kind: len(objects) for kind, objects in copy.items()},
        nodes=tuple(ManifestNode(node.id, node.instance or "", node.role, node.address) for node in nodes),
        services=tuple(sorted(service.name for service in copy["services"].values())),
        size=archive.stat().st_size,
        sha256=sha256_of(archive),
        idle_services=idle,
        pins={service.name: instance for service in services if (instance := pinned_instance(service.spec))},
    )


def _idle_services(engine: RecoveryEngine, services: Sequence[SwarmService]) -> tuple[str, ...]:
    """Return the services that a restore does not start. It also cancels the runs of jobs."""
    candidates = [
        service
        for service in services
        if service.is_job or service.run_of or service.replicas == 0 or service.restart_condition != "any"
    ]
    slotted = [service for service in services if service.replicas and has_slot_volumes(service)]
    listed = sorted({service.id for service in (*candidates, *slotted)})
    tasks = engine.tasks(services=listed) if listed else []

    def is_idle(service: SwarmService) -> bool:
        if service.replicas and service.restart_condition == "none":
            return True
        state = service_state(service, tasks)
        return state.phase is not Phase.STARTING and all(slot.ended for slot in state.slots)

    idle = {service.name for service in candidates if service.run_of or is_idle(service)}
    wanted = [task for task in tasks if task.wanted in {"running", "ready"}]
    with_gaps = {service.name for service in slotted if renumbered_slots(service, wanted)}
    return tuple(sorted(idle | with_gaps))


def _restore(archive: Path, work: Path, cluster_id: str) -> tuple[str, Objects]:
    """Start the archive in a temporary engine. Return its node ID and objects."""
    with _failing_as(BackupReason.VERIFICATION, "cannot restore the copy"), temporary_engine(work) as docker:
        extract_archive(archive, work / "data/swarm")
        engine = RecoveryEngine(docker, LIST_SECONDS)
        node_id = engine.force_new_cluster("127.0.0.1")
        if (found := engine.swarm()[0]) != cluster_id:
            raise BackupError(BackupReason.VERIFICATION, f"the copy is of swarm {found}, not {cluster_id}")
        return node_id, list_objects(docker)


@contextmanager
def _failing_as(reason: BackupReason, context: str) -> Iterator[None]:
    try:
        yield
    except BackupError:
        raise
    except QuorateError as error:
        raise BackupError(reason, f"{context}: {error}") from error
