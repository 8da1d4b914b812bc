"""Validation rules for listeners. Each rule's docstring appears in docs/reference/configuration.md."""

from __future__ import annotations

from collections.abc import Iterator
from ipaddress import collapse_addresses

from quorate.contract.port_numbers import (
    CREDENTIALS_PORT,
    GOSSIP_PORT,
    HEALTH_PORT,
    MANAGER_PORT,
    OVERLAY_PORT,
    PROXY_HEALTH_PORT,
    SAMPLES_PORT,
)
from quorate.domains import MAX_CERTIFICATE_DOMAIN
from quorate.settings.network.load_balancers import (
    EVERY_ADDRESS,
    Scheme,
    has_zonal_shift,
    health_probe,
    scheme_of,
    source_networks,
)
from quorate.settings.problems import Problem
from quorate.settings.schema.cluster import Settings
from quorate.settings.schema.ingress import ClientAddress, HealthKeys, ListenerKeys

CLUSTER_PORTS = {
    MANAGER_PORT: "Swarm uses it for joining and Raft",
    GOSSIP_PORT: "Swarm uses it for gossip",
    OVERLAY_PORT: "Swarm uses it for overlay networks",
    SAMPLES_PORT: "the metrics sampler uses it",
}
SERVICE_PORTS = dict.fromkeys((HEALTH_PORT, PROXY_HEALTH_PORT), "the health service uses it")
ENGINE_PORTS = (2375, 2376)
"""The Docker API ports, without and with TLS."""
MAX_SOURCES = 60
"""The default quota of inbound rules per security group."""


def _listeners(settings: Settings) -> Iterator[tuple[str, ListenerKeys]]:
    return ((f"ingress[{position}]", listener) for position, listener in enumerate(settings.ingress))


def repeated_listener_problems(settings: Settings) -> Iterator[Problem]:
    """Listener names and ports must be unique. Listeners that share a target must agree on proxy-protocol."""
    names = dict[str, str]()
    ports = dict[int, str]()
    headers: dict[int, tuple[str, bool]] = {}
    for key, listener in _listeners(settings):
        if (owner := names.setdefault(listener.name, key)) != key:
            reason = f"{owner} already uses this name"
            yield Problem(f"{key}.name", listener.name, "must be unique", reason)
        if (owner := ports.setdefault(listener.port, key)) != key:
            reason = f"{owner} already uses this port; choose a different one"
            yield Problem(f"{key}.port", listener.port, "must be unique", reason)
        with_header = listener.client_address is ClientAddress.PROXY_PROTOCOL
        if listener.transport == "tcp":
            owner, expected = headers.setdefault(listener.target_port, (key, with_header))
            if expected != with_header:
                yield Problem(
                    f"{key}.clientAddress",
                    listener.client_address.value,
                    f"must {'' if expected else 'not '}be proxy-protocol, to match {owner}",
                    f"both forward to port {listener.target_port}, so a client could forge the PROXY "
                    "header; use a different target",
                )


def listener_port_problems(settings: Settings) -> Iterator[Problem]:
    """Listeners cannot use Swarm's or Quorate's ports, or open 2375 or 2376 to the internet."""
    reserved = CLUSTER_PORTS | ({CREDENTIALS_PORT: "serviceRoles uses it"} if settings.service_roles else {})
    for key, listener in _listeners(settings):
        target_key = "target" if listener.target else "port"
        for name, port, taken in (
            ("port", listener.port, reserved),
            (target_key, listener.target_port, reserved | SERVICE_PORTS),
            ("health.port", (listener.health and listener.health.port) or 0, reserved),
        ):
            if port in taken:
                reason = f"{taken[port]}; publish the service on a different port"
                yield Problem(f"{key}.{name}", port, "must not be a reserved port", reason)
        # Collapse the ranges first: two /1 networks also cover the internet.
        anybody = EVERY_ADDRESS in collapse_addresses(source_networks(listener, ()))
        for port in sorted(
            {listener.port, listener.target_port}.intersection(ENGINE_PORTS) if anybody else ()
        ):
            yield Problem(
                f"{key}.from",
                list(listener.sources),
                f"must not be the whole internet on port {port}",
                "the Docker API on this port grants root access; use `quorate cluster docker`, which needs "
                "no open port",
            )


