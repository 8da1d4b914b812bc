"""Packer gets the right arguments and environment, as recorded by a fake Packer."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from quorate.errors import Failed
from quorate.operations.image.packer import Packer

PANICS = """#!/bin/sh
[ "$1" != version ] || { echo "Packer v1.6.6"; exit; }
echo "$TMPDIR/packer-plugin1234567890" >>"$0.said"
echo panic >crash.log
[ -s crash.log ] || exit 3
exit 1
"""


@pytest.fixture
def panicking(tmp_path: Path) -> Path:
    program = tmp_path / "packer"
    program.write_text(PANICS)
    program.chmod(0o755)
    return program


def test_a_packer_crash_leaves_no_files_in_the_working_directory(
    panicking: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    work, here = tmp_path / "work", tmp_path / "here"
    work.mkdir(), here.mkdir()
    monkeypatch.chdir(here)
    with pytest.raises(Failed, match="failed with exit code 1"):
        Packer(str(panicking)).build("qemu", work, {}, print)
    assert not list(here.iterdir())
    assert not list(tmp_path.rglob("crash.log"))


def test_packer_plugin_socket_paths_are_short_even_in_a_long_build_directory(
    panicking: Path, tmp_path: Path
) -> None:
    work = tmp_path / ("long-" * 20)
    work.mkdir()
    with pytest.raises(Failed):
        Packer(str(panicking)).build("qemu", work, {}, print)
    (socket,) = Path(f"{panicking}.said").read_text().splitlines()
    assert len(socket) <= 107
    assert not Path(socket).parent.exists()


KEEPS_ITS_TEMPLATE = """#!/bin/sh
[ "$1" != version ] || { echo "Packer vVERSION"; exit; }
for folder; do :; done
cp "$folder/node.pkr.hcl" "$0.template"
"""


@pytest.mark.parametrize(("version", "at_launch"), [("1.6.6", False), ("1.16.0", True)])
def test_newer_packer_versions_launch_the_builder_with_imdsv2_required(
    tmp_path: Path, version: str, at_launch: bool
) -> None:
    program = tmp_path / "packer"
    program.write_text(KEEPS_ITS_TEMPLATE.replace("VERSION", version))
    program.chmod(0o755)
    Packer(str(program)).build("amazon-ebs", tmp_path, {}, print)
    template = Path(f"{program}.template").read_text()
    source = template[template.index('source "amazon-ebs"') : template.index('source "qemu"')]
    assert bool(re.search(r'metadata_options {[^}]*http_tokens += "required"', source)) is at_launch


def test_an_image_build_prefers_a_packer_var_file_to_environment_variables() -> None:
    given = Packer(environment={"PKR_VAR_region": "nowhere", "PKR_VAR_caller_cidr": "10.0.0.1/32"}).given(
        "region"
    )
    assert given["caller_cidr"] == "10.0.0.1/32" and given["region"] != "nowhere"
