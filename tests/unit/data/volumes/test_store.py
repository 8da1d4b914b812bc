"""A volume's store, with the real node program and tar."""

import gzip
import io
import os
import random
import shlex
import subprocess
import tarfile
from contextlib import nullcontext
from dataclasses import replace
from types import SimpleNamespace

import pytest

from quorate.cluster.volumes import local_volume
from quorate.errors import Failed
from quorate.swarm.volume_copy import tree_digest

from . import local_nodes
from .conftest import service

NOISE = random.Random(0).randbytes(100_000)


def archive(*members, compression=""):
    """Each member has a name, and either its content or a type and a link's target."""
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode=f"w:{compression}") as tar:
        for name, content, *target in members:
            member = tarfile.TarInfo(name)
            if target:
                member.type = content
                member.mode = 0o755
                (member.linkname,) = target
            else:
                member.size = len(content)
            tar.addfile(member, io.BytesIO(content))
    return buffer.getvalue()


def ignore(_):
    pass


@pytest.fixture
def live(tmp_path):
    directory = tmp_path / "shop_uploads"
    directory.mkdir()
    (directory / "old").write_text("old")
    return directory


@pytest.fixture
def copies(tmp_path):
    return tmp_path / ".quorate-copies/shop_uploads"


@pytest.fixture
def store(find, live):
    return find(service()).stores[0]


@pytest.fixture
def load(store, tmp_path):
    def load(content, progress=ignore):
        source = tmp_path / "source"
        source.write_bytes(content)
        store.check(source)
        store.load("new", source, progress)

    return load


def test_an_export_loads_identically_and_the_replaced_files_are_kept(store, load, live, copies):
    (live / "empty").mkdir()
    (live / os.fsdecode(b"-caf\xe9 \n" + b"x" * 200)).write_bytes(NOISE)
    (live / ".link").symlink_to("/app/static")
    (live / "same").hardlink_to(live / "old")
    (live / "old").chmod(0o400)
    original = tree_digest(live)
    export = bytearray()
    store.export(export.extend, ignore)
    (live / "later").touch()

    load(export)
    assert (live / "later").exists()
    store.switch("new", "kept")

    assert tree_digest(live) == original
    assert (copies / "kept/later").exists()
    assert store.copies() == ["kept"]
    store.delete("kept")
    assert not list(copies.iterdir())


@pytest.mark.slow
@pytest.mark.parametrize("compression", ["", "gz", "bz2", "xz"])
def test_each_compression_loads_and_progress_counts_the_file(load, copies, compression):
    content = archive(("a/b", NOISE), compression=compression)
    counts = []

    load(content, counts.append)

    assert (copies / "new/a/b").read_bytes() == NOISE
    assert sum(counts) == len(content)


TWO_FILES = archive(("a", b"a"), ("b", NOISE))
BAD_ARCHIVES = {
    "empty": (b"", "not a tar file"),
    "zip": (b"PK\3\4" + NOISE, "not a tar file"),
    "only zeros": (bytes(10240), "has no files"),
    "cut between files": (TWO_FILES[:1024], "truncated"),
    "no gzip trailer": (gzip.compress(TWO_FILES)[:-8], "truncated"),
    "cut xz": (archive(("b", NOISE), compression="xz")[:-100], "truncated"),
    "parent": (archive(("../../../shop_uploads/old", b"new")), r"contains '\.\.'"),
    "symbolic link": (
        archive(("up", tarfile.SYMTYPE, "../../../shop_uploads"), ("up/old", b"new")),
        "up/old",
    ),
    "hard link": (archive(("same", tarfile.LNKTYPE, "../../../shop_uploads/old")), "hard link"),
    "device": (archive(("null", tarfile.CHRTYPE, "")), "null"),
}


@pytest.mark.parametrize("case", BAD_ARCHIVES)
def test_a_bad_archive_is_refused_with_its_cause_and_leaves_nothing(load, live, copies, case):
    content, cause = BAD_ARCHIVES[case]
    original = tree_digest(live)

    with pytest.raises(Failed, match=cause):
        load(content)

    assert tree_digest(live) == original
    assert not list(copies.glob("*"))


def test_an_absolute_name_stays_inside_the_volume(load, live, copies):
    load(archive((str(live / "old"), b"new")))

    assert (live / "old").read_text() == "old"
    assert (copies / "new" / live.relative_to("/") / "old").read_text() == "new"


@pytest.mark.parametrize(("argument", "path"), [("www/uploads", "a"), (".", "www/uploads/a")])
def test_an_archive_of_the_directory_itself_becomes_the_volume(
    load, tmp_path, copies, notes, *, argument, path
):
    (tmp_path / "server/www/uploads").mkdir(parents=True)
    (tmp_path / "server/www/uploads/a").touch()

    load(subprocess.check_output(["tar", "-cz", argument], cwd=tmp_path / "server"))

    assert (copies / "new" / path).exists()
    assert bool(notes) == (path == "a")


