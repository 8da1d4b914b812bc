"""A node's access to the table items of a restore."""

from __future__ import annotations

from collections.abc import Sequence
from time import time

from quorate.contract.restore import (
    REJOIN_PREFIX,
    RESTORE_PROGRESS_ITEM,
    RESTORE_REQUEST_ITEM,
    RestoreProgress,
    RestoreRequest,
    WorkerReport,
)
from quorate.swarm.cloud.table import NO_ITEM, Table, when


class RestoreTable(Table):
    """Every method raises what `Aws` raises. `own_arn` is the ARN of the calling instance."""

    def request(self) -> RestoreRequest | None:
        return self.read_item(RESTORE_REQUEST_ITEM, RestoreRequest.from_json)

    def progress(self) -> RestoreProgress | None:
        return self.read_item(RESTORE_PROGRESS_ITEM, RestoreProgress.from_json)

    def write_progress(self, progress: RestoreProgress, after: RestoreProgress | None) -> bool:
        """Write the progress unless another attempt has replaced `after`. Return whether it was written."""
        # Accepting the new ID makes it safe to repeat a write whose response was lost.
        old, new = (after or progress).attempt, progress.attempt
        condition = when(f"{NO_ITEM} OR #attempt = :old OR #attempt = :new", old=old, new=new)
        return self.write(RESTORE_PROGRESS_ITEM, condition, attempt=new, document=progress.to_json())

    def write_worker_report(self, own_arn: str, report: WorkerReport) -> None:
        self.write_expiring(REJOIN_PREFIX + own_arn, report.to_json(), time())

    def worker_reports(self, own_arn: str, instances: Sequence[str]) -> dict[str, WorkerReport]:
        """Return the reports by instance ID. A malformed report counts as missing."""
        prefix = f"{REJOIN_PREFIX}{own_arn.rpartition('/')[0]}/"
        return self.read_valid(
            {prefix + instance: instance for instance in instances}, WorkerReport.from_json
        )
