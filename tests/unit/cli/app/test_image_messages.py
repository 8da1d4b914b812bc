"""The messages of a release about its images."""

from unittest.mock import Mock

import pytest

from quorate.app.build import bake
from quorate.app.release.state import ReleaseState
from quorate.cli.app.release_report import _Report
from quorate.deploy.findings import Finding, RefusalPolicy
from quorate.deploy.plan.preview import DeployPreview, ServiceChange
from quorate.errors import Failed

REPORT = _Report(Mock(json=False), Mock(), RefusalPolicy(strict=True), str, ReleaseState())


@pytest.fixture(params=[True, False])
def in_lab(request, monkeypatch):
    monkeypatch.setenv("QUORATE_LAB_HELPER", "true" if request.param else "")
    return request.param


def test_a_failed_build_suggests_copying_images_only_in_the_lab(in_lab, tmp_path, monkeypatch):
    def fail(_command, log, **_):
        log.write_text("ERROR: failed to solve\n")
        return 1

    monkeypatch.setattr(bake, "run_logged", fail)
    with pytest.raises(Failed, match="the build failed") as failure:
        bake.bake(Mock(folder=tmp_path), {}, {}, print)
    assert ("lab image --copy" in str(failure.value)) == in_lab


def test_a_missing_image_suggests_copying_it_only_in_the_lab(in_lab, capsys):
    REPORT.preview(None, [Finding("image-missing", "shop_db", "redis:7 does not exist")])
    assert ("lab image --copy" in capsys.readouterr().out) == in_lab


def test_the_preview_abbreviates_built_images(capsys):
    image = f"123456789012.dkr.ecr.us-east-1.amazonaws.com/shop/web@sha256:{'a' * 64}"
    REPORT.preview(DeployPreview((ServiceChange("shop_web", "create", (f"image {image}",)),), (), {}), [])
    assert capsys.readouterr().out.endswith(f"image shop/web@sha256:{'a' * 12}\n")
