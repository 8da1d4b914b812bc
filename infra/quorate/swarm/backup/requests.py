"""Request a backup through the table, and read the result."""

from __future__ import annotations

import secrets
from dataclasses import dataclass

from quorate.contract.backups import BACKUP_REQUEST_ITEM, BACKUP_STATUS_ITEM, BackupStatus
from quorate.contract.items import DOCUMENT
from quorate.errors import Unknown
from quorate.swarm.cloud.table import Table


@dataclass(frozen=True)
class BackupProgress:
    """The latest request ID and the backup unit's status.

    A request replaces the previous one. Its backup begins after both were made, so it serves both.
    """

    request: str
    status: BackupStatus

    @property
    def pending(self) -> bool:
        return bool(self.request) and self.request != self.status.request


class BackupRequests(Table):
    """A manager's access to the backup items. The role allows it only if `Plan.backup` is set."""

    def request(self, request: str = "") -> None:
        """Request a backup. Repeating the latest request ID has no effect; the default is a new ID."""
        self.write(BACKUP_REQUEST_ITEM, document=request or secrets.token_hex(8))

    def progress(self) -> BackupProgress:
        """Read both items. Raises Unknown if AWS fails."""
        items = self.get_many([BACKUP_REQUEST_ITEM, BACKUP_STATUS_ITEM])
        documents = {name: item.get(DOCUMENT, {}).get("S", "") for name, item in items.items()}
        try:
            status = BackupStatus.from_json(documents.get(BACKUP_STATUS_ITEM, ""))
        except Unknown:
            status = BackupStatus()  # The next backup rewrites a missing or malformed item.
        return BackupProgress(documents.get(BACKUP_REQUEST_ITEM, ""), status)

    def write_status(self, status: BackupStatus) -> None:
        self.write(BACKUP_STATUS_ITEM, document=status.to_json())
