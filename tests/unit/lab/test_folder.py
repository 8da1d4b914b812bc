"""A lab deletes only what labs have made."""

from __future__ import annotations

import pytest

from quorate.errors import Refused
from quorate_lab import folder


def test_a_folder_is_emptied_only_when_it_is_a_lab_s(tmp_path):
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
