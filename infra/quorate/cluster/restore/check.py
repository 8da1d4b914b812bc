"""Decide whether a backup can be restored, without changing anything."""

from __future__ import annotations

import tempfile
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path

from quorate.cluster.restore.client import RestoreClient
from quorate.cluster.restore.records import read_records
from quorate.cluster.restore.zone_outage import describe_outage, refusal_in_failed_zone, refusal_in_place
from quorate.cluster.status.expired_managers import RUNBOOK, expiry_cause, read_expired, termination_steps
from quorate.contract.backups import BackupError, Manifest
from quorate.contract.engines import TAG_ENGINE, is_older
from quorate.contract.plan import Plan
from quorate.contract.restore import RecordedData, RestoreCode, RestoreFailed
from quorate.errors import Unknown, UsageError
from quorate.suggestions import suggest
from quorate.swarm.state.fencing import OFF, Survivors, describe_states, known_roles, require_same_swarm

TAG_BUILT = "quorate:built"  # on the AMIs of every release
TAG_RESTORE = "quorate:restore"  # on AMIs whose agent supports restores
_TAG_DATA_CHECK = "quorate:records"  # on AMIs whose agent compares a backup with the data records


@dataclass(frozen=True)
class RestoreOptions:
    """The options of a restore. `backup` is an ID or `latest`, and `source` is another stack's bucket.

    `source_is_down` is the operator's assurance for the case that a zone or region of the source is down.
    """

    backup: str
    source: str = ""
    give_up: tuple[str, ...] = ()
    source_is_down: bool = False
    skip_data_check: bool = False


@dataclass(frozen=True)
class RestorePreview:
    """The backup that a restore would use, and the instances that it would find.

    `stopped` has the pinned services whose instances will not rejoin, each with its instance.
    `skipped` are the surviving workers that the restore does not wait for.
    """

    manifest: Manifest
    survivors: Survivors
    warnings: tuple[str, ...] = ()
    data: RecordedData = field(default_factory=RecordedData)
    stopped: Mapping[str, str] = field(default_factory=dict)
    skipped: tuple[str, ...] = ()

    @property
    def restarted(self) -> list[str]:
        return [name for name in self.manifest.restarted_services if name not in self.stopped]


@dataclass(frozen=True)
class _Source:
    """What remains of the other stack. `workers` are the instances that --give-up may name."""

    workers: frozenset[str] = frozenset()
    warnings: tuple[str, ...] = ()


def check_restore(client: RestoreClient, options: RestoreOptions) -> RestorePreview:
    """Return what a restore would involve. Raises RestoreFailed if it is unsafe or impossible."""
    plan = client.plan()
    store = client.store(_choose_bucket(plan, options.source))
    try:
        manifest = store.manifest(options.backup)
        require_same_swarm(manifest, client.claim())
        with tempfile.TemporaryDirectory() as directory:
            store.download(manifest, Path(directory, "backup.tar.gz"))
        # Only now, because a refusal may advise terminating the managers.
        survivors, warnings = _check_instances(client, manifest, options, store.bucket)
    except BackupError as error:
        failure = RestoreFailed.from_backup_error(error)
        if failure.code == RestoreCode.NO_BACKUP and plan.restore_from and not options.source:
            failure = RestoreFailed(failure.code, f"{error}. Did you mean --from {plan.restore_from}?")
        raise failure from error
    except OSError as error:
        message = f"cannot download the backup to verify it: {error}. Free some space, or set TMPDIR"
        raise RestoreFailed(RestoreCode.DISK, message) from error
    data = RecordedData()
    if not options.skip_data_check:
        data, unread = read_records(client, manifest)
        warnings += tuple(unread)
    warnings += _check_images(client, manifest, survivors, data)
    rejoining = {instance for instance, state in survivors.workers.items() if state not in OFF}
    rejoining.difference_update(options.give_up)
    stopped = _stopped_by_pins(manifest, rejoining)
    warnings += tuple(_pin_warnings(stopped, survivors))
    skipped = tuple(sorted(survivors.workers.keys() - rejoining))
    return RestorePreview(manifest, survivors, warnings, data, stopped, skipped)


def _stopped_by_pins(manifest: Manifest, rejoining: Collection[str]) -> dict[str, str]:
    return {
        name: instance
        for name, instance in sorted((manifest.pins or {}).items())
        if instance not in rejoining and name in manifest.restarted_services
    }


def _pin_warnings(stopped: Mapping[str, str], survivors: Survivors) -> Iterator[str]:
    for name, instance in stopped.items():
        pinned = f"{name} will stay stopped, because it is pinned to {instance}"
        if instance in survivors.workers:
            yield f"{pinned}, which the restore skips. It starts when that worker rejoins"
        else:
            yield (
                f"{pinned}, which cannot rejoin. To start it with empty volumes, run "
                f"{suggest('cluster unpin', name)} after the restore"
            )


def require_workers(named: Collection[str], workers: Collection[str]) -> None:
    """Raise UsageError unless each instance named by --give-up is a surviving worker."""
    if unknown := sorted(set(named).difference(workers)):
        choices = ", ".join(sorted(workers)) or "there are none"
        raise UsageError(
            f"invalid --give-up {unknown[0]!r:.60}: expected the instance ID of a surviving worker "
            f"({choices:.400})"
        )


def _choose_bucket(plan: Plan, source: str) -> str:
    if source and source != plan.restore_from:
        raise RestoreFailed(
            RestoreCode.NO_BACKUP,
            f"the managers cannot read bucket {source!r:.80}, because `backup.restoreFrom` is "
            f"{plan.restore_from or 'not set'}. Set it to that bucket and run `pulumi up`",
        )
    if plan.backup is None:
        raise RestoreFailed(RestoreCode.NO_BACKUP, "this stack has no backups, because `backup` is not set")
    return source or plan.backup.bucket


