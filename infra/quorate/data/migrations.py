"""Say how to migrate data that was loaded or restored, because no migration runs unasked."""

from __future__ import annotations

from quorate.app.database.identity import SETUP_SUFFIX, relayed_database
from quorate.app.storage.efs import EFS_SERVICE
from quorate.data.session import DataSession
from quorate.deploy.stack_specs import mounts_of
from quorate.swarm.state.migrations import is_migration


def migration_advice(session: DataSession) -> str:
    setups = {service.name + SETUP_SUFFIX for service in session.services if relayed_database(service.spec)}
    options = []
    for service in filter(is_migration, session.services):
        sources = (mount.get("Source", "") for mount in mounts_of(service.spec))
        prepares_efs = any(source.endswith(f"_{EFS_SERVICE}") for source in sources)
        if service.name not in setups and not prepares_efs:
            options += ["--rerun", session.application.short_name(service.name)]
    if options:
        return f"No migration was run. To migrate this data, run {session.suggest('deploy', *options)}"
    return f"No migration was run. To run one, use {session.suggest('run', 'SERVICE')} with `-- COMMAND`"
