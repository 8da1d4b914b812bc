"""Download the files that builds and version pins need."""

from __future__ import annotations

import urllib.error
import urllib.request

from quorate.client.https import https_context
from quorate.errors import Failed

SECONDS = 30
LARGEST = 200 * 2**20


def download(url: str, next_step: str) -> bytes:
    """Return the content of an HTTPS URL. Raises Failed with the URL, the reason and `next_step`."""
    if not url.startswith(("https://", "http://127.0.0.1:")):
        raise Failed(f"{url}: only https URLs are supported")
    try:
        with urllib.request.urlopen(url, timeout=SECONDS, context=https_context()) as response:  # noqa: S310 - the scheme is checked above
            body: bytes = response.read(LARGEST)
    except (urllib.error.URLError, OSError) as error:
        raise Failed(f"{url} cannot be downloaded: {error}. {next_step}") from error
    return body
