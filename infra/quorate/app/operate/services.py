"""Find an application's deployed services by their names in the Compose file."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from quorate.app.application import Application
from quorate.app.ownership import require_owner
from quorate.errors import Failed, UsageError
from quorate.suggestions import suggest
from quorate.swarm.state.services import SwarmService
from quorate.swarm.state.stacks import LABEL_STACK


def select_services(
    application: Application, services: Iterable[SwarmService], names: Sequence[str] = ()
) -> list[SwarmService]:
    """Return the named services, or all of the application's. Raises Failed for another project's stack."""
    own = {
        application.short_name(service.name): service
        for service in services
        if service.labels.get(LABEL_STACK) == application.stack and not service.run_of
    }
    if not own:
        raise Failed(f"{application.stack} is not deployed. Run {suggest('deploy')}")
    require_owner(application, (service.spec for service in own.values()))
    if unknown := [name for name in names if name not in own]:
        raise UsageError(
            f"{application.stack} has no service {unknown[0]!r:.80}. Use one of {', '.join(sorted(own))}, or "
            f"run {suggest('deploy')} if it is new"
        )
    return [own[name] for name in sorted(set(names or own))]