def test_a_directory_loads_with_the_volumes_mode_and_replaces_partial_loads(store, tmp_path, live, copies):
    (copies / ".partial-1/half").mkdir(parents=True)
    (tmp_path / "private").mkdir(mode=0o700)
    (tmp_path / "private/a").touch()

    store.load("new", tmp_path / "private", ignore)

    assert sorted(copies.rglob("*")) == [copies / "new", copies / "new/a"]
    assert (copies / "new").stat().st_mode == live.stat().st_mode


def test_a_copy_is_identical_or_fails_with_the_cause_on_either_side(find, store, tmp_path, copies):
    (source,) = find(service(volume="other")).stores
    with pytest.raises(Failed, match="cannot read volume other"):
        store.load("new", source, ignore)
    assert not list(copies.iterdir())

    (tmp_path / "other").mkdir()
    (tmp_path / "other/a").write_bytes(NOISE * 100)
    store.load("new", source, ignore)
    assert tree_digest(copies / "new") == tree_digest(tmp_path / "other")

    with pytest.raises(Failed, match="already has a copy"):
        store.load("new", source, ignore)


WRAPPED = {
    "macOS": archive(("._uploads", b"\0\5\26\7"), ("uploads", tarfile.DIRTYPE, ""), ("uploads/2026/a", b"a")),
    "uploads/*": archive(("www/uploads/2026", tarfile.DIRTYPE, ""), ("www/uploads/2026/a", b"a")),
    "only files": archive(("./uploads/2026/a", b"a")),
}


@pytest.mark.parametrize("case", WRAPPED)
def test_the_directory_itself_need_not_be_the_first_member(load, copies, case):
    load(WRAPPED[case])

    assert (copies / "new/2026/a").exists()


def test_an_archive_of_a_link_to_the_directory_gets_a_warning(load, notes):
    load(archive(("uploads", tarfile.SYMTYPE, "/srv/shared/uploads")))

    assert ["no files" in note for note in notes] == [True]


def test_a_pinned_volume_with_kept_copies_is_not_made_durable(find, tmp_path, monkeypatch):
    directory = tmp_path / "_data"
    directory.mkdir()
    login = SimpleNamespace(run=lambda command, _: subprocess.check_output(["sh", "-c", command]))
    monkeypatch.setattr(local_volume, "_login", lambda *_: nullcontext(login))
    monkeypatch.setattr(local_volume, "_as_root", shlex.join)
    monkeypatch.setattr(local_volume._LocalVolume, "directory", lambda _: str(directory))
    monkeypatch.setattr(local_volume._LocalVolume, "containers", lambda _: [])
    request = SimpleNamespace(name="shop_uploads", node="i-1", is_streamed=False)
    local_volume.measure(None, request)

    find(service(volume="_data")).stores[0].load("kept", directory, ignore)

    with pytest.raises(Failed, match="would delete the kept copies of shop_uploads: kept"):
        local_volume.measure(None, request)

    kept = tmp_path / ".quorate-copies/_data/kept"
    interrupted = kept.rename(kept.with_name(".switch@1@new@kept"))
    with pytest.raises(Failed, match="would delete"):
        local_volume.measure(None, request)
    interrupted.rename(kept.with_name(".partial-1"))
    local_volume.measure(None, request)


@pytest.mark.parametrize(("target", "warnings"), [("/", 1), ("2024", 1), ("2026", 0)])
def test_a_link_whose_files_have_not_arrived_gets_a_warning(load, notes, target, warnings):
    load(archive(("2026/a", b"a"), ("2025", tarfile.SYMTYPE, target)))

    assert ["2025" in note for note in notes] == [True] * warnings


@pytest.mark.parametrize("first", ["uploads/a", "uploads/uploads/a"])
def test_a_directory_that_may_be_the_volume_stays_if_the_volume_has_it(load, live, copies, store, first):
    (live / "uploads").mkdir()

    load(archive((first, b"a"), ("uploads/b", b"b")))

    assert (copies / "new/uploads/b").exists()
    assert store.compare("new").differences == ["files at the top: removes old"]


@pytest.mark.parametrize("login", ['"$@" | head -c -8', '"$@" >/dev/null 2>&1', 'echo Welcome; "$@"'])
def test_an_export_fails_unless_exactly_its_bytes_have_arrived(store, monkeypatch, login):
    python = local_nodes.PYTHON
    faulty = replace(python, command=lambda argv: ["sh", "-c", login, "sh", *python.command(argv)])
    monkeypatch.setattr(local_nodes, "PYTHON", faulty)

    with pytest.raises(Failed, match="has not confirmed"):
        store.export(ignore, ignore)


def test_an_export_warns_about_a_changed_file_with_a_long_path(store, live, notes):
    path = live.joinpath(*["書" * 80] * 4)
    path.parent.mkdir(parents=True)
    path.write_bytes(NOISE * 40)

    store.export(lambda _: path.write_bytes(b""), ignore)

    assert ["may be incomplete" in note for note in notes] == [True]
