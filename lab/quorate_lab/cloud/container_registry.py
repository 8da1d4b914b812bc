"""Issue expiring ECR tokens, and authorize pulls and pushes with the permissions of the token's owner.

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

from werkzeug.wrappers import Request

from quorate_lab.cloud.calls import Answer, Call
from quorate_lab.cloud.denials import CallDenial
from quorate_lab.cloud.image_store import ACCOUNT, ImageStore
from quorate_lab.cloud.principals import Principal

TOKEN_SECONDS = 12 * 3600.0
ACTIONS = {"manifests": "BatchGetImage", "blobs": "GetDownloadUrlForLayer"}
LAYER_PATH = "/quorate-lab/ecr-layers/"
PULL = re.compile(r"/v2/(?P<repository>.+)/(?P<kind>manifests|blobs/uploads|blobs)/(?P<reference>[^/]*)")
"""The path of a pull or a push."""
_NEEDS = {
    ("GET", "manifests"): [ACTIONS["manifests"]],
    ("HEAD", "manifests"): [ACTIONS["manifests"]],
    ("PUT", "manifests"): ["PutImage"],
    ("GET", "blobs"): [ACTIONS["blobs"]],
    ("HEAD", "blobs"): ["BatchCheckLayerAvailability"],
    ("POST", "blobs/uploads"): ["InitiateLayerUpload"],
    ("PATCH", "blobs/uploads"): ["UploadLayerPart"],
    ("PUT", "blobs/uploads"): ["UploadLayerPart", "CompleteLayerUpload"],
}


@dataclass(frozen=True)
class _Token:
    asker: Principal
    region: str
    ends: float


class ContainerRegistry:
    """Issues ECR authorization tokens and checks requests. `seconds` is the lifetime of new tokens.

    `judge` authorizes a principal's call, returning a denial or None.
    """

    def __init__(self, judge: Callable[[Principal, Call], CallDenial | None]) -> None:
        self.seconds = TOKEN_SECONDS
        self._judge = judge
        self._tokens: dict[str, _Token] = {}
        self._layers: dict[str, str] = {}
        self._store = ImageStore("")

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

    def layer_url(self, call: Call, host: str) -> Answer:
        """Respond to GetDownloadUrlForLayer with a URL that, like S3's presigned ones, needs no login."""
        path = LAYER_PATH + token_urlsafe()
        digest = call.parameters["layerDigest"]
        self._layers[path] = f"/v2/{call.parameters['repositoryName']}/blobs/{digest}"
        document = {"downloadUrl": f"http://{host}{path}", "layerDigest": digest}
        return Answer(200, json.dumps(document).encode(), "application/x-amz-json-1.1")

    def layer(self, path: str) -> Answer:
        """Respond to a request for a URL from `layer_url`."""
        if path not in self._layers:
            return Answer(403, b"", "text/plain")
        return self._store.send("GET", self._layers[path], {}, None)

    def gate(self, images: str | ImageStore) -> Callable[[dict[str, Any], Any], Iterable[bytes]]:
        """Return a WSGI application that authorizes requests and passes them to the registry `images`."""
        self._store = ImageStore(images) if isinstance(images, str) else images

        def serve(environ: dict[str, Any], start_response: Any) -> Iterable[bytes]:
            response = self._respond(Request(environ))
            length = ("Content-Length", str(len(response.body)))
            headers = [("Content-Type", response.content_type), length, *response.headers]
            start_response(f"{response.status} {HTTPStatus(response.status).phrase}", headers)
            return [response.body]

        return serve

    def _respond(self, request: Request) -> Answer:
        token = self._tokens.get(request.headers.get("Authorization", "").removeprefix("Basic "))
        if token is None:
            challenge = ("WWW-Authenticate", 'Basic realm="ecr"')
            return _error_response(401, "UNAUTHORIZED", "Not Authorized", challenge)
        if time.time() >= token.ends:
            return _error_response(
                403, "DENIED", "Your authorization token has expired. Reauthenticate and try again."
            )
        if request.path == "/v2/":
            return Answer(200, b"{}", "application/json")
        match = PULL.fullmatch(request.path)
        if match is None or (request.method, match["kind"]) not in _NEEDS:
            return _error_response(405, "UNSUPPORTED", "the lab's ECR supports only pulls and pushes")
        for action in _NEEDS[request.method, match["kind"]]:
            key = token.asker.access_key_id
            parameters = {"repositoryName": match["repository"]}
            call = Call("ecr", action, token.region, key, "json", None, parameters, from_vpc=True)
            if denial := self._judge(token.asker, call):
                return _error_response(403, "DENIED", denial.message)
        serve = self._pull if request.method in {"GET", "HEAD"} else self._push
        return serve(request, token.region, *match.groups())

    def _pull(self, request: Request, region: str, repository: str, kind: str, reference: str) -> Answer:
        if kind == "manifests" and self._store.is_deleted(region, repository, reference):
            return _error_response(404, "MANIFEST_UNKNOWN", "Requested image not found")
        if kind == "manifests":
            self._store.store_index(region, repository, reference)
        return Answer(307, b"", "text/plain", (("Location", f"{self._store.url}{request.path}"),))

    def _push(self, request: Request, region: str, repository: str, kind: str, reference: str) -> Answer:
        if not self._store.has_repository(region, repository):
            return _error_response(
                404, "NAME_UNKNOWN", f"The repository with name '{repository}' does not exist"
            )
        headers = {"Host": request.host, "Content-Type": request.content_type or "application/octet-stream"}
        if kind != "manifests":
            # A POST's query would mount a layer from another repository, which ECR does not do by default.
            target = request.path if request.method == "POST" else request.full_path
            return self._store.send(
                request.method, target, headers, iter(lambda: request.stream.read(1 << 18), b"")
            )
        response = self._store.send(request.method, request.path, headers, [request.get_data()])
        if response.status == HTTPStatus.CREATED:
            self._store.record(region, repository, reference, request.get_data(), request.mimetype)
        return response


def _error_response(status: int, code: str, message: str, *headers: tuple[str, str]) -> Answer:
    body = json.dumps({"errors": [{"code": code, "message": message}]}).encode()
    return Answer(status, body, "application/json", headers)
