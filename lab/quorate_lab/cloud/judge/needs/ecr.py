"""ECR permissions: tokens apply to the registry, and pulls to one repository."""

from __future__ import annotations

from quorate_lab.cloud.judge.access_request import AccessRequest
from quorate_lab.cloud.judge.needs.judged_call import JudgedCall

_PULLS = frozenset({"BatchCheckLayerAvailability", "BatchGetImage", "GetDownloadUrlForLayer"})


def access_requests(call: JudgedCall) -> list[AccessRequest] | None:
    """Return the permissions that the call needs, or None if the lab cannot evaluate it."""
    if call.action == "GetAuthorizationToken":
        return [call.needs(call.name, "*")]
    repository = call.text("repositoryName")
    if call.action in _PULLS and repository and call.text("registryId") in {None, call.account.id}:
        return [call.needs(call.name, call.arn("ecr", f"repository/{repository}"))]
    return None
