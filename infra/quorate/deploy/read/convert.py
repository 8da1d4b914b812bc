"""Convert Compose files to Engine API specs by recording what `docker stack deploy` would write.

Only the Docker CLI knows exactly how it converts a file, and it has no dry run. It therefore runs against a
private socket that forwards reads to the leader and keeps writes in memory. The socket reports every external
object as present, so that the checks can name all missing ones at once.
"""

from __future__ import annotations

import json
import re
import threading
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from functools import cache
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingUnixStreamServer
from tempfile import TemporaryDirectory
from typing import Any
from urllib.parse import parse_qs, unquote, urlsplit

from quorate.client.docker_cli import api_override
from quorate.deploy.read.compose import stack_deploy
from quorate.deploy.read.registry_access import RegistryAccess
from quorate.deploy.stack_specs import StackSpecs
from quorate.errors import Failed, QuorateError
from quorate.suggestions import suggest
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.services import Raw

PLACEHOLDER_ID = "unresolved"
_COLLECTIONS = frozenset({"services", "networks", "configs", "secrets"})
_SHUTDOWN_POLL_SECONDS = 0.01


def convert(
    engine: StackEngine,
    stack: str,
    files: Sequence[str],
    *,
    options: Sequence[str],
    variables: Mapping[str, str],
    meanwhile: Callable[[], None],
    registry: RegistryAccess | None = None,
) -> StackSpecs:
    """Return the specs for these files without changing the swarm. `meanwhile` is called every second."""
    recorder = _Recorder(engine, registry)
    with _serving(recorder) as host:
        try:
            variables = {**variables, **api_override(recorder.api_version)}
            warnings = stack_deploy(host, stack, files, options, meanwhile, variables=variables)
        except QuorateError as error:
            raise recorder.error or error from None
    # The CLI ignores a failed digest lookup, but a lost connection must not unpin an image.
    if recorder.error:
        raise recorder.error
    return StackSpecs(
        recorder.written.pop("service"),
        recorder.written,
        recorder.logins,
        tuple(warnings),
        recorder.lookup_errors,
    )


class _Recorder:
    """Answers the Docker CLI's requests in place of the engine, and keeps the specs that it writes."""

    def __init__(self, engine: StackEngine, registry: RegistryAccess | None = None) -> None:
        self._registry = registry or RegistryAccess()
        self.api_version = engine.api_version()
        self.written: dict[str, dict[str, Raw]] = {"service": {}, "network": {}, "config": {}, "secret": {}}
        self.logins: dict[str, str] = {}
        self.lookup_errors: dict[str, str] = {}
        self.error: QuorateError | None = None
        self._forward = cache(engine.forward)  # The CLI looks up an image once per service.

    def respond(self, method: str, url: str, login: str, body: bytes) -> tuple[int, Any]:
        parts = urlsplit(url)
        result: Any
        unversioned_path = re.sub(r"^/v[\d.]+", "", parts.path)
        _, *segments = unversioned_path.split("/")
        match [method, *segments]:
            case _, "_ping":
                result = "OK"
            case "GET", "info":
                result = {"Swarm": {"ControlAvailable": True}}
            case "GET", "networks":
                result = []
            case "GET", "networks", *_:
                result = {"Scope": "swarm"}
            case "GET", "configs" | "secrets":
                filters = parse_qs(parts.query).get("filters", ["{}"])
                names = json.loads(filters[0]).get("name", ())
                result = [{"ID": PLACEHOLDER_ID, "Spec": {"Name": name}} for name in names]
            case "GET", "configs" | "secrets", *_:
                return HTTPStatus.NOT_FOUND, {"message": "not found"}
            case "GET", "distribution", *image, "json":
                return self._look_up(unquote("/".join(image)), url, login)
            case "GET", *_:
                return self._forward(url, login)
            case "POST", collection, *_, "create" | "update" if collection in _COLLECTIONS:
                spec = json.loads(body)
                kind = collection.removesuffix("s")
                self.written[kind][spec["Name"]] = spec
                if login:
                    self.logins[spec["Name"]] = login
                result = {"ID": PLACEHOLDER_ID}
            case _:
                raise Failed(
                    f"the Docker CLI sent an unsupported request ({method} {parts.path:.80}). Upgrade "
                    f"Quorate, or use {suggest('cluster docker -- stack deploy')}"
                )
        return HTTPStatus.OK, result

    def _look_up(self, image: str, url: str, login: str) -> tuple[int, Any]:
        if self._registry.is_built(image):
            return HTTPStatus.NOT_FOUND, {"message": "not looked up"}
        status, result = self._forward(url, self._registry.login(image) or login)
        if status != HTTPStatus.OK:
            message = " ".join(str(result.get("message", "")).split())
            self.lookup_errors[image] = f"{status} {message:.200}"
        return status, result


@contextmanager
def _serving(recorder: _Recorder) -> Iterator[str]:
    """Serve the recorder on a socket that only this user can open, and yield its Docker host address."""

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def handle(self) -> None:
            with suppress(ConnectionError):  # The CLI was interrupted.
                super().handle()

        def do_GET(self) -> None:
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            login = self.headers.get("X-Registry-Auth", "")
            try:
                status, document = recorder.respond(self.command, self.path, login, body)
            except QuorateError as error:
                recorder.error = error
                status = HTTPStatus.BAD_GATEWAY
                document = {"message": str(error)}
            content = b"" if self.command == "HEAD" else json.dumps(document).encode()
            self.send_response_only(status)
            self.send_header("Api-Version", recorder.api_version)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(content)))
            self.end_headers()
            self.wfile.write(content)

        do_HEAD = do_POST = do_PUT = do_DELETE = do_GET

    with TemporaryDirectory(prefix="quorate-") as folder:
        path = f"{folder}/docker.sock"
        with ThreadingUnixStreamServer(path, Handler) as server:
            server.daemon_threads = True
            threading.Thread(target=server.serve_forever, args=(_SHUTDOWN_POLL_SECONDS,), daemon=True).start()
            try:
                yield f"unix://{path}"
            finally:
                server.shutdown()
