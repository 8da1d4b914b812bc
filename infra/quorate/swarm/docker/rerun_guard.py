"""The check before every service update that is not part of a deployment or a restore."""

from __future__ import annotations

from quorate.errors import Failed
from quorate.swarm.docker.client import Engine
from quorate.swarm.state.reruns import may_finish, rerun_reason
from quorate.swarm.state.services import Raw, SwarmService


def require_no_rerun(engine: Engine, service: SwarmService, spec: Raw, *, new_login: bool = False) -> None:
    """Raise Failed if writing `spec` could run finished work again. Call it just before the write.

    The tasks are read again, because a service's version does not change when one of them finishes.
    """
    if may_finish(service) or service.limits_restarts:
        tasks = engine.tasks(services=[service.id])
        if reason := rerun_reason(service, tasks, spec, new_login=new_login):
            raise Failed(reason)
