"""Read the variables and the secret values of deployed services from their specs."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping

from quorate.app.variables.secrets import looks_secret, secret_values
from quorate.client.masking import SecretMask
from quorate.deploy.stack_specs import container_of
from quorate.swarm.state.services import Raw

LABEL_VARIABLES = "quorate.app.variables"
LABEL_MASKED = "quorate.app.masked"
"""Where values are: names of the environment, and START-END offsets into the entrypoint and command."""
_TOKEN = re.compile(
    r"\b(?=[\w+-]{0,64}[0-9])"  # a word that contains a digit
    r"[\w+-]{8,}"  # and has at least 8 characters
)
_RESOURCE_NAMES = frozenset({"QUORATE_STACK", "QUORATE_SERVICE", "QUORATE_IDENTIFIER"})
"""Variables that Quorate gives a database's setup. Errors must show them, even if they resemble secrets."""
_RDS_HOST = re.compile(r"[a-z0-9.-]+\.rds\.amazonaws\.com")


def released_names(specs: Iterable[Raw]) -> set[str]:
    """Return the variables with which these services were deployed."""
    return {name for spec in specs for name in (spec.get("Labels") or {}).get(LABEL_VARIABLES, "").split()}


def released_secrets(specs: Mapping[str, Raw]) -> list[bytes]:
    """Return the values to mask in deployed services, whose variables may have changed since."""
    values = []
    for spec in specs.values():
        container = container_of(spec)
        labels = spec.get("Labels") or {}
        marked = {*labels.get(LABEL_MASKED, "").split(), *released_names([spec])}
        environment = (entry.partition("=") for entry in container.get("Env") or ())
        private = {
            key: value
            for key, _, value in environment
            if key in marked or (looks_secret(key, value) and not _names_resource(key, value))
        }
        values += secret_values(private)
        command = " ".join([*(container.get("Command") or ()), *(container.get("Args") or ())])
        spans = re.findall(r"(\d{1,9})-(\d{1,9})", labels.get(LABEL_MASKED, ""))
        parts = [command[int(start) : int(end)] for start, end in spans]
        if not spans and released_names([spec]):  # Version 0.4.0 did not record them.
            parts = _TOKEN.findall(command)
        values += [part.encode(errors="replace") for part in parts]
    return values


def _names_resource(key: str, value: str) -> bool:
    return key in _RESOURCE_NAMES or bool(_RDS_HOST.fullmatch(value))


def released_mask(specs: Mapping[str, Raw]) -> SecretMask:
    return SecretMask(released_secrets(specs))
