"""The certificate authorities for HTTPS requests that do not go through boto3.

`requests` alone ignores the system's store, which is where a company installs its own authority.
"""

from __future__ import annotations

import ssl
from functools import cache


@cache  # Parsing the certificates takes a tenth of a second.
def https_context() -> ssl.SSLContext:
    """Trust the system's store and that of requests. python.org's macOS installer leaves the former empty."""
    from requests.utils import DEFAULT_CA_BUNDLE_PATH  # noqa: PLC0415 - importing requests is slow

    context = ssl.create_default_context()
    context.load_verify_locations(DEFAULT_CA_BUNDLE_PATH)
    return context
