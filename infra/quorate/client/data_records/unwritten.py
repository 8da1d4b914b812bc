"""Keep a record in a Swarm config while its author may not write to Parameter Store.

The config names the version of the parameter that it supersedes. Any later write makes it invalid,
also in the swarm's backups.
"""

from __future__ import annotations

import secrets

from quorate.client.data_records.store import decode, encode
from quorate.swarm.data.record import DataRecord
from quorate.swarm.docker.stack_client import StackEngine

_LABEL_RECORD_OF = "quorate.data-record-of"
_LABEL_SUPERSEDES = "quorate.supersedes"


def read_unwritten(engine: StackEngine, stack: str, version: str) -> DataRecord | None:
    """Return the record that supersedes this version of the parameter, if any. Raises Unreadable."""
    configs = engine.configs(_LABEL_RECORD_OF, stack)
    valid = [config for config in configs if config.labels.get(_LABEL_SUPERSEDES) == version]
    if not valid:
        return None
    latest = max(valid, key=lambda config: config.version)
    remedy = "Remove that config to use the older record in Parameter Store"
    return decode(latest.data.decode(errors="replace"), f"in the Swarm config {latest.name}", remedy)


def keep_unwritten(engine: StackEngine, stack: str, version: str, record: DataRecord) -> None:
    """Safe to interrupt and repeat, because the newest config counts."""
    earlier = engine.configs(_LABEL_RECORD_OF, stack)
    labels = {_LABEL_RECORD_OF: stack, _LABEL_SUPERSEDES: version}
    engine.create_config(f"quorate-data.{secrets.token_hex(8)}", labels, encode(record).encode())
    for config in earlier:
        engine.remove_config(config)


def forget_unwritten(engine: StackEngine, stack: str) -> None:
    for config in engine.configs(_LABEL_RECORD_OF, stack):
        engine.remove_config(config)
