"""scripts/setup in an empty checkout, with only POSIX tools on PATH, as on macOS."""

import re
import shutil
import subprocess
from pathlib import Path

import pytest

from quorate_lab.hosts import requirements

ROOT = Path(__file__).parents[3]
RECORDING_TOOL = '#!/bin/sh\necho "$*" >>calls\n[ ! -e offline ] || [ "$2" != sync ]\n'


@pytest.fixture
def setup(tmp_path):
    for folder in ("scripts", "requirements"):
        shutil.copytree(ROOT / folder, tmp_path / folder)
    shutil.copy(ROOT / "pyproject.toml", tmp_path)
    tools = tmp_path / ".venv/bin"
    tools.mkdir(parents=True)
    for name in ("cat", "cksum", "dirname", "ln", "mkdir", "rm", "sed"):
        (tools / name).symlink_to(shutil.which(name))
    for name in ("python", "python3", "pip", "uv"):
        (tools / name).write_text(RECORDING_TOOL)
        (tools / name).chmod(0o755)

    def run(*arguments):
        argv = [tmp_path / "scripts/setup", *arguments]
        return subprocess.run(argv, env={"PATH": str(tools)}, capture_output=True, text=True, check=False)

    return run


@pytest.mark.parametrize("command", ["venv", "ansible"])
def test_the_setup_script_installs_packages_once_and_again_if_the_lock_file_changes(setup, tmp_path, command):
    def installs_so_far():
        assert setup(command).returncode == 0
        return (tmp_path / "calls").read_text().count("--editable")

    assert installs_so_far() == 1
    assert installs_so_far() == 1
    (tmp_path / "requirements/dev.txt").write_text("changed")
    assert installs_so_far() == 2


def test_the_setup_script_does_not_record_a_failed_install_as_done(setup, tmp_path):
    (tmp_path / "offline").touch()

    assert [setup("venv").returncode for _ in range(2)] == [1, 1]


@pytest.mark.parametrize("arguments", [["--help"], ["venv", "-h"]])
def test_the_setup_scripts_help_succeeds_and_installs_nothing(setup, tmp_path, arguments):
    done = setup(*arguments)

    assert done.returncode == 0
    assert "setup venv" in done.stdout
    assert not (tmp_path / "calls").exists()


def test_an_unknown_setup_script_command_is_a_usage_error(setup):
    done = setup("vnev")

    assert done.returncode == 2
    assert "unknown command 'vnev'" in done.stderr


@pytest.mark.parametrize("old_folder", [False, True])
@pytest.mark.parametrize("command", ["venv", "ansible"])
def test_the_setup_script_keeps_the_first_releases_ansible_command_paths_working(
    setup, tmp_path, command, old_folder
):
    assert setup("venv").returncode == 0
    old = tmp_path / ".venv-ansible/bin"
    for name in ("ansible", "ansible-playbook"):
        (tmp_path / ".venv/bin" / name).write_text(f"#!/bin/sh\necho current {name}\n")
        (tmp_path / ".venv/bin" / name).chmod(0o755)
    if old_folder:
        old.mkdir(parents=True)
        for name in ("ansible", "ansible-playbook", "own-tool"):
            (old / name).write_text("old")

    assert [setup(command).returncode for _ in range(2)] == [0, 0]

    for name in ("ansible", "ansible-playbook"):
        assert subprocess.check_output([old / name], text=True) == f"current {name}\n"
    assert (old / "own-tool").exists() == old_folder


def test_the_basic_setup_requires_only_the_lab_and_openssl(setup, tmp_path):
    for name in ("sort", "tr"):
        (tmp_path / ".venv/bin" / name).symlink_to(shutil.which(name))

    def missing(command):
        return set(setup(command).stderr.split("no apt-get: ")[1].split(". Install")[0].split())

    assert missing("basic") == missing("system") | {"openssl"}
    assert missing("tests") >= missing("basic") | {"chromium", "packer", "awscli"}


@pytest.mark.parametrize(
    ("release", "separate_cli"),
    [
        ('ID=debian\nVERSION_ID="12"', False),
        ('ID=debian\nVERSION_ID="13"', True),
        ("ID=debian", True),
        ('ID=ubuntu\nVERSION_ID="24.04"', False),
        (None, False),
    ],
)
def test_setup_requires_docker_cli_only_from_debian_13(setup, tmp_path, release, separate_cli):
    for name in ("sort", "tr"):
        (tmp_path / ".venv/bin" / name).symlink_to(shutil.which(name))
    script, os_release = tmp_path / "scripts/setup", tmp_path / "os-release"
    script.write_text(script.read_text().replace("/etc/os-release", str(os_release)))
    if release:
        os_release.write_text(release)

    message = setup("check").stderr

    assert message.startswith("setup: missing packages: ") and "docker.io" in message
    assert ("docker-cli" in message) == separate_cli


def test_setup_doctor_and_the_tutorial_cover_the_same_lab_packages(setup, tmp_path):
    script = tmp_path / "scripts/setup"
    script.write_text(
        script.read_text().replace('command -v "${pair%%:*}"', "false")
    )  # Nothing is installed.
    for name in ("sort", "tr"):
        (tmp_path / ".venv/bin" / name).symlink_to(shutil.which(name))
    installed = set(setup("system").stderr.split("no apt-get: ")[1].split(". Install")[0].split())
    tutorial = set(
        re.findall(r"[\w.-]+", (ROOT / "docs/start/local.md").read_text().partition("## Create")[0])
    )
    checked = set((requirements.PACKAGES | requirements.ACCESS_PACKAGES).values())
    essential = {"util-linux", "mount", "hostname", "python3"}  # in every Debian installation with Python
    dependencies = {"containerd", "runc", "openssh-client"}  # of docker.io and openssh-server

    assert {"nftables", "e2fsprogs"} <= checked
    assert installed <= checked
    assert checked - essential - dependencies <= installed & tutorial
