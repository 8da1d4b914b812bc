"""An image build that is interrupted at any step exits, and leaves nothing running or publishable."""

from __future__ import annotations

import json
import signal
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest

from quorate.image.base import BaseDisk
from quorate.image.build import Workshop
from quorate.image.build_paths import BuildPaths
from quorate.image.packer import find_ansible_playbook
from quorate.resources import resource_path, source_checkout

from .conftest import PACKER, assert_machine_is_clean, assert_nothing_is_left, wait_until

AT_STEP = """
import functools, os, signal, sys
from pathlib import Path
from quorate.cli.main import main
from quorate.image import packer

step, playbook = sys.argv[1], Path(sys.argv[2])
packer.Packer = functools.partial(packer.Packer, ansible_playbook=playbook)
write = sys.stderr.write

def watched(text):
    write(text)
    if os.environ.get("FAULT") == "twice" and "has cleaned up" in text:
        os.kill(os.getpid(), signal.SIGTERM)
    if step and step in text:
        if os.environ.get("FAULT") == "packer":
            for child in Path(f"/proc/self/task/{os.getpid()}/children").read_text().split():
                os.kill(int(child), signal.SIGKILL)
        else:
            os.kill(os.getpid(), signal.SIGTERM)

sys.stderr.write = watched
sys.argv[1:] = ["image", *sys.argv[3:]]
main()
"""
"""Runs the command, with SIGTERM when it prints a step. FAULT repeats that, or kills Packer instead."""

PLAYBOOK = """#!/bin/sh
[ "$1" != --version ] || { echo "ansible-playbook 2.18"; exit 0; }
echo "TASK [Configure Docker Engine] ******"
sleep 2
key=$(echo "$*" | sed 's/.*ansible_ssh_private_key_file=\\([^ ]*\\).*/\\1/')
port=$(sed -n 's/.*ansible_port=\\([0-9]*\\).*/\\1/p' "$(echo "$*" | sed 's/.* -i \\([^ ]*\\).*/\\1/')")
ssh -q -i "$key" -p "$port" -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null admin@127.0.0.1 \\
    sudo cp /etc/sudoers.d/90-cloud-init-users /etc/sudoers.d/90-quorate
"""
"""Like the `access` role, it adds the sudo rule that lets the account shut the machine down."""

AMI_STEPS = (
    "agent: locked dependencies",
    "Prevalidating AMI Name",
    "Creating temporary security group",
    "Authorizing access to port",
    "Launching a source AWS instance",
    "Waiting for instance",
    "Waiting for SSH",
    "Connected to SSH",
    "Provisioning with Ansible",
    "Configure Docker Engine",
    "Provisioning with shell script",
    "Stopping the source instance",
    "Creating AMI",
    "Waiting for AMI to become ready",
    "Terminating the source AWS instance",
)
DISK_STEPS = ("Starting VM", "Waiting for SSH", "Configure Docker Engine", "disk: compressing")


@pytest.fixture
def playbook(tmp_path: Path) -> Path:
    """A short stub for ansible-playbook, because these tests do not check the image's contents."""
    path = tmp_path / "ansible-playbook"
    path.write_text(PLAYBOOK)
    path.chmod(0o755)
    return path


def build(
    step: str, playbook: Path, *arguments: str | Path, timeout: float = 900
) -> subprocess.CompletedProcess[str]:
    argv = [sys.executable, "-c", AT_STEP, step, str(playbook), *map(str, arguments), "--packer", PACKER]
    return subprocess.run(
        argv, cwd=resource_path("infra"), capture_output=True, text=True, check=False, timeout=timeout
    )


def assert_interrupted(result: subprocess.CompletedProcess[str], steps: Sequence[str]) -> None:
    assert result.returncode == 130, result.stderr[-3000:]
    assert all(step in result.stderr for step in steps)
    assert "Traceback" not in result.stderr
    assert "quorate image: interrupted." in result.stderr.splitlines()[-1]


@pytest.mark.parametrize("step", AMI_STEPS)
def test_an_ami_build_interrupted_at_any_step_leaves_no_resources(
    shop: Workshop, ec2: Any, playbook: Path, step: str
) -> None:
    arguments = ("ami", "worker", "--without-ssm-agent", "--directory", shop.paths.top)
    result = build(step, playbook, *arguments)
    assert_interrupted(result, [step])
    assert_nothing_is_left(shop.paths, ec2)


