"""Tokens with the claims that GitHub documents, and the role sessions that a lab issues for them."""

import json
import time
from base64 import urlsafe_b64encode

GITHUB = {"repository": "example/shop", "ownerId": 11, "repositoryId": 22}
PATCH_WORKFLOW = "quorate-patch.yml"
WITH_IDS = "example@11/shop@22"


def token(repository=WITH_IDS, ref="refs/heads/main", environment="", **other):
    scope = "pull_request" if ref.startswith("refs/pull/") else f"ref:{ref}"
    claims = {
        "iss": "https://token.actions.githubusercontent.com",
        "aud": "sts.amazonaws.com",
        "sub": f"repo:{repository}:{f'environment:{environment}' if environment else scope}",
        "ref": ref,
        "repository_id": "22",
        "exp": int(time.time()) + 300,
    }
    parts = ({"alg": "RS256"}, claims | other, "signature")
    return ".".join(urlsafe_b64encode(json.dumps(part).encode()).decode().rstrip("=") for part in parts)


def assume(sts, role, seconds=3600, **claims):
    """Return the variables that configure-aws-credentials exports."""
    credentials = sts.assume_role_with_web_identity(
        RoleArn=role, RoleSessionName="github-1", WebIdentityToken=token(**claims), DurationSeconds=seconds
    )["Credentials"]
    return {
        "AWS_ACCESS_KEY_ID": credentials["AccessKeyId"],
        "AWS_SECRET_ACCESS_KEY": credentials["SecretAccessKey"],
        "AWS_SESSION_TOKEN": credentials["SessionToken"],
    }


def assume_patch_role(sts, role):
    """Assume the role as a job of the patch workflow."""
    reference = f"{GITHUB['repository']}/.github/workflows/{PATCH_WORKFLOW}@refs/heads/main"
    return assume(sts, role, job_workflow_ref=reference)
