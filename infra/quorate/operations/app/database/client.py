"""Derive the task in which `quorate exec db` and `quorate run db` run their command."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from quorate.contract.databases import LABEL_DATABASE
from quorate.errors import Failed
from quorate.operations.app.database.identity import MASTER_SECRET, SETUP_SUFFIX
from quorate.operations.deploy.stack_specs import container_of, with_container
from quorate.swarm.state.services import SwarmService


def client_of(relay: SwarmService, services: Sequence[SwarmService]) -> SwarmService:
    """Return the setup service without the master password. Its entrypoint sets the application's login."""
    setup = next((service for service in services if service.name == relay.name + SETUP_SUFFIX), None)
    if setup is None:
        raise Failed(
            f"{relay.name}{SETUP_SUFFIX} has the image with psql, and is missing. Run `quorate deploy`"
        )
    container = container_of(setup.spec)
    identity = _environment(setup).get("QUORATE_IDENTITY")
    if identity and _database_digest(identity) != _database_digest(relay.labels[LABEL_DATABASE]):
        raise Failed(
            f"{setup.name} has the POSTGRES_DB of an unfinished release, not the application's. "
            "Run `quorate deploy`"
        )
    # After a rollback, only the relay has the endpoint that the application uses.
    host = _environment(relay)["DATABASE_HOST"]
    variables = [entry for entry in container["Env"] if not entry.startswith(("PGHOST=", "QUORATE_"))]
    secrets = [entry for entry in container["Secrets"] if entry["File"]["Name"] != MASTER_SECRET]
    return replace(
        setup, spec=with_container(setup.spec, {"Env": [*variables, f"PGHOST={host}"], "Secrets": secrets})
    )


def _environment(service: SwarmService) -> dict[str, str]:
    entries = (entry.partition("=") for entry in container_of(service.spec)["Env"])
    return {name: value for name, _, value in entries}


def _database_digest(identity: str) -> str:
    """Return the part of an identity that stands for POSTGRES_DB; see `identity_of`."""
    _, _, digest = identity.rpartition("/")
    return digest
