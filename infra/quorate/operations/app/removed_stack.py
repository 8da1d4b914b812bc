"""Exchange a removed stack's data with Quorate 0.5.0, which keeps it in Swarm configs."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping

from quorate.contract.databases import LABEL_DATABASE
from quorate.swarm.data.record import STORAGE_OF_PLACE, Data, database, merged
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
            if name != f"{stack}_efs-directories":
                data.append(Data(STORAGE_OF_PLACE[VolumePlace[place]], name))
    return merged(data)


def remember_databases(engine: StackEngine, stack: str, identities: Mapping[str, str]) -> None:
    """Keep the protection of a workflow that runs 0.5.0, or that may not write the record."""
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
