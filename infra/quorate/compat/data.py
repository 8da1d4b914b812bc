"""The functions with which version 0.5.0 inferred a stack's data. Use `operations.app.deployed.record`."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import PurePosixPath

from quorate.compat.application import holds_uploads
from quorate.operations.app.application import Application
from quorate.operations.app.deployed.removed_stack import (
    forget_databases,
    remember_databases,
    removed_data,
    revised_files,
)
from quorate.operations.app.storage.drivers import Volume
from quorate.swarm.data.record import DataRecord, Storage, data_of
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.services import Raw

forget_identities = forget_databases


def record_identities(engine: StackEngine, stack: str, specs: Mapping[str, Raw]) -> None:
    remember_databases(engine, stack, DataRecord(data_of(specs)).identities)


def recorded_identities(engine: StackEngine, stack: str) -> Mapping[str, str]:
    return DataRecord(removed_data(engine, stack)).identities


def former_shared_volumes(engine: StackEngine, application: Application) -> set[str]:
    stack = application.stack
    data = (*data_of(engine.stack(stack).specs), *revised_files(engine, stack), *removed_data(engine, stack))
    return {entry.name for entry in data if entry.storage is Storage.SHARED}


def holds_shared_uploads(volume: Volume) -> bool:
    """Rails and Laravel keep uploads in `storage`, which the web server shares with its workers."""
    targets = {name: PurePosixPath(target) for name, target in volume.mounts}
    if len(targets) <= 1:
        return False
    return holds_uploads(volume) or all(target.name == "storage" for target in targets.values())
