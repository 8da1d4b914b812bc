"""Decide each routed service's host names, and attach it to the router's network."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from quorate.app.draft import Draft
from quorate.app.routes.ingress_specs import has_fixed_timeout, https_listener, ingress_obstacle
from quorate.app.routes.lab_helper import lab_helper
from quorate.app.routes.labels import (
    DEFAULT_TIMEOUT_SECONDS,
    Route,
    parse_compression,
    parse_hosts,
    parse_port,
    parse_redirects,
    parse_switch,
    parse_timeout,
    routes_of,
    split_address,
    taken_hosts,
)
from quorate.app.routes.login import protect_routes, public_paths
from quorate.app.routes.upstreams import stale_upstreams
from quorate.cluster.ingress.certificates import certificate_domains
from quorate.contract.labels import (
    LABEL_AUTH,
    LABEL_COMPRESS,
    LABEL_FINISH_REQUESTS,
    LABEL_HOST,
    LABEL_KEEPALIVE,
    LABEL_PORT,
    LABEL_REDIRECT,
    LABEL_STICKY,
    LABEL_TIMEOUT,
    NO_LOGIN,
)
from quorate.deploy.edge_network import EDGE_NETWORK
from quorate.deploy.findings import Finding
from quorate.deploy.read.compose_document import entries, items, read_document, scalar
from quorate.domains import covers
from quorate.suggestions import suggest
from quorate.swarm.state.stacks import LABEL_STACK

_ROUTE_OPTIONS = frozenset(
    {LABEL_COMPRESS, LABEL_FINISH_REQUESTS, LABEL_KEEPALIVE, LABEL_REDIRECT, LABEL_STICKY, LABEL_TIMEOUT}
)


def plan_routes(draft: Draft) -> Iterator[Finding]:
    """Validate the routes' labels, and write their final values."""
    yield from _plan_hosts(draft)
    public = {name for name in draft.services if draft.labels(name).get(LABEL_AUTH) == NO_LOGIN}
    yield from protect_routes(draft)
    yield from public_paths(draft, draft_routes(draft), public)


def _plan_hosts(draft: Draft) -> Iterator[Finding]:
    if lab_helper():
        _avoid_virtual_ips(draft)
    yield from stale_upstreams(draft)
    names = []
    for name in draft.services:
        if draft.labels(name).keys() & {LABEL_HOST, LABEL_PORT}:
            try:
                _validate(draft, name)
                names.append(name)
            except ValueError as error:
                yield Finding("invalid-route", draft.application.service(name), f"{name}: {error}")
        else:
            yield from _unused_labels(draft, name)
    if not names:
        return
    plan = draft.plan
    listener = https_listener(plan)
    if obstacle := ingress_obstacle(plan, draft.live):
        if listener is None and not draft_routes(draft):
            cause = f"no URL is assigned to {', '.join(names)}: {obstacle.cause}"
            obstacle = Finding("not-routed", draft.application.stack, cause, obstacle.remedy)
        yield obstacle
    if plan is None or listener is None:
        return
    for other in plan.listeners:
        if other.protocol == "tcp" and other.target == listener.target:
            cause = f"port {other.port} has the target of port 443, so it serves the site without encryption"
            remedy = f"For a redirect, give the listener on port 80 `target: 81`, and run {suggest('up')}"
            yield Finding("other", draft.application.stack, cause, remedy)
    domains = certificate_domains(draft.table.session, listener)
    inherited = _drop_inherited_hosts(draft, names)
    for name in names:
        stack_without_path = (draft.application.stack, "")
        defaults = inherited.get(name, [stack_without_path])
        yield from _assign_hosts(draft, name, domains, defaults)
        service = draft.services[name]
        service["networks"] = {**(service.get("networks") or {"default": None}), EDGE_NETWORK: None}
    draft.document.setdefault("networks", {})[EDGE_NETWORK] = {"external": True}
    yield from _conflicts(draft)
    yield from _limited_timeouts(draft)


