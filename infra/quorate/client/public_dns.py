"""Look up names as the internet sees them."""

from __future__ import annotations

import os
from ipaddress import ip_address
from urllib.parse import urlsplit

import dns.exception
import dns.resolver

from quorate.domains import canonical_name
from quorate.errors import Unknown, UsageError

_SERVER_VARIABLE = "QUORATE_DNS_SERVER"
_TIMEOUT_SECONDS = 5.0


class ServerFailure(Unknown):
    """The resolver responded with SERVFAIL, as it does for a delegation to servers that lack the zone."""


def look_up(name: str, kind: str) -> set[str]:
    """Return the values of a name's records of one type, if any. Raises Unknown without a clear response."""
    try:
        records = _resolver().resolve(f"{name}.", kind, lifetime=_TIMEOUT_SECONDS)
    except (dns.resolver.NXDOMAIN, dns.resolver.NoAnswer):
        return set()
    except (dns.exception.DNSException, OSError) as error:
        cause = "timed out" if isinstance(error, dns.exception.Timeout) else f"failed ({error!s:.200})"
        responses = {entry[3] for entry in getattr(error, "kwargs", {}).get("errors", ())}
        kind_of_error = ServerFailure if responses == {"SERVFAIL"} else Unknown
        raise kind_of_error(f"the DNS lookup of {name} {cause}") from error
    return {canonical_name(record.to_text()) for record in records}


def name_servers(zone: str) -> set[str]:
    """Return a zone's working name servers. Raises Unknown if the resolver may be at fault."""
    try:
        return look_up(zone, "NS")
    except ServerFailure:
        look_up(zone.rpartition(".")[2], "NS")  # A broken resolver also fails for the top-level domain.
        return set()


def points_to(name: str, target: str) -> bool:
    """Return whether a name has a CNAME to `target` or, like an ALIAS record, one of its addresses."""
    return canonical_name(target) in look_up(name, "CNAME") or bool(look_up(name, "A") & look_up(target, "A"))


def _resolver() -> dns.resolver.Resolver:
    if not (server := os.environ.get(_SERVER_VARIABLE)):
        if os.environ.get("AWS_ENDPOINT_URL"):  # Public DNS knows nothing about a simulated account.
            raise Unknown(f"DNS was not queried, because AWS_ENDPOINT_URL is set without {_SERVER_VARIABLE}")
        return dns.resolver.Resolver()
    resolver = dns.resolver.Resolver(configure=False)
    try:
        address = urlsplit(f"//{server}")
        resolver.port = address.port or 53
        resolver.nameservers = [str(ip_address(address.hostname or ""))]
    except ValueError:
        raise UsageError(
            f"invalid {_SERVER_VARIABLE} {server!r:.80}: expected an IP address and an optional port, "
            "such as 192.0.2.1 or [2001:db8::1]:53"
        ) from None
    return resolver
