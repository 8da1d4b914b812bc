"""Both commands accept a secret from AWS, and name what is wrong with a subnet or a file."""

import base64

import pytest

from quorate.app.compose.cli import read_model
from quorate.errors import UsageError
from quorate.yaml_limits import MAX_BYTES

from .both_commands import deployer, stack, web
from .projects import draft_of, write

__all__ = ["deployer", "stack"]
SOURCE = '{labels: {quorate.source: "secretsmanager:shop/db#password"}}'


def with_subnet(subnet):
    return web(top=f"networks: {{default: {{ipam: {{config: [{{subnet: {subnet}}}]}}}}}}")


def test_a_secret_needs_only_its_source_in_aws(deployer):
    deployer.shop.aws_secrets["shop/db"] = '{"password": "sample-value"}'

    deployer.deploy(web("secrets: [db]", f"secrets: {{db: {SOURCE}}}"))

    (reference,) = deployer.container["Secrets"]
    secret = deployer.shop.engine.objects("secret")[reference["SecretName"]]
    assert deployer.shop.engine.has_content("secret", secret, base64.b64encode(b"sample-value").decode())


@pytest.mark.usefixtures("real_compose")
@pytest.mark.parametrize(
    ("laptop", "overlay"),
    [
        ("{}", SOURCE),
        ("{file: ./db.txt}", SOURCE),
        ("{environment: DB}", SOURCE),
        ("{file: ./db.txt}", f"!override {SOURCE}"),
        ("{file: ./db.txt}", "{file: !reset null, labels: [quorate.source=ssm:/db]}"),
    ],
)
def test_the_overlay_can_give_a_secret_its_source(tmp_path, laptop, overlay):
    draft = draft_of(
        tmp_path, web("secrets: [db]", f"secrets: {{db: {laptop}}}"), f"secrets: {{db: {overlay}}}"
    )

    assert "quorate.source" in draft.model["secrets"]["db"]["labels"]


@pytest.mark.usefixtures("real_compose")
def test_a_secret_from_aws_in_an_included_file_is_told_which_line_to_add(tmp_path):
    write(tmp_path, {"web.yaml": web("secrets: [db]", f"secrets: {{db: {SOURCE}}}")})

    with pytest.raises(UsageError, match=r"quorate\.source also needs `file: /dev/null`"):
        draft_of(tmp_path, "include: [web.yaml]")


@pytest.mark.parametrize("subnet", ["172.18.0.0/16", "172.17.4.0/24", "172.16.0.0/12"])
def test_a_new_subnet_that_overlaps_a_bridge_is_refused(deployer, subnet):
    code, findings = deployer.check(with_subnet(subnet))

    assert (code, {finding["code"] for finding in findings}) == (1, {"subnet-overlaps-bridge"})


@pytest.mark.slow
def test_an_existing_subnet_and_one_inside_the_overlay_range_have_no_finding(deployer):
    assert deployer.check(with_subnet("10.142.0.0/24")) == (0, [])

    deployer.deploy(with_subnet("172.18.0.0/16"), "--allow", "subnet-overlaps-bridge")

    assert deployer.check(with_subnet("172.18.0.0/16")) == (0, [])


@pytest.mark.parametrize(
    ("line", "advice"),
    [
        ("\tinit: true", "indent with spaces, not tabs"),
        ("    user:\xa0app\n    init: true", "non-breaking space"),
        ("  \xa0\xa0init: true", "line 5: replace its non-breaking spaces"),
    ],
)
def test_an_invisible_character_is_named(deployer, line, advice):
    result = deployer.run(f"{web().rstrip()}\n{line}\n", "--check")

    assert result.code == 2 and "compose.yaml is not valid YAML" in result.stderr and advice in result.stderr


def test_a_missing_required_variable_is_not_blamed_on_its_dollar_sign(stack):
    result = stack.run("services:\n  web:\n    image: ${WEB_IMAGE:?set it}\n", "--check")

    assert result.code == 2 and "WEB_IMAGE is missing a value: set it. Export the variable" in result.stderr
    assert "escape" not in result.output


@pytest.mark.parametrize(
    "compose",
    [
        "services: {web: {env_file: sub/big.env}}",
        "services: {web: {env_file: [{path: 'sub/${NAME}.env', required: false}]}}",
        "include: [sub/compose.yaml]",
        "include: [{path: other.yaml, env_file: sub/big.env}]",
    ],
)
def test_an_oversized_env_file_is_refused_by_name_before_compose_runs(tmp_path, monkeypatch, compose):
    included = "services: {web: {env_file: [big.env]}}"
    write(tmp_path, {"compose.yaml": compose, ".env": "NAME=big", "sub/compose.yaml": included})
    (tmp_path / "sub/big.env").write_bytes(b"#" * (MAX_BYTES + 1))
    monkeypatch.delenv("NAME", raising=False)
    monkeypatch.setenv("PATH", "")

    with pytest.raises(UsageError, match=r"sub/big\.env': it exceeds 4,000,000 bytes"):
        read_model(tmp_path, [tmp_path / "compose.yaml"])
