"""`quorate cluster restore`: restore a backup onto new managers."""

from __future__ import annotations

import argparse
import sys
import time
from collections.abc import Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from quorate.cli import output
from quorate.cli.cluster import common
from quorate.cli.command import Parser, clock_time, on_interrupt, printable
from quorate.cli.confirmation import is_confirmed
from quorate.cli.json_output import json_document, print_json
from quorate.durations import format_duration
from quorate.errors import EXIT_SUCCESS

if TYPE_CHECKING:
    from quorate.client.node_names import NodeNames
    from quorate.cluster.restore.check import RestorePreview
    from quorate.cluster.restore.client import RestoreClient

DESCRIPTION = """\
Restore a backup after all managers are lost. Surviving workers keep their
volumes, but every task restarts. Requires the stack's recoveryPolicy."""
EXAMPLES = """\
quorate cluster restore latest --check
quorate cluster restore 20260105T093000Z-k3x9q2ab --yes
quorate cluster restore latest --from shop-prod-backups-1a2b3c4"""
NOTES = "A manager runs the restore. After an interruption, repeat the command to finish it."


def parser() -> Parser:
    parser = common.new_parser("restore", restore, DESCRIPTION, EXAMPLES, NOTES)
    parser.add_argument("backup", metavar="BACKUP", help="`latest`, or an ID from `backup --list`")
    common.add_check(parser)
    parser.add_argument("--yes", action="store_true", help="Do not ask for confirmation")
    parser.add_argument(
        "--from", dest="source", metavar="BUCKET", help="Restore from the bucket in backup.restoreFrom"
    )
    parser.add_argument(
        "--source-is-down",
        action="store_true",
        help="With --from, continue if an outage hides whether the source cluster has stopped",
    )
    parser.add_argument(
        "--give-up",
        action="append",
        metavar="NODE",
        help="Do not wait for this worker, whose tasks may then run twice. Can be repeated",
    )
    parser.add_argument(
        "--skip-data-check",
        action="store_true",
        help="Start services even on a database or volume that their stack has left since the backup",
    )
    common.add_timeout(parser, "How long to wait. The restore continues after a timeout")
    return parser


def run(argv: Sequence[str]) -> int:
    return restore(parser().parse_args(argv))


def restore(arguments: argparse.Namespace) -> int:
    from quorate.client.node_names import NodeNames
    from quorate.cluster.restore.client import RestoreClient
    from quorate.contract.restore import RestoreFailed

    client = RestoreClient(*common.target(arguments))
    names = NodeNames(client, keep_ids=True)
    document: dict[str, Any] = {"check": arguments.check, "code": ""}
    try:
        with names.in_errors():
            summary = _restore(client, names, arguments, document)
    except RestoreFailed as error:
        if arguments.json:
            print_json({**document, "state": "failed", "code": error.code, "reason": str(error)})
        raise
    print(
        json_document(document) if arguments.json else "\n".join(printable(names(line)) for line in summary)
    )
    return EXIT_SUCCESS


