"""scripts/setup in an empty checkout, with only POSIX tools on PATH, as on macOS."""

import shutil
import subprocess
from pathlib import Path

import pytest

from quorate_lab.hosts import requirements

ROOT = Path(__file__).parents[3]
RECORDING_TOOL = '#!/bin/sh\necho "$*" >>calls\n[ ! -e offline ] || [ "$2" != sync ]\n'


@pytest.fixture
def setup(tmp_path):
    for folder in ("scripts", "requirements", "ansible"):
        shutil.copytree(ROOT / folder, tmp_path / folder)
    shutil.copy(ROOT / "pyproject.toml", tmp_path)
    tools = tmp_path / ".venv/bin"
    tools.mkdir(parents=True)
    for name in ("cat", "cksum", "dirname", "ln", "mkdir", "rm", "sed", "sort", "tr"):
        (tools / name).symlink_to(shutil.which(name))
    for name in ("python", "python3", "pip", "uv"):
        (tools / name).write_text(RECORDING_TOOL)
        (tools / name).chmod(0o755)

    def run(*arguments):
        argv = [tmp_path / "scripts/setup", *arguments]
        return subprocess.run(argv, env={"PATH": str(tools)}, capture_output=True, text=True, check=False)

    return run


def test_the_setup_script_installs_packages_once_and_again_if_their_files_change(setup, tmp_path):
    def installs_so_far():
        assert setup("venv").returncode == 0
        return (tmp_path / "calls").read_text().count("--editable")

    assert installs_so_far() == 1
    assert installs_so_far() == 1
    (tmp_path / "requirements/dev.txt").write_text("changed")
    assert installs_so_far() == 2
    (tmp_path / "ansible/playbooks/drain.yml").write_text("changed")
    assert installs_so_far() == 3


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


@pytest.fixture
def tool(setup, tmp_path):
    def write(name, script):
        (tmp_path / ".venv/bin" / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / ".venv/bin" / name).chmod(0o755)

    write("uname", "echo Linux")
    write("id", "echo 0")
    return write


@pytest.fixture
def installs(setup, tool, tmp_path):
    """Return the packages that a command installs on a machine that has none."""
    script = tmp_path / "scripts/setup"
    script.write_text(script.read_text().replace('is_present "${pair%%:*}"', "false"))
    (tmp_path / "scripts/install-packages").write_text('#!/bin/sh\necho "$@"\n')
    tool("apt-get", "exit 0")

    def packages(command):
        done = setup(command)
        assert done.returncode == 0, done.stderr
        return set(done.stdout.split())

    return packages


def test_the_basic_setup_adds_only_small_tools_to_the_lab(installs):
    assert installs("basic") == installs("system") | {"openssl"}
    assert installs("tests") >= installs("basic") | {"chromium", "packer", "awscli"}


def test_setup_succeeds_where_apt_has_no_packer(installs, tool, setup):
    tool("apt-get", 'case "$*" in *packer) exit 100 ;; esac')

    assert "packer" not in installs("tests") | installs("bench")
    assert "tests that run it will fail" in setup("tests").stderr


def test_setup_installs_nothing_that_conflicts_with_docker_ce_or_busybox(installs, tmp_path):
    (tmp_path / ".venv-image").mkdir()

    assert not installs("vms") & {"docker.io", "docker-cli", "containerd", "runc", "busybox-static"}


def test_the_installed_lab_requires_no_package_that_setup_does_not_install(installs):
    required = set((requirements.PACKAGES | requirements.ACCESS_PACKAGES).values())

    assert required - installs("system") == {"mount", "hostname"}  # Every Debian has these.


@pytest.mark.parametrize(
    ("name", "script", "next_step"),
    [
        ("uname", "echo Darwin", "On a Mac"),
        ("id", "echo 1000", "sudo"),
        ("unshare", "exit 1", "--privileged"),
    ],
)
def test_make_up_checks_the_machine_before_it_installs_anything(tool, tmp_path, name, script, next_step):
    tool(name, script)

    done = subprocess.run(
        [shutil.which("make"), "--jobs=2", "--file", ROOT / "Makefile", "up"],
        cwd=tmp_path,
        env={"PATH": str(tmp_path / ".venv/bin")},
        capture_output=True,
        text=True,
        check=False,
    )

    reason, failure_of_make = done.stderr.splitlines()
    assert next_step in reason
    assert "Error 1" in failure_of_make
    assert not (tmp_path / "calls").exists()
