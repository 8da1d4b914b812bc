"""The node bundle is complete, and does not depend on the host that builds it."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
import sysconfig
import tarfile

import pytest

from quorate.image.bundle import aws_services, make_bundle
from quorate.image.contents import unpacked
from quorate.resources import resource_path

ROOTFS = resource_path("images/packer/rootfs")
LOCK = resource_path("requirements/agent.txt")


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    """The unpacked bundle. pip only records its arguments; tests/package downloads the real wheels."""
    folder = tmp_path_factory.mktemp("bundle")
    pip = folder / "pip"
    pip.write_text('#!/bin/sh\necho "$@" >"$0.arguments"\n')
    pip.chmod(0o755)
    return unpacked(make_bundle(folder, pip).archive)


def run_on(node, *argv):
    """Python must be started with -S, which keeps the editable install of the checkout off its path."""
    environment = {"PATH": os.environ["PATH"], "PYTHONPATH": f"{node}:{sysconfig.get_path('purelib')}"}
    return subprocess.run(argv, cwd=node, env=environment, capture_output=True, text=True, check=False)


@pytest.mark.slow
@pytest.mark.parametrize("role", ["manager", "worker"])
def test_every_systemd_entry_point_imports_using_only_the_code_bundled_in_the_image(node, role, tmp_path):
    units = "".join(path.read_text() for path in ROOTFS.rglob("*.service"))
    modules = set(re.findall(r"python -m (quorate\.\S+)", units))
    assert len(modules) >= 4
    if role == "worker":
        modules -= {"quorate.agent.steward", "quorate.agent.backup", "quorate.agent.watchdog"}
        node = shutil.copytree(node, tmp_path / "worker", ignore=shutil.ignore_patterns("steward"))
    else:
        modules.add("quorate.agent.steward.leader")
    entry_points = [name + ".__main__" * (node / name.replace(".", "/")).is_dir() for name in modules]
    operator_libraries = ["pydantic", "pulumi", "jinja2", "yaml", "ansible"]
    script = f"import sys; sys.modules.update(dict.fromkeys({operator_libraries}))\n"
    script += f"import {', '.join(entry_points)}; print(quorate.__path__[0])"

    result = run_on(node, sys.executable, "-S", "-c", script)

    assert result.stdout.strip() == str(node / "quorate"), result.stderr


def test_every_module_that_the_nodes_code_imports_is_bundled_in_the_image(node):
    """This includes imports inside functions, which only a rare event may run."""
    imported = {
        name
        for part in ("agent", "contract", "layout", "scaling", "swarm")
        for path in (node / "quorate" / part).rglob("*.py")
        for name in re.findall(r"^ *from (quorate\.\S+) import", path.read_text(), re.MULTILINE)
    }
    paths = [node / name.replace(".", "/") for name in imported]
    assert paths
    assert [path for path in paths if not path.is_dir() and not path.with_suffix(".py").exists()] == []


def test_the_pulumi_program_is_not_bundled_in_the_node_image(node):
    assert not (node / "quorate/components").exists()


@pytest.mark.slow
def test_quorum_layout_on_a_node_offers_only_the_live_command_which_needs_the_engine(node):
    script = (ROOTFS / "agent/usr/local/bin/quorum-layout").read_text()
    script = script.replace("/run/", f"{node}/").replace("/opt/quorate/bin/python -I", f"{sys.executable} -S")

    live = run_on(node, "sh", "-c", script, "quorum-layout", "live", "--zone-lost", "use1-az1")
    plan = run_on(node, "sh", "-c", script, "quorum-layout", "plan")

    assert live.returncode == 3 and "engine" in live.stderr and "unexpected" not in live.stderr, live.stderr
    assert plan.returncode == 2 and "only the live command" in plan.stderr


def test_python_wheels_are_selected_for_the_nodes_platform_and_not_the_build_machine(node):
    arguments = (node.parent / "pip.arguments").read_text()
    assert "--only-binary :all: --implementation cp --python-version 3.13 --abi cp313" in arguments
    assert "--platform=manylinux_2_28_x86_64" in arguments
    # pip evaluates environment markers for the host, even with --platform.
    assert not re.search(r"^[^#\n]*;", LOCK.read_text(), re.MULTILINE)


def test_files_bundled_in_the_image_keep_their_executable_bit_from_the_checkout(node):
    for archive in (node / "rootfs").iterdir():
        with tarfile.open(archive) as tar:
            for member in tar:
                assert member.mode & 0o100 == (ROOTFS / archive.stem / member.name).stat().st_mode & 0o100


def test_the_image_keeps_the_botocore_models_of_the_services_that_the_agent_calls(node):
    kept = set((node / "aws-services.txt").read_text().split())
    assert {"autoscaling", "dynamodb", "ec2", "ecr", "elbv2", "s3", "ssm"} <= kept
    assert len(kept) < 25


def test_a_new_aws_client_in_the_agent_adds_its_botocore_model_to_the_image(tmp_path):
    (tmp_path / "agent").mkdir()
    (tmp_path / "agent/queue.py").write_text('SERVICE = "sqs"  # not "sns"\nconnect(SERVICE, "other")\n')
    assert aws_services(tmp_path) == ["sqs"]
