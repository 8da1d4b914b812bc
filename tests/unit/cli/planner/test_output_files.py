"""Files that `quorum-layout` writes: links, modes, pipes and devices are preserved."""

from __future__ import annotations

import os
import stat
import threading
from pathlib import Path

import pytest

from quorate.cli.planner.files import refuse_clashes, write_file
from quorate.errors import Unknown, UsageError


def test_a_new_planner_output_file_respects_the_umask(tmp_path):
    before = os.umask(0o027)
    try:
        write_file(str(tmp_path / "page"), "é")
    finally:
        os.umask(before)
    assert (tmp_path / "page").read_bytes() == "é".encode()
    assert stat.S_IMODE((tmp_path / "page").stat().st_mode) == 0o640


def test_an_overwritten_planner_output_file_keeps_its_mode_and_symlinks(tmp_path):
    file, link = tmp_path / "file", tmp_path / "link"
    file.write_text("old")
    file.chmod(0o604)
    link.symlink_to("file")
    write_file(str(link), "new")
    assert link.is_symlink()
    assert file.read_text() == "new"
    assert stat.S_IMODE(file.stat().st_mode) == 0o604
    assert sorted(path.name for path in tmp_path.iterdir()) == ["file", "link"]


def test_writing_planner_output_to_a_dangling_symlink_creates_its_target(tmp_path):
    (tmp_path / "link").symlink_to("file")
    write_file(str(tmp_path / "link"), "new")
    assert (tmp_path / "link").is_symlink()
    assert (tmp_path / "file").read_text() == "new"


def test_writing_planner_output_to_a_named_pipe_does_not_replace_it(tmp_path):
    pipe, found = tmp_path / "pipe", []
    os.mkfifo(pipe)
    reader = threading.Thread(target=lambda: found.append(pipe.read_text()))
    reader.start()
    write_file(str(pipe), "page")
    reader.join(30)
    assert found == ["page"]
    assert pipe.is_fifo()


def test_writing_planner_output_to_a_device_does_not_replace_it():
    write_file("/dev/null", "page")
    assert Path("/dev/null").is_char_device()


def test_an_invalid_output_path_is_a_usage_error_but_a_full_disk_is_not(tmp_path):
    for name in ("x" * 300, str(tmp_path), str(tmp_path / "none" / "file")):
        with pytest.raises(UsageError, match="cannot be written"):
            write_file(name, "page")
    with pytest.raises(Unknown, match="No space left"):
        write_file("/dev/full", "page")
    assert list(tmp_path.iterdir()) == []


def test_a_planner_output_file_name_of_the_maximum_length_is_written(tmp_path):
    write_file(str(tmp_path / ("x" * 255)), "page")
    assert len(list(tmp_path.iterdir())) == 1


def test_the_planner_refuses_the_same_output_file_for_two_options(tmp_path):
    (tmp_path / "link").symlink_to("file")
    file, link = str(tmp_path / "file"), str(tmp_path / "link")
    for written, read in (
        ({"--svg": file, "--html": link}, {}),
        ({"--html": file}, {"--rtt": link}),
        ({"--html": f"{tmp_path}/../{tmp_path.name}/file"}, {"--prices": file}),
    ):
        with pytest.raises(UsageError, match="name the same file"):
            refuse_clashes(written, read)
    refuse_clashes({"--svg": file, "--html": None}, {"--rtt": None, "--prices": str(tmp_path / "other")})
