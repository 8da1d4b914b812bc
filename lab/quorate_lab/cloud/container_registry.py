"""Issue expiring ECR tokens, and authorize pulls with the permissions of the token's owner.

moto's token is a constant that never expires. Authorized pulls are redirected to the lab's registry, as ECR
redirects layer downloads to S3.

Source: Amazon ECR API Reference, GetAuthorizationToken.
"""

from __future__ import annotations

import base64
import json
import re
import time
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from http import HTTPStatus
from secrets import token_urlsafe
from typing import Any

from quorate_lab.cloud.calls import Answer, Call
from quorate_lab.cloud.denials import CallDenial
from quorate_lab.cloud.principals import Principal

TOKEN_SECONDS = 12 * 3600.0
ACCOUNT = "123456789012"
"""moto's default account ID, repeated here to avoid importing moto."""
PULL = re.compile(r"/v2/(?P<repository>.+)/(?P<kind>manifests|blobs)/[^/]+")
ACTIONS = {"manifests": "BatchGetImage", "blobs": "GetDownloadUrlForLayer"}


@dataclass(frozen=True)
class _Token:
    asker: Principal
    region: str
    ends: float


class ContainerRegistry:
    """Issues ECR authorization tokens and checks pulls. `seconds` is the lifetime of new tokens.

    `judge` authorizes a principal's call, returning a denial or None.
    """

    def __init__(self, judge: Callable[[Principal, Call], CallDenial | None]) -> None:
        self.seconds = TOKEN_SECONDS
        self._judge = judge
        self._tokens: dict[str, _Token] = {}

    def issue(self, asker: Principal, call: Call) -> Answer:
        """Respond to GetAuthorizationToken with a new token."""
        token = base64.b64encode(f"AWS:{token_urlsafe(48)}".encode()).decode()
        self._tokens[token] = issued = _Token(asker, call.region, time.time() + self.seconds)
        data = {
            "authorizationToken": token,
            "expiresAt": issued.ends,
            "proxyEndpoint": f"https://{ACCOUNT}.dkr.ecr.{call.region}.amazonaws.com",
        }
        return Answer(200, json.dumps({"authorizationData": [data]}).encode(), "application/x-amz-json-1.1")

    def gate(self, images: str) -> Callable[[dict[str, Any], Any], Iterable[bytes]]:
        """Return a WSGI application that authorizes ECR pulls and redirects them to the registry `images`."""

        def serve(environ: dict[str, Any], start_response: Any) -> Iterable[bytes]:
            request = environ["REQUEST_METHOD"], environ["PATH_INFO"], environ.get("HTTP_AUTHORIZATION", "")
            response = self._respond(*request, images)
            length = ("Content-Length", str(len(response.body)))
            headers = [("Content-Type", response.content_type), length, *response.headers]
            start_response(f"{response.status} {HTTPStatus(response.status).phrase}", headers)
            return [response.body]

        return serve

    def _respond(self, method: str, path: str, authorization: str, images: str) -> Answer:
        token = self._tokens.get(authorization.removeprefix("Basic "))
        if token is None:
            challenge = ("WWW-Authenticate", 'Basic realm="ecr"')
            return _error_response(401, "UNAUTHORIZED", "Not Authorized", challenge)
        if time.time() >= token.ends:
            return _error_response(
                403, "DENIED", "Your authorization token has expired. Reauthenticate and try again."
            )
        if path == "/v2/":
            return Answer(200, b"{}", "application/json")
        pull = PULL.fullmatch(path)
        if pull is None or method not in {"GET", "HEAD"}:
            return _error_response(
                405, "UNSUPPORTED", "the lab's ECR supports only pulls: push to the lab's registry"
            )
        parameters = {"repositoryName": pull["repository"]}
        call = Call(
            "ecr",
            ACTIONS[pull["kind"]],
            token.region,
            token.asker.access_key_id,
            "json",
            None,
            parameters,
            from_vpc=True,
        )
        if denial := self._judge(token.asker, call):
            return _error_response(403, "DENIED", denial.message)
        return Answer(307, b"", "text/plain", (("Location", f"{images}{path}"),))


def _error_response(status: int, code: str, message: str, *headers: tuple[str, str]) -> Answer:
    body = json.dumps({"errors": [{"code": code, "message": message}]}).encode()
    return Answer(status, body, "application/json", headers)
