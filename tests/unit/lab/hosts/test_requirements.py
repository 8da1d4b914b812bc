"""A machine that cannot run a lab is refused with a one-line error that says what to do."""

from __future__ import annotations

import os
import subprocess

import pytest

from quorate.errors import QuorateError
from quorate_lab.checkout import ROOT
from quorate_lab.hosts import requirements


def test_without_root_the_lab_says_how_to_become_root(monkeypatch):
    monkeypatch.setattr(os, "geteuid", lambda: 1000)

    with pytest.raises(QuorateError, match=r"needs root .* this is user 1000.* sudo "):
        requirements.check_machine()


def test_the_lab_names_missing_commands_with_their_packages(monkeypatch):
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(
        "shutil.which", lambda command, path: None if command in {"ip", "docker-registry"} else command
    )

    remedy = "install --no-remove .* iproute2 docker-registry && systemctl disable --now docker-registry$"
    with pytest.raises(QuorateError, match=f"needs ip, docker-registry.*{remedy}"):
        requirements.check_machine()


@pytest.mark.parametrize("command", [["make", "--silent", "up"], ["scripts/lab", "up"]])
def test_root_without_namespaces_gets_one_line_with_the_next_step(command):
    as_in_a_container = ["setpriv", "--bounding-set=-sys_admin", "--inh-caps=-sys_admin"]

    result = subprocess.run(
        [*as_in_a_container, *command], cwd=ROOT, capture_output=True, text=True, check=False
    )

    (line,) = [line for line in result.stderr.splitlines() if not line.startswith("make")]
    assert "needs to create namespaces" in line and "--privileged" in line
    assert result.returncode != 0
