"""Run a load independently of the login that started it. This file's text runs on a node.

The node's agent may be older, so it imports only the standard library. The request is JSON on standard input.
The client then polls a Unix socket, to collect the output and to supply the URLs of the input's next parts.
A poll can be repeated, and the load stops without polls. URLs stay in memory, and appear in no error.
"""

from __future__ import annotations

import base64
import hashlib
import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import threading
import time
from contextlib import suppress
from http.client import HTTPException
from pathlib import Path
from typing import Any
from urllib.error import HTTPError, URLError
from urllib.request import urlopen

_RETRY_SECONDS = (0, 0.5, 1, 2, 4, 8, 16)
_SILENT_SECONDS = 15
_POLL_SECONDS = 1.0
_LONGEST_LINE_BYTES = 4096
_LINES_PER_POLL = 1000


class _DownloadError(Exception):
    """The message is a cause, without the URL."""


def _download(url: str, digest: str) -> bytes:
    """Read a part at once, so that a slow command never leaves a connection to S3 idle."""
    try:
        with urlopen(url, timeout=_SILENT_SECONDS) as response:  # noqa: S310 - boto3 has made the URL
            content: bytes = response.read()
    except HTTPError as error:
        raise _DownloadError(f"HTTP status {error.code}") from None
    except URLError as error:
        raise _DownloadError(str(error.reason)) from None
    except (OSError, HTTPException, ValueError) as error:
        raise _DownloadError(type(error).__name__) from None
    if hashlib.sha256(content).hexdigest() != digest:
        raise _DownloadError("a part differs from its checksum")
    return content


class _Load:
    """A running command. Its input is `given`, followed by the parts with these digests."""

    def __init__(self, argv: list[str], given: bytes, parts: list[str]) -> None:
        pipe = subprocess.PIPE
        self._process = subprocess.Popen(argv, stdin=pipe, stdout=pipe, stderr=pipe)
        self._changed = threading.Condition()
        self._urls: dict[str, str] = {}
        self._wanted = ""
        self._fed = 0
        self._lines: list[str] = []
        self._forgotten = 0
        self._end: dict[str, object] = {}
        threading.Thread(target=self._feed, args=(given, parts), daemon=True).start()
        threading.Thread(target=self._collect, daemon=True).start()

    def poll(self, seen: int, urls: dict[str, str]) -> dict[str, object]:
        """`seen` is the number of error lines that the client has. The result follows the last of them."""
        with self._changed:
            del self._lines[: max(seen - self._forgotten, 0)]
            self._forgotten = max(seen, self._forgotten)
            self._urls = urls
            self._changed.notify_all()
            self._changed.wait_for(lambda: self._end or self._wanted not in ("", *urls), _POLL_SECONDS)
            end = self._end if len(self._lines) <= _LINES_PER_POLL else {}
            return {"fed": self._fed, "lines": self._lines[:_LINES_PER_POLL], **end}

    def _feed(self, given: bytes, parts: list[str]) -> None:
        assert self._process.stdin
        with suppress(BrokenPipeError), self._process.stdin as stdin:
            try:
                stdin.write(given)
                for digest in parts:
                    stdin.write(self._part(digest))
                    self._fed += 1
            except (_DownloadError, MemoryError) as error:
                self._finish(failure=str(error) or "out of memory")  # before the command sees the end

    def _part(self, digest: str) -> bytes:
        for seconds in _RETRY_SECONDS:
            with suppress(_DownloadError):
                return _download(self._url(digest), digest)
            time.sleep(seconds)
        return _download(self._url(digest), digest)

    def _url(self, digest: str) -> str:
        with self._changed:
            self._wanted = digest
            self._changed.notify_all()
            self._changed.wait_for(lambda: digest in self._urls)
            self._wanted = ""
            return self._urls[digest]

    def _collect(self) -> None:
        assert self._process.stdout
        errors = threading.Thread(target=self._collect_errors, daemon=True)
        errors.start()
        output = self._process.stdout.read()
        errors.join()
        self._finish(status=self._process.wait(), output=base64.b64encode(output).decode())

    def _collect_errors(self) -> None:
        assert self._process.stderr
        for line in self._process.stderr:
            with self._changed:
                self._lines.append(line[:_LONGEST_LINE_BYTES].rstrip(b"\n").decode(errors="replace"))

    def _finish(self, **end: object) -> None:
        with self._changed:
            self._end = self._end or end
            self._changed.notify_all()


def _serve(server: socket.socket, load: _Load) -> None:
    """Return when the client sends an empty poll. Raises TimeoutError if it stays away."""
    while True:
        client, _ = server.accept()
        client.settimeout(_SILENT_SECONDS)
        with suppress(OSError, ValueError), client, client.makefile("rb") as reader:
            poll = json.loads(reader.readline())
            if not poll:
                return
            client.sendall(json.dumps(load.poll(**poll)).encode())


def _start(request: dict[str, Any]) -> None:
    path = Path(request["socket"])
    try:
        path.parent.mkdir(mode=0o700)
    except FileExistsError:  # The client has missed the response to its first request.
        return
    server = socket.create_server(str(path), family=socket.AF_UNIX)
    server.settimeout(request["seconds"])
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    if os.fork():
        return
    os.setsid()
    null = os.open(os.devnull, os.O_RDWR)
    for stream in (sys.stdin, sys.stdout, sys.stderr):
        os.dup2(null, stream.fileno())
    try:
        _serve(server, _Load(request["argv"], base64.b64decode(request["given"]), request["parts"]))
    except TimeoutError:
        subprocess.run(["docker", "kill", request["container"]], check=False)
    finally:
        shutil.rmtree(path.parent)
        os._exit(0)  # The threads may be blocked on the command's pipes.


def _main(request: dict[str, Any]) -> None:
    if "probe" not in request:
        _start(request)
        return
    try:
        _download(**request["probe"])
    except _DownloadError as error:
        sys.exit(str(error))


if __name__ == "__main__":
    _main(json.load(sys.stdin))
