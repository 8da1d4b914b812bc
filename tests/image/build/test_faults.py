"""A failed build prints one clear line, and leaves no image, manifest or running process."""

from __future__ import annotations

import contextlib
import os
import shutil
from collections.abc import Callable, Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from quorate.client.programs import output_of
from quorate.errors import Failed, QuorateError, Refused
from quorate.image.base import BaseDisk
from quorate.image.build import Workshop, build_ami, build_disk
from quorate.image.build_paths import BuildPaths
from quorate.image.packer import Packer
from quorate.image.variables import write_variables
from quorate.resources import resource_path

from .conftest import PACKER, assert_machine_is_clean, assert_nothing_is_left


@pytest.fixture
def vars_folder(tmp_path: Path) -> Path:
    return Path(shutil.copytree(resource_path("images/packer/vars"), tmp_path / "vars"))


def failure(shop: Workshop) -> str:
    with pytest.raises(QuorateError) as caught:
        build_ami(shop, "worker", without_ssm_agent=True)
    message = str(caught.value)
    assert "\n" not in message and "Traceback" not in message
    return message


def test_a_missing_base_ami_fails_the_build_and_is_named_in_the_error(
    shop: Workshop, ec2: Any, vars_folder: Path
) -> None:
    write_variables("base", vars_folder, {"source_ami_name": "debian-13-amd64-19990101-1"})
    shop = replace(shop, packer=replace(shop.packer, vars_folder=vars_folder))
    assert "debian-13-amd64-19990101-1" in failure(shop)
    assert_nothing_is_left(shop.paths, ec2)


def test_an_ssh_timeout_fails_the_ami_build_and_leaves_nothing(
    shop: Workshop, ec2: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("PKR_VAR_ssh_port", "9")
    monkeypatch.setenv("PKR_VAR_ssh_timeout", "5s")
    shop = replace(shop, packer=replace(shop.packer, environment=dict(os.environ)))
    assert "SSH did not become available" in failure(shop)
    assert_nothing_is_left(shop.paths, ec2)


def test_a_failed_ami_build_names_the_package_that_could_not_be_installed(
    shop: Workshop, ec2: Any, vars_folder: Path
) -> None:
    write_variables("engine", vars_folder, {"engine_version": "20.10.24-never"})
    shop = replace(shop, packer=replace(shop.packer, vars_folder=vars_folder))
    assert "docker.io=20.10.24-never" in failure(shop)
    assert_nothing_is_left(shop.paths, ec2)


def test_an_image_build_is_refused_up_front_without_enough_free_disk_space(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    paths = BuildPaths(tmp_path)
    with pytest.raises(Refused, match=r"GiB are free"):
        paths.require_room(needed=2**60)


def test_a_second_concurrent_image_build_is_refused(tmp_path: Path) -> None:
    paths = BuildPaths(tmp_path / "images")
    with paths.one_build(), pytest.raises(Failed, match="another build is running"), paths.one_build():
        pytest.fail("two builds at once")


def test_an_unreachable_debian_mirror_is_named_in_the_build_error(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    from quorate.image import base

    monkeypatch.setattr(base, "MIRROR", "http://127.0.0.1:9/debian")
    shop = Workshop(BuildPaths(tmp_path / "images"), Packer(), print)
    with pytest.raises(Failed, match=r"cannot build the base disk.*127\.0\.0\.1:9"):
        build_disk(shop, "worker")
    assert not shop.paths.base.exists() and not shop.paths.work.exists()


@pytest.fixture
def small(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[BuildPaths]:
    """A separate filesystem that is too small for a disk, with the free space check disabled."""
    top = tmp_path / "small"
    top.mkdir()
    output_of(["mount", "-t", "tmpfs", "-o", "size=1G", "small", top])
    monkeypatch.setattr(BuildPaths, "require_room", lambda *_: None)
    try:
        yield BuildPaths(top / "images")
    finally:
        output_of(["umount", top])


def filled_at(step: str, paths: BuildPaths) -> Callable[[str], None]:
    """Return a progress callback that fills the build's filesystem when the build reaches `step`."""

    filling = paths.top.parent

    def on_progress(message: str) -> None:
        if step in message:
            for size in (2**20, 512):
                with contextlib.suppress(OSError), (filling / str(size)).open("wb", buffering=0) as file:
                    while True:
                        file.write(bytes(size))

    return on_progress


@pytest.mark.parametrize("step", ["Launching a source AWS instance", "Configure Docker Engine"])
def test_running_out_of_disk_space_fails_an_ami_build_and_leaves_nothing(
    shop: Workshop, small: BuildPaths, ec2: Any, step: str
) -> None:
    shop = Workshop(small, replace(shop.packer, log=small.top / "packer.log"), filled_at(step, small))
    message = failure(shop)
    assert f"{small.top} ran out of space" in message and "--directory" in message
    assert_nothing_is_left(small, ec2, besides={str(small.top.parent)})


def test_running_out_of_disk_space_fails_a_vm_disk_build_and_leaves_nothing(
    base: BaseDisk, small: BuildPaths
) -> None:
    small.top.mkdir()
    small.base.symlink_to(base.folder)
    shop = Workshop(
        small, Packer(PACKER, log=small.top / "packer.log"), filled_at("Configure Docker Engine", small)
    )
    with pytest.raises(Failed, match="ran out of space") as caught:
        build_disk(shop, "worker")
    assert "\n" not in str(caught.value)
    assert not small.disk("worker").folder.exists()
    assert_machine_is_clean(small, besides={str(small.top.parent)})
