"""Request a URL as a browser would, and find the redirects that lead nowhere.

inside.py also runs this file on a node, so it imports only the standard library.

Responses are parsed here because they also come from curl's output, and can follow a `103 Early Hints`, which
`http.client` takes for the final one. `SimpleCookie` drops cookies that browsers accept, such as JSON values.
"""

from __future__ import annotations

import json
import re
import socket
import sys
import threading
import time
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from functools import partial
from typing import NamedTuple
from urllib.parse import quote, urljoin, urlsplit

_REDIRECTS = (301, 302, 303, 307, 308)
_MAX_REDIRECTS = 20
"""The limit of Chrome and Firefox."""
_MAX_EQUAL_REQUESTS = 3
_ROUTED = "quorate-router"
_CHALLENGE = "quorate-login"
_LOCALHOST = re.compile(r"([a-z0-9.-]{1,200}\.)?localhost\.?|127(\.\d{1,3}){3}|0\.0\.0\.0|::1?")
_URL_PUNCTUATION = "%/?:@!$&'()*+,;=[]"


class Response(NamedTuple):
    """The head of an HTTP response. Header names are in lowercase."""

    status: int
    headers: Sequence[tuple[str, str]]

    def values(self, name: str) -> list[str]:
        return [value for key, value in self.headers if key == name]


def read_response(lines: Iterable[str], marker: str = _ROUTED) -> Response | None:
    """Return the first response that has the router's `marker` header, without reading its body."""
    status = 0
    headers: list[tuple[str, str]] = []
    for line in lines:
        if status_line := re.match(r"HTTP/\S+ ([2-9]\d\d)", line):
            status = int(status_line[1])
            headers = []
        elif line.strip():
            name, _, value = line.partition(":")
            headers.append((name.lower(), value.strip()))
        elif status and marker in dict(headers):
            return Response(status, headers)
    return None


def redirect_fault(
    url: str, response: Response | None, request: Callable[[str, str], Response | None]
) -> str:
    """Follow a response's redirects on its own host. Say why no visitor arrives, or return an empty string.

    `request` takes a URL and the value of a Cookie header.
    """
    host = urlsplit(url).hostname
    cookies: dict[str, str] = {}
    sent: list[tuple[str, str]] = []
    while response and response.status in _REDIRECTS and any(response.values("location")):
        try:
            target = urlsplit(urljoin(url, response.values("location")[0]))
            port = target.port
        except ValueError:
            break
        if target.hostname != host:
            # The rest of the address can contain a token.
            return f"redirects to {target.hostname}" if _LOCALHOST.fullmatch(target.hostname or "") else ""
        if (target.scheme, port) not in {("https", None), ("https", 443), ("http", None), ("http", 80)}:
            break
        path = target.path or "/"
        if target.query:
            path += f"?{target.query}"
        # The proxy would redirect plain HTTP to this URL.
        url = f"https://{host}{quote(path, _URL_PUNCTUATION, encoding='latin-1')}"
        _store_cookies(response, cookies)
        cookie = "; ".join(cookies.values())
        if len(sent) == _MAX_REDIRECTS or sent.count((url, cookie)) == _MAX_EQUAL_REQUESTS:
            return "redirects endlessly"
        sent.append((url, cookie))
        response = request(url, cookie)
    return ""


def _store_cookies(response: Response, cookies: dict[str, str]) -> None:
    """Some sites redirect until the visitor returns a cookie, or has deleted one."""
    for header in response.values("set-cookie"):
        pair, *attributes = map(str.strip, header.split(";"))
        name, _, value = pair.partition("=")
        if value and "max-age=0" not in map(str.lower, attributes):
            cookies[name] = pair
        else:
            cookies.pop(name, None)


def _get(
    connection: socket.socket, url: str, authorization: str = "", cookie: str = "", marker: str = _ROUTED
) -> Response | None:
    host, _, path = url.removeprefix("https://").partition("/")
    lines = [f"GET /{path} HTTP/1.1", f"Host: {host}", "User-Agent: quorate", "Accept: */*"]
    lines += ["Quorate-Verify: 1", "Connection: close"]
    if authorization:
        lines.append(f"Authorization: {authorization}")
    if cookie:
        lines.append(f"Cookie: {cookie}")
    with suppress(OSError), connection, connection.makefile(encoding="latin-1") as stream:
        connection.sendall("\r\n".join([*lines, "", ""]).encode("latin-1"))
        return read_response(stream, marker)
    return None


def _main(node: str, port: str, seconds: str) -> None:
    """Print the status and the redirect fault of each HOST/PATH that responds through the node's proxy.

    Standard input maps each HOST/PATH to its Authorization header, or to an empty string.
    """
    addresses: dict[str, str] = json.load(sys.stdin)
    proxy = (node, int(port))
    deadline = time.monotonic() + float(seconds)
    results = {}

    def request(authorization: str, url: str, cookie: str) -> Response | None:
        remaining = deadline - time.monotonic()
        if remaining > 0:
            with suppress(OSError):
                return _get(socket.create_connection(proxy, remaining), url, authorization, cookie)
        return None

    def visit(address: str, connection: socket.socket) -> None:
        url = f"https://{address}"
        follow = partial(request, addresses[address])
        if not addresses[address]:
            response = _get(connection, url)
        elif _get(connection, url, marker=_CHALLENGE):
            response = follow(url, "")
        else:
            return  # The router lacks this route, and another stack's wildcard must not get the password.
        if response:
            results[address] = (response.status, redirect_fault(url, response, follow))

    # An unreachable proxy must fail the program, because that says nothing about a route.
    connections = {address: socket.create_connection(proxy, float(seconds)) for address in addresses}
    threads = [threading.Thread(target=visit, args=pair) for pair in connections.items()]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    json.dump(results, sys.stdout)


if __name__ == "__main__":
    _main(*sys.argv[1:])
