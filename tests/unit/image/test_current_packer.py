"""The templates pass current Packer's checks. scripts/lint-image runs those of Debian's build."""

import os
import subprocess

import pytest

from quorate.image.packer import Packer

from ...conda_packages import conda_prefix

pytestmark = pytest.mark.part("components")


def test_the_packer_templates_pass_the_format_and_syntax_checks(tmp_path):
    packer = Packer(str(conda_prefix("packer=1.15.1") / "bin/packer"))
    packer.write_current_template(current := tmp_path / "current")
    assert "metadata_options" in (current / "node.pkr.hcl").read_text()
    environment = {**os.environ, "CHECKPOINT_DISABLE": "1", "HOME": str(tmp_path)}
    for folder in (packer.images, current):
        for check in ("fmt -check -diff -recursive", "validate -syntax-only"):
            subprocess.run([packer.program, *check.split(), folder], env=environment, check=True)
