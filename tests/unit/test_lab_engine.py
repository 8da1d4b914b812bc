"""The lab knows the default image's engine, and says when its hosts run another."""

import pytest

from quorate.errors import UsageError
from quorate.operations.image.platforms import DEFAULT_PLATFORM
from quorate_lab.hosts.engines import ENGINE_VARIABLE, engine_note, requested_engine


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
