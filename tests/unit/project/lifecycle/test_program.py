"""`quorate up` makes Pulumi run the installed Quorate. The package is small, and pip is real."""

import json
import subprocess
import sys
import sysconfig
import venv
from pathlib import Path

import pytest

from quorate import __version__
from quorate.cli.lifecycle import up
from quorate.errors import Failed
from quorate.project.doctor.project_files import check_environment
from quorate.project.github import vendoring, wheel

INSTALL = "install requirements.txt into .venv"
PIP = ".venv/bin/python -m pip install --quiet --no-index --no-deps ./*.whl"
SITE = Path(f".venv/lib/python3.{sys.version_info.minor}/site-packages")
POLICY = SITE / "quorate/policy.py"


@pytest.fixture
def command(operator, tmp_path, monkeypatch):
    """Return the package of the running command. The project has a copy of it, which is not installed."""
    package = tmp_path / "command/quorate"
    write_package(package, __version__)
    monkeypatch.setattr(wheel, "source_checkout", lambda: None)
    monkeypatch.setattr(wheel, "PACKAGE", package)
    monkeypatch.setattr(wheel, "_pack", wheel._pack.__wrapped__)  # The tests change the package.
    monkeypatch.setattr(vendoring, "build_wheel", wheel.build_wheel)
    vendoring.update_files(Path.cwd(), vendoring.vendored_files())

    venv.create(".venv", clear=True, symlinks=True)
    (SITE / "pulumi.py").touch()
    for pattern in ("pip", "pulumi_aws-*.dist-info"):
        (found,) = Path(sysconfig.get_path("purelib")).glob(pattern)
        (SITE / found.name).symlink_to(found)
    operator.client("ssm").put_parameter(Name="/quorate/images/manager", Type="String", Value="ami-785db401")
    operator.set_state(operator.create_table("shop-trial"), cluster="shop-trial")
    return package


def write_package(package, version, policy="old"):
    package.mkdir(parents=True)
    (package / "__init__.py").touch()
    (package / "_version.py").write_text(f"__version__ = {version!r}")
    (package / "policy.py").write_text(policy)


def record_policies(install=PIP):
    """Make Pulumi install with this command, and record the policy of each preview and update."""
    script = Path("../pulumi")
    cases = (
        f'case $1 in install) {install}; exit ;; preview | up) echo "$1 $(/bin/cat {POLICY})" >>ran ;; esac'
    )
    script.write_text(script.read_text().replace("\n", f"\n{cases}\n", 1))


def plan(capsys):
    capsys.readouterr()
    up.run(["--check", "--json"])
    return json.loads(capsys.readouterr().out)


@pytest.mark.slow
@pytest.mark.parametrize("has_workflows", [False, True])
def test_a_changed_policy_of_the_same_version_is_previewed_and_applied(command, has_workflows):
    if has_workflows:
        with Path("Pulumi.trial.yaml").open("a") as file:
            file.write("  quorate:github: {repository: acme/shop, ownerId: 1, repositoryId: 2}\n")
    subprocess.run(PIP, shell=True, check=True)
    record_policies()
    (command / "policy.py").write_text("new")
    (before,) = check_environment(Path.cwd())

    with pytest.raises(Failed, match="nodes are not ready"):
        up.run(["--yes", "--timeout=1"])

    assert Path("ran").read_text().splitlines() == ["preview new", "up new"]
    assert before.status == "warning" and "files differ" in before.message
    assert [check.status for check in check_environment(Path.cwd())] == ["ok"]


@pytest.mark.slow
def test_an_environment_is_reinstalled_only_if_it_differs_from_the_copy(command, capsys):
    write_package(SITE / "quorate", __version__)
    assert plan(capsys)["steps"] == []
    POLICY.write_text("older")
    assert plan(capsys)["steps"] == [INSTALL, "update the cluster"]


