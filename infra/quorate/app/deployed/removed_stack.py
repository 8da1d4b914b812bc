"""Find the data that removed services have left. Quorate 0.5.0 notes it only in Swarm configs."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping
from dataclasses import replace

from quorate.contract.databases import LABEL_DATABASE
from quorate.deploy.read.cluster import VolumeFacts
from quorate.deploy.revisions.store import read_revisions
from quorate.swarm.data.record import STORAGE_OF_PLACE, Data, State, Storage, data_of, database, merged
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.services import Raw
from quorate.swarm.state.volumes import VolumePlace

LABEL_OWNER_OF = "quorate.owner-of"
"""Set on the config that remembers the project and the volumes of a removed stack."""
_LABEL_DATABASES_OF = f"{LABEL_DATABASE}s-of"
"""Set on the config whose other labels are the identities of a removed stack's databases."""


def removed_data(engine: StackEngine, stack: str) -> tuple[Data, ...]:
    """Return the data that `quorate remove` has noted in the swarm."""
    data = []
    for config in _database_configs(engine, stack).values():
        labels = config["Spec"]["Labels"]
        data += [database(name, labels[name]) for name in sorted(labels.keys() - {_LABEL_DATABASES_OF})]
    for owner in engine.configs(LABEL_OWNER_OF, stack):
        for name, place in json.loads(owner.data)["volumes"].items():
            if name != f"{stack}_efs-directories" and ".Service." not in name:
                data.append(Data(STORAGE_OF_PLACE[VolumePlace[place]], name))
    return merged(data)


def revised_files(engine: StackEngine, stack: str) -> tuple[Data, ...]:
    """Return the shared volumes of the stack's revisions, as unused. No API lists the directories on EFS."""
    data = {
        entry.key: entry for revision in read_revisions(engine, stack) for entry in data_of(revision.specs)
    }
    shared = (entry for entry in data.values() if entry.storage is Storage.SHARED)
    return tuple(replace(entry, users=(), state=State.UNUSED) for entry in shared)


def may_exist(name: str, storage: Storage, facts: VolumeFacts) -> bool:
    """Shared storage has no inventory, and a template stands for names that are not known here."""
    if storage is Storage.DURABLE and facts.registry and "{{" not in name:
        return bool(facts.registry.named(name))
    if storage is Storage.PINNED and facts.inventories and "{{" not in name:
        for inventory in facts.inventories.values():
            is_incomplete = inventory.from_specs or inventory.truncated
            if is_incomplete or any(mount.name == name for mount in inventory.mounts):
                return True
        return False
    return True


def remember_databases(engine: StackEngine, stack: str, identities: Mapping[str, str]) -> None:
    """Keep the protection of a workflow whose role may not write the record."""
    if not identities:
        return
    name = f"quorate-databases-{hashlib.sha256(stack.encode()).hexdigest()[:16]}"
    labels = {**identities, _LABEL_DATABASES_OF: stack}
    if existing := _database_configs(engine, stack).get(name):
        # An interrupted removal has noted services that are gone by now.
        labels = {**existing["Spec"]["Labels"], **labels}
        engine.update_object("config", existing, {**existing["Spec"], "Labels": labels})
    else:
        engine.create_config(name, labels, b"The labels name the databases of a removed stack.\n")


def forget_databases(engine: StackEngine, stack: str) -> None:
    """Call this once a release has succeeded, because its services then name the databases."""
    for config in engine.configs(_LABEL_DATABASES_OF, stack):
        engine.remove_config(config)


def _database_configs(engine: StackEngine, stack: str) -> dict[str, Raw]:
    return engine.objects("config", label=[f"{_LABEL_DATABASES_OF}={stack}"])
