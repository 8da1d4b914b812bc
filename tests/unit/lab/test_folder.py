"""A lab deletes files only in a folder that a lab created."""

from __future__ import annotations

import pytest

from quorate.errors import Refused
from quorate_lab import folder


def test_the_lab_erases_only_a_directory_that_has_its_marker_file(tmp_path):
    lab = tmp_path / "lab"
    folder.claim(lab)
    (lab / "hosts/one").mkdir(parents=True)
    (lab / "state.json").write_text("{}")
    (lab / "log").mkdir()

    folder.erase(lab)

    assert sorted(path.name for path in lab.iterdir()) == ["lab", "log"]
    foreign = tmp_path / "foreign"
    foreign.mkdir()
    (foreign / "file").write_text("")
    folder.erase(foreign)
    assert (foreign / "file").exists()
    with pytest.raises(Refused, match="not empty, and not a lab directory"):
        folder.claim(foreign)
    with pytest.raises(Refused, match="not a directory"):
        folder.claim(foreign / "file")
