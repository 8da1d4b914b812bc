"""Keep two projects with the same stack name from replacing each other's services."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from quorate.errors import Failed
from quorate.operations.app.application import EXTENSION, OVERLAY_FILE, Application
from quorate.operations.app.draft import Draft
from quorate.operations.deploy.findings import Finding
from quorate.swarm.state.services import Raw

LABEL_PROJECT = "quorate.app.project"


def claim_stack(draft: Draft) -> Iterator[Finding]:
    """Label the services with their project, and report a stack that it does not own."""
    for name in draft.services:
        draft.labels(name)[LABEL_PROJECT] = draft.application.owner
    yield from _foreign(draft.application, draft.running.values())


def require_owner(application: Application, specs: Iterable[Raw]) -> None:
    """Raise Failed unless the stack with these service specs is empty or belongs to the application."""
    for finding in _foreign(application, specs):
        raise Failed(finding.message)


def _foreign(application: Application, specs: Iterable[Raw]) -> Iterator[Finding]:
    stack, rename = application.stack, f"Choose another {EXTENSION}.stack in {OVERLAY_FILE}"
    owners = {(spec.get("Labels") or {}).get(LABEL_PROJECT, "") for spec in specs}
    if others := owners - {"", application.owner}:
        cause = f"stack {stack} belongs to project {min(others):.100}, and this is {application.owner}"
        remedy = f"{rename}, or correct {EXTENSION}.project if both are the same application"
        yield Finding("stack-owned", stack, cause, remedy)
    elif owners == {""}:
        cause = f"stack {stack} exists, and was not deployed with `quorate deploy`"
        remedy = f"{rename}, or replace its services with `quorate deploy --allow stack-adopted`"
        yield Finding("stack-adopted", stack, cause, remedy)
