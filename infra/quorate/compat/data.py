"""The functions with which version 0.5.0 inferred a stack's data. Use `operations.app.data`."""

from __future__ import annotations

from quorate.operations.app.application import Application
from quorate.operations.app.removed_stack import removed_data, revised_files
from quorate.swarm.data.record import Storage, data_of
from quorate.swarm.docker.stack_client import StackEngine


def former_shared_volumes(engine: StackEngine, application: Application) -> set[str]:
    stack = application.stack
    data = (*data_of(engine.stack(stack).specs), *revised_files(engine, stack), *removed_data(engine, stack))
    return {entry.name for entry in data if entry.storage is Storage.SHARED}
