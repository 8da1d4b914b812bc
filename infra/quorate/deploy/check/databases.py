"""Leave every switch to an RDS instance to `quorate deploy` and `quorate rollback`.

Only those commands check that the instance exists, that no other stack uses it, and that it has the login.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from quorate.contract.databases import LABEL_DATABASE
from quorate.deploy.findings import Finding
from quorate.deploy.read.request import DeployRequest
from quorate.suggestions import suggest
from quorate.swarm.state.services import Raw


def unchecked_switches(
    request: DeployRequest, current: Mapping[str, Raw], wanted: Mapping[str, Raw]
) -> Iterator[Finding]:
    """Refuse each service that would get another database without an application's checks."""
    if request.rules:
        return
    present = {name: _database(spec) for name, spec in current.items()}
    # A revision without a running relay may have its database in a service of another name.
    lacks_relay = request.rollback and any(present[name] for name in present.keys() - wanted.keys())
    for name, spec in sorted(wanted.items()):
        database = _database(spec)
        is_new = bool(database) and database not in present.values()
        differs = lacks_relay
        if name in present:
            differs = present[name] != database
        if is_new or differs:
            cause = f"{name} would get another database, which this command cannot check"
            remedy = f"Set its `x-quorate.database`, and run {suggest('deploy --allow database-change')}"
            yield Finding("database-switch", name, cause, remedy)


def _database(spec: Raw) -> str:
    return str((spec.get("Labels") or {}).get(LABEL_DATABASE, ""))
