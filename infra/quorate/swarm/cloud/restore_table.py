"""A node's access to the table items of a restore."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from time import time

from quorate.contract.items import DOCUMENT, ITEM_KEY
from quorate.contract.node_reports import EXPIRES, KEEP_SECONDS
from quorate.contract.restore import (
    REJOIN_PREFIX,
    RESTORE_PROGRESS_ITEM,
    RESTORE_REQUEST_ITEM,
    RestoreProgress,
    RestoreRequest,
    WorkerReport,
)
from quorate.errors import Unknown
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.errors import ConditionFailed

BATCH_ITEMS = 100  # the BatchGetItem limit


@dataclass(frozen=True)
class RestoreTable:
    """Every method raises what `Aws` raises. `own_arn` is the ARN of the calling instance."""

    aws: Aws
    table: str

    def request(self) -> RestoreRequest | None:
        document = self._document(RESTORE_REQUEST_ITEM)
        return None if document is None else RestoreRequest.from_json(document)

    def progress(self) -> RestoreProgress | None:
        document = self._document(RESTORE_PROGRESS_ITEM)
        return None if document is None else RestoreProgress.from_json(document)

    def write_progress(self, progress: RestoreProgress, after: RestoreProgress | None) -> bool:
        """Write the progress unless another attempt has replaced `after`. Return whether it was written."""
        item = {
            ITEM_KEY: {"S": RESTORE_PROGRESS_ITEM},
            "attempt": {"S": progress.attempt},
            DOCUMENT: {"S": progress.to_json()},
        }
        # Accepting the new ID makes it safe to repeat a write whose response was lost.
        condition = "attribute_not_exists(id) OR #attempt = :old OR #attempt = :new"
        values = {":old": {"S": (after or progress).attempt}, ":new": {"S": progress.attempt}}
        try:
            self.aws.put_item(self.table, item, condition, {"#attempt": "attempt"}, values)
        except ConditionFailed:
            return False
        return True

    def write_worker_report(self, own_arn: str, report: WorkerReport) -> None:
        item = {
            ITEM_KEY: {"S": f"{REJOIN_PREFIX}{own_arn}"},
            EXPIRES: {"N": str(int(time()) + KEEP_SECONDS)},
            DOCUMENT: {"S": report.to_json()},
        }
        self.aws.put_item(self.table, item, None)

    def worker_reports(self, own_arn: str, instances: Sequence[str]) -> dict[str, WorkerReport]:
        """Return the reports by instance ID. A malformed report counts as missing."""
        prefix = f"{REJOIN_PREFIX}{own_arn.rpartition('/')[0]}/"
        reports = {}
        for start in range(0, len(instances), BATCH_ITEMS):
            keys = [prefix + instance for instance in instances[start : start + BATCH_ITEMS]]
            for key, item in self.aws.get_items(self.table, keys).items():
                with suppress(Unknown):
                    reports[key.removeprefix(prefix)] = WorkerReport.from_json(
                        item.get(DOCUMENT, {}).get("S", "")
                    )
        return reports

    def _document(self, name: str) -> str | None:
        item = self.aws.get_item(self.table, name)
        return None if item is None else str(item.get(DOCUMENT, {}).get("S", ""))
