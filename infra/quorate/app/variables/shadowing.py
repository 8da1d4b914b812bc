"""Report values that come from other env files or from literals, although variables are stored."""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator
from dataclasses import replace
from pathlib import Path

from quorate.app.draft import Draft
from quorate.app.translate.sources import Sources, unescaped
from quorate.app.variables.dotenv import DOTENV, local_values
from quorate.app.variables.names import references, written_environment, written_models
from quorate.app.variables.resolve import Resolved
from quorate.app.variables.sample_secrets import holds_secret
from quorate.deploy.findings import Finding
from quorate.suggestions import suggest


def shadowed_variables(draft: Draft, resolved: Resolved) -> Iterator[Finding]:
    application = draft.application
    stored = resolved.stored
    sources = Sources(draft.application)
    dotenvs = set(map(os.path.realpath, application.dotenv_files))

    def finding(service: str, names: Iterable[str], file: Path, remedy: str) -> Finding:
        origin = os.path.relpath(file, application.root)
        cause = f"{service} takes {', '.join(sorted(names))} from {origin}, and not from the stored variables"
        return sources.finding("variable-shadowed", ("services", service, "env_file"), cause, remedy)

    for service, usage in resolved.usage.items():
        environment = resolved.model["services"][service].get("environment") or {}
        for file in usage.env_files:
            names = []
            for name, value in local_values([file]).items():
                is_in_effect = value == unescaped(environment.get(name) or "")
                belongs_in_store = name in stored.values or os.path.realpath(file) in dotenvs
                if is_in_effect and belongs_in_store and value != stored.values.get(name):
                    names.append(name)
            if names:
                remedy = "List them in the service's `environment`, which takes precedence"
                yield finding(service, names, file, remedy)
        for document in sources.documents:
            # Compose fills the variables of an included file from the .env beside it.
            file = Path(os.path.normpath(document.name)).with_name(DOTENV)
            is_included = Path(document.name) not in application.files
            defines_service = service in document.section("services")
            if is_included and defines_service and file not in application.dotenv_files:
                taken = (usage.names & local_values([file]).keys()) - stored.values.keys()
                if taken:
                    yield finding(service, taken, file, f"Store them with {suggest('variables import FILE')}")


def literal_overrides(draft: Draft, resolved: Resolved) -> Iterator[tuple[str, Finding]]:
    """Yield the name and a finding for each literal that differs from the stored variable of that name."""
    application = draft.application
    stored = resolved.stored.values
    templates = written_models(application) if stored else []
    for service, definition in resolved.model["services"].items():
        arguments = definition.get("build", {}).get("args")
        for section, values in (("environment", definition.get("environment")), ("build.args", arguments)):
            written = written_environment(templates, service, build=section == "build.args")
            for name in sorted(stored.keys() & written.keys() & set(values or ())):
                is_literal = isinstance(written[name], str) and not references(written[name])
                if is_literal and unescaped(values[name] or "") != stored[name]:
                    cause = f"a literal in `{section}` of {service} hides the stored {name}"
                    use = f"set {name} to `${{{name}}}` under `{section}` in {application.overlay_name}"
                    unset = f"run `{application.command('variables', 'unset', name)}`"
                    keep = f"write it as `${{OWN_{name}:-VALUE}}`" if resolved.used([name]) else unset
                    remedy = f"To use the stored value, {use}. To keep the literal, {keep}"
                    path = ("services", service, *section.split("."), name)
                    finding = Sources(application).finding("variable-hidden", path, cause, remedy)
                    yield name, replace(finding, is_advice=not holds_secret(name, stored[name]))
