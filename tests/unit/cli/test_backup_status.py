"""`status` shows whether a cluster has backups, the age of the last one, and failures."""

import pytest

from quorate.cli.cluster.render.backups import backup_lines
from quorate.contract.backups import BackupConfig, BackupStatus
from quorate.operations.cluster.backups import BackupState

NOW = 100_000
HOURLY = BackupConfig(bucket="backups", interval_seconds=3600, retention_days=14)


@pytest.mark.parametrize(
    ("config", "status", "expected"),
    [
        (None, BackupStatus(), ["no backups: they are disabled"]),
        (HOURLY, BackupStatus(), ["no backups yet"]),
        (HOURLY, BackupStatus(last_id="b1", last_at=NOW - 60), ["60s ago (b1)"]),
        (HOURLY, BackupStatus(last_id="b1", last_at=NOW - 9000), ["9000s ago", "overdue"]),
        (
            HOURLY,
            BackupStatus(failure="disk full", failed_at=NOW - 5),
            ["no backups yet", "5s ago: disk full"],
        ),
    ],
)
def test_cluster_status_describes_the_state_of_backups(config, status, expected):
    lines = backup_lines(BackupState(config, status), "", NOW, "{:.0f}s".format)
    for line, text in zip(lines, expected, strict=True):
        assert text in line
