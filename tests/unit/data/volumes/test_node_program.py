"""The node program under interruptions, concurrent writes, a full disk and foreign owners."""

import io
import json
import os
import sqlite3
import subprocess
import time
from contextlib import closing, suppress
from pathlib import Path
from types import SimpleNamespace

import pytest

from quorate.data.volumes import node_program
from quorate.data.volumes.node_program import VolumeError, _Volume, compressed, pack
from quorate.data.volumes.places import Locator, Place
from quorate.errors import Failed

from . import local_nodes
from .conftest import service
from .local_nodes import PYTHON

LIVE = Path("data")
COPIES = Path(".quorate-copies/data")


@pytest.fixture(autouse=True)
def directories(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for directory, text in ((LIVE, "old"), (COPIES / "new", "new")):
        directory.mkdir(parents=True)
        (directory / "file").write_text(text)


def files():
    return {path.parent.name: path.read_text() for path in Path().rglob("file")}


@pytest.mark.parametrize("on_efs", [False, True])
@pytest.mark.parametrize("steps", range(5))
@pytest.mark.parametrize("undo", [False, True])
def test_a_switch_is_finished_or_undone_after_any_interruption(monkeypatch, capsys, on_efs, steps, undo):
    volume = _Volume(LIVE, on_efs, 0)
    remaining = iter(range(steps))
    rename = Path.rename

    def interrupted(path, target):
        next(remaining)
        rename(path, target)
        next(remaining)
        return target

    with monkeypatch.context() as patch, suppress(StopIteration):
        patch.setattr(Path, "rename", interrupted)
        volume.switch("new", "kept")
    assert on_efs or LIVE.exists()
    volume.delete("unrelated")
    volume.copies()
    assert {"new", "kept"} & set(json.loads(capsys.readouterr().out))

    if undo:
        volume.switch("kept", "new")
        assert files() == {"data": "old", "new": "new"}
    else:
        volume.switch("new", "kept")
        assert files() == {"data": "new", "kept": "old"}


@pytest.mark.parametrize("names", [("missing", "kept"), ("new", "taken")])
def test_a_switch_from_an_unexpected_state_changes_nothing(names):
    (COPIES / "taken").mkdir()

    with pytest.raises(VolumeError, match="expected"):
        _Volume(LIVE, False, 0).switch(*names)

    assert files() == {"data": "old", "new": "new"}


def test_a_file_that_changes_while_it_is_read_gets_a_warning(notes):
    (LIVE / "file").write_bytes(b"x" * 2**21)

    for _ in pack(LIVE, notes.append):
        (LIVE / "file").write_text("shorter")

    assert ["./file" in note for note in notes] == [True]


@pytest.fixture(params=["DELETE", "WAL"])
def database(request):
    """Yield a connection to a database that is larger than a pipe, and whose name has no telling suffix."""
    with closing(sqlite3.connect(LIVE / "störe", isolation_level=None)) as connection:
        connection.execute(f"PRAGMA journal_mode = {request.param}")
        connection.execute("CREATE TABLE t AS SELECT randomblob(2000000) AS value")
        yield connection


def insert_row(database):
    time.sleep(0.02)  # The kernel's file times advance in ticks.
    database.execute("INSERT INTO t VALUES (1)")


def test_an_export_fails_if_a_sqlite_database_changes(find, monkeypatch, database):
    monkeypatch.setattr(Locator, "place", lambda _: Place(PYTHON, str(LIVE.resolve()), 0))
    (store,) = find(service()).stores

    with pytest.raises(Failed, match=r"'störe' changed while it was read.*`quorate stop`"):
        store.export(lambda _: insert_row(database), lambda _: None)


def test_a_sqlite_database_that_is_only_read_is_archived(database, notes):
    for _ in pack(LIVE, notes.append):
        database.execute("SELECT count(*) FROM t").fetchall()

    assert not notes


@pytest.mark.parametrize(("blocks", "inodes", "cause"), [(99, 900, "space"), (900, 49, "inodes")])
def test_a_load_ends_before_the_disk_is_full(monkeypatch, blocks, inodes, cause):
    disk = os.statvfs_result((4096, 4096, 1000, blocks, blocks, 1000, inodes, inodes, 0, 255))
    monkeypatch.setattr(os, "statvfs", lambda _: disk)
    stream = io.BytesIO(b"".join(compressed(pack(LIVE, print))))

    with pytest.raises(VolumeError, match=cause):
        _Volume(LIVE, False, 0)._load("large", stream, "")

    assert list(COPIES.iterdir()) == [COPIES / "new"]


def test_the_command_adds_the_remedy_for_a_full_disk(find, monkeypatch):
    disk = "os.statvfs_result((4096, 4096, 1000, 0, 0, 1000, 900, 900, 0, 255))"
    start = f"import os; os.statvfs = lambda _: {disk}; {local_nodes.WITHOUT_GETCWD}"
    monkeypatch.setattr(local_nodes, "WITHOUT_GETCWD", start)
    monkeypatch.setattr(Locator, "place", lambda _: Place(PYTHON, str(LIVE.resolve())))
    archive = Path("large.tar")
    archive.write_bytes(b"".join(pack(LIVE, print)))
    (store,) = find(service()).stores

    with pytest.raises(Failed, match=r"not enough space.*delete a copy that `quorate data` lists"):
        store.load("large", archive, lambda _: None)


def test_foreign_files_become_writable_for_the_services_user(monkeypatch):
    owners = {}
    for name in ("chown", "lchown"):
        monkeypatch.setattr(os, name, lambda path, *owner: owners.update({path.name: owner}))
    (COPIES / "new/file").chmod(0o4444)
    (COPIES / "new/folder").mkdir(mode=0o500)

    _Volume(LIVE, True, 0)._give_to_application(COPIES / "new", (4321, 33))

    assert owners["file"] == owners["folder"] == (4321, 33)
    assert (COPIES / "new/file").stat().st_mode & 0o7777 == 0o644
    assert (COPIES / "new/folder").stat().st_mode & 0o777 == 0o777


@pytest.mark.parametrize("is_foreign", [False, True])
def test_a_service_that_starts_as_root_gets_the_owner_of_its_files(monkeypatch, is_foreign):
    owner = (os.getuid() or 33, os.getgid())
    os.chown(LIVE / "file", *owner)
    archived = [(None, SimpleNamespace(st_uid=user)) for user in (0, 54321 if is_foreign else owner[0])]
    monkeypatch.setattr(node_program, "_walk", lambda _: archived)

    assert _Volume(LIVE, False, 0)._likely_owner(COPIES / "new") == (owner if is_foreign else None)


def test_an_export_releases_the_volume_when_its_task_ends(find, monkeypatch):
    (LIVE / "file").write_bytes(os.urandom(2**23))
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE) as task:
        monkeypatch.setattr(Locator, "place", lambda _: Place(PYTHON, str(LIVE.resolve()), task.pid))
        (store,) = find(service()).stores

        with pytest.raises(Failed, match=r"has ended\. Check `quorate ps`"):
            store.export(lambda _: task.kill(), lambda _: task.wait())


@pytest.mark.parametrize("option", ["file/unreadable", "--checkpoint-action=exec=kill -KILL $PPID"])
def test_an_archive_is_not_whole_if_tar_fails_or_is_killed(option):
    with pytest.raises(VolumeError, match="tar"):
        list(pack(LIVE, print, "--checkpoint=1", option))
