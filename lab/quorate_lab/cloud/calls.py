"""Parse AWS API calls from HTTP requests, and encode AWS error responses.

Sources: "AWS Signature Version 4" for the credential scope, and botocore's service models for the ec2, query
and json protocols and their error formats.
"""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import Any
from urllib.parse import parse_qsl
from uuid import uuid4
from xml.sax.saxutils import escape

from quorate_lab.cloud.s3_requests import parse_s3

_REST_ACTIONS = {"GET /2015-02-01/file-systems": "DescribeFileSystems"}
_RECOVERY_POINTS = re.compile(r"GET /resources/.+/recovery-points/")
_SCOPE = re.compile(
    r"AWS4-HMAC-SHA256\s+Credential=(?P<key>[^/,\s]+)/\d{8}/(?P<region>[^/]+)/(?P<service>[^/]+)/aws4_request"
)

_WITHOUT_TARGET = frozenset({"autoscaling", "ec2", "elasticloadbalancing", "iam", "sts"})
"""Services of the query protocols, which have no target header."""

WEB_IDENTITY = "AssumeRoleWithWebIdentity"
"""The only action that needs no signature."""

_QUERY_READS = ("Describe", "Get", "List", "Lookup", "Simulate", "Search", "BatchGet", "Query", "Scan")


@dataclass(frozen=True)
class Call:
    """One request to an AWS API.

    `parameters` is the JSON document, or the flattened form fields of a query protocol. `from_vpc` is true
    for calls from the hosts' network, and false for calls from loopback, which represents the internet.
    """

    service: str
    action: str
    region: str
    access_key_id: str
    protocol: str
    session_token: str | None = None
    parameters: Mapping[str, Any] = field(default_factory=dict)
    body: bytes = b""
    from_vpc: bool = False

    @property
    def name(self) -> str:
        """The AWS call's service and action in IAM policy format, such as `ssm:GetParameter`."""
        return f"{self.service}:{self.action}"

    @property
    def reads(self) -> bool:
        """Whether this AWS call is read-only, judging by its action name."""
        return self.action.startswith(_QUERY_READS)


def parse(environ: Mapping[str, Any], body: bytes) -> Call | None:
    """Parse the AWS call in an HTTP request. Return None if it lacks a signature that it needs."""
    scope = _SCOPE.match(environ.get("HTTP_AUTHORIZATION", ""))
    if scope is None:
        form = dict(parse_qsl(body.decode("utf-8", "replace")))
        if form.get("Action") != WEB_IDENTITY:
            return None
        return Call("sts", WEB_IDENTITY, "us-east-1", "", "query", parameters=form, body=body)
    service = scope["service"].lower()
    if service == "monitoring":
        service = "cloudwatch"  # as in policies
    target = environ.get("HTTP_X_AMZ_TARGET", "")
    parameters: dict[str, Any] = {}
    if service == "s3":
        # S3 is a REST API, but its errors resemble those of the query protocol.
        action, parameters = parse_s3(environ)
        protocol = "query"
    elif service == "backup" and _RECOVERY_POINTS.fullmatch(_route(environ)):
        action = "ListRecoveryPointsByResource"
        protocol = "json"
    elif target:
        action = target.rsplit(".", 1)[-1]
        protocol = "json"
        parameters = _json_object(body)
    else:
        text = body.decode("utf-8", "replace") or environ.get("QUERY_STRING", "")
        if environ.get("CONTENT_TYPE", "").startswith("application/x-www-form-urlencoded") or not body:
            parameters = dict(parse_qsl(text, keep_blank_values=True))
        action = str(parameters.get("Action", _route(environ)))
        action = _REST_ACTIONS.get(action, action)
        protocol = "ec2" if service == "ec2" else "query"
    return Call(
        service=service,
        action=action,
        region=scope["region"],
        access_key_id=scope["key"],
        protocol=protocol,
        session_token=environ.get("HTTP_X_AMZ_SECURITY_TOKEN"),
        parameters=parameters,
        body=body,
    )


def ambiguous(call: Call, environ: Mapping[str, Any]) -> bool:
    """Return whether moto might parse a different action or different parameters than `parse` does.

    moto takes the first action that it finds in the form, the URL, the body or the headers. A request must
    not be authorized as one call and executed as another.
    """
    if call.service == "s3":
        return False  # Any unlisted query parameter makes it an operation that the judge denies.
    if call.service == "dlm":
        return False  # The lab executes the action that `parse` returns, without moto.
    form = environ.get("CONTENT_TYPE", "").startswith("application/x-www-form-urlencoded")
    elsewhere = "HTTP_ACTION" in environ or "HTTP_CONTENT_ENCODING" in environ
    query = environ.get("QUERY_STRING", "")
    if call.protocol == "json" and call.service in _WITHOUT_TARGET:
        return True
    if call.protocol == "json":
        in_body = dict(parse_qsl(call.body.decode("utf-8", "replace"), keep_blank_values=True))
        return bool(query) or form or elsewhere or "Action" in in_body
    names = [name for name, _ in parse_qsl(call.body.decode("utf-8", "replace"), keep_blank_values=True)]
    return bool(query) or not form or elsewhere or len(names) != len(set(names))


