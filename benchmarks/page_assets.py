"""Serve two linked pages that share 40 assets: files of Django's admin, and screenshots from its manual."""

from __future__ import annotations

import mimetypes
from functools import cache
from http.server import BaseHTTPRequestHandler
from pathlib import Path

_ADMIN = Path("/usr/lib/python3/dist-packages/django/contrib/admin/static/admin")
_MANUAL = Path("/usr/share/doc/python-django-doc/html/_images")
_STYLES = ("base", "forms", "widgets", "changelists", "nav_sidebar", "autocomplete", "responsive")
_SCRIPTS = (
    "vendor/jquery/jquery.min",
    "vendor/select2/select2.full.min",
    "vendor/xregexp/xregexp.min",
    "jquery.init",
    "core",
    "actions",
    "autocomplete",
    "calendar",
    "inlines",
    "nav_sidebar",
    "prepopulate",
    "urlify",
    "SelectBox",
    "SelectFilter2",
    "admin/DateTimeShortcuts",
    "admin/RelatedObjectLookups",
)
_ICONS = ("addlink", "alert", "calendar", "changelink", "clock", "deletelink", "no", "yes")
_SCREENSHOTS = ("01", "02", "03t", "04t", "05t", "06t", "07", "08t")
_FILES = (
    *(_ADMIN / f"css/{name}.css" for name in (*_STYLES, "vendor/select2/select2.min")),
    *(_ADMIN / f"js/{name}.js" for name in _SCRIPTS),
    *(_ADMIN / f"img/icon-{name}.svg" for name in _ICONS),
    *(_MANUAL / f"admin{name}.png" for name in _SCREENSHOTS),
)
ASSET_COUNT = len(_FILES)


@cache
def assets() -> dict[str, bytes]:
    """Return the assets by URL path. Raises OSError unless `scripts/setup bench` has installed them."""
    return {f"/{file.suffix[1:]}/{file.name}": file.read_bytes() for file in _FILES}


def _tag(path: str) -> str:
    if path.endswith(".css"):
        return f'<link rel="stylesheet" href="{path}">'
    if path.endswith(".js"):
        return f'<script src="{path}"></script>'
    return f'<img src="{path}">'


def _page() -> bytes:
    head = ["<!doctype html>", '<link rel="icon" href="data:,">', '<a href="/next">Next</a>']
    return "\n".join([*head, *map(_tag, assets())]).encode()


class PageServer(BaseHTTPRequestHandler):
    """An application that compresses nothing, and lets browsers cache its assets but not its pages."""

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self) -> None:
        if self.path in assets():
            self._respond(200, mimetypes.guess_type(self.path)[0], "max-age=3600", assets()[self.path])
        elif self.path in ("/", "/next"):
            self._respond(200, "text/html", "no-cache", _page())
        else:
            self._respond(404, "text/plain", "max-age=3600", b"")

    def _respond(self, status: int, content_type: str | None, cache_control: str, body: bytes) -> None:
        self.send_response_only(status)
        self.send_header("Content-Type", f"{content_type}")
        self.send_header("Cache-Control", cache_control)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)
