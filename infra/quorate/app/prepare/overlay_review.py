"""Warn about an overlay that `init` has yet to write, also with `deploy`'s checks that need no cluster."""

from __future__ import annotations

import os
from collections.abc import Collection, Iterable, Iterator
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, cast

from quorate.app.application import OVERLAY_FILE, Application
from quorate.app.checks.laptop_values import init_findings
from quorate.app.compose.cli import Model
from quorate.app.draft import Draft
from quorate.app.init import site
from quorate.app.init.decisions import Decisions
from quorate.app.init.file import Overlay
from quorate.app.init.selection import Selection
from quorate.app.init.structure import Structure, read_structure, read_with_gaps
from quorate.app.init.warnings import decision_warnings, tls_warnings, unrouted
from quorate.app.prepare.steps import check_files
from quorate.app.translate.services import ROUTE_LABELS
from quorate.app.variables.dotenv import local_values
from quorate.app.variables.resolve import referenced_names
from quorate.deploy.findings import Finding, Level, RefusalPolicy, in_groups
from quorate.errors import UsageError

_POLICY = RefusalPolicy(strict=True)
_NO_CLUSTER = cast("Any", None)


def overlay_warnings(overlay: Overlay) -> list[str]:
    """Return what the user should change before the first release. Call it before writing the file."""
    if not overlay.selection:
        return []
    reason = "init never overwrites a file" if overlay.exists else "init found no wildcard domain to name it"
    left_out = [
        f'{name} is not public on port {port}: {reason}. Give it the labels `quorate.port: "{port}"` and '
        f"`quorate.host` in {OVERLAY_FILE}"
        for name, port in overlay.unrouted
    ]
    if not overlay.decisions:
        return [*left_out, *_missing_route(overlay, overlay.selection)]
    domain = overlay.target.domain.removeprefix("*.")
    host = f"{overlay.stack}.{domain}" if domain else overlay.target.only_host
    url = f"https://{host}" if host else ""
    return [
        *left_out,
        *decision_warnings(overlay.decisions, overlay.target),
        *_review(overlay.selection, overlay.stack, overlay.text, url, overlay.decisions),
    ]


def _missing_route(overlay: Overlay, selection: Selection) -> list[str]:
    if not overlay.target.routes:
        return []
    try:
        model = read_structure(replace(selection, names=[*selection.names, OVERLAY_FILE]), overlay.stack)
    except UsageError:  # The files are kept, and `deploy` reports their errors.
        return []
    services = model.get("services", {})
    labels = (service.get("deploy", {}).get("labels", {}) for service in services.values())
    return [] if any(map(ROUTE_LABELS.intersection, labels)) else [unrouted(site.candidates(services))]


def _review(selection: Selection, stack: str, text: str, url: str, decisions: Decisions) -> list[str]:
    """Return what to change before deploying the selected files with an overlay of this text."""
    with TemporaryDirectory(prefix="quorate-") as folder:
        overlay = Path(folder, OVERLAY_FILE)
        overlay.write_text(text, encoding="utf-8")
        merged = replace(selection, names=[*selection.names, str(overlay)])
        application = Application(selection.root, tuple(merged.files), stack, project="")
        try:
            structure = read_with_gaps(merged, stack)
            model = _with_baked_values(structure.model, decisions.with_dotenv, selection.root)
            values = init_findings(
                selection.root, selection.files, stack, url, model=model, public=decisions.public
            )
            return [
                *tls_warnings(decisions, structure.model["services"]),
                *(finding.message for finding in _merged(values)),
                *_gaps(application, structure),
                *_refused(application, structure, Path(folder)),
            ]
        except UsageError as error:
            return [f"deploy will refuse this: {error}".replace(f"{folder}/", "")]


def _with_baked_values(model: Model, names: Collection[str], root: Path) -> Model:
    """These services can read `.env` from their image."""
    services = dict(model["services"])
    for name in names:
        baked = {key: value.replace("$", "$$") for key, value in local_values([root / ".env"]).items()}
        services[name] = {**services[name], "environment": baked | (services[name].get("environment") or {})}
    return {**model, "services": services}


def _gaps(application: Application, structure: Structure) -> Iterator[str]:
    files = [os.path.relpath(file, application.root) for file in structure.missing_files]
    if files:
        yield f"deploy needs env files that do not exist. Create {', '.join(sorted(files))}"
    # Any other name may be the part of a password after a $.
    if names := structure.unset & referenced_names(application):
        yield (
            f"deploy needs these variables in .env, even if they are empty: {', '.join(sorted(names))}. "
            "Once you store any variable, store these too"
        )


def _refused(application: Application, structure: Structure, folder: Path) -> Iterator[str]:
    draft = Draft(
        application=application,
        model=structure.model,
        folder=folder,
        variables={**local_values(application.dotenv_files), **os.environ},
        table=_NO_CLUSTER,
        ask=_NO_CLUSTER,
    )
    for finding in _merged(filter(_POLICY.refuses, check_files(draft))):
        message = f"deploy will refuse this: {finding.message}"
        if finding.level is Level.HAZARD:
            message += f". To deploy it as it is, pass --allow {finding.code}"
        yield message


def _merged(findings: Iterable[Finding]) -> Iterator[Finding]:
    for group in in_groups(findings):
        yield replace(group[0], cause="; ".join(member.cause for member in group))
