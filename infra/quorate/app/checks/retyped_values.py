"""Check the user's files for values that YAML retypes. The generated stack file has no trace of them."""

from __future__ import annotations

import os
import shlex
from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from quorate.app.compose.cli import Model
from quorate.app.database.identity import SETUP_SUFFIX
from quorate.app.draft import Draft
from quorate.app.translate.modes import service_modes
from quorate.app.translate.sources import Sources
from quorate.contract.databases import LABEL_DATABASE
from quorate.deploy.check.retyped_values import (
    OBJECT_SECTIONS,
    SERVICE_SETTINGS,
    RetypedValue,
    Values,
    mode_findings,
    retyped_values,
    value_findings,
)
from quorate.deploy.findings import Finding
from quorate.swarm.docker.stack_client import StackEngine


def check_retyped_values(draft: Draft) -> Iterator[Finding]:
    application = draft.application
    sources = Sources(application)
    found = list(retyped_values(application.stack, sources.documents, _arriving(draft)))
    running = _running(draft, found)
    # Without -f, Compose would print the laptop's value instead of the overlay's.
    options = " ".join(f"-f {shlex.quote(os.path.relpath(file))}" for file in application.files)
    findings = list(value_findings(found, running, f"docker compose {options} config"))
    for name in draft.model.get("services") or ():
        findings += mode_findings(application.service(name), service_modes(draft, sources, name), running)
    for finding in findings:
        yield replace(finding, file=os.path.relpath(finding.file, application.root))


def _arriving(draft: Draft) -> Values:
    values = Values()
    for name, service in (draft.model.get("services") or {}).items():
        for setting in SERVICE_SETTINGS:
            values.add(f"{draft.application.service(name)}.{setting}", _setting(service, setting))
    for section in OBJECT_SECTIONS:
        for definition in (draft.model.get(section) or {}).values():
            values.add(section, definition.get("labels"))
    return values


def _running(draft: Draft, found: list[RetypedValue]) -> Values:
    application = draft.application
    specs = {application.service(name): spec for name, spec in draft.running.items()}
    values = Values()
    values.add_services(specs)
    for name in specs:
        if LABEL_DATABASE in specs[name]["Labels"]:  # On RDS, a database's setup has its files.
            values.modes[name] = values.modes.get(name + SETUP_SUFFIX, {})
    # After a restore or a removal, only the data is left of the values that have run.
    has_only_data = bool(found) and not specs and draft.was_released()
    for value in found:
        scope, name = value.key
        # No spec shows a build's values, nor those of a database that has moved to RDS.
        spec = specs.get(value.subject)
        is_unseen = spec and (scope.startswith(f"{value.subject}.build.") or LABEL_DATABASE in spec["Labels"])
        if is_unseen or has_only_data:
            values.add(scope, {name: value.arrives})
    if specs:
        for section in {value.key[0] for value in found} & {"networks", "configs", "secrets"}:
            kind = section.removesuffix("s")
            values.add_objects(application.stack, {kind: draft.ask(partial(StackEngine.objects, kind=kind))})
    return values


def _setting(service: Model, path: str) -> dict[str, str]:
    for key in path.split("."):
        service = service.get(key) or {}
    return {name: value for name, value in service.items() if value is not None}