def listener_protocol_problems(settings: Settings) -> Iterator[Problem]:
    """Only tls takes a certificate; it needs one or a domain. udp needs preserve, and a port in health."""
    for key, listener in _listeners(settings):
        if listener.protocol == "tls" and not (listener.certificate or listener.all_domains):
            reason = "set domain to request one from ACM, or use tcp to terminate TLS in the service"
            yield Problem(f"{key}.certificate", "(not set)", "must be set with protocol: tls", reason)
        if listener.certificate and listener.protocol != "tls":
            limit = f"must be omitted with protocol: {listener.protocol}"
            reason = "traffic would not be encrypted; remove it or set protocol: tls"
            yield Problem(f"{key}.certificate", listener.certificate, limit, reason)
        if listener.protocol == "udp" and listener.client_address is not ClientAddress.PRESERVE:
            yield Problem(
                f"{key}.clientAddress",
                listener.client_address.value,
                "must be preserve with protocol: udp",
                "Network Load Balancers always preserve the client address for UDP; remove the key",
            )
        kind = (listener.protocol, listener.port, listener.client_address)
        if listener.trusted_proxies and kind != ("tls", 443, ClientAddress.PRESERVE):
            yield Problem(
                f"{key}.trustedProxies",
                listener.trusted_proxies[0],
                "requires protocol: tls, port: 443 and clientAddress: preserve",
                "Quorate's proxy serves that listener, and must see the CDN's address; move or remove it",
            )
        if listener.health == HealthKeys():
            reason = "omit it to use the ingress stack's health service"
            yield Problem(f"{key}.health", {}, "must have a path or a port", reason)
        elif listener.protocol == "udp" and listener.health and listener.health.port is None:
            reason = f"health checks use TCP, but port {health_probe(listener).port} is published for UDP"
            yield Problem(f"{key}.health.port", "(not set)", "must be set with protocol: udp", reason)


def _listener_http2_problems(settings: Settings) -> Iterator[Problem]:
    """Only a tls listener takes http2."""
    for key, listener in _listeners(settings):
        if listener.http2 and listener.protocol != "tls":
            limit = f"must be omitted with protocol: {listener.protocol}"
            reason = "the load balancer offers HTTP/2 in the TLS handshake; remove it or set protocol: tls"
            yield Problem(f"{key}.http2", True, limit, reason)


def _listener_strict_checks_problems(settings: Settings) -> Iterator[Problem]:
    """Only the tls listener on port 443 takes strictChecks, and not with proxy-protocol."""
    for key, listener in _listeners(settings):
        if listener.strict_checks and not listener.suits_packaged_proxy:
            limit = "requires protocol: tls and port: 443, without clientAddress: proxy-protocol"
            reason = "it configures Quorate's proxy, which serves that listener; move or remove it"
            yield Problem(f"{key}.strictChecks", True, limit, reason)


def _listener_zonal_shift_problems(settings: Settings) -> Iterator[Problem]:
    """With crossZone, a load balancer with zonalShift cannot have a udp listener."""
    for key, listener in _listeners(settings):
        is_shifted = has_zonal_shift(settings, scheme_of(listener))
        if is_shifted and settings.cross_zone and listener.protocol == "udp":
            limit = "must be tcp or tls on a load balancer with zonalShift and crossZone"
            reason = "AWS cannot shift UDP traffic that crosses zones; remove zonalShift or crossZone"
            yield Problem(f"{key}.protocol", "udp", limit, reason)


