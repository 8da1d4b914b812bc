"""List the IAM permissions that ECR calls need: on the registry for tokens, on a repository for pulls."""

from __future__ import annotations

from quorate_lab.cloud.judge.access_request import AccessRequest
from quorate_lab.cloud.judge.needs.judged_call import JudgedCall

_PULLS = frozenset({"BatchCheckLayerAvailability", "BatchGetImage", "GetDownloadUrlForLayer"})


def access_requests(call: JudgedCall) -> list[AccessRequest] | None:
    """Return the IAM permissions that an ECR call needs, or None if it is not supported."""
    if call.action == "GetAuthorizationToken":
        return [call.needs(call.name, "*")]
    repository = call.text("repositoryName")
    if call.action in _PULLS and repository and call.text("registryId") in {None, call.account.id}:
        return [call.needs(call.name, call.arn("ecr", f"repository/{repository}"))]
    return None
