"""Installations of Quorate whose source tree has been deleted. Any user can read them."""

import shutil
import tempfile
from pathlib import Path

import pytest

from ..pulumi_cli.command import copy_source
from .bytecode import reuse_bytecode
from .installation import SYSTEM_PYTHON, Installation, install_into_venv, run, uv

INSTALLATIONS = ("from_wheel", "from_git", "without_extras")


@pytest.fixture(scope="session")
def workspace():
    """A world-readable directory; pytest's own temporary directories are private."""
    with tempfile.TemporaryDirectory(prefix="quorate-package-") as name:
        Path(name).chmod(0o755)
        yield Path(name)


@pytest.fixture(scope="session")
def wheel(workspace):
    """The wheel, which uv builds from the sdist, so a file that either one omits is missing here."""
    source = copy_source(workspace / "source")
    uv("build", source, "--out-dir", workspace / "dist")
    shutil.rmtree(source)
    (built,) = workspace.glob("dist/*.whl")
    return built


@pytest.fixture(scope="session")
def from_wheel(workspace, wheel):
    """The wheel with the `lab` extra, in a virtual environment."""
    return in_venv(workspace / "wheel", f"{wheel}[lab]")


@pytest.fixture(scope="session")
def without_extras(workspace, wheel):
    """The wheel as an operator installs it for AWS."""
    return in_venv(workspace / "plain", wheel)


@pytest.fixture(scope="session")
def from_git(workspace):
    """`uv tool install` from a git URL, which puts Quorate's commands on PATH but not Ansible's."""
    home = workspace / "git"
    source = copy_source(home / "repository")
    author = ("-c", "user.name=test", "-c", "user.email=test@example.invalid", "-c", "commit.gpgsign=false")
    for arguments in (["init"], ["add", "."], [*author, "commit", "--message", "Import"]):
        run("git", *arguments, cwd=source)
    requirement = f"quorate-swarm[lab] @ git+{source.as_uri()}"
    directories = {"UV_TOOL_DIR": str(home / "tools"), "UV_TOOL_BIN_DIR": str(home / "bin")}
    uv("tool", "install", "--python", SYSTEM_PYTHON, requirement, **directories)
    reuse_bytecode(home / "tools/quorate-swarm")
    shutil.rmtree(source)
    return Installation(home / "tools/quorate-swarm", home / "bin", home)


@pytest.fixture(params=["from_wheel", "from_git"])
def installed(request):
    """Each installation that includes the lab."""
    installation = request.getfixturevalue(request.param)
    before = installation.snapshot()
    yield installation
    assert installation.snapshot() ^ before == set()


@pytest.fixture(autouse=True)
def nothing_is_written_into_an_installation(request):
    used = [request.getfixturevalue(name) for name in INSTALLATIONS if name in request.fixturenames]
    before = {installation: installation.snapshot() for installation in used}
    yield
    for installation in used:
        assert installation.snapshot() ^ before[installation] == set()


def in_venv(home, requirement):
    install_into_venv(home / "venv", requirement)
    return Installation(home / "venv", home / "venv/bin", home)