@pytest.mark.parametrize("step", ["Waiting for instance", "Configure Docker Engine", "Waiting for AMI"])
def test_an_ami_build_reports_a_killed_packer_and_leaves_no_resources(
    shop: Workshop, ec2: Any, playbook: Path, step: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("FAULT", "packer")
    result = build(step, playbook, "ami", "worker", "--without-ssm-agent", "--directory", shop.paths.top)
    assert result.returncode == 1 and "packer failed with exit code -9" in result.stderr.splitlines()[-1], (
        result.stderr
    )
    assert_nothing_is_left(shop.paths, ec2)


@pytest.mark.parametrize("step", ["Waiting for instance", "Configure Docker Engine"])
def test_a_second_interrupt_of_an_ami_build_stops_waiting_for_packer_and_cleans_up(
    shop: Workshop, ec2: Any, playbook: Path, step: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("FAULT", "twice")
    result = build(step, playbook, "ami", "worker", "--without-ssm-agent", "--directory", shop.paths.top)
    assert_interrupted(result, [step])
    assert_nothing_is_left(shop.paths, ec2)


def test_an_uninterrupted_ami_build_prints_every_step_and_creates_an_ami(
    shop: Workshop, ec2: Any, playbook: Path
) -> None:
    """The control for the tests above: without an interrupt, the same build produces an AMI."""
    result = build("", playbook, "ami", "worker", "--without-ssm-agent", "--directory", shop.paths.top)
    assert result.returncode == 0, result.stderr[-3000:]
    printed = [step for step in AMI_STEPS if step in result.stderr]
    assert printed == list(AMI_STEPS)
    assert len(ec2.describe_images(Owners=["self"])["Images"]) == 1


def test_an_ami_build_succeeds_in_a_directory_with_a_long_path(
    shop: Workshop, ec2: Any, playbook: Path
) -> None:
    """Packer's plugins use Unix sockets, whose paths have a lower length limit than directories."""
    folder = shop.paths.top / ("long-" * 20)
    result = build("", playbook, "ami", "worker", "--without-ssm-agent", "--directory", folder)
    assert result.returncode == 0, result.stderr[-3000:]
    assert len(ec2.describe_images(Owners=["self"])["Images"]) == 1


def test_an_ami_build_interrupted_during_real_ansible_leaves_no_resources(
    shop: Workshop, ec2: Any, tmp_path: Path
) -> None:
    playbook = find_ansible_playbook()
    arguments = ("ami", "worker", "--without-ssm-agent", "--directory", shop.paths.top)
    result = build("Install Docker Engine", playbook, *arguments)
    assert_interrupted(result, ["Configure Docker Engine"])
    assert_nothing_is_left(shop.paths, ec2)


@pytest.mark.parametrize("step", DISK_STEPS)
def test_an_interrupted_vm_disk_build_keeps_the_previous_disk_and_cleans_up(
    base: BaseDisk, playbook: Path, tmp_path: Path, step: str
) -> None:
    # given the base disk, and a node disk from an earlier build
    paths = BuildPaths(tmp_path / "images")
    paths.disk("worker").folder.mkdir(parents=True)
    paths.base.symlink_to(base.folder)
    before = paths.disk("worker").manifest
    before.write_text(json.dumps({"schema": 1}))
    # when the next build is interrupted, then the earlier disk is unchanged
    assert_interrupted(build(step, playbook, "disk", "worker", "--directory", paths.top), [step])
    assert before.read_text() == json.dumps({"schema": 1})
    assert_machine_is_clean(paths)


def test_a_base_disk_build_interrupted_while_unpacking_packages_cleans_up(tmp_path: Path) -> None:
    paths = BuildPaths(tmp_path / "images")
    output = tmp_path / "output"
    with output.open("wb") as log:
        process = subprocess.Popen(
            ["scripts/build-image", "base", "--directory", str(paths.top)],
            cwd=source_checkout(),
            stdout=log,
            stderr=log,
        )
    status = paths.work / "base/root/var/lib/dpkg/status"
    wait_until(lambda: status.exists() and status.stat().st_size > 0, 300, "the first packages")
    process.send_signal(signal.SIGTERM)
    assert process.wait(timeout=120) == 130
    assert "Traceback" not in output.read_text()
    assert not paths.base.exists()
    assert_machine_is_clean(paths)
