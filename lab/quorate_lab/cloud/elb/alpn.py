"""The ALPN policies of TLS listeners. Source: Network Load Balancer guide, "ALPN policies"."""

from __future__ import annotations

ALPN_POLICIES: dict[str, tuple[str, ...]] = {
    "HTTP1Only": ("http/1.1", "http/1.0"),
    "HTTP2Only": ("h2",),
    "HTTP2Optional": ("http/1.1", "http/1.0", "h2"),
    "HTTP2Preferred": ("h2", "http/1.1", "http/1.0"),
    "None": (),
}
"""The protocols that each policy negotiates, in order of preference."""
