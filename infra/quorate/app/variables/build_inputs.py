"""Find the variables that reach an image's build."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping

from quorate.app.application import Application
from quorate.app.variables.names import references, written_models
from quorate.app.variables.resolve import MACHINE_VARIABLES
from quorate.app.variables.secrets import is_secret, looks_secret
from quorate.deploy.read.stack_file import fingerprint


def build_variables(application: Application) -> set[str]:
    """Return the names in each `build`, including passed-through arguments and the sources of its secrets."""
    names = _secret_sources(application)
    for build in _builds(application):
        names |= references(json.dumps(build))
        arguments = _get(build, "args")
        if isinstance(arguments, dict):
            names |= {name for name, value in arguments.items() if value is None}
        else:
            names |= {str(item) for item in _values(arguments) if "=" not in str(item)}
    return names


def build_inputs(
    application: Application, values: Mapping[str, str], versions: Mapping[str, int]
) -> dict[str, str]:
    """Identify the value of each build variable, except those that differ between machines.

    A secret could be guessed from its digest, so it gets its version. One that is not stored is omitted.
    """
    secrets = _secret_sources(application)
    inputs = {}
    for name in build_variables(application).intersection(values) - MACHINE_VARIABLES:
        value = values[name]
        without_scheme = re.sub(r"^https?://([\w.-]+)(:\d+)?", r"\1", value)  # An address is no secret.
        if name in versions and (name in secrets or is_secret(name, value)):
            inputs[name] = f"version {versions[name]}"
        elif name not in secrets and not looks_secret(name, without_scheme):
            inputs[name] = fingerprint([application.stack, name, value])
    return inputs


def changed_build_variables(
    application: Application,
    built_with: Mapping[str, str] | None,
    values: Mapping[str, str],
    versions: Mapping[str, int],
) -> list[str]:
    """Compare with an earlier result of `build_inputs`. Versions up to 0.7.0 stored none."""
    if built_with is None:
        return []
    inputs = build_inputs(application, values, versions)
    return sorted(name for name in build_variables(application) if inputs.get(name) != built_with.get(name))


def built_services(application: Application) -> set[str]:
    sections = (model.get("services") for model in written_models(application))
    services = (item for section in sections if isinstance(section, dict) for item in section.items())
    return {name for name, service in services if _get(service, "build")}


def _builds(application: Application) -> list[object]:
    models = written_models(application)
    return [_get(service, "build") for model in models for service in _values(model.get("services"))]


def _secret_sources(application: Application) -> set[str]:
    secrets = (secret for build in _builds(application) for secret in _values(_get(build, "secrets")))
    keys = {str(_get(secret, "source") or secret) for secret in secrets}
    sections = (model.get("secrets") for model in written_models(application))
    sources = (_get(_get(section, key), "environment") for section in sections for key in keys)
    return {str(source) for source in sources if source}


def _get(section: object, key: str) -> object:
    """Compose has not validated the files, so a section can have any shape."""
    return section.get(key) if isinstance(section, dict) else None


def _values(section: object) -> list[object]:
    if isinstance(section, dict):
        return list(section.values())
    return section if isinstance(section, list) else []
