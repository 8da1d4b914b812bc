"""The result of a deployment: its failure, the last log lines, and its JSON document."""

from __future__ import annotations

import sys
from dataclasses import asdict
from typing import TYPE_CHECKING, Any

from quorate.cli import output
from quorate.cli.command import printable
from quorate.deploy.findings import Level
from quorate.errors import QuorateError

if TYPE_CHECKING:
    from quorate.deploy.outcome import DeployOutcome
    from quorate.deploy.revisions.store import Revision


def print_logs(outcome: DeployOutcome) -> None:
    for name, lines in outcome.logs.items():
        output.print_event(name, "last log lines:" if lines else "no log lines")
        for line in lines:
            print(f"    {printable(line)}", file=sys.stderr, flush=True)


def outcome_document(
    stack: str, outcome: DeployOutcome, back: str | None, error: QuorateError | None
) -> dict[str, Any]:
    preview = outcome.preview
    findings = [*preview.findings, *outcome.findings] if preview else []
    problems = sorted(
        (found for found in findings if found.level is Level.PROBLEM), key=lambda found: found.forceable
    )
    return {
        "stack": stack,
        "error": error and str(error),
        "written": outcome.written,
        "changed": bool(preview and preview.changes_stack and (outcome.written or error is None)),
        "revision": outcome.revision,
        "changes": preview and [asdict(change) for change in preview.changes],
        "unplaced": preview and [outcome.to_json() for outcome in preview.unplaced],
        "zone_loss": preview
        and {zone: [progress.to_json() for progress in short] for zone, short in preview.zone_loss.items()},
        "services": [asdict(progress) for progress in outcome.services],
        "former_revision": outcome.former and outcome.former.number,
        "way_back": back,
        "findings": preview and [finding.to_json() for finding in findings],
        "warnings": preview and [finding.message for finding in findings if finding not in problems],
        "problems": preview
        and [{"code": found.code, "subject": found.subject, "message": found.message} for found in problems],
        "growth": preview and dict(preview.growth),
        "pins": preview and dict(preview.pins),
        "new_volumes": preview and [asdict(volume) for volume in preview.new_volumes],
        "volume_zones": preview and dict(preview.volume_zones),
        "migrations": preview and dict(preview.migrations),
        "migration_reasons": preview and dict(preview.migration_reasons),
        "dependencies": preview and dict(preview.dependencies),
        "not_updated": list(outcome.not_updated),
        "logs": outcome.logs,
    }


def revision_document(revision: Revision) -> dict[str, Any]:
    from quorate.deploy.stack_specs import container_of

    return {
        "revision": revision.number,
        "created": revision.created,
        "converged": revision.converged,
        "deployed_by": revision.origin.deployed_by or None,
        "commit": revision.origin.commit or None,
        "images": {
            name: container_of(spec).get("Image", "") for name, spec in sorted(revision.specs.items())
        },
    }
