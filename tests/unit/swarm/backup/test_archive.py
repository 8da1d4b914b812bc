"""Copying a changing state directory, and rejecting archives that are not a manager's state."""

import tarfile
from dataclasses import replace

import pytest

from quorate.contract.backups import BackupError
from quorate.swarm.backup import archive as archives
from quorate.swarm.backup.archive import (
    CERTIFICATES,
    KEY,
    WAL,
    check_archive,
    extract_archive,
    require_copyable,
    sha256_of,
    write_archive,
)
from quorate.swarm.backup.wal import last_entry

from .samples import SEGMENT, SNAPSHOT, entry, sample_backup, sample_state

NEXT_SEGMENT = f"{WAL}/{1:016x}-{7:016x}.wal"


def reason_of(function, *arguments):
    with pytest.raises(BackupError) as failure:
        function(*arguments)
    return failure.value.reason


def test_a_backup_archive_holds_certificates_snapshots_and_the_raft_log_in_order(tmp_path):
    _, archive = sample_backup(tmp_path)
    with tarfile.open(archive) as tar:
        assert tar.getnames() == [*CERTIFICATES, SNAPSHOT, SEGMENT]
    extract_archive(archive, tmp_path / "restored")
    assert (tmp_path / "restored" / SEGMENT).read_bytes() == entry(2, 6)
    assert {path.stat().st_mode & 0o777 for path in (archive, tmp_path / "restored" / KEY)} == {0o600}


@pytest.mark.parametrize("changed", [KEY, NEXT_SEGMENT])
def test_a_backup_restarts_its_copy_if_the_raft_key_or_log_segment_changes(tmp_path, monkeypatch, changed):
    swarm, listing, calls = sample_state(tmp_path), archives._raft_files, []

    def list_then_change(directory):
        calls.append(listing(directory))
        (swarm / changed).write_bytes(entry(2, 7))
        return calls[-1]

    monkeypatch.setattr(archives, "_raft_files", list_then_change)
    write_archive(swarm, tmp_path / "archive")
    extract_archive(tmp_path / "archive", tmp_path / "restored")
    assert len(calls) == 4
    assert (tmp_path / "restored" / changed).read_bytes() == entry(2, 7)


def test_a_backup_is_refused_for_a_missing_raft_log_a_locked_key_or_a_small_disk(tmp_path, monkeypatch):
    swarm = sample_state(tmp_path)
    monkeypatch.setattr(archives, "RETRY_SECONDS", 0)
    (swarm / SEGMENT).unlink()
    assert reason_of(write_archive, swarm, tmp_path / "archive") == "state-changing"
    assert reason_of(require_copyable, swarm, tmp_path, 10**18) == "disk"
    (swarm / KEY).write_text("Proc-Type: 4,ENCRYPTED")
    assert reason_of(require_copyable, swarm, tmp_path, 1) == "autolock"


@pytest.mark.parametrize("length", [0, 3, 20, 150])
def test_a_truncated_backup_archive_is_damaged_even_if_its_checksum_matches(tmp_path, length):
    manifest, archive = sample_backup(tmp_path)
    archive.write_bytes(archive.read_bytes()[:length])
    assert reason_of(check_archive, archive, replace(manifest, sha256=sha256_of(archive))) == "damaged"


@pytest.mark.parametrize(("name", "kind"), [("../outside", tarfile.REGTYPE), (KEY, tarfile.SYMTYPE)])
def test_unexpected_paths_and_links_in_a_backup_archive_are_not_extracted(tmp_path, name, kind):
    member = tarfile.TarInfo(name)
    member.type, member.linkname = kind, "elsewhere"
    with tarfile.open(tmp_path / "archive", "w:gz") as tar:
        tar.addfile(member)
    assert reason_of(extract_archive, tmp_path / "archive", tmp_path / "swarm") == "damaged"
    assert [path.name for path in tmp_path.rglob("*") if not path.is_dir()] == ["archive"]


def test_the_last_raft_log_entry_is_found_when_the_newest_segment_is_empty(tmp_path):
    swarm = sample_state(tmp_path)
    (swarm / NEXT_SEGMENT).write_bytes(bytes(64))
    assert last_entry(swarm / WAL) == (2, 6)
    (swarm / NEXT_SEGMENT).write_bytes(entry(2, 7) + entry(3, 8) + entry(3, 9)[:12])
    assert last_entry(swarm / WAL) == (3, 8)
