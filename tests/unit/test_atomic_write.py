"""Atomic writes. cli/planner/test_output_files.py covers the modes and links of a user's files."""

import errno
import os
import stat

import pytest

from quorate.atomic_write import write_atomically

from .full_disk import full_disk


@pytest.fixture
def file(tmp_path):
    (path := tmp_path / "state.json").write_text("old")
    path.chmod(0o644)
    return path


def test_a_file_is_private_by_default_and_its_owner_is_not_set(file, monkeypatch):
    monkeypatch.delattr(os, "fchown")  # systemd would kill the agent.
    write_atomically(file, "né")
    assert file.read_bytes() == "né".encode()
    assert stat.S_IMODE(file.stat().st_mode) == 0o600


def test_a_failed_write_keeps_the_old_content_and_leaves_no_other_file(file):
    with full_disk(), pytest.raises(OSError, match="No space left"):
        write_atomically(file, b"new")
    assert file.read_text() == "old"
    assert list(file.parent.iterdir()) == [file]


def test_the_content_is_synchronized_before_the_rename_and_the_directory_after(file, monkeypatch):
    seen = []

    def fsync(descriptor):
        seen.append((stat.S_ISDIR(os.fstat(descriptor).st_mode), file.read_text()))
        assert {path.stem for path in file.parent.iterdir()} == {"state"}

    monkeypatch.setattr(os, "fsync", fsync)
    write_atomically(file, "new")
    assert seen == [(False, "old"), (True, "new")]


def test_a_directory_that_cannot_be_synchronized_is_no_failure(file, monkeypatch):
    def fsync(descriptor):
        if stat.S_ISDIR(os.fstat(descriptor).st_mode):
            raise OSError(errno.EINVAL, os.strerror(errno.EINVAL))

    monkeypatch.setattr(os, "fsync", fsync)
    write_atomically(file, "new")
    assert file.read_text() == "new"


def test_a_users_private_file_is_not_readable_by_others_while_it_is_replaced(file, monkeypatch):
    modes = []
    monkeypatch.setattr(os, "fchown", lambda descriptor, *_: modes.append(os.fstat(descriptor).st_mode))
    file.chmod(0o600)

    write_atomically(file, "new", mode=None)

    assert [stat.S_IMODE(mode) for mode in (*modes, file.stat().st_mode)] == [0o600, 0o600]
