"""Keep two projects with the same stack name from using each other's services and volumes."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from quorate.app.application import EXTENSION, OVERLAY_FILE, Application
from quorate.deploy.findings import Finding
from quorate.errors import Failed
from quorate.suggestions import suggest
from quorate.swarm.state.services import Raw

LABEL_PROJECT = "quorate.app.project"


def require_owner(application: Application, specs: Iterable[Raw]) -> None:
    """Raise Failed unless the stack with these service specs is empty or belongs to the application."""
    for finding in foreign_stack(application, specs):
        raise Failed(finding.message)


def foreign_stack(application: Application, specs: Iterable[Raw]) -> Iterator[Finding]:
    stack = application.stack
    rename = f"Choose another {EXTENSION}.stack in {OVERLAY_FILE}"
    owners = {(spec.get("Labels") or {}).get(LABEL_PROJECT, "") for spec in specs}
    if others := owners - {"", application.owner}:
        cause = f"stack {stack} belongs to project {min(others):.100}, and this is {application.owner}"
        remedy = f"{rename}, or correct {EXTENSION}.project if both are the same application"
        yield Finding("stack-owned", stack, cause, remedy)
    elif owners == {""}:  # It has services, and none of them names a project.
        cause = f"stack {stack} exists, and was not deployed with {suggest('deploy')}"
        remedy = f"{rename}, or replace its services with {suggest('deploy --allow stack-adopted')}"
        yield Finding("stack-adopted", stack, cause, remedy)
