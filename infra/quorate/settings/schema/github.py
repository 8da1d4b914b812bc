"""The `github` keys: the repository whose workflows may deploy to the cluster."""

from __future__ import annotations

from typing import Annotated

from pydantic import BaseModel, Field, StringConstraints

from quorate.settings.schema.fields import KEY_MODEL, Bound, Count, Text

REPOSITORY = r"^[A-Za-z0-9][A-Za-z0-9_-]{0,38}/[A-Za-z0-9._-]{1,100}$"
BRANCH = r"^[A-Za-z0-9_][A-Za-z0-9._/@-]{0,199}$"
SESSION_SECONDS = {"deploy": 2 * 3600, "patch": 6 * 3600}
"""The longest session of each workflow's role."""
_MAX_SECRETS = 20
_SECRET = (
    r"^arn:aws[a-z-]*:(secretsmanager|ssm|kms):[a-z0-9-]+:[0-9]{12}:(secret:|parameter/|key/)"  # noqa: S105
    r"[A-Za-z0-9/_+=.@!*?-]{1,200}$"
)
_AN_ID = Bound("must be a numeric ID", "`quorate up` looks it up, and `gh api repos/OWNER/REPO` shows it")


class GitHubKeys(BaseModel):
    """A GitHub repository and the branch that deploys."""

    model_config = KEY_MODEL

    repository: Annotated[
        Text,
        StringConstraints(pattern=REPOSITORY),
        Field(description="The repository, with GitHub's capitalization."),
        Bound("must be OWNER/REPO", "the roles trust exactly one repository; omit the URL"),
    ]
    branch: Annotated[
        Text,
        StringConstraints(pattern=BRANCH),
        Field(description="The branch that the roles trust."),
        Bound("must be at most 200 letters, digits and ._/@-", "the roles trust exactly one branch"),
    ] = "main"
    environment: Annotated[
        Text,
        StringConstraints(pattern=r"^[A-Za-z0-9 ._/-]{0,200}$"),
        Field(description="A GitHub environment that jobs on this branch must use."),
        Bound("must be at most 200 letters, digits, spaces and ._/-", "it is part of the token's subject"),
    ] = ""
    patch_workflow: Annotated[
        Annotated[Text, StringConstraints(pattern=r"^([A-Za-z0-9._-]{1,100}\.ya?ml)?$")] | None,
        Field(
            description="Creates the patch role, which only this workflow can assume. The cluster's images "
            "must then be under /quorate/CLUSTER/images. An empty value removes the role."
        ),
        Bound("must be a file name such as quorate-patch.yml", "omit .github/workflows/"),
    ] = None
    renew_haproxy: Annotated[
        bool,
        Field(
            description="Lets the patch role run `quorate cluster renew`, and push to HAProxy's repository."
        ),
        Bound("must be true or false", "omit it to keep the role from pushing any image"),
    ] = False
    owner_id: Annotated[Count, Field(lt=2**53, description="Set by `quorate up`."), _AN_ID] = 0
    repository_id: Annotated[Count, Field(lt=2**53, description="Set by `quorate up`."), _AN_ID] = 0
    secrets: Annotated[
        tuple[Annotated[Text, StringConstraints(pattern=_SECRET)], ...],
        Field(max_length=_MAX_SECRETS, description="What deployments may read for `quorate.source` labels."),
        Bound(
            f"must be a list of at most {_MAX_SECRETS} ARNs of secrets, parameters or their KMS keys",
            "they become resources in the deploy role's policy; a name can contain *",
        ),
    ] = ()


GitHubSetting = Annotated[
    GitHubKeys | None,
    Field(
        description=(
            "Creates the roles for a repository's GitHub Actions workflows. See `quorate docs team "
            "deploy-on-every-push`."
        ),
    ),
    Bound(
        "must be an object {repository, branch, environment, patchWorkflow, renewHaproxy, ownerId, "
        "repositoryId, secrets}",
        "omit it to create no roles",
    ),
]
