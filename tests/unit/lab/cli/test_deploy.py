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


@pytest.mark.parametrize("option", ["destroy", "refresh"])
@pytest.mark.parametrize("form", [[], ["--json"]])
def test_a_check_previews_the_operation_that_the_options_select(option, form, tmp_path):
    (tmp_path / "__main__.py").touch()
    (tmp_path / "Pulumi.yaml").write_text("name: shop\n")
    lab = Mock(directory=tmp_path, project=tmp_path, preview=Mock(return_value=[]))

    command.deploy(lab, command.parser().parse_args([f"--{option}", "--check", *form]))

    assert [name for name, _, _ in lab.method_calls if name != "preview"] == []
    assert [name for name, is_set in lab.preview.call_args.kwargs.items() if is_set] == [option]
