"""A lab runs the project around the working directory, and keeps its state and plugins there."""

import subprocess

import pytest

from quorate.errors import Failed, UsageError
from quorate.pulumi_project import find_project
from quorate.resources import source_checkout
from quorate_lab.lab import Lab
from quorate_lab.plugins import write_plugins
from quorate_lab.session_plugin import VERSION


@pytest.fixture
def project(tmp_path, monkeypatch):
    folder = tmp_path / "my project"
    (folder / "services").mkdir(parents=True)
    (folder / "Pulumi.lab.yaml").touch()
    monkeypatch.chdir(tmp_path)
    return folder


def test_the_labs_pulumi_project_is_found_from_a_subdirectory(project, monkeypatch):
    monkeypatch.chdir(project / "services")

    lab = Lab()

    assert (lab.project, lab.directory) == (project, project / ".lab")
    assert lab.command("up") == "quorate lab up"


def test_a_lab_state_directory_identifies_its_project_from_anywhere(project):
    lab = Lab(project / ".lab")

    assert lab.project == project
    assert lab.command("up") == f"quorate lab up --directory '{project}/.lab'"


def test_outside_a_project_the_lab_uses_the_state_directory_of_the_source_checkout(project):
    assert Lab().directory == source_checkout() / ".lab"
    assert Lab().command("up") == "scripts/lab up"


def test_lab_up_without_a_project_starts_nothing(project, monkeypatch):
    monkeypatch.setattr("quorate_lab.project.source_checkout", lambda: None)
    lab = Lab("state")

    with pytest.raises(UsageError, match="quorate init"):
        lab.up()
    assert not lab.directory.exists()


def test_a_lab_is_found_when_the_working_directory_was_deleted(project, monkeypatch):
    monkeypatch.chdir(project / "services")
    (project / "services").rmdir()

    assert Lab(project / ".lab").project == project


@pytest.mark.parametrize("operation", [Lab.deploy, Lab.refresh, Lab.destroy])
def test_a_command_on_a_lab_that_is_not_running_says_how_to_start_it(project, monkeypatch, operation):
    monkeypatch.setattr("quorate_lab.daemon.client.check_root", lambda: None)

    with pytest.raises(Failed, match=r"no lab is running.*quorate lab up"):
        operation(Lab(project / ".lab"))


def test_the_lab_replaces_a_plugin_launcher_script_from_an_earlier_installation(project):
    launcher = write_plugins(project / "bin") / "session-manager-plugin"
    launcher.write_text("#!/bin/sh\nexit 1\n")

    write_plugins(project / "bin")

    assert subprocess.check_output([launcher, "--version"], text=True, env={}) == f"{VERSION}\n"


def test_the_project_in_an_applications_repository_is_found_from_any_of_its_folders(tmp_path, monkeypatch):
    for name in (".quorate", "src"):
        (tmp_path / name).mkdir()
    (tmp_path / ".quorate/Pulumi.yaml").write_text("name: shop")
    (tmp_path / ".quorate/Pulumi.lab.yaml").touch()
    for name in (".", ".quorate", "src"):
        monkeypatch.chdir(tmp_path / name)
        assert find_project().root == Lab().project == tmp_path / ".quorate"
