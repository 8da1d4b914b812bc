"""A stack key that a program ignores is refused, unless its cluster has that value."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pulumi
import pytest

from quorate.contract.name_preview import NAME_PREVIEW_VARIABLE
from quorate.testing import Mocks

ZONES = ["use1-az1", "use1-az2", "use1-az4"]
PROGRAM = f"""\
import pulumi
from quorate.components import Cluster, load_settings

Cluster("shop", zones={ZONES}, image="ami-12345678", managers_schedulable=True,
        ingress=[{{"name": "web", "port": 80, "sources": "vpc"}}])
"""


def run(folder: Path, keys: dict[str, str], ending: str = "", **options: Any) -> dict[str, Any]:
    (program := folder / "__main__.py").write_text(PROGRAM + ending)
    return Mocks().run(program, {f"quorate:{key}": value for key, value in keys.items()}, **options)


@pytest.mark.parametrize("preview", [True, False])
def test_each_ignored_key_is_refused_with_its_argument(tmp_path: Path, preview: bool) -> None:
    keys = {"ingress": '[{"name": "tcp-5001", "port": 5001}]', "acceptExposure": "true", "workers": "[secret"}
    with pytest.raises(pulumi.RunError) as refusal:
        run(tmp_path, keys, preview=preview)
    exposure, ingress, workers = str(refusal.value).splitlines()
    assert ingress == (
        'quorate:ingress has no effect: the program does not read this key, and gives Cluster("shop") '
        "another value. Set `ingress=` in that call instead, and remove the key from the stack file"
    )
    assert "`accept_exposure=`" in exposure
    assert "`workers=`" in workers
    assert "secret" not in workers


def test_equal_values_and_the_keys_of_commands_are_accepted(tmp_path: Path) -> None:
    keys = {
        "zones": json.dumps(ZONES),
        "ingress": '[{"name": "web", "port": 80, "from": "vpc", "protocol": "tcp"}]',
        "managers": "3",
        "backup": "true",
        "managersSchedulable": "true",
        "image": "resolve:ssm:/quorate/images/manager",
        "workerImage": "resolve:ssm:/quorate/images/worker",
    }
    assert "quorate_cluster_shop" in run(tmp_path, keys)


@pytest.mark.parametrize("reader", ["pulumi.Config('quorate').get_int('managers')", "load_settings()"])
def test_a_key_that_the_program_reads_later_is_accepted(tmp_path: Path, reader: str) -> None:
    keys = {"zones": json.dumps(ZONES), "image": "ami-12345678", "managers": "5"}
    assert "quorate_cluster_shop" in run(tmp_path, keys, reader)


def test_a_preview_for_a_teardown_is_not_refused(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv(NAME_PREVIEW_VARIABLE, "1")
    run(tmp_path, {"managers": "5"}, preview=True)
    with pytest.raises(pulumi.RunError, match="`managers=`"):
        run(tmp_path, {"managers": "5"})
