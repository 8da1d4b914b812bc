"""Serve S3's signed URLs as requests of their signer. As elsewhere in the lab, no signature is computed."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from typing import Any
from urllib.parse import parse_qsl, urlencode


def accept_signed_url(environ: dict[str, Any]) -> bool:
    """Move the credentials of a valid URL to the headers. An expired one remains an unsigned request."""
    query = dict(parse_qsl(environ.get("QUERY_STRING", ""), keep_blank_values=True))
    try:
        signed = datetime.strptime(query.pop("X-Amz-Date"), "%Y%m%dT%H%M%SZ").replace(tzinfo=UTC)
        expiry = signed + timedelta(seconds=int(query.pop("X-Amz-Expires")))
        scope = query.pop("X-Amz-Credential")
        authorization = (
            f"{query.pop('X-Amz-Algorithm')} Credential={scope}, "
            f"SignedHeaders={query.pop('X-Amz-SignedHeaders')}, Signature={query.pop('X-Amz-Signature')}"
        )
    except (KeyError, ValueError, OverflowError):
        return False
    is_download = environ["REQUEST_METHOD"] == "GET" and scope.endswith("/s3/aws4_request")
    if not is_download or expiry < datetime.now(UTC):
        return False
    environ["HTTP_AUTHORIZATION"] = authorization
    if token := query.pop("X-Amz-Security-Token", ""):
        environ["HTTP_X_AMZ_SECURITY_TOKEN"] = token
    environ["QUERY_STRING"] = urlencode(query)
    return True
