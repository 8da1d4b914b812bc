"""Send several Engine API requests in one round trip, and reuse the responses of reads."""

from __future__ import annotations

import http.client
import io
import json
import re
import time
from collections.abc import Generator, Iterator, Sequence
from contextlib import closing, contextmanager
from functools import cached_property
from http import HTTPStatus
from typing import Any
from urllib.parse import parse_qsl, urlencode, urlsplit

import requests
from docker.errors import create_api_error_from_http_exception

from quorate.swarm.docker.client import _Client
from quorate.swarm.docker.pipelining import Pipeline, Request

_SNAPSHOT_SECONDS = 10.0
"""After this time, for example behind a slow registry, a snapshot's lists are read again."""


def listing(kinds: str, **filters: Sequence[str]) -> Request:
    """Return the request for a list, such as `listing("tasks", desired_state=["running"])`."""
    given = {key.replace("_", "-"): sorted(values) for key, values in sorted(filters.items())}
    return Request(f"/{kinds}?{urlencode({'filters': json.dumps(given)})}" if given else f"/{kinds}")


class BatchingClient(_Client):
    """The Docker SDK's client, with one connection for all URLs."""

    def share_connections(self) -> None:
        """The SDK opens a connection per URL, and each one costs an SSH session and a remote process."""
        adapter: Any = self.get_adapter(self.base_url)
        self._pool = adapter.get_connection(f"{self.base_url}/version")
        adapter.get_connection = lambda *_: self._pool

    def version(self, api_version: bool = True) -> dict[str, Any]:
        """Reuse the response that the SDK has read to choose the API version."""
        return self._engine_version

    @cached_property
    def _engine_version(self) -> dict[str, Any]:
        return super().version(api_version=False)

    @cached_property
    def _snapshot(self) -> dict[Request, tuple[float, bytes]]:
        return {}

    @contextmanager
    def snapshot(self, listings: Sequence[Request]) -> Iterator[None]:
        """Read these lists together, and answer the block's requests for them from memory."""
        missing = [request for request in dict.fromkeys(listings) if self._recall(request) is None]
        try:
            with closing(self.batch(missing)) as responses:
                for request, response in zip(missing, responses, strict=True):
                    raise_refusal(response)
                    self._snapshot[request] = time.monotonic(), response.content
            yield
        finally:
            for request in missing:
                self._snapshot.pop(request, None)

    def request(self, method: Any, url: Any, *arguments: Any, **options: Any) -> requests.Response:
        if method == "GET" and self._snapshot:
            content = self._recall(_as_listing(url, options.get("params") or {}))
            if content is not None:
                return _response(HTTPStatus.OK, content)
        return super().request(method, url, *arguments, **options)

    def batch(self, batch: Sequence[Request]) -> Generator[requests.Response, None, None]:
        """Send all requests at once, and yield their responses in order. Raises OSError."""
        if not batch:
            return
        connection = self._pool._get_conn()
        pipeline = None
        finished = False
        try:
            if connection.sock is None:
                connection.connect()
            connection.sock.settimeout(self.timeout)
            pipeline = Pipeline(connection.sock, batch, f"/v{self.api_version}")
            for _ in batch:
                response = pipeline.next_response()
                yield _response(response.status, response.read())
            finished = not response.will_close
        except http.client.HTTPException as error:
            raise ConnectionError from error
        finally:
            if pipeline:
                pipeline.close(finished=finished)
            if not finished:
                connection.close()
            self._pool._put_conn(connection)

    def _recall(self, request: Request | None) -> bytes | None:
        found = self._snapshot.get(request) if request else None
        return found[1] if found and time.monotonic() - found[0] < _SNAPSHOT_SECONDS else None


def raise_refusal(response: requests.Response) -> None:
    """Raise the SDK's error for a response that is not successful."""
    if not response.ok:
        create_api_error_from_http_exception(requests.HTTPError(response=response))


def _as_listing(url: str, parameters: dict[str, Any]) -> Request | None:
    """Normalize a request of the SDK or of the Docker CLI. Return None if it has other options."""
    parts = urlsplit(url)
    query = dict(parse_qsl(parts.query)) | {key: value for key, value in parameters.items() if value}
    filters = json.loads(query.pop("filters", "{}"))
    return None if query else listing(re.sub(r"^(/v[\d.]+)?/", "", parts.path), **filters)


def _response(status: int, content: bytes) -> requests.Response:
    response = requests.Response()
    response.status_code, response.encoding, response.raw = status, "utf-8", io.BytesIO(content)
    return response
