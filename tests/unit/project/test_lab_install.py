"""The advice for a missing `lab` extra installs it into Quorate's own environment."""

import sys

import pytest

from quorate.project import lab_install


@pytest.mark.parametrize(
    ("file", "command"),
    [
        ("uv-receipt.toml", "uv tool install --force"),
        ("pipx_metadata.json", "pipx install --force"),
        ("pyvenv.cfg", "'/my env/bin/python' -m pip install"),
    ],
)
def test_the_install_command_uses_the_tool_that_installed_quorate(tmp_path, monkeypatch, file, command):
    monkeypatch.setattr(sys, "executable", "/my env/bin/python")
    (tmp_path / file).touch()
    assert lab_install._install_command(tmp_path) == f"{command} 'quorate-swarm[lab] @ URL'"
