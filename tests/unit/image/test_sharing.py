"""An image that AWS cannot share is refused before it is built."""

from unittest.mock import Mock

import pytest

from quorate.cli.image import build
from quorate.errors import UsageError
from quorate.image.build import Workshop, build_ami
from quorate.image.build_paths import BuildPaths
from quorate.image.packer import Packer

SHARED = 'region = "us-east-1"\nshare_with_accounts = ["123456789012"]\n'
COPIED = SHARED + 'kms_key_id = "alias/images"\ncopy_to_regions = ["eu-west-1"]\n'


def start_build(folder, monkeypatch, text):
    """Raise InterruptedError where the build would begin."""
    variables = folder / "image.pkrvars.hcl"
    variables.write_text(text)
    monkeypatch.setattr(BuildPaths, "one_build", Mock(side_effect=InterruptedError))
    build_ami(Workshop(BuildPaths(folder / "images"), Packer(vars_folder=variables), print), "worker")


@pytest.mark.parametrize(
    ("text", "remedy"),
    [
        (SHARED, "us-east-1.*Set kms_key_id"),
        (SHARED + 'kms_key_id = "arn:aws:kms:us-east-1:123456789012:alias/aws/ebs"', "Set kms_key_id"),
        (COPIED + 'region_kms_key_ids = { eu-west-1 = "alias/aws/ebs" }', "eu-west-1.*region_kms_key_ids"),
    ],
)
def test_sharing_an_image_with_an_aws_managed_key_is_refused(text, remedy, tmp_path, monkeypatch):
    with pytest.raises(UsageError, match=remedy):
        start_build(tmp_path, monkeypatch, text)


@pytest.mark.parametrize(
    "text",
    [
        "",
        SHARED + 'kms_key_id = "alias/images"',
        COPIED + 'region_kms_key_ids = {\n  "eu-west-1": "alias/images", # Ireland\n}',
        SHARED + 'copy_to_regions = ["us-east-1"]\nregion_kms_key_ids = { us-east-1 = "alias/images" }',
    ],
)
def test_an_image_that_is_private_or_has_customer_managed_keys_is_built(text, tmp_path, monkeypatch):
    with pytest.raises(InterruptedError):
        start_build(tmp_path, monkeypatch, text)


def test_a_shared_copy_that_relies_on_the_default_key_gets_a_warning(tmp_path, monkeypatch, capsys):
    with pytest.raises(InterruptedError):
        start_build(tmp_path, monkeypatch, COPIED)

    assert "default EBS key in eu-west-1" in capsys.readouterr().out


def test_a_check_refuses_the_same_setting(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "image.pkrvars.hcl").write_text(SHARED)

    with pytest.raises(UsageError, match="share_with_accounts"):
        build.run(["--check", "--no-cluster", "--vars", "image.pkrvars.hcl"])
