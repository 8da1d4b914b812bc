"""Correct moto's S3, and read its buckets. The caller must hold the cloud's lock.

moto's S3 is imported on first use, because most labs have no bucket.
"""

from __future__ import annotations

import base64
import hashlib
from functools import cache
from typing import Any
from xml.etree import ElementTree

from quorate_lab.cloud import calls
from quorate_lab.cloud.calls import Answer, Call
from quorate_lab.cloud.moto_backends import ACCOUNT, PARTITION

TRANSITION_HEADER = ("x-amz-transition-default-minimum-object-size", "all_storage_classes_128K")


@cache
def _backends() -> Any:
    from moto.iam.access_control import PermissionResult
    from moto.s3.models import FakeBucket, s3_backends

    # moto ignores the conditions of a bucket policy. The lab's judge evaluates it instead.
    FakeBucket.get_permission = lambda *_: PermissionResult.NEUTRAL  # type: ignore[method-assign]
    return s3_backends


def find_bucket(name: str) -> Any:
    """Return the simulated S3 bucket with this name, or None if it does not exist."""
    return _backends()[ACCOUNT][PARTITION].buckets.get(name)


def default_key(bucket: Any) -> str | None:
    """Return the KMS key that encrypts a bucket's objects, if any."""
    rule = (bucket.encryption or {}).get("Rule", {})
    key: str | None = rule.get("ApplyServerSideEncryptionByDefault", {}).get("KMSMasterKeyID")
    return key


def answer(call: Call) -> Answer | None:
    """Respond to an S3 call that moto handles differently from AWS. Return None for any other call."""
    bucket = find_bucket(call.parameters["Bucket"])
    if bucket is not None and call.parameters.get("ExpectedBucketOwner") not in (None, ACCOUNT):
        return calls.denied(call, "Access Denied")
    checksum = call.parameters["ChecksumSHA256"]
    if checksum and checksum != base64.b64encode(hashlib.sha256(call.body).digest()).decode():
        return calls.error(call, "BadDigest", "The SHA256 checksum does not match the content.")
    if bucket is None and call.action == "CreateBucket" and call.body:
        _tag_new_bucket(call)
    # moto drops parts of the lifecycle rules, and the official provider waits until it reads what it wrote.
    if bucket is not None and call.action == "PutBucketLifecycleConfiguration":
        bucket.lifecycle_document = call.body
    if bucket is not None and call.action == "GetBucketLifecycleConfiguration" and bucket.rules:
        return Answer(200, bucket.lifecycle_document, "application/xml", (TRANSITION_HEADER,))
    return None


def _tag_new_bucket(call: Call) -> None:
    """Store the tags of a CreateBucket request, which moto ignores."""
    elements = ElementTree.fromstring(call.body).iterfind(".//{*}Tag")  # noqa: S314 - only lab clients connect
    tags = [{"Key": tag.findtext("{*}Key"), "Value": tag.findtext("{*}Value")} for tag in elements]
    arn = f"arn:{PARTITION}:s3:::{call.parameters['Bucket']}"
    _backends()[ACCOUNT][PARTITION].tagger.tag_resource(arn, tags)
