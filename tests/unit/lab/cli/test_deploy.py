"""`quorate lab deploy` keeps its output short."""

from unittest.mock import Mock

import pytest

from quorate_lab.cli import deploy as command


@pytest.mark.parametrize("options", [[], ["--outputs"]])
def test_lab_deploy_prints_long_outputs_only_on_request(capsys, options):
    lab = Mock(deploy=lambda *_: {"zones": ["a"], "policy": "x" * 2000})
    assert command.deploy(lab, command.parser().parse_args(options)) == 0
    policy = "x" * 2000 if options else "(2,000 characters; show them with --outputs)"
    assert capsys.readouterr().out.splitlines() == ['zones: ["a"]', f"policy: {policy}"]
