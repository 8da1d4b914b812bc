"""The `github` setting accepts no pattern, and clusters in one program share the identity provider."""

import pytest

from quorate.components import Cluster
from quorate.settings.parsing import parse
from quorate.settings.problems import SettingsRefused
from quorate_lab.pulumi_engine.monitor import InvokeRefused

from ...github_tokens import GITHUB
from .conftest import Answers, changed, run


@pytest.mark.parametrize(
    ("keys", "key"),
    [
        ({"github": GITHUB | {"repository": "example/*"}}, "github.repository"),
        ({"github": GITHUB | {"branch": "${aws:username}"}}, "github.branch"),
        ({"github": GITHUB | {"branch": ""}}, "github.branch"),
        ({"github": GITHUB | {"environment": "a:pull_request"}}, "github.environment"),
        ({"github": GITHUB | {"ownerId": 0}}, "github.ownerId"),
        ({"github": GITHUB | {"secrets": ["*"]}}, "github.secrets[0]"),
        ({"github": "example/shop"}, "github"),
        ({"ecr": False}, "ecr"),
        ({"access": "none"}, "access"),
    ],
)
def test_invalid_github_settings_are_refused(keys, key):
    with pytest.raises(SettingsRefused) as refused:
        parse(changed(**{"github": GITHUB, "ecr": True} | keys), project="quorate", stack="lab")
    assert [problem.key for problem in refused.value.problems] == [key]


class WithoutProvider(Answers):
    def call(self, args):
        if args.token.endswith("getOpenIdConnectProvider"):
            raise InvokeRefused("NoSuchEntity")
        return super().call(args)


def test_two_clusters_in_one_program_declare_one_identity_provider():
    def program():
        for name in ("first", "s" * 56):
            Cluster(
                name,
                zones=["use1-az1"],
                image="ami-12345678",
                managers=1,
                survive="none",
                ecr=True,
                github=GITHUB,
            )

    stack, error = run({}, answers=WithoutProvider(), program=program)

    assert error is None
    (provider,) = stack.of("aws:iam/openIdConnectProvider:OpenIdConnectProvider")
    roles = [role for role in stack.of("aws:iam/role:Role") if role.name.endswith("github-deploy")]
    assert [provider.urn in role.dependencies for role in roles] == [True, True]
    assert max(len(role.inputs["name"]) for role in roles) == 64