def _route(environ: Mapping[str, Any]) -> str:
    return f"{environ['REQUEST_METHOD']} {environ.get('PATH_INFO', '/')}"


def _json_object(body: bytes) -> dict[str, Any]:
    try:
        document = json.loads(body or b"{}")
    except ValueError:
        return {}
    return document if isinstance(document, dict) else {}


@dataclass(frozen=True)
class Answer:
    """An HTTP response from the simulated AWS."""

    status: int
    body: bytes
    content_type: str
    headers: tuple[tuple[str, str], ...] = ()


def error(call: Call | None, code: str, message: str, status: int = 400) -> Answer:
    """Build an AWS error response in the call's protocol, or in the query protocol if `call` is None."""
    request_id = str(uuid4())
    headers = (("x-amzn-RequestId", request_id),)
    protocol = call.protocol if call else "query"
    if protocol == "json" or (call and call.service == "elasticfilesystem"):
        document = json.dumps({"__type": code, "message": message})
        return Answer(
            status, document.encode(), "application/x-amz-json-1.1", (*headers, ("x-amzn-ErrorType", code))
        )
    inner = f"<Code>{escape(code)}</Code><Message>{escape(message)}</Message>"
    if call and call.service == "s3":
        text = f"<Error>{inner}<RequestId>{request_id}</RequestId></Error>"
    elif protocol == "ec2":
        text = (
            f"<Response><Errors><Error>{inner}</Error></Errors><RequestID>{request_id}</RequestID></Response>"
        )
    else:
        side = "Sender" if status < 500 else "Receiver"
        text = (
            f"<ErrorResponse><Error><Type>{side}</Type>{inner}</Error>"
            f"<RequestId>{request_id}</RequestId></ErrorResponse>"
        )
    return Answer(status, text.encode(), "text/xml", headers)


def denied(call: Call, message: str) -> Answer:
    """Build an AWS access-denied response, with the error code that the call's protocol uses."""
    code, status = {
        "ec2": ("UnauthorizedOperation", 403),
        "query": ("AccessDenied", 403),
        "json": ("AccessDeniedException", 400),
    }[call.protocol]
    return error(call, code, message, status)


def throttled(call: Call) -> Answer:
    """Build an AWS throttling response, with the error code that the call's protocol uses."""
    code, status = {
        "ec2": ("RequestLimitExceeded", 503),
        "query": ("Throttling", 400),
        "json": ("ThrottlingException", 400),
    }[call.protocol]
    return error(call, code, "Rate exceeded", status)


SIGNATURE_SECONDS = 300.0
"""IAM User Guide, "Elements of an AWS API request signature": a request must reach AWS within five minutes of
its time stamp."""


def seconds_off(environ: Mapping[str, Any], now: datetime) -> float:
    """Return how many seconds a request's timestamp is ahead of `now`, or 0 if it has none."""
    try:
        stamp = datetime.strptime(environ.get("HTTP_X_AMZ_DATE", ""), "%Y%m%dT%H%M%SZ")
    except ValueError:
        return 0.0
    return (stamp.replace(tzinfo=UTC) - now).total_seconds()


def clock_skew_error(call: Call, off: float) -> Answer:
    """Build the error response for a signature whose timestamp is `off` seconds from the current time."""
    when = "Signature not yet current" if off > 0 else "Signature expired"
    message = f"{when}: the request is signed {abs(off):.0f} s off; at most 300 s are accepted"
    code, status = {
        "ec2": ("RequestExpired", 400),
        "query": ("SignatureDoesNotMatch", 403),
        "json": ("InvalidSignatureException", 400),
    }[call.protocol]
    return error(call, code, message, status)


def unusable_credentials(call: Call, code: str) -> Answer:
    """Build the error response for expired credentials or a mismatched session token."""
    message = {
        "ExpiredToken": "The security token included in the request is expired",
        "InvalidClientTokenId": "The security token included in the request is invalid.",
    }[code]
    if call.protocol == "json":
        code = {"ExpiredToken": "ExpiredTokenException"}.get(code, "UnrecognizedClientException")
        return error(call, code, message, 400)
    if call.protocol == "ec2":
        code = {"ExpiredToken": "RequestExpired"}.get(code, "AuthFailure")
        return error(call, code, message, 400 if code == "RequestExpired" else 401)
    return error(call, code, message, 403)


def empty(call: Call) -> Answer:
    """Build a successful AWS response with an empty result."""
    request_id = str(uuid4())
    if call.protocol == "json":
        return Answer(200, b"{}", "application/x-amz-json-1.1", (("x-amzn-RequestId", request_id),))
    name = escape(call.action)
    result = "" if call.protocol == "ec2" else f"<{name}Result/>"
    return Answer(200, f"<{name}Response>{result}</{name}Response>".encode(), "text/xml")