def draft_routes(draft: Draft) -> list[Route]:
    """Return the routes that `plan_routes` has written."""
    app = draft.application
    labels = {app.service(name): {**draft.labels(name), LABEL_STACK: app.stack} for name in draft.services}
    return routes_of({name: {"Labels": own} for name, own in labels.items()})


def _avoid_virtual_ips(draft: Draft) -> None:
    """The lab's kernel may lack IPVS. Swarm requires a virtual IP for a port in the routing mesh."""
    for service in draft.services.values():
        if all(port.get("mode") == "host" for port in service.get("ports") or ()):
            service.setdefault("deploy", {}).setdefault("endpoint_mode", "dnsrr")


def _unused_labels(draft: Draft, name: str) -> Iterator[Finding]:
    for label in sorted(draft.labels(name).keys() & _ROUTE_OPTIONS):
        cause = f"{label} has no effect on {name}, which has no {LABEL_PORT}"
        yield Finding("other", draft.application.service(name), cause)


def _validate(draft: Draft, name: str) -> None:
    labels = draft.labels(name)
    service = draft.services[name]
    if LABEL_PORT not in labels:
        raise ValueError(f"{LABEL_HOST} requires {LABEL_PORT}, the container's HTTP port")
    parse_port(labels[LABEL_PORT])
    if LABEL_TIMEOUT in labels:
        parse_timeout(labels[LABEL_TIMEOUT])
    for label in (LABEL_FINISH_REQUESTS, LABEL_KEEPALIVE, LABEL_STICKY):
        if label in labels:
            parse_switch(label, labels[label])
    if LABEL_COMPRESS in labels:
        parse_compression(labels[LABEL_COMPRESS])
    hosts = []
    if LABEL_HOST in labels:
        hosts = parse_hosts(labels[LABEL_HOST])
        labels[LABEL_HOST] = ",".join(hosts)
    if draft.application.env and not _environment_sets(draft, name, LABEL_REDIRECT):
        labels.pop(LABEL_REDIRECT, None)  # Those hosts belong to the main environment.
    if LABEL_REDIRECT in labels:
        labels[LABEL_REDIRECT] = ",".join(parse_redirects(labels[LABEL_REDIRECT], hosts))
    networks = draft.document.get("networks") or {}
    names = [(networks.get(key) or {}).get("name", key) for key in service.get("networks") or ()]
    if "host" in names:
        raise ValueError(f"the router cannot reach the host network. Remove that network, or {LABEL_PORT}")
    if service["deploy"].get("mode", "").endswith("-job"):
        raise ValueError(f"a job cannot be routed. Remove {LABEL_PORT}")


def _drop_inherited_hosts(draft: Draft, names: Sequence[str]) -> dict[str, list[tuple[str, str]]]:
    """Remove the main environment's hosts, and return the host prefixes and paths that replace them.

    An environment never inherits a host, even if the main one has not been deployed yet. Services that share
    a host share its replacement, which is named after the service with the shortest path.
    """
    app = draft.application
    if not app.env:
        return {}
    addresses = {}
    for name in names:
        if LABEL_HOST in draft.labels(name) and not _environment_sets(draft, name, LABEL_HOST):
            hosts = draft.labels(name).pop(LABEL_HOST)
            addresses[name] = [split_address(address) for address in hosts.split(",")]
    owners: dict[str, str] = {}
    users = [(len(path), name, host) for name, own in addresses.items() for host, path in own]
    for _path_length, name, host in sorted(users):
        owners.setdefault(host, name)
    is_one_site = len(addresses) == len(names) and len(set(owners.values())) == 1

    def prefix(host: str) -> str:
        return app.stack if is_one_site else f"{owners[host]}-{app.stack}"

    return {name: [(prefix(host), path) for host, path in own] for name, own in addresses.items()}


