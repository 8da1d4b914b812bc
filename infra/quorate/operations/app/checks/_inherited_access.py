"""Report the IAM roles and AWS secrets that an environment takes from the main environment's files."""

from __future__ import annotations

import json
import os
from collections.abc import Iterator, Sequence, Set

from quorate.contract.service_roles import LABEL_AWS_ROLE
from quorate.errors import UsageError
from quorate.operations.app.application import OVERLAY_FILE, Application, find_application
from quorate.operations.app.draft import Draft
from quorate.operations.app.translate.sources import Sources
from quorate.operations.app.variables.names import references
from quorate.operations.app.variables.resolve import Resolved
from quorate.operations.deploy.findings import Finding
from quorate.operations.deploy.read.compose_document import entries, items, scalar
from quorate.operations.deploy.stack_specs import LABEL_SOURCE


def inherited_access(draft: Draft, resolved: Resolved) -> Iterator[Finding]:
    """Run this before the steps that add Quorate's own services."""
    if not draft.application.env:
        return
    # Until it has stored variables, an environment reads the same .env as the main one.
    shared = set() if resolved.stored.in_use else resolved.values.keys() - os.environ.keys()
    for name in draft.services:
        if role := draft.labels(name).get(LABEL_AWS_ROLE):
            path = ("services", name, "deploy", "labels", LABEL_AWS_ROLE)
            yield from _review(draft.application, path, role, f"the IAM role {role} of {name}", shared)
    for name, secret in draft.document["secrets"].items():
        if source := secret.get("labels", {}).get(LABEL_SOURCE):
            place = ("secrets", name, "labels", LABEL_SOURCE)
            yield from _review(draft.application, place, source, f"{source} as secret {name}", shared)


def _review(
    application: Application, path: tuple[str, ...], value: str, access: str, shared: Set[str]
) -> Iterator[Finding]:
    sources = Sources(application)
    if definition := _last_definition(sources, path):
        file, written = definition
        has_own_variable = value not in written and not references(written) <= shared
        if has_own_variable or file not in _main_files(application):
            return
    setting = f"{path[-1]}: {json.dumps(value)}"
    for key in reversed(path[:-1]):
        setting = f"{key}: {{{setting}}}"
    cause = f"{application.env} inherits {access} from the main environment"
    remedy = f"Give it its own, or confirm this one, in {application.overlay_name}: `{setting}`"
    yield sources.finding("inherited-access", path, cause, remedy)


def _last_definition(sources: Sources, path: Sequence[str]) -> tuple[str, str] | None:
    """Return the file that sets a label, and the value before interpolation."""
    *parents, label = path
    for document in reversed(sources.documents):
        node = document.root
        for key in parents:
            node = entries(node).get(key)
        labels = {key: scalar(value) for key, value in entries(node).items()}
        assignments = (scalar(item).partition("=") for item in items(node))
        labels |= {key: value for key, _, value in assignments}
        if label in labels:
            return document.name, labels[label]
    return None


def _main_files(application: Application) -> set[str]:
    try:
        main = find_application(start=application.root)
    except UsageError:  # The checkout has only the environment's own `files`.
        return {str(application.root / OVERLAY_FILE)}
    return {document.name for document in Sources(main).documents}
