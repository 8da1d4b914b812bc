"""The stored revisions of a stack, each with its changes, as text and as JSON."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import asdict
from typing import Any

from quorate.cli.cluster.render.deploy_outcome import revision_document
from quorate.deploy.revision_changes import revision_changes
from quorate.deploy.revisions.store import Revision

_ACTIONS = {"create": "added", "update": "changed", "remove": "removed"}
_DIGEST_END = re.compile(r"(?<=@sha256:[0-9a-f]{12})[0-9a-f]+")


def revision_documents(revisions: Sequence[Revision]) -> list[dict[str, Any]]:
    return [
        revision_document(revision)
        | {
            "compared_with": earlier and earlier.number,
            "changes": earlier and [asdict(change) for change in revision_changes(earlier, revision)],
        }
        for earlier, revision in _with_predecessors(revisions)
    ]


def revision_lines(revisions: Sequence[Revision]) -> Iterator[str]:
    """List the images of the oldest revision, and what each later one has changed."""
    for earlier, revision in _with_predecessors(revisions):
        state = "converged" if revision.converged else "not seen to converge"
        origin = filter(None, (revision.origin.deployed_by, revision.origin.commit))
        yield "  ".join([str(revision.number), revision.created, state, *origin])
        changes = revision_changes(earlier, revision)
        if earlier and not changes:
            yield f"    same services as revision {earlier.number}"
        elif earlier and earlier.number != revision.number - 1:
            yield f"    since revision {earlier.number}:"
        for change in changes:
            subject = f"{change.service} {_ACTIONS[change.action]}" if earlier else change.service
            details = _DIGEST_END.sub("", "; ".join(change.details))
            yield f"    {subject}: {details}" if details else f"    {subject}"


def _with_predecessors(revisions: Sequence[Revision]) -> Iterator[tuple[Revision | None, Revision]]:
    return zip([None, *revisions], revisions, strict=False)
