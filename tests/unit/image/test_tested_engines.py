"""An image may use only an engine version on which the drain tests have run."""

from __future__ import annotations

import shutil
from collections.abc import Callable
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest

from quorate.errors import Refused
from quorate.image.build import Workshop, build_ami, build_disk
from quorate.image.build_paths import BuildPaths
from quorate.image.engine_versions import require_tested_engine
from quorate.image.packer import Packer
from quorate.image.variables import write_variables
from quorate.resources import resource_path


@pytest.mark.parametrize("version", ["20.10.24+dfsg1-1+deb12u1+b6", "5:26.1.4-1~debian.12~bookworm"])
def test_an_image_build_accepts_a_package_of_a_tested_engine_version(version: str) -> None:
    require_tested_engine(version)


@pytest.mark.parametrize("version", ["5:27.5.1-1~debian.12~bookworm", "0.0-never", "260.1.5", ""])
def test_an_untested_engine_is_refused_with_the_list_of_tested_versions(version: str) -> None:
    with pytest.raises(Refused) as refused:
        require_tested_engine(version)
    message = str(refused.value)
    assert repr(version) in message and "20, 26, 28" in message and "\n" not in message


@pytest.mark.parametrize("build", [build_disk, build_ami])
def test_a_build_with_an_untested_engine_is_refused_before_it_creates_anything(
    build: Callable[..., Any], tmp_path: Path
) -> None:
    variables = Path(shutil.copytree(resource_path("images/packer/vars"), tmp_path / "vars"))
    write_variables("engine", variables, {"engine_version": "5:27.5.1-1~debian.12~bookworm"})
    shop = Workshop(BuildPaths(tmp_path / "images"), Packer(vars_folder=variables), print)
    with pytest.raises(Refused, match=r"27\.5\.1"):
        build(shop, "worker")
    assert not shop.paths.top.exists()


def test_the_untested_engine_override_allows_only_the_named_major_version():
    require_tested_engine("5:29.5.2-1", "29")
    with pytest.raises(Refused, match='allow_untested_engine = "27"'):
        require_tested_engine("5:27.5.1-1", "29")


def test_engine_29_needs_the_override_only_before_29_7():
    for version in ("5:29.7.0-1", "5:29.10.1-1"):
        require_tested_engine(version)
    with pytest.raises(Refused, match="Raft snapshots"):
        require_tested_engine("5:29.6.2-1")
    with pytest.raises(Refused):
        require_tested_engine("5:30.0.0-1")


@pytest.mark.parametrize(
    ("version", "warnings"), [("29.6.2", 1), ("29.7.2", 1), ("29.8.2", 1), ("29.9.0", 0), ("29.10.0", 0)]
)
def test_an_early_pin_of_engine_29_starts_to_build_with_a_warning(version, warnings, tmp_path, monkeypatch):
    variables, lines = Path(shutil.copytree(resource_path("images/packer/vars"), tmp_path / "vars")), []
    write_variables("engine", variables, {"engine_version": version, "allow_untested_engine": "29"})
    monkeypatch.setattr(BuildPaths, "one_build", Mock(side_effect=InterruptedError))
    shop = Workshop(BuildPaths(tmp_path / "images"), Packer(vars_folder=variables), lines.append)
    with pytest.raises(InterruptedError):
        build_ami(shop, "worker")
    assert sum(line.startswith("warning:") and "use 29.9" in line for line in lines) == warnings
