"""The lab knows the default image's engine, and says when its hosts run another."""

import shutil
from unittest.mock import Mock

import pytest

from quorate.errors import Failed, UsageError
from quorate.image.platforms import DEFAULT_PLATFORM
from quorate_lab.engine_choice import choose_engine
from quorate_lab.hosts.engines import ENGINE_VARIABLE, IMAGE_ENGINE, engine_note, requested_engine


def test_the_lab_prints_no_notice_if_its_engine_version_matches_the_default_image():
    assert engine_note([DEFAULT_PLATFORM.engine, f"{DEFAULT_PLATFORM.engine}+dfsg1", ""]) is None


def test_the_lab_says_how_to_match_the_images_engine_version_if_its_own_differs():
    note = engine_note(["20.10.24+dfsg1", DEFAULT_PLATFORM.engine])

    assert "Engine 20.10," in note
    assert note.endswith(f"{ENGINE_VARIABLE}={DEFAULT_PLATFORM.engine.rpartition('.')[0]}")


def test_an_unknown_lab_engine_version_is_refused_with_the_choices(monkeypatch):
    monkeypatch.setenv(ENGINE_VARIABLE, "27")

    with pytest.raises(UsageError, match=r"'27': expected one of 20\.10, 26\.1, 28\.5"):
        requested_engine()


@pytest.fixture
def offline(monkeypatch, tmp_path):
    """A machine with an empty cache, whose apt fails."""
    monkeypatch.delenv(ENGINE_VARIABLE, raising=False)
    monkeypatch.setattr("quorate_lab.hosts.engines.CACHE", tmp_path / "cache")
    monkeypatch.setattr("quorate_lab.hosts.node_programs.DIRECTORY", tmp_path / "cache/programs")
    (tmp_path / "env").symlink_to(shutil.which("env"))
    (tmp_path / "apt-get").write_text("#!/bin/sh\nexit 100\n")
    (tmp_path / "apt-get").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    return tmp_path


def test_a_lab_runs_the_node_images_cached_engine_and_not_the_machines(offline):
    (offline / "dockerd").touch(mode=0o755)
    for name in (IMAGE_ENGINE, "programs"):
        (offline / "cache" / name).mkdir(parents=True)

    assert choose_engine(Mock()) == IMAGE_ENGINE


def test_without_the_download_a_lab_uses_the_machines_engine_and_says_so(offline):
    (offline / "dockerd").touch(mode=0o755)
    progress = Mock()

    assert choose_engine(progress) is None
    assert "this machine's Docker Engine" in progress.note.call_args.args[0]


def test_a_requested_engine_is_never_replaced_by_the_machines(offline, monkeypatch):
    (offline / "dockerd").touch(mode=0o755)
    monkeypatch.setenv(ENGINE_VARIABLE, IMAGE_ENGINE)

    with pytest.raises(Failed, match="Debian's"):
        choose_engine(Mock())


def test_without_any_engine_a_lab_names_both_remedies(offline):
    with pytest.raises(Failed, match=r"no dockerd: .*Debian's.* or install Docker Engine"):
        choose_engine(Mock())
