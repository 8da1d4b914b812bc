"""Label a release's services with the project that owns them."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.app.draft import Draft
from quorate.app.ownership import LABEL_PROJECT, foreign_stack
from quorate.deploy.findings import Finding


def claim_stack(draft: Draft) -> Iterator[Finding]:
    """Label the services with their project, and report a stack that it does not own."""
    for name in draft.services:
        draft.labels(name)[LABEL_PROJECT] = draft.application.owner
    yield from foreign_stack(draft.application, draft.running.values())
