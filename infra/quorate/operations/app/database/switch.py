"""Stop a database service before another one takes its clients, and remember the stack's databases.

The record is a Swarm config outside the stack, so that it outlives `quorate remove`.
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Collection, Mapping
from functools import partial

from quorate.contract.databases import LABEL_DATABASE, LABEL_SWITCHING
from quorate.errors import Failed
from quorate.operations.app.database.identity import Identities, changes, identities
from quorate.operations.deploy.leader_calls import Ask
from quorate.operations.deploy.scaled_counts import LABEL_FILE_COUNT
from quorate.operations.waiting import polls
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.services import Raw

_LABEL_RECORD = f"{LABEL_DATABASE}s-of"
"""The label that names the stack whose databases a record lists."""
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
    raise Failed(f"{', '.join(replaced)} did not stop within {_STOP_SECONDS:.0f} s. Run `quorate ps`")


def record_identities(engine: StackEngine, stack: str, specs: Mapping[str, Raw]) -> None:
    """Call this before the stack's services are removed."""
    if not (present := identities(specs)):
        return
    name = f"quorate-databases-{hashlib.sha256(stack.encode()).hexdigest()[:16]}"
    labels = {**present, _LABEL_RECORD: stack}
    if existing := _records(engine, stack).get(name):
        # An interrupted removal has recorded services that are gone by now.
        labels = {**existing["Spec"]["Labels"], **labels}
        engine.update_object("config", existing, {**existing["Spec"], "Labels": labels})
    else:
        engine.create_config(name, labels, b"The labels name the databases of a removed stack.\n")


def recorded_identities(engine: StackEngine, stack: str) -> Identities:
    labels: dict[str, str] = {}
    for record in _records(engine, stack).values():
        labels |= record["Spec"]["Labels"]
    labels.pop(_LABEL_RECORD, None)
    return labels


def forget_identities(engine: StackEngine, stack: str) -> None:
    """Call this once a release has succeeded, because its services then name the databases."""
    for record in engine.configs(_LABEL_RECORD, stack):
        engine.remove_config(record)


def _records(engine: StackEngine, stack: str) -> dict[str, Raw]:
    return engine.objects("config", label=[f"{_LABEL_RECORD}={stack}"])


def _stop(engine: StackEngine, stack: str, names: Collection[str]) -> bool:
    """Return whether the services have no task left on a node that responds."""
    state = engine.stack(stack)
    ready = {node.id for node in engine.nodes() if node.ready}
    services = [service for service in state.services if service.name in names]
    for service in services:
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