def _check_instances(
    client: RestoreClient, manifest: Manifest, options: RestoreOptions, bucket: str
) -> tuple[Survivors, tuple[str, ...]]:
    """Return this stack's surviving instances, and any warning about the stack that took the backup."""
    known = known_roles(manifest, client.progress())
    foreign = (manifest.cluster, manifest.region) != (client.cluster, client.session.region_name)
    source = _Source()
    if foreign:
        source = _check_source(client, manifest, options)
        checked = {node.instance for node in manifest.nodes}
        known = {instance: role for instance, role in known.items() if instance not in checked}
    survivors = client.survivors(client.cluster, region=None, known=known)
    # A stack that has never had a swarm has no old manager that the outage could hide.
    if survivors.incomplete and (not foreign or client.claim() is not None):
        raise refusal_in_place(survivors, bucket)
    if survivors.unreachable:
        raise refusal_in_failed_zone(survivors)
    managers = set(survivors.managers)
    if managers and managers == read_expired(client, managers, client.report()):
        origin = ["--from", options.source] if options.source else []
        restore = suggest("cluster restore", manifest.id, *origin)
        raise RestoreFailed(
            RestoreCode.MANAGERS_REMAIN,
            f"the backup is intact, but old managers still exist, and {expiry_cause(managers)}. "
            f"{termination_steps(managers, client.session.region_name)}, then "
            f"{restore}. Changes to services, secrets and configs since that backup are lost. {RUNBOOK}",
        )
    survivors.require_no_managers()
    require_workers(options.give_up, source.workers.union(survivors.workers))
    return survivors, source.warnings


def _check_images(
    client: RestoreClient, manifest: Manifest, survivors: Survivors, data: RecordedData
) -> tuple[str, ...]:
    """Refuse or warn according to AMI tags. The restoring manager also checks its actual engine."""
    try:
        images = client.image_tags([*survivors.waiting, *survivors.workers])
    except Unknown as error:
        return (f"cannot check the instances' images: {error}",)
    needed = manifest.engine_version
    warnings = []
    old_engine = {instance for instance, tags in images.items() if is_older(tags.get(TAG_ENGINE, ""), needed)}
    old_agent = {
        instance for instance, tags in images.items() if TAG_BUILT in tags and TAG_RESTORE not in tags
    }
    advice = "Publish a newer image, and terminate them"
    if affected := sorted(old_engine.intersection(survivors.waiting)):
        message = (
            f"waiting managers have a Docker Engine older than {needed}: {', '.join(affected)}. {advice}"
        )
        if len(affected) == len(survivors.waiting):
            raise RestoreFailed(RestoreCode.OLDER_ENGINE, message)
        warnings.append(message)
    if affected := sorted(old_agent.intersection(survivors.waiting)):
        warnings.append(
            f"waiting managers have an image that cannot restore: {', '.join(affected)}. {advice}"
        )
    unchecking = {
        instance for instance, tags in images.items() if TAG_RESTORE in tags and _TAG_DATA_CHECK not in tags
    }
    if data != RecordedData() and (affected := sorted(unchecking.intersection(survivors.waiting))):
        # Any waiting manager can claim the request.
        raise RestoreFailed(
            RestoreCode.DATA_UNCHECKED,
            "waiting managers have an image that starts every service, even on a database or volume that "
            f"its stack has left since the backup: {', '.join(affected)}. {advice}. To start the services "
            "without that check, pass --skip-data-check",
        )
    if affected := sorted(old_agent.intersection(survivors.workers)):
        warnings.append(
            f"workers have an image that cannot rejoin: {', '.join(affected)}. "
            "Copy their data and terminate them, or name them with --give-up"
        )
    return tuple(warnings)


def _check_source(client: RestoreClient, manifest: Manifest, options: RestoreOptions) -> _Source:
    """Verify that the cluster that took the backup no longer runs, as far as EC2 responds."""
    source = f"cluster {manifest.cluster} in {manifest.region}"
    try:
        survivors = client.survivors(manifest.cluster, manifest.region, known_roles(manifest, None))
    except Unknown as error:
        return _Source(warnings=(_accept_unverified(source, str(error), options),))
    survivors.require_no_managers()
    warnings: tuple[str, ...] = ()
    if survivors.incomplete:
        warnings = (_accept_unverified(source, describe_outage(survivors), options),)
    running = {
        instance: state
        for instance, state in survivors.workers.items()
        if state not in OFF and instance not in options.give_up
    }
    if running:
        raise RestoreFailed(
            RestoreCode.WORKERS_REMAIN,
            f"workers of {source} may still run tasks, and cannot join this stack: "
            f"{describe_states(running)}. Copy their data and stop them, or name them with --give-up",
        )
    return _Source(frozenset({*survivors.workers, *survivors.unreachable}), warnings)


def _accept_unverified(source: str, reason: str, options: RestoreOptions) -> str:
    """Return a warning about a source that may be running. Raises RestoreFailed without consent."""
    risk = (
        f"cannot verify that {source} has stopped: {reason}. If it is running or returns later, every "
        "service will run twice"
    )
    if not options.source_is_down:
        raise RestoreFailed(RestoreCode.SOURCE_UNKNOWN, f"{risk}. To accept that, pass --source-is-down")
    return f"{risk}. Stop its instances as soon as EC2 responds"
