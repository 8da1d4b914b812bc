"""`status` shows whether a cluster has backups, the age of the last one, and failures."""

import pytest

from quorate.cli.cluster.render.backups import backup_lines, backup_problem
from quorate.cluster.backups import BackupState
from quorate.contract.backups import BackupConfig, BackupStatus

NOW = 100_000
HOURLY = BackupConfig(bucket="backups", interval_seconds=3600, retention_days=14)


@pytest.mark.parametrize(
    ("config", "status", "expected"),
    [
        (None, BackupStatus(), ["disabled"]),
        (HOURLY, BackupStatus(), ["none yet"]),
        (HOURLY, BackupStatus(last_id="b1", last_at=NOW - 60), ["60s ago (b1)"]),
        (HOURLY, BackupStatus(last_id="b1", last_at=NOW - 9000), ["9000s ago", "overdue"]),
        (
            HOURLY,
            BackupStatus(failure="disk full", failed_at=NOW - 5),
            ["none yet", "5s ago: disk full"],
        ),
    ],
)
def test_cluster_status_describes_the_state_of_backups(config, status, expected):
    state, duration = BackupState(config, status), "{:.0f}s".format
    lines = [*backup_lines(state, "", NOW, duration), backup_problem(state, NOW, duration)]
    for line, text in zip(filter(None, lines), expected, strict=True):
        assert text in line
