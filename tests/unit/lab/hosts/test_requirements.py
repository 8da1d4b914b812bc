"""A machine that cannot run a lab is refused with a one-line error that says what to do."""

from __future__ import annotations

import os
import runpy
from unittest.mock import Mock

import pytest

from quorate.errors import QuorateError
from quorate_lab.hosts import requirements


def test_without_root_the_lab_says_how_to_become_root(monkeypatch):
    monkeypatch.setattr(os, "geteuid", lambda: 1000)

    with pytest.raises(QuorateError, match=r"needs root .* this is user 1000.* sudo "):
        requirements.check_machine()


def test_the_lab_names_missing_commands_with_their_packages(monkeypatch):
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(
        "shutil.which", lambda command, path: None if command in {"dockerd", "busybox"} else command
    )

    with pytest.raises(QuorateError, match=r"needs dockerd, busybox.*install .* docker.io busybox-static"):
        requirements.check_machine()


@pytest.mark.parametrize(
    ("release", "package"),
    [
        ({"ID": "debian", "VERSION_ID": "12"}, "docker.io"),
        ({"ID": "debian", "VERSION_ID": "13"}, "docker-cli"),
        ({"ID": "debian"}, "docker-cli"),
        ({"ID": "ubuntu", "VERSION_ID": "24.04"}, "docker.io"),
        (FileNotFoundError(), "docker.io"),
    ],
)
def test_the_docker_cli_has_its_own_package_from_debian_13(monkeypatch, release, package):
    monkeypatch.setattr("platform.freedesktop_os_release", Mock(side_effect=[release]))

    assert runpy.run_path(requirements.__file__)["ACCESS_PACKAGES"]["docker"] == package
