"""Carry a stack's logins through a rollback. No I/O happens here."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from quorate.app.routes.labels import UNMATCHED_LOGIN, Route, routes_of, serving_route
from quorate.contract.labels import LABEL_AUTH, LABEL_HOST, LABEL_LOGIN, LABEL_PROTECTED_HOST
from quorate.contract.routed_hosts import routed_hosts
from quorate.deploy.read.stack_file import fingerprint
from quorate.deploy.revisions.store import Revision
from quorate.swarm.state.services import Raw


def unrouted_logins(earlier: Sequence[Route], present: Sequence[Route]) -> list[Route]:
    """Return the earlier protected routes of which neither the service nor the address remains."""
    services = {route.service for route in present}
    addresses = {route.address for route in present}
    protected = (route for route in earlier if route.login)
    return [route for route in protected if route.service not in services and route.address not in addresses]


def with_present_logins(
    target: Revision, releases: Sequence[Mapping[str, Raw]], recorded: Sequence[Route]
) -> Revision:
    """Give a revision the logins and passwords that apply now.

    `releases` has the running specs, and then those of the good releases after the target, latest first.
    """
    history = [routes_of(specs) for specs in releases]
    present = list(history[0])
    for earlier in (*history[1:], recorded):
        # A public route counts too, so that a login which the user has lifted stays lifted.
        services = {route.service for route in present}
        addresses = {route.address for route in present}
        present += [old for old in earlier if old.service not in services and old.address not in addresses]
    labels = [spec.get("Labels") or {} for specs in releases for spec in specs.values()]
    passwords = list(_passwords(labels))
    wanted = routes_of(target.specs)
    for service in sorted({route.service for route in wanted}):
        own = [route for route in wanted if route.service == service]
        logins = list(_present_logins(own, present, unrouted_logins(history[0], wanted)))
        if own[0].login:
            # The target's own login returns, but with its latest password.
            variable = target.specs[service]["Labels"].get(LABEL_AUTH)
            latest = [login for login, name in passwords if name == variable]
            logins = [login for login in logins if login != UNMATCHED_LOGIN] + latest
        if logins and logins[0] != own[0].login:
            target = _with_login(target, service, logins[0], dict(passwords).get(logins[0], ""))
    return target


def _passwords(labels: Sequence[Mapping[str, str]]) -> Iterator[tuple[str, str]]:
    for own in labels:
        if LABEL_LOGIN in own and LABEL_AUTH in own:
            yield own[LABEL_LOGIN], own[LABEL_AUTH]


def _present_logins(own: Sequence[Route], present: Sequence[Route], lost: Sequence[Route]) -> Iterator[str]:
    """Yield the hashes that now protect a service or one of its addresses, the closest match first."""
    namesakes = [route for route in present if route.service == own[0].service]
    serving = [found for route in own if (found := serving_route(route, present))]
    # A service may have got another name and another host in the same release.
    successors = [*namesakes, *serving] or lost
    return (route.login for route in successors if route.login)


def _with_login(revision: Revision, service: str, login: str, variable: str) -> Revision:
    """Only service labels change, so no task restarts."""
    spec = revision.specs[service]
    added = {LABEL_AUTH: variable, LABEL_LOGIN: login, LABEL_PROTECTED_HOST: routed_hosts(spec["Labels"])}
    labels = {**spec["Labels"], **added}
    labels.pop(LABEL_HOST, None)
    fingerprints = dict(revision.fingerprints)
    if service in fingerprints:
        digests = dict(fingerprints[service])
        digests.pop(f"deploy.labels.{LABEL_HOST}", None)
        digests |= {f"deploy.labels.{key}": fingerprint(value) for key, value in added.items()}
        fingerprints[service] = digests
    specs = {**revision.specs, service: {**spec, "Labels": labels}}
    return replace(revision, specs=specs, fingerprints=fingerprints)
