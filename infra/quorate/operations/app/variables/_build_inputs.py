"""Find the variables that reach an image's build."""

from __future__ import annotations

import json

from quorate.operations.app.application import Application
from quorate.operations.app.variables.names import references, written_models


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


def _get(section: object, key: str) -> object:
    """Compose has not validated the files, so a section can have any shape."""
    return section.get(key) if isinstance(section, dict) else None


def _values(section: object) -> list[object]:
    if isinstance(section, dict):
        return list(section.values())
    return section if isinstance(section, list) else []
