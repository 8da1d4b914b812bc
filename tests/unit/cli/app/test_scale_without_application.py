"""`quorate scale` names the command that fits the directory."""

import pytest

from quorate.cli.app import scale
from quorate.errors import UsageError


def test_scale_recommends_cluster_scale_only_in_a_cluster_project(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    with pytest.raises(UsageError, match="quorate init"):
        scale.run(["general=4"])

    (tmp_path / "Pulumi.yaml").write_text("name: shop\nruntime: python\n")
    with pytest.raises(UsageError, match="quorate cluster scale POOL=N"):
        scale.run(["general=4"])
