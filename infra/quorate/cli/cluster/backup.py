"""`quorate cluster backup`: take or list backups."""

from __future__ import annotations

import argparse
from collections.abc import Mapping, Sequence
from dataclasses import asdict
from typing import TYPE_CHECKING

from quorate.cli import output
from quorate.cli.cluster import common
from quorate.cli.command import Parser
from quorate.cli.json_output import json_document
from quorate.errors import EXIT_SUCCESS, UsageError
from quorate.timestamps import format_timestamp

if TYPE_CHECKING:
    from quorate.contract.backups import BackupError, Manifest

DESCRIPTION = """\
Back up the swarm's services, secrets, configs and networks without downtime.
The leader test-restores the copy before it uploads it, and continues if you
interrupt this command. Volumes are not included."""
EXAMPLES = """\
quorate cluster backup
quorate cluster backup --list
quorate cluster backup --list --from shop-prod-backups-1a2b3c4 --json"""
COUNTED = ("services", "secrets", "configs", "nodes")


def parser() -> Parser:
    parser = common.new_parser("backup", backup, DESCRIPTION, EXAMPLES)
    parser.add_argument("--list", action="store_true", help="List the stored backups, oldest first")
    parser.add_argument("--from", dest="source", metavar="BUCKET", help="With --list, list another bucket")
    common.add_check(parser)
    common.declare_writes(parser, lambda arguments: not (arguments.check or arguments.list))
    common.add_timeout(parser, "How long to wait for the backup")
    return parser


def run(argv: Sequence[str]) -> int:
    return backup(parser().parse_args(argv))


def backup(arguments: argparse.Namespace) -> int:
    from quorate.cluster import backups

    if arguments.source and not arguments.list:
        raise UsageError("--from requires --list: new backups are always stored in the cluster's own bucket")
    table = common.open_table(arguments)
    bucket = (arguments.source or backups.require_backups(table).bucket).removeprefix("s3://").rstrip("/")
    store = backups.open_store(table, bucket)
    document: dict[str, object] = {"cluster": table.cluster, "bucket": bucket}
    if arguments.list:
        found = backups.read_manifests(store, sorted(store.ids()))
        document["backups"] = [
            asdict(manifest) for manifest in found.values() if not isinstance(manifest, Exception)
        ]
        document["unreadable"] = {
            name: manifest.reason for name, manifest in found.items() if isinstance(manifest, Exception)
        }
        text = _listing(found) if found else f"no backups in s3://{bucket}"
    elif arguments.check:
        document["check"] = True
        text = f"would back up {table.cluster} to s3://{bucket}"
    else:
        output.print_event(table.cluster, "waiting for the leader to copy, verify and upload a backup")
        manifest = store.manifest(backups.take_backup(table, arguments.timeout).last_id)
        document["backup"] = asdict(manifest)
        text = f"{_listing({manifest.id: manifest})}\nVerified and stored in s3://{bucket}."
    print(json_document(document) if arguments.json else text)
    return EXIT_SUCCESS


def _listing(found: Mapping[str, Manifest | BackupError]) -> str:
    rows = [["ID", "TAKEN", "ENGINE", "SIZE", *map(str.upper, COUNTED)]]
    for name, manifest in found.items():
        if isinstance(manifest, Exception):
            rows.append([name, f"unreadable: {manifest.reason}", *[""] * (len(rows[0]) - 2)])
        else:
            counts = (str(manifest.counts.get(kind, 0)) for kind in COUNTED)
            size = f"{(manifest.size + 1023) // 1024:,} KiB"
            rows.append([name, format_timestamp(manifest.at), manifest.engine_version, size, *counts])
    return "\n".join(output.table(rows, right=range(3, len(rows[0]))))
