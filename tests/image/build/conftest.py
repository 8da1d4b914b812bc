from __future__ import annotations

import contextlib
import json
import os
import subprocess
from collections.abc import Collection, Iterator
from pathlib import Path
from typing import Any

import boto3
import pytest

from quorate.client.programs import output_of
from quorate.image.amis import ImageRegion
from quorate.image.base import SUITE, BaseDisk, base_disk
from quorate.image.build import Workshop
from quorate.image.build_paths import BuildPaths
from quorate.image.packer import Packer
from quorate.image.variables import read_variables

from .host import DebianHost, free_port, listens, running_host, wait_until

AMI = "ami-00000000000000001"
CALLER = "203.0.113.7/32"
PACKER = os.environ.get("QUORATE_PACKER", "packer")
"""The Packer binary: Debian's by default. The template must also work with current releases."""

MOTO = Path(__file__).with_name("moto_server.py")


@pytest.fixture(scope="session")
def base() -> BaseDisk:
    paths = BuildPaths()
    existing = BaseDisk(paths.base)
    if existing.recipe.exists() and SUITE in existing.recipe.read_text():
        return existing
    with paths.one_build():
        return base_disk(paths, print)


@pytest.fixture
def debian_host(base: BaseDisk, tmp_path: Path) -> Iterator[DebianHost]:
    """A Debian chroot in its own namespaces, on an overlay that is discarded afterwards."""
    if os.geteuid() != 0:
        pytest.fail("this test makes mounts and namespaces: run it as root")
    raw, lower, merged = tmp_path / "base.raw", tmp_path / "lower", tmp_path / "root"
    for folder in (lower, merged, tmp_path / "upper", tmp_path / "work"):
        folder.mkdir()
    output_of(["qemu-img", "convert", "-O", "raw", base.image, raw])
    output_of(["mount", "-o", "loop,ro,noload", raw, lower])
    layers = f"lowerdir={lower},upperdir={tmp_path / 'upper'},workdir={tmp_path / 'work'}"
    output_of(["mount", "-t", "overlay", "overlay", "-o", layers, merged])
    try:
        with running_host(merged, base.key, tmp_path / "host.log") as host:
            yield host
    finally:
        for mounted in (merged, lower):
            output_of(["umount", mounted])
        raw.unlink()


@pytest.fixture
def aws(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[ImageRegion]:
    """A moto server that has Debian's AMI under its pinned owner and name."""
    pinned = read_variables("base")
    amis = tmp_path / "amis.json"
    amis.write_text(
        json.dumps(
            [
                {
                    "ami_id": AMI,
                    "name": pinned["source_ami_name"],
                    "description": "Debian",
                    "owner_id": pinned["source_ami_owner"],
                    "public": True,
                    "virtualization_type": "hvm",
                    "architecture": "x86_64",
                    "state": "available",
                    "platform": None,
                    "image_type": "machine",
                    "hypervisor": "xen",
                    "root_device_name": "/dev/xvda",
                    "root_device_type": "ebs",
                    "sriov": "simple",
                    "creation_date": "2025-03-16T00:00:00.000Z",
                }
            ]
        )
    )
    port = free_port()
    with (tmp_path / "moto.log").open("wb") as log:
        process = subprocess.Popen(
            [".venv/bin/python", MOTO, "-H", "127.0.0.1", "-p", str(port)],
            env={
                "PATH": os.environ["PATH"],
                "MOTO_AMIS_PATH": str(amis),
                "MOTO_EC2_LOAD_DEFAULT_AMIS": "true",
                "MOTO_ENABLE_RECORDING": "1",
                "MOTO_RECORDER_FILEPATH": str(tmp_path / "calls"),
            },
            stdout=log,
            stderr=log,
        )
    endpoint = f"http://127.0.0.1:{port}"
    for name, value in (
        ("ACCESS_KEY_ID", "testing"),
        ("SECRET_ACCESS_KEY", "testing"),
        ("REGION", "us-east-1"),
    ):
        monkeypatch.setenv(f"AWS_{name}", value)
    monkeypatch.setenv("AWS_ENDPOINT_URL", endpoint)
    try:
        wait_until(lambda: listens(port), 120, "moto")
        yield ImageRegion.of("us-east-1", endpoint)
    finally:
        process.terminate()
        process.wait()


@pytest.fixture
def at_home(aws: ImageRegion, debian_host: DebianHost, monkeypatch: pytest.MonkeyPatch) -> None:
    """Point AMI builds at moto and the local chroot, through Packer's PKR_VAR_<name> variables."""
    endpoint = os.environ["AWS_ENDPOINT_URL"]
    client = boto3.client("ec2", region_name="us-east-1", endpoint_url=endpoint)
    client.import_key_pair(
        KeyName="build", PublicKeyMaterial=debian_host.key.with_suffix(".pub").read_bytes()
    )
    variables = {
        "endpoint_ec2": endpoint,
        "caller_cidr": CALLER,
        "ssh_host": "127.0.0.1",
        "ssh_port": str(debian_host.port),
        "ssh_keypair_name": "build",
        "ssh_private_key_file": str(debian_host.key),
        "ssh_timeout": "60s",
    }
    for name, value in variables.items():
        monkeypatch.setenv(f"PKR_VAR_{name}", value)


@pytest.fixture
def ec2(aws: ImageRegion) -> Any:
    return boto3.client("ec2", endpoint_url=os.environ["AWS_ENDPOINT_URL"], region_name="us-east-1")


def assert_nothing_is_left(paths: BuildPaths, ec2: Any, besides: Collection[str] = ()) -> None:
    """Assert that a build left no instance, AMI, security group, manifest or local leftovers."""
    instances = [i for r in ec2.describe_instances()["Reservations"] for i in r["Instances"]]
    assert {instance["State"]["Name"] for instance in instances} <= {"terminated"}
    assert not ec2.describe_images(Owners=["self"])["Images"]
    groups = ec2.describe_security_groups()["SecurityGroups"]
    assert not [group for group in groups if "packer" in group["GroupName"]]
    assert not list(paths.top.glob("ami-*.json"))
    assert_machine_is_clean(paths, besides)


def assert_machine_is_clean(paths: BuildPaths, besides: Collection[str] = ()) -> None:
    """Assert that no work directory, process or mount (except `besides`) remains in the build folder."""
    assert not paths.work.exists()
    top = str(paths.top)
    mounts = {line.split()[1] for line in Path("/proc/self/mounts").read_text().splitlines()}
    assert not {mount for mount in mounts - set(besides) if mount.startswith(top)}
    for process in Path("/proc").glob("[0-9]*"):
        if process.name == str(os.getpid()):
            continue
        with contextlib.suppress(OSError):  # The process may have exited.
            assert top not in process.joinpath("cmdline").read_text()
            assert not any(str((process / link).readlink()).startswith(top) for link in ("cwd", "root"))


@pytest.fixture
def shop(tmp_path: Path, at_home: None) -> Workshop:
    return Workshop(BuildPaths(tmp_path / "images"), Packer(PACKER, log=tmp_path / "packer.log"), print)
