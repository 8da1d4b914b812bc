"""List the IAM permissions that ECR calls need: on the registry for tokens, otherwise on a repository."""

from __future__ import annotations

from quorate_lab.cloud.judge.access_request import AccessRequest
from quorate_lab.cloud.judge.needs.judged_call import JudgedCall

_ON_REPOSITORY = frozenset(
    {
        *("BatchCheckLayerAvailability", "BatchGetImage", "GetDownloadUrlForLayer"),
        *("InitiateLayerUpload", "UploadLayerPart", "CompleteLayerUpload", "PutImage"),
        *("CreateRepository", "DeleteRepository", "ListImages", "DescribeImages", "BatchDeleteImage"),
    }
)


def access_requests(call: JudgedCall) -> list[AccessRequest] | None:
    """Return the IAM permissions that an ECR call needs, or None if it is not supported."""
    if call.action == "GetAuthorizationToken":
        return [call.needs(call.name, "*")]
    if call.action == "ListTagsForResource":
        return [call.needs(call.name, call.text("resourceArn"))]
    if call.text("registryId") not in {None, call.account.id}:
        return None
    if call.action == "DescribeRepositories":
        names = call.texts("repositoryNames") or ["*"]
        return [call.needs(call.name, call.arn("ecr", f"repository/{name}")) for name in names]
    if call.action not in _ON_REPOSITORY or not (repository := call.text("repositoryName")):
        return None
    tags = {tag["Key"]: tag["Value"] for tag in call.parameters.get("tags", ())}
    pairs = [*((f"aws:RequestTag/{key}", value) for key, value in tags.items()), ("aws:TagKeys", list(tags))]
    return [
        call.needs(
            action, call.arn("ecr", f"repository/{repository}"), pairs, ["aws:RequestTag/*", "aws:TagKeys"]
        )
        for action in (call.name, *(["ecr:TagResource"] if tags else []))
    ]
