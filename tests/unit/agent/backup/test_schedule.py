"""When the leader takes backups, and how it compares a copy with a changing swarm."""

from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from quorate.agent.backup.objects import SwarmObject, differences
from quorate.agent.backup.schedule import PLAN_SECONDS, RETRY_SECONDS, Schedule
from quorate.agent.journal import Journal
from quorate.contract.backups import BackupConfig, BackupError, BackupReason
from quorate.errors import Unknown
from quorate.swarm.backup.requests import BackupRequests

HOURLY = BackupConfig("bucket", 3600, 14)


class Leader:
    """A schedule with an in-memory table and clock."""

    def __init__(self, backup=HOURLY):
        self.now, self.items, self.backup, self.writable = 1e9, {}, backup, True
        self.requests, self.store = BackupRequests(self, "table"), Mock()
        self.take = Mock(
            side_effect=lambda _: SimpleNamespace(id=f"b{self.take.call_count}", at=self.now, size=1)
        )
        self.restart()

    def restart(self):
        journal = Journal("backup", quiet=True)
        self.schedule = Schedule(
            lambda: self, self.requests, lambda _: self.store, self.take, journal, lambda: self.now
        )

    def get_items(self, table, keys):
        assert self.backup, "the role cannot read these items"
        return self.items

    def put_item(self, table, item, condition):
        if not self.writable:
            raise Unknown("no response")
        self.items[item["id"]["S"]] = item

    def attempts_after(self, seconds):
        self.now += seconds
        self.schedule.poll()
        return self.take.call_count


def test_backups_start_when_enabled_and_keep_their_interval_across_leaders():
    leader = Leader(backup=None)
    assert leader.attempts_after(0) == 0
    leader.backup = HOURLY
    assert leader.attempts_after(PLAN_SECONDS) == 1
    leader.restart()
    assert [leader.attempts_after(3599), leader.attempts_after(1)] == [1, 2]


def test_a_backup_requested_while_another_is_running_is_taken_afterwards():
    leader = Leader()
    leader.store.mark_superseded.side_effect = lambda _: leader.requests.request("late")
    assert leader.attempts_after(0) == 1 and leader.requests.progress().pending
    assert [leader.attempts_after(3), leader.attempts_after(3)] == [2, 2]


def test_a_failed_backup_is_reported_and_retried_and_expires_no_older_backup():
    leader = Leader()
    leader.attempts_after(0)
    leader.take.side_effect = BackupError(BackupReason.UPLOAD, "S3 failed")
    assert [leader.attempts_after(step) for step in (3600, 3, RETRY_SECONDS)] == [2, 2, 3]
    status = leader.requests.progress().status
    assert (status.last_id, status.reason) == ("b1", "upload")
    leader.store.mark_superseded.assert_called_once_with("b1")


def test_a_backup_is_not_repeated_if_writing_its_status_fails():
    leader = Leader()
    leader.writable = False
    with pytest.raises(Unknown):
        leader.attempts_after(0)
    leader.writable = True
    assert leader.attempts_after(3) == 1
    assert leader.requests.progress().status.last_id == "b1"


OLD, NEW = SwarmObject("web", 5, "old"), SwarmObject("web", 20, "new")


@pytest.mark.parametrize(
    ("before", "copy", "after", "matches"),
    [
        (OLD, OLD, NEW, True),
        (OLD, NEW, NEW, True),
        (OLD, None, None, True),
        (None, NEW, None, True),
        (OLD, None, OLD, False),
        (NEW, OLD, NEW, False),
        (OLD, NEW, OLD, False),
        (None, OLD, None, False),
    ],
)
def test_backup_verification_accepts_only_differences_that_arose_during_the_copy(
    before, copy, after, matches
):
    other = {"db": SwarmObject("db", 10, "db")}
    listings = [
        {"services": other | ({"web": version} if version else {})} for version in (before, copy, after)
    ]
    assert (not list(differences(*listings))) == matches
