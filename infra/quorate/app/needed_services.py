"""Find the deployed services that visitors or other services depend on."""

from __future__ import annotations

from collections.abc import Mapping

from quorate.app.compose.host_mentions import is_addressed
from quorate.app.database.login import host_names, settings_text
from quorate.contract.labels import LABEL_APP_PREFIX, LABEL_PORT
from quorate.deploy.stack_specs import published
from quorate.swarm.state.pins import starts_first
from quorate.swarm.state.services import Raw

LABEL_CALLED = f"{LABEL_APP_PREFIX}called"
"""Says whether other services call this one, for the release whose files no longer have it."""


def needed_services(specs: Mapping[str, Raw]) -> set[str]:
    """Name the deployed services that are routed or called."""
    texts = {name: settings_text(spec) for name, spec in specs.items()}
    needed = set()
    for name, spec in specs.items():
        if LABEL_CALLED in spec["Labels"]:
            is_called = spec["Labels"][LABEL_CALLED] == "true"
        else:  # Version 0.4.0 has deployed it.
            is_called = starts_first(spec) or is_addressed(name, host_names(spec), texts)
        if is_called or LABEL_PORT in spec["Labels"] or published(spec.get("EndpointSpec")):
            needed.add(name)
    return needed
