"""Derive the task in which `quorate exec db` and `quorate run db` run their command."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from quorate.app.database.clients import variables_of
from quorate.app.database.identity import MASTER_SECRET, SETUP_SUFFIX
from quorate.app.database.login import Relay, relay_identity, setup_identity, with_variables
from quorate.app.database.setup_plan import CANDIDATES, candidate_lines
from quorate.deploy.stack_specs import as_literal, container_of, with_container
from quorate.errors import Failed
from quorate.suggestions import suggest
from quorate.swarm.data.identity import DatabaseIdentity
from quorate.swarm.state.services import SwarmService


def client_of(relay: SwarmService, services: Sequence[SwarmService]) -> SwarmService:
    """Return the setup service without the master password. Its entrypoint sets the application's login."""
    setup = next((service for service in services if service.name == relay.name + SETUP_SUFFIX), None)
    if setup is None:
        raise Failed(
            f"{relay.name}{SETUP_SUFFIX} has the image with psql, and is missing. Run {suggest('deploy')}"
        )
    container = container_of(setup.spec)
    identity = setup_identity(setup.spec)
    if identity and DatabaseIdentity.parse(identity).name_digest != relay_identity(relay.spec).name_digest:
        raise Failed(
            f"{setup.name} has the POSTGRES_DB of an unfinished release, not the application's. Run "
            f"{suggest('deploy')}"
        )
    specs = {service.name: service.spec for service in services if not service.run_of}
    own = Relay(relay.name, specs)
    settings = {name for name in variables_of(setup.spec) if name.startswith("QUORATE_")}
    settings.discard(f"{CANDIDATES}_FILE")
    client = with_variables(
        setup.spec,
        {
            **dict.fromkeys(settings, ""),
            # During a switch, only the relay has the endpoint that the application uses.
            "PGHOST": variables_of(relay.spec)["DATABASE_HOST"],
            # RDS would end the session of a dump whose reader pauses.
            "PGOPTIONS": variables_of(setup.spec).get("PGOPTIONS", "-c tcp_user_timeout=0"),
            CANDIDATES: as_literal("\n".join(candidate_lines(own, own.candidates))),
        },
    )
    secrets = [entry for entry in container["Secrets"] if entry["File"]["Name"] != MASTER_SECRET]
    return replace(setup, spec=with_container(client, {"Secrets": secrets}))