def listener_target_problems(settings: Settings) -> Iterator[Problem]:
    """Each listener needs targets: existing pools or schedulable managers."""
    names = [pool.name for pool in settings.workers]
    for key, listener in _listeners(settings):
        for nth, pool in enumerate(listener.pools):
            if pool not in names:
                limit = f"must be a pool in workers ({', '.join(names) or 'none'})"
                yield Problem(f"{key}.pools[{nth}]", pool, limit, "only this cluster's pools can be targets")
        if not names and not settings.managers_schedulable:
            reason = "no node runs tasks; add a pool to workers, or set managersSchedulable: true"
            yield Problem(key, listener.name, "must have target nodes", reason)


def listener_source_problems(settings: Settings) -> Iterator[Problem]:
    """Listeners can have 60 sources in total. With network, public listeners need public subnets."""
    sources = sum(len(listener.sources) for listener in settings.ingress)
    if sources > MAX_SOURCES:
        yield Problem(
            "ingress",
            f"{sources} sources",
            f"must have at most {MAX_SOURCES} entries in from across all listeners",
            "each is an inbound rule in the same security group; merge adjacent networks",
        )
    outside = [
        listener.name for listener in settings.ingress if scheme_of(listener) is Scheme.INTERNET_FACING
    ]
    if settings.network is None or not outside:
        return
    for zone, subnets in settings.network.subnets.items():
        if zone in settings.zones and not subnets.public:
            yield Problem(
                f"network.subnets.{zone}.public",
                "(not set)",
                f"must be set because the listener {outside[0]} is open to public addresses",
                "the load balancer needs a public subnet in each zone; specify one or use from: vpc",
            )


def listener_domain_problems(settings: Settings) -> Iterator[Problem]:
    """A domain has one load balancer and one hostedZone, and at most 64 characters in a new certificate."""
    first: dict[str, tuple[str, ListenerKeys]] = {}
    for key, listener in _listeners(settings):
        if not listener.all_domains:
            if listener.hosted_zone:
                reason = "it names the record to create; set it or remove hostedZone"
                yield Problem(f"{key}.domain", "(not set)", "must be set with hostedZone", reason)
            continue
        if listener.hosted_zone and listener.dns == "external":
            reason = "no Route 53 records are created; remove one of the keys"
            yield Problem(
                f"{key}.hostedZone", listener.hosted_zone, "must be omitted with dns: external", reason
            )
        if listener.domain and listener.domains:
            reason = "add the name to that list instead"
            yield Problem(f"{key}.domain", listener.domain, "must be omitted with domains", reason)
        domain_key = f"{key}.{listener.domain_key}"
        shortest = listener.all_domains[0]
        if listener.requests_certificate and len(shortest) > MAX_CERTIFICATE_DOMAIN:
            limit = f"must have at most {MAX_CERTIFICATE_DOMAIN} characters"
            reason = "ACM limits a certificate's name; use a shorter name or a wildcard, or set certificate"
            yield Problem(domain_key, shortest, limit, reason)
        for domain in listener.all_domains:
            owner, other = first.setdefault(domain, (key, listener))
            if scheme_of(other) is not scheme_of(listener):
                reason = f"{owner} points it to the {scheme_of(other)} load balancer; choose another domain"
                yield Problem(domain_key, domain, "must point to one load balancer", reason)
            elif other.dns != listener.dns:
                reason = "both listeners share one DNS record"
                yield Problem(f"{key}.dns", listener.dns, f"must be the same as in {owner}", reason)
            elif other.hosted_zone != listener.hosted_zone:
                value = listener.hosted_zone or "(not set)"
                reason = "both listeners share one DNS record"
                yield Problem(f"{key}.hostedZone", value, f"must be the same as in {owner}", reason)


LISTENER_RULES = (
    repeated_listener_problems,
    listener_port_problems,
    listener_protocol_problems,
    _listener_http2_problems,
    _listener_strict_checks_problems,
    _listener_zonal_shift_problems,
    listener_target_problems,
    listener_source_problems,
    listener_domain_problems,
)
