"""The functions with which version 0.6.0 recognized databases. They now ask the table of data servers."""

from __future__ import annotations

import re
from dataclasses import dataclass

from quorate.operations.app.compose.cli import Model
from quorate.operations.app.database.postgres import data_path
from quorate.swarm.data._servers import Program

POSTGRES_IMAGE = re.compile(
    r"(postgres|postgresql|postgis|pgvector|timescaledb(-ha)?)"  # the end of the repository's name
    r"([:@]|$)"  # then a tag, a digest or nothing
)


@dataclass(frozen=True)
class Database:
    """The paths that a database image declares with VOLUME.

    `data` needs a named volume. `disposable` may be lost, unless the user mounts a volume there.
    """

    data: str = ""
    disposable: str = ""


def database_of(service: Model) -> Database | None:
    """Return None for other images, and for a client that only borrows a database's image."""
    server = Program.of_compose(service).official_server
    return Database(data_path(service), server.disposable) if server else None


def is_postgres_image(image: str) -> bool:
    return Program.of_compose({"image": image}).has_postgres_image


def is_postgres_server(service: Model) -> bool:
    return Program.of_compose(service).is_postgres
