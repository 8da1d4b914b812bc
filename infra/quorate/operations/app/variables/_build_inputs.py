"""Find the variables that reach an image's build."""

from __future__ import annotations

import json
from collections.abc import Mapping

from quorate.operations.app.application import Application
from quorate.operations.app.variables.names import references, written_models
from quorate.operations.app.variables.resolve import MACHINE_VARIABLES
from quorate.operations.deploy.read.stack_file import fingerprint


def build_variables(application: Application) -> set[str]:
    """Return the names in each `build`, including passed-through arguments and the sources of its secrets."""
    models = written_models(application)
    services = (service for model in models for service in _values(model.get("services")))
    names: set[str] = set()
    for service in services:
        build = _get(service, "build")
        names |= references(json.dumps(build))
        arguments = _get(build, "args")
        if isinstance(arguments, dict):
            names |= {name for name, value in arguments.items() if value is None}
        else:
            names |= {str(item) for item in _values(arguments) if "=" not in str(item)}
        for secret in _values(_get(build, "secrets")):
            key = str(_get(secret, "source") or secret)
            sources = (_get(_get(model.get("secrets"), key), "environment") for model in models)
            names |= {str(source) for source in sources if source}
    return names


def build_digests(application: Application, values: Mapping[str, str]) -> dict[str, str]:
    """Return a digest of each build variable that has a value, except those that differ between machines."""
    names = build_variables(application).intersection(values) - MACHINE_VARIABLES
    return {name: fingerprint([application.stack, name, values[name]]) for name in names}


def changed_build_variables(
    application: Application, built_with: Mapping[str, str] | None, values: Mapping[str, str]
) -> list[str]:
    """Compare with an earlier result of `build_digests`. Versions up to 0.7.0 stored none."""
    if built_with is None:
        return []
    digests = build_digests(application, values)
    return sorted(name for name in build_variables(application) if digests.get(name) != built_with.get(name))


def built_services(application: Application) -> set[str]:
    sections = (model.get("services") for model in written_models(application))
    services = (item for section in sections if isinstance(section, dict) for item in section.items())
    return {name for name, service in services if _get(service, "build")}


def _get(section: object, key: str) -> object:
    """Compose has not validated the files, so a section can have any shape."""
    return section.get(key) if isinstance(section, dict) else None


def _values(section: object) -> list[object]:
    if isinstance(section, dict):
        return list(section.values())
    return section if isinstance(section, list) else []
