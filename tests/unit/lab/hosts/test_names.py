"""Every resource that a lab creates on the machine is named after the lab's folder."""

from __future__ import annotations

from quorate_lab.hosts.names import Names, hostname


def test_lab_resource_names_depend_only_on_the_resolved_lab_folder(tmp_path):
    (tmp_path / "lab").mkdir()
    (tmp_path / "link").symlink_to(tmp_path / "lab")

    names = Names.of(tmp_path / "link")

    assert names.prefix == Names.of(tmp_path / "lab").prefix
    assert names.prefix != Names.of(tmp_path / "lab2").prefix
    assert names.netns("i-0123456789abcdef0") == f"{names.prefix}-56789abcdef0"
    assert hostname("10.20.1.5") == "ip-10-20-1-5"