def _assign_hosts(
    draft: Draft, name: str, domains: Sequence[str] | None, defaults: Sequence[tuple[str, str]]
) -> Iterator[Finding]:
    app = draft.application
    labels = draft.labels(name)
    subject = app.service(name)
    covered = f"the certificate covers {', '.join(domains)}" if domains else "the certificate is not in ACM"
    if LABEL_HOST not in labels:
        addresses = [(default_host(draft, name, prefix, domains or ()), path) for prefix, path in defaults]
        if all(host for host, _ in addresses):
            labels[LABEL_HOST] = ",".join(dict.fromkeys(f"{host}{path}" for host, path in addresses))
        else:
            remedy = f"Set {LABEL_HOST} in {app.overlay_name}, or add a wildcard {_to_domains()}"
            yield Finding("host-not-covered", subject, f"{name} has no default host: {covered}", remedy)
    elif domains is None:
        yield Finding("check-skipped", subject, f"the hosts of {name} are not checked: {covered}")
    else:
        for host, _ in map(split_address, labels[LABEL_HOST].split(",")):
            if not any(covers(domain, host) for domain in domains):
                remedy = f"Change {LABEL_HOST}, or add the name {_to_domains()}"
                yield Finding("host-not-covered", subject, f"{name} cannot use {host}: {covered}", remedy)
    if LABEL_REDIRECT in labels and domains is not None:
        for host in labels[LABEL_REDIRECT].split(","):
            if not any(covers(domain, host) for domain in domains):
                cause = f"{LABEL_REDIRECT} of {name} cannot use {host}: {covered}"
                yield Finding(
                    "host-not-covered", subject, cause, f"Remove the name, or add it {_to_domains()}"
                )


def default_host(draft: Draft, name: str, prefix: str, domains: Sequence[str]) -> str | None:
    label = prefix.lower().replace("_", "-")
    hosts = [label + domain.removeprefix("*") for domain in domains if domain.startswith("*.")]
    plain = [] if draft.application.env else [domain for domain in domains if not domain.startswith("*.")]
    # Adding a domain to the cluster must not move a running application.
    running = routes_of(draft.running)
    own = [route.address for route in running if route.service == name]
    if len(own) == 1 and own[0] in (*hosts, *plain):
        return own[0]
    if draft.application.env:  # The services that share a host must keep the same one.
        for host in hosts:
            if any(route.host == host for route in running):
                return host
    if hosts:
        return hosts[0]
    return plain[0] if len(plain) == 1 else None


def _environment_sets(draft: Draft, name: str, label: str) -> bool:
    file = draft.application.files[-1]
    if file.name != draft.application.overlay_name:
        return False
    service = read_document(str(file)).section("services").get(name)
    labels = entries(entries(service).get("deploy")).get("labels")
    assignments = (scalar(item).partition("=") for item in items(labels))
    return label in entries(labels) or any(key == label for key, _, _ in assignments)


def _conflicts(draft: Draft) -> Iterator[Finding]:
    routes = draft_routes(draft)
    yield from taken_hosts(routes, routes_of(draft.live))
    users: dict[str, str] = {}
    for route in routes:
        other = users.setdefault(route.address, route.service)
        if other != route.service:
            cause = f"{other} and {route.service} both use {route.address}"
            yield Finding(
                "host-in-use", route.service, cause, f"Give each its own host or path in {LABEL_HOST}"
            )
    host_users = {route.host: route.service for route in routes}
    for route in routes:
        for host in route.redirects:
            if host in host_users:
                cause = f"{LABEL_REDIRECT} of {route.service} has {host}, which {host_users[host]} uses"
                remedy = f"List the name only once, in either {LABEL_HOST} or {LABEL_REDIRECT}"
                yield Finding("host-in-use", route.service, cause, remedy)
            host_users[host] = route.service


def _limited_timeouts(draft: Draft) -> Iterator[Finding]:
    slow = {route.service for route in draft_routes(draft) if route.timeout > DEFAULT_TIMEOUT_SECONDS}
    if slow and has_fixed_timeout(draft.live):
        cause = (
            f"the cluster's proxy predates {LABEL_TIMEOUT}, and waits only {DEFAULT_TIMEOUT_SECONDS} seconds"
        )
        yield Finding("other", min(slow), cause, f"Run {suggest('up')} to update it")


def _to_domains() -> str:
    return f"to the listener's `domains` and run {suggest('up')}"
