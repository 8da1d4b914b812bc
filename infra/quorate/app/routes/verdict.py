"""Decide whether a release's routes answer as well as those of the release that it replaces."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from http import HTTPStatus

from quorate.app.routes.ingress import Say
from quorate.app.routes.inside import (
    NO_RESPONSE,
    BrokenRedirect,
    InsideClient,
    NoProxy,
    is_acceptable,
    is_success,
    with_fault,
)
from quorate.app.routes.labels import Route, required_logins, routes_of
from quorate.app.routes.publishing import present_routes
from quorate.app.routes.readiness import probed_address
from quorate.app.routes.stored_logins import UNKNOWN_LOGIN
from quorate.app.routes.verification import RouteCheck, verify_routes
from quorate.deploy.findings import Finding, RefusalPolicy
from quorate.swarm.state.services import Raw, SwarmService

_BEFORE_SECONDS = 10
_AT_ONCE_SECONDS = 2
STATUS_CHANGE = "status-change"


@dataclass
class RouteVerdict:
    """The responses of a stack's routes. Call `observe` before the release writes anything."""

    client: InsideClient
    stack: str
    policy: RefusalPolicy
    report: Say
    failing: set[str] = field(default_factory=set)
    """The addresses that were already failing before the release."""
    _succeeding: set[str] = field(default_factory=set)
    _statuses: Mapping[Route, int] = field(default_factory=dict)
    is_stopped: bool = field(default=False, kw_only=True)
    _unknown: set[str] = field(default_factory=set, init=False)
    """The addresses whose earlier status a login has hidden. Only the new release is held to a success."""

    def observe(self, specs: Mapping[str, Raw], wanted: Sequence[Route], earlier: Collection[str]) -> None:
        """Request the present routes. `earlier` has those that succeeded before an unfinished release."""
        statuses: Mapping[Route, int] = {}
        try:
            statuses = self.client.statuses(self._testable_routes(specs), _accept_any_status, _BEFORE_SECONDS)
        except NoProxy as error:
            self.report(self.stack, f"warning: cannot request the serving release: {error}")
        hidden = self._behind_unknown_login(specs, statuses)
        self._unknown = set(map(probed_address, hidden))
        self.failing = {
            probed_address(route)
            for route, status in statuses.items()
            if route not in hidden and not is_acceptable(route, status, earlier)
        }
        good = [route for route, status in statuses.items() if is_success(status)] + hidden
        self._succeeding = {*earlier, *map(probed_address, good)}
        # A new host is held to the standard of its service's other hosts, or of the one that it replaces.
        present = {route.address for route in routes_of(specs)}
        kept = {route.address for route in wanted}
        for new in wanted:
            if new.address in present or new.is_wildcard:
                continue
            same_path = (old for old in good if old.path == new.path)
            if any(old.service == new.service or old.address not in kept for old in same_path):
                self._succeeding.add(probed_address(new))

    @property
    def strict(self) -> frozenset[str]:
        """The addresses that must keep answering below 400, without a broken redirect."""
        if self.policy.refuses(Finding(STATUS_CHANGE, self.stack, cause="")):
            return frozenset(self._succeeding)
        return frozenset()

    @property
    def strict_in_restore(self) -> frozenset[str]:
        """A restored release need not answer better than it was seen to answer."""
        return self.strict - self.failing - self._unknown

    @property
    def was_responding(self) -> bool:
        """True if every route was seen to answer acceptably before the release."""
        return not (self.failing or self._unknown or self.is_stopped)

    def failures(
        self, specs: Mapping[str, Raw], *, is_restore: bool = False, beside: Sequence[Route] = ()
    ) -> list[RouteCheck]:
        """Request the routes of these specs. A restored release need not answer better than it did.

        `beside` has the router's routes, if those still include earlier ones. Their logins then apply, so the
        routes that become public must be requested again later.
        """
        routes = self._testable_routes(specs)
        for route in self._running_routes(specs):
            if route not in routes:
                self.report(route.service, f"warning: {route.url} is not verified, because {UNKNOWN_LOGIN}")
        protected = required_logins([*beside, *routes_of(specs)])
        routes = [route for route in routes if route.login or route.address not in protected]
        if is_restore:
            routes = [route for route in routes if probed_address(route) not in self.failing]
        accepts = partial(is_acceptable, strict=self.strict_in_restore if is_restore else self.strict)
        try:
            self._statuses = self.client.statuses(routes, accepts)
        except NoProxy as error:
            self.report(self.stack, f"warning: cannot request the routes from inside the cluster: {error}")
            # A status is known only if the response came from this cluster's router.
            checks = verify_routes(self.client.leader, self.stack, self.report, self.client.table)
            known = {check.url: with_fault(check.status, check.redirect) for check in checks if check.status}
            statuses = {route: known.get(route.url) for route in routes}
            self._statuses = {route: status for route, status in statuses.items() if status}
        return [
            _failure(route, status) for route, status in self._statuses.items() if not accepts(route, status)
        ]

    def has_requested(self, specs: Mapping[str, Raw]) -> bool:
        """Return whether the last call of `failures` got a status from every running route."""
        return self._statuses.keys() >= set(self._running_routes(specs))

    def responds(self, specs: Mapping[str, Raw]) -> bool:
        """Return whether all routes answer acceptably at once."""
        try:
            statuses = self.client.statuses(
                self._testable_routes(specs), _accept_any_status, _AT_ONCE_SECONDS
            )
        except NoProxy:
            return False
        return all(is_acceptable(route, status, self.strict) for route, status in statuses.items())

    def confirmed(self, urls: Sequence[RouteCheck]) -> Sequence[RouteCheck]:
        """Discard earlier requests from outside if an old task may have answered one differently."""
        statuses = {route.url: status for route, status in self._statuses.items()}
        agree = all(check.status is None or check.status == statuses.get(check.url) for check in urls)
        return urls if agree and not any(check.redirect for check in urls) else ()

    def broken_redirects(self) -> Sequence[RouteCheck]:
        """Return the accepted routes whose redirects lead nowhere."""
        return [
            RouteCheck(route.url, route.service, "ok", int(status), f"status {status}", redirect=status.fault)
            for route, status in self._statuses.items()
            if isinstance(status, BrokenRedirect)
        ]

    def status_changes(self) -> Sequence[Finding]:
        """Report the accepted routes that now answer with 4xx or a broken redirect."""
        return [
            Finding(STATUS_CHANGE, route.service, f"{route.url} now {_describe(status)}")
            for route, status in self._statuses.items()
            if not is_acceptable(route, status, self._succeeding)
        ]

    def _behind_unknown_login(self, specs: Mapping[str, Raw], statuses: Mapping[Route, int]) -> list[Route]:
        """Return the present routes that count as succeeding, because the router keeps their status hidden.

        Their password has been replaced, or an interrupted release has added one that the labels lack.
        """
        gaining = set()
        if NO_RESPONSE in statuses.values():
            present = self.client.leader.ask(partial(present_routes, stack=self.stack))
            gaining = set(required_logins(present))
        hidden = []
        for route in self._running_routes(specs):
            may_have_gained = (
                not route.login and route.address in gaining and statuses.get(route) == NO_RESPONSE
            )
            if may_have_gained or not self.client.site_logins.can_request(route):
                hidden.append(route)
                self.report(route.service, f"cannot log in to {route.url}, so it counts as having succeeded")
        return hidden

    def _testable_routes(self, specs: Mapping[str, Raw]) -> list[Route]:
        """Without its password, a request gets the router's 401, which says nothing about a release."""
        return list(filter(self.client.site_logins.can_request, self._running_routes(specs)))

    def _running_routes(self, specs: Mapping[str, Raw]) -> list[Route]:
        """Return the routes of the services that are neither stopped nor scaled to zero."""
        if self.is_stopped:
            return []
        services = (SwarmService(name, version=0, spec=spec) for name, spec in specs.items())
        return sorted(routes_of({service.id: service.spec for service in services if service.replicas != 0}))


def _accept_any_status(_route: Route, _status: int) -> bool:
    return True


def _describe(status: int) -> str:
    return status.fault if isinstance(status, BrokenRedirect) else f"responds with {status}"


def _failure(route: Route, status: int) -> RouteCheck:
    if status == NO_RESPONSE:
        return RouteCheck(route.url, route.service, "failed", detail=f"{route.url} does not respond")
    detail = f"{route.url} {_describe(status)}"
    if status < HTTPStatus.INTERNAL_SERVER_ERROR:
        detail += f", unlike the serving release. If that is intended, pass --allow {STATUS_CHANGE}"
    redirect = status.fault if isinstance(status, BrokenRedirect) else ""
    return RouteCheck(route.url, route.service, "failed", int(status), detail, redirect=redirect)
