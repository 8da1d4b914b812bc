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
"""moto's, which is not imported for it."""
PULL = re.compile(r"/v2/(?P<repository>.+)/(?P<kind>manifests|blobs)/[^/]+")
ACTIONS = {"manifests": "BatchGetImage", "blobs": "GetDownloadUrlForLayer"}


@dataclass(frozen=True)
class _Token:
    asker: Principal
    region: str
    ends: float


class ContainerRegistry:
    """The tokens that were given out. `seconds` is the life of those to come.

    `judge` returns why the principal is denied the call, or None.
    """

    def __init__(self, judge: Callable[[Principal, Call], CallDenial | None]) -> None:
        self.seconds = TOKEN_SECONDS
        self._judge = judge
        self._tokens: dict[str, _Token] = {}

    def issue(self, asker: Principal, call: Call) -> Answer:
        """Answers GetAuthorizationToken, with another token each time."""
        token = base64.b64encode(f"AWS:{token_urlsafe(48)}".encode()).decode()
        self._tokens[token] = issued = _Token(asker, call.region, time.time() + self.seconds)
        data = {
            "authorizationToken": token,
            "expiresAt": issued.ends,
            "proxyEndpoint": f"https://{ACCOUNT}.dkr.ecr.{call.region}.amazonaws.com",
        }
        return Answer(200, json.dumps({"authorizationData": [data]}).encode(), "application/x-amz-json-1.1")

    def gate(self, images: str) -> Callable[[dict[str, Any], Any], Iterable[bytes]]:
        """Returns the registry as a WSGI application; `images` is the URL of the one that has the images."""

        def serve(environ: dict[str, Any], start_response: Any) -> Iterable[bytes]:
            asked = environ["REQUEST_METHOD"], environ["PATH_INFO"], environ.get("HTTP_AUTHORIZATION", "")
            answer = self._answer(*asked, images)
            length = ("Content-Length", str(len(answer.body)))
            headers = [("Content-Type", answer.content_type), length, *answer.headers]
            start_response(f"{answer.status} {HTTPStatus(answer.status).phrase}", headers)
            return [answer.body]

        return serve

    def _answer(self, method: str, path: str, authorization: str, images: str) -> Answer:
        token = self._tokens.get(authorization.removeprefix("Basic "))
        if token is None:
            challenge = ("WWW-Authenticate", 'Basic realm="ecr"')
            return _refusal(401, "UNAUTHORIZED", "Not Authorized", challenge)
        if time.time() >= token.ends:
            return _refusal(
                403, "DENIED", "Your authorization token has expired. Reauthenticate and try again."
            )
        if path == "/v2/":
            return Answer(200, b"{}", "application/json")
        pull = PULL.fullmatch(path)
        if pull is None or method not in {"GET", "HEAD"}:
            return _refusal(
                405, "UNSUPPORTED", "the lab's ECR supports only pulls: push to the lab's registry"
            )
        named = {"repositoryName": pull["repository"]}
        call = Call(
            "ecr",
            ACTIONS[pull["kind"]],
            token.region,
            token.asker.access_key_id,
            "json",
            None,
            named,
            from_vpc=True,
        )
        if denial := self._judge(token.asker, call):
            return _refusal(403, "DENIED", denial.message)
        return Answer(307, b"", "text/plain", (("Location", f"{images}{path}"),))


def _refusal(status: int, code: str, message: str, *headers: tuple[str, str]) -> Answer:
    body = json.dumps({"errors": [{"code": code, "message": message}]}).encode()
    return Answer(status, body, "application/json", headers)
