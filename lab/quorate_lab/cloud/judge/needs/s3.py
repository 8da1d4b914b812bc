"""List the IAM permissions that S3 calls need: on the bucket or object, and on the KMS key for content."""

from __future__ import annotations

from dataclasses import replace

from quorate_lab.cloud.judge.access_request import AccessRequest
from quorate_lab.cloud.judge.needs import kms
from quorate_lab.cloud.judge.needs.judged_call import RESOURCE_ACCOUNT, JudgedCall
from quorate_lab.cloud.s3 import default_key, find_bucket

IF_NONE_MATCH = "s3:if-none-match"
_SAME_NAME = (
    *("GetObject", "PutObject", "DeleteObject", "GetObjectTagging", "PutObjectTagging"),
    *("DeleteBucket", "PutBucketPolicy", "DeleteBucketPolicy", "PutBucketVersioning"),
)
_PERMISSIONS = {
    **{name: name for name in _SAME_NAME},
    **dict.fromkeys(("HeadBucket", "ListObjects", "ListObjectsV2"), "ListBucket"),
    "HeadObject": "GetObject",
    "ListObjectVersions": "ListBucketVersions",
    "PutBucketLifecycleConfiguration": "PutLifecycleConfiguration",
}
_KEY_USES = {"GetObject": "Decrypt", "PutObject": "GenerateDataKey"}


def access_requests(call: JudgedCall) -> list[AccessRequest] | None:
    """Return the IAM permissions that an S3 call needs, or None if it is not supported."""
    permission = _PERMISSIONS.get(call.action)
    name = call.text("Bucket")
    if permission is None or name is None:
        return None
    if call.text("VersionId"):
        permission = permission.replace("Object", "ObjectVersion")
    arn = f"arn:{call.account.partition}:s3:::" + "/".join(filter(None, (name, call.text("Key"))))
    keys = [(RESOURCE_ACCOUNT, call.account.id), (IF_NONE_MATCH, call.text("IfNoneMatch") or ())]
    needed = [call.needs(f"s3:{permission}", arn, keys, [IF_NONE_MATCH])]
    bucket = find_bucket(name)
    if bucket is not None and call.action in _KEY_USES and (key := default_key(bucket)):
        regional = replace(call, call=replace(call.call, region=bucket.region_name))
        needed.append(kms.use_key(regional, _KEY_USES[call.action], key, {"aws:s3:arn": arn}, via="s3"))
    return needed


def bucket_policy(request: AccessRequest) -> str:
    """Return the policy of the bucket that a request is for, or an empty string."""
    name = (request.resource or "").partition(":s3:::")[2].partition("/")[0]
    bucket = find_bucket(name) if name else None
    return bucket.policy.decode() if bucket is not None and bucket.policy else ""
