"""The roles that GitHub Actions workflows assume, and the identity provider that they trust.

A deployment has root on every node, so the trust policy is the security boundary.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from weakref import WeakKeyDictionary

import pulumi
from pulumi_aws import iam

from quorate.components.iam.arns import Arns
from quorate.components.iam.statements import policy_document
from quorate.components.lookup.github_provider import AUDIENCE, ISSUER, TAG_CREATED_PROVIDER, provider_arn
from quorate.components.lookup.records import StackRecords, stack_records
from quorate.components.naming import Naming, named_child
from quorate.settings import Settings
from quorate.settings.schema.github import SESSION_SECONDS, GitHubKeys

_PROVIDERS: WeakKeyDictionary[StackRecords, dict[str, pulumi.Output[str]]] = WeakKeyDictionary()
"""The providers that a run has declared, by ARN. Clusters in one program and account share one."""


def declare_github_roles(
    parent: pulumi.Resource,
    settings: Settings,
    arns: Arns,
    policies: Mapping[str, pulumi.Input[str]],
    *,
    with_provider: bool,
) -> dict[str, pulumi.Output[str]]:
    """Declare a role for each of `policies`, which are keyed by purpose. Return the `github` stack output."""
    keys = settings.github
    naming = arns.naming
    arn = provider_arn(arns)
    assert keys is not None
    if not keys.repository_id:
        pulumi.log.warn(
            "github has no ownerId and repositoryId, so the roles refuse a repository that was created or "
            "renamed after 15 July 2026. Run `quorate up` to set them"
        )
    declared = _PROVIDERS.setdefault(stack_records(), {})
    mark = {}
    if with_provider and arn not in declared:
        declared[arn], mark = _provider(parent, naming).arn, {TAG_CREATED_PROVIDER: "true"}
    exports = {"provider": pulumi.Output.from_input(declared.get(arn, arn))}
    boundary = settings.permissions_boundary
    for purpose, policy in policies.items():
        logical = naming.logical(f"github-{purpose}")
        name = naming.github_role(purpose)
        workflow = keys.patch_workflow if purpose == "patch" else None
        trust = exports["provider"].apply(
            partial(trust_policy, keys, workflow=workflow, partition=arns.region.partition)
        )
        role = iam.Role(
            logical,
            name=name,
            description=f"The {purpose} workflow of {naming.cluster}",
            assume_role_policy=trust,
            max_session_duration=SESSION_SECONDS[purpose],
            force_detach_policies=True,
            permissions_boundary=naming.input(boundary) if boundary else None,
            tags=naming.tags(name) | mark,
            opts=named_child(parent),
        )
        iam.RolePolicy(logical, name=name, role=role.name, policy=policy, opts=named_child(parent))
        exports[f"{purpose}Role"] = role.arn
    return exports


def trust_policy(keys: GitHubKeys, provider: str, workflow: str | None = None, partition: str = "aws") -> str:
    """Trust one branch of one repository, in GitHub's subject formats with and without IDs."""
    ref = f"refs/heads/{keys.branch}"
    owner, name = keys.repository.split("/")
    scope = f"environment:{keys.environment}" if keys.environment else f"ref:{ref}"
    claims = {"aud": [AUDIENCE], "sub": [f"repo:{owner}/{name}:{scope}"]}
    if keys.repository_id:
        claims["sub"].append(f"repo:{owner}@{keys.owner_id}/{name}@{keys.repository_id}:{scope}")
        # Another account can register a name that its owner has released.
        claims["repository_id"] = [str(keys.repository_id)]
    if keys.environment:
        # A pull request's job has the same subject if it names the environment.
        claims["ref"] = [ref]
    if workflow:
        claims["job_workflow_ref"] = [f"{keys.repository}/.github/workflows/{workflow}@{ref}"]
    condition: dict[str, dict[str, list[str]]] = {}
    for claim, values in claims.items():
        # STS is known to pass on the other claims only in the commercial regions.
        is_certain = claim in ("aud", "sub") or partition == "aws"
        condition.setdefault("StringEquals" if is_certain else "StringEqualsIfExists", {})[
            f"{ISSUER}:{claim}"
        ] = values
    statement = {
        "Effect": "Allow",
        "Principal": {"Federated": provider},
        "Action": "sts:AssumeRoleWithWebIdentity",
        "Condition": condition,
    }
    return policy_document([statement])


def _provider(parent: pulumi.Resource, naming: Naming) -> iam.OpenIdConnectProvider:
    # Other roles may come to trust the provider, so it is never changed or deleted, and has no cluster tag.
    return iam.OpenIdConnectProvider(
        naming.logical("github"),
        url=f"https://{ISSUER}",
        client_id_lists=[AUDIENCE],
        tags={"Name": "github", **{key: naming.input(value) for key, value in naming.own_tags.items()}},
        opts=pulumi.ResourceOptions(
            parent=parent, retain_on_delete=True, ignore_changes=["clientIdLists", "tags"]
        ),
    )
