"""Read the stacks' data records for a restore request. Only the restoring manager sees the backup's specs."""

from __future__ import annotations

from dataclasses import replace

from quorate.client.data_records.store import NotPermitted, Unreadable
from quorate.cluster.restore.client import RestoreClient
from quorate.contract.backups import Manifest
from quorate.contract.restore import UNREADABLE, RecordedData
from quorate.errors import Unknown

_MAX_BYTES = 200_000
"""A table item holds 400 KB, and the request escapes each record again."""
_SKIP = "To start them anyway, pass --skip-data-check"


def read_records(client: RestoreClient, manifest: Manifest) -> tuple[RecordedData, list[str]]:
    """Return the records, and a warning for each failure. No failure prevents a restore."""
    records: dict[str, str] = {}
    warnings = []
    is_complete = True
    # This cluster's record of a stack replaces that of the cluster that took the backup.
    clusters = [(manifest.cluster, manifest.region), (client.cluster, client.session.region_name)]
    for cluster, region in dict.fromkeys(clusters):
        store = client.records(cluster, region)
        try:
            for stack, record in store.listing().items():
                if not any(service.startswith(f"{stack}_") for service in manifest.services):
                    continue
                if isinstance(record, Unreadable):
                    records[stack] = UNREADABLE
                    warnings.append(f"{record}. The services of {stack} that have data will be held. {_SKIP}")
                else:
                    # The copies and the periods would only take space.
                    records[stack] = replace(record, copies=(), periods=()).to_json()
        except Unknown as error:
            is_complete = False
            cause = f"cannot read the data records of {cluster}: {error}"
            if isinstance(error, NotPermitted):
                cause += ". Use the `recoveryPolicy` of this version"
            warnings.append(f"{cause}. The applications' services that have data will be held. {_SKIP}")
    while sum(map(len, records.values())) > _MAX_BYTES:
        stack = max(records, key=lambda name: len(records[name]))
        records[stack] = UNREADABLE
        warnings.append(
            f"the data record of {stack} does not fit in the request, so its services will be held"
        )
    return RecordedData(records, is_complete), warnings
