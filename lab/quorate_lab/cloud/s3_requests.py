"""Identify the operation of a path-style S3 request from its method, path and query."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any
from urllib.parse import parse_qsl

_OPTIONS = {"x-id", "prefix", "delimiter", "encoding-type", "continuation-token", "max-keys", "versionId"}
"""Query parameters that do not select an operation."""
_OBJECT = {"": "Object", "tagging": "ObjectTagging"}
_BUCKET = {
    "": "Bucket",
    "encryption": "BucketEncryption",
    "lifecycle": "BucketLifecycleConfiguration",
    "policy": "BucketPolicy",
    "publicAccessBlock": "PublicAccessBlock",
    "tagging": "BucketTagging",
    "versioning": "BucketVersioning",
}
_LISTINGS = {"": "ListObjects", "list-type": "ListObjectsV2", "versions": "ListObjectVersions"}


def parse_s3(environ: Mapping[str, Any]) -> tuple[str, dict[str, Any]]:
    """Return an S3 request's operation name and parameters. Unknown ones are named by method and query."""
    bucket, _, key = environ.get("PATH_INFO", "/").removeprefix("/").partition("/")
    query = dict(parse_qsl(environ.get("QUERY_STRING", ""), keep_blank_values=True))
    verb = environ["REQUEST_METHOD"].title()
    selector = "&".join(sorted(query.keys() - _OPTIONS))
    if "HTTP_X_AMZ_COPY_SOURCE" in environ:
        action = "CopyObject"
    elif verb == "Put" and not key and not selector:
        action = "CreateBucket"
    elif bucket and not key and verb == "Get" and selector in _LISTINGS:
        action = _LISTINGS[selector]
    else:
        action = verb + (_OBJECT if key else _BUCKET).get(selector, f" ?{selector}")
    return action, {
        "Bucket": bucket,
        "Key": key,
        "VersionId": query.get("versionId"),
        "ExpectedBucketOwner": environ.get("HTTP_X_AMZ_EXPECTED_BUCKET_OWNER"),
        "IfNoneMatch": environ.get("HTTP_IF_NONE_MATCH"),
        "ChecksumSHA256": environ.get("HTTP_X_AMZ_CHECKSUM_SHA256"),
    }