def _restore(
    client: RestoreClient, names: NodeNames, arguments: argparse.Namespace, document: dict[str, Any]
) -> list[str]:
    """Run the command, adding its results to `document`. Return the same results as lines of text."""
    from quorate.cluster.restore import run as restores
    from quorate.cluster.restore.check import RestoreOptions, check_restore
    from quorate.contract.restore import RestoreCode, RestoreFailed
    from quorate.swarm.retry import Deadline
    from quorate.swarm.rules.refusals import list_obstacles

    source = (arguments.source or "").removeprefix("s3://").rstrip("/")
    options = RestoreOptions(
        arguments.backup,
        source,
        tuple(map(names.instance_of, arguments.give_up or ())),
        arguments.source_is_down,
        arguments.skip_data_check,
    )
    document["cluster"] = client.cluster
    if (request := restores.find_active(client, options)) is None:
        preview = check_restore(client, options)
        document.update(_preview_document(preview), state="possible")
        lines = _preview_lines(preview, options.give_up)
        if arguments.check:
            return lines
        print(*(printable(names(line)) for line in lines), sep="\n", file=sys.stderr)
        if not arguments.yes:
            _confirm(client.cluster)
        request = restores.submit(client, replace(options, backup=preview.manifest.id), preview.data)
    document.update(backup=request.backup, state="in-progress")
    if arguments.check:
        return [f"{request.by} is restoring backup {request.backup}. Omit --check to follow and finish it"]
    with on_interrupt(f"The restore is still in progress. {restores.RESUME}"):
        restores.give_up_workers(client, request, options.give_up)
        done = restores.RestoreFollower(
            client, request, Deadline(arguments.timeout), names.wrap(output.print_event)
        ).run()
    document.update(state="done", cluster_id=done.cluster_id, warnings=done.warnings, manager=done.owner)
    warnings = [f"warning: {warning}" for warning in done.warnings]
    document["held"] = done.held or ()
    summary = f"restored swarm {done.cluster_id} from backup {request.backup}"
    if restores.ignored_records(request, done) and not options.skip_data_check:
        # The check cannot refuse a manager that launched later, or whose image has no visible tags.
        raise RestoreFailed(
            RestoreCode.DATA_UNCHECKED, list_obstacles(f"{summary} without the data check", *done.warnings)
        )
    if done.held:
        summary += f", but these services are held: {', '.join(done.held)}"
    return [*warnings, summary]


def _confirm(cluster: str) -> None:
    from quorate.contract.restore import RestoreCode, RestoreFailed

    if not is_confirmed(f"Restore cluster {cluster}?"):
        raise RestoreFailed(
            RestoreCode.NOT_CONFIRMED, "not confirmed, so nothing changed. Pass --yes to restore"
        )


def _age_seconds(preview: RestorePreview) -> int:
    return max(0, int(time.time() - preview.manifest.at))


def _preview_document(preview: RestorePreview) -> dict[str, Any]:
    return {
        "backup": preview.manifest.id,
        "age_seconds": _age_seconds(preview),
        "cluster_id": preview.manifest.cluster_id,
        "engine_version": preview.manifest.engine_version,
        "counts": preview.manifest.counts,
        "restarts": preview.restarted,
        "stays_stopped": None if preview.manifest.pins is None else list(preview.stopped),
        "workers": preview.survivors.workers,
        "waiting_managers": preview.survivors.waiting,
        "warnings": preview.warnings,
    }


def _preview_lines(preview: RestorePreview, given_up: Sequence[str]) -> list[str]:
    from quorate.swarm.state.fencing import describe_states

    manifest = preview.manifest
    survivors = preview.survivors
    workers = {
        instance: "given up" if instance in given_up else state
        for instance, state in survivors.workers.items()
    }
    rows = [
        ("Backup", f"{manifest.id} of {manifest.cluster}, checksum verified"),
        ("Taken", f"{clock_time(manifest.at)}, {format_duration(_age_seconds(preview))} ago"),
        ("Contents", ", ".join(f"{kind}: {count}" for kind, count in manifest.counts.items())),
        ("Engine", f"{manifest.engine_version} or later is required"),
        ("New managers", ", ".join(survivors.waiting) or "none is running yet"),
        ("Surviving workers", describe_states(workers) or "none"),
        ("Will restart", ", ".join(preview.restarted) or "no services"),
    ]
    if manifest.pins is None:
        rows.append(
            ("Will stay stopped", "any service pinned to a lost node; this backup does not list pins")
        )
    elif preview.stopped:
        rows.append(("Will stay stopped", ", ".join(preview.stopped)))
    if preview.skipped:
        rows.append(("Will hold", f"any service that needs its local data on {', '.join(preview.skipped)}"))
    if preview.data.records:
        stacks = ", ".join(sorted(preview.data.records))
        rows.append(("Will hold", f"any service of {stacks} whose data differs from the stack's record"))
    return [
        *output.table(rows),
        "Later changes are lost, and services created since the backup will stop.",
        "Workers keep their volumes, but restarted tasks get new anonymous volumes.",
        *(f"warning: {warning}" for warning in preview.warnings),
    ]