def test_a_failed_installation_precedes_the_image_build(command, operator, capsys):
    operator.client("ssm").delete_parameter(Name="/quorate/images/manager")
    Path(".venv/bin/python").unlink()
    record_policies(install="true")

    with pytest.raises(Failed, match="lacks the project's Quorate"):
        up.run(["--yes"])

    output = capsys.readouterr()
    assert "build the manager image" in output.out
    assert "$ quorate image build" not in output.err
    assert not Path("ran").exists()


@pytest.mark.slow
def test_the_plan_names_the_local_source_that_a_copy_replaces(command, capsys):
    source = "quorate-swarm @ git+file:///deleted/quorate@abc123"
    Path("requirements.txt").write_text(source)
    write_package(SITE / "quorate", "0.4.0")

    copy, install, _ = plan(capsys)["steps"]

    assert f"replacing {source}" in copy
    assert install == INSTALL
    assert Path("requirements.txt").read_text() == source


@pytest.mark.slow
@pytest.mark.parametrize(
    ("source", "version"),
    [
        ("git+https://git.example/quorate@abc123", __version__),
        pytest.param("file:///q", "99.0.0", marks=pytest.mark.slow),
    ],
)
def test_a_pinned_url_or_a_later_version_stays_with_a_warning(command, capsys, source, version):
    Path("requirements.txt").write_text(f"quorate-swarm @ {source}")
    write_package(SITE / "quorate", version, policy="other")

    result = plan(capsys)

    assert result["steps"] == []
    assert any(f".venv has Quorate {version}, but" in warning for warning in result["warnings"])


@pytest.mark.slow
def test_a_colleagues_later_copy_is_installed_and_not_replaced(command, capsys):
    write_package(SITE / "quorate", __version__)
    later = wheel.WHEEL_NAME.replace(__version__, "99.0.0")
    requirements = Path("requirements.txt")
    requirements.write_text(requirements.read_text().replace(wheel.WHEEL_NAME, later))
    (command / "policy.py").write_text("later")
    Path(later).write_bytes(wheel.build_wheel())
    (command / "policy.py").write_text("old")

    result = plan(capsys)

    assert result["steps"] == [INSTALL, "update the cluster"]
    assert any("keeps its Quorate 99.0.0" in warning for warning in result["warnings"])


@pytest.mark.slow
def test_a_pulumi_without_the_install_command_only_warns(command, capsys):
    script = Path("../pulumi")
    script.write_text(script.read_text().replace("v3.274.1", "v3.90.1"))
    write_package(SITE / "quorate", __version__, policy="other")

    result = plan(capsys)

    assert result["steps"] == []
    assert any("files differ" in warning for warning in result["warnings"])


@pytest.mark.slow
def test_an_older_pulumi_does_not_create_the_environment_from_the_former_copy(command):
    Path(".venv/bin/python").unlink()
    (command / "policy.py").write_text("new")
    record_policies()
    script = Path("../pulumi")
    unpack = f"{sys.executable} -m zipfile --extract ./*.whl {SITE}"
    create = f"case $1 in preview | up) [ -e {POLICY} ] || {unpack} ;; esac"
    script.write_text(script.read_text().replace("v3.274.1", "v3.90.1").replace("\n", f"\n{create}\n", 1))

    with pytest.raises(Failed, match="nodes are not ready"):
        up.run(["--yes", "--timeout=1"])

    assert Path("ran").read_text().splitlines() == ["preview new", "up new"]


def test_an_installation_that_leaves_the_old_files_stops_the_update(command):
    write_package(SITE / "quorate", __version__, policy="other")
    (SITE / "pip").unlink()
    record_policies(install="true")

    with pytest.raises(Failed, match="lacks the project's Quorate"):
        up.run(["--yes", "--timeout=1"])

    assert not Path("ran").exists()


@pytest.mark.slow
def test_up_repairs_an_interrupted_uninstallation(command):
    subprocess.run(PIP, shell=True, check=True)
    (SITE / "quorate/_version.py").unlink()
    record_policies()

    with pytest.raises(Failed, match="nodes are not ready"):
        up.run(["--yes", "--timeout=1"])

    assert Path("ran").read_text().splitlines() == ["preview old", "up old"]
