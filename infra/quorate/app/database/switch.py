"""Stop a database service before another one takes its clients."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from functools import partial

from quorate.app.database.identity import changes, identities
from quorate.client.access.leader_calls import Ask
from quorate.client.waiting import polls
from quorate.contract.databases import LABEL_SWITCHING
from quorate.deploy.scaled_counts import LABEL_FILE_COUNT
from quorate.errors import Failed
from quorate.suggestions import suggest
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.services import Raw

_STOP_SECONDS = 300.0


def prepare_switch(
    ask: Ask,
    stack: str,
    running: Mapping[str, Raw],
    wanted: Mapping[str, Raw],
    say: Callable[[str, str], None],
) -> None:
    """Call this after the checks and before the first write. Raises Failed if an old service does not stop.

    A rolling update would send some of the application's writes to each database.
    """
    replaced = [finding.subject for finding in changes(identities(running), identities(wanted))]
    if not replaced:
        return
    for name in replaced:
        say(name, "stopping, so that no client writes to both databases")
    for _ in polls(0.5, _STOP_SECONDS):
        if ask(partial(_stop, stack=stack, names=replaced)):
            return
    raise Failed(f"{', '.join(replaced)} did not stop within {_STOP_SECONDS:.0f} s. Run {suggest('ps')}")


def _stop(engine: StackEngine, stack: str, names: Collection[str]) -> bool:
    """Return whether the services have no task left on a node that responds."""
    state = engine.stack(stack)
    ready = {node.id for node in engine.nodes() if node.ready}
    services = [service for service in state.services if service.name in names]
    for service in services:
        engine.renew_locks()
        if service.replicas is None:  # It has no replica count to set to 0.
            engine.remove_service(service.id)
        elif service.replicas != 0:
            # The next release would keep a count that looks like one from `quorate scale`.
            labels = {**service.labels, LABEL_SWITCHING: "true"}
            labels.pop(LABEL_FILE_COUNT, None)
            engine.update_service(
                service, {**service.spec, "Labels": labels, "Mode": {"Replicated": {"Replicas": 0}}}
            )
    stopping = any(
        task.alive and task.node in ready for service in services for task in state.tasks_of(service)
    )
    return not stopping and all(service.replicas == 0 for service in services)
