"""Collect the evidence for `serving_verdict` in bounded time, whatever the state of the cluster."""

from __future__ import annotations

from concurrent.futures import Future, wait
from contextlib import ExitStack, closing
from dataclasses import dataclass

from quorate.app.application import Application
from quorate.app.operate.avoided_tasks import avoided_tasks
from quorate.app.operate.overview import Overview, read_overview
from quorate.app.operate.recent_requests import RecentRequests, read_recent_requests
from quorate.app.operate.serving import DownService, RouteState, Serving, serving_verdict
from quorate.app.operate.stop_reason import stop_reason
from quorate.app.routes.labels import routes_of
from quorate.app.routes.verification import check_routes_once
from quorate.client.access.leader_engine import leader_engine
from quorate.client.background import in_background
from quorate.client.request_table import RequestTable
from quorate.contract.request_log import ROUTER_SERVICE
from quorate.errors import QuorateError
from quorate.suggestions import suggest
from quorate.swarm.docker.batching import listing
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.migrations import is_migration
from quorate.swarm.state.service_state import is_periodic
from quorate.swarm.state.services import SwarmService
from quorate.swarm.state.stacks import LABEL_STACK

_LEADER_SECONDS = 15.0


@dataclass(frozen=True)
class _Deployment:
    overview: Overview
    router_id: str
    requests: Future[RecentRequests]
    stop_reason: str


class ServingReader:
    """A reader that keeps its login until it fails. Use it with `contextlib.closing`."""

    def __init__(self, table: RequestTable, application: Application) -> None:
        self._table = table
        self._application = application
        self._login = ExitStack()
        self._docker_host = ""
        self._pending: Future[_Deployment | None] | None = None

    def close(self) -> None:
        """A read that is still under way logs out when it completes, or with this process."""
        if self._pending:
            self._pending.add_done_callback(lambda _: self._login.close())

    def read(self) -> Serving:
        """Return the application's state. A failure becomes the verdict `unknown`."""
        if self._pending is None or self._pending.done():
            self._pending = in_background(self._ask_leader)
        if not wait([self._pending], _LEADER_SECONDS).done:
            if self._docker_host:
                return Serving("unknown", f"no leader responded within {_LEADER_SECONDS:g} s")
            # Both a blocked login and a manager without a leader take longer than this to fail.
            reason = f"the login did not complete, or found no leader, within {_LEADER_SECONDS:g} s"
            return Serving("unknown", f"{reason}. {suggest('ps')} shows which")
        try:
            deployment = self._pending.result()
        except (QuorateError, OSError) as error:
            return Serving("unknown", str(error))
        return self._check(deployment) if deployment else Serving("not-deployed")

    def _ask_leader(self) -> _Deployment | None:
        try:
            if not self._docker_host:
                tunnel = self._login.enter_context(leader_engine(self._table, patience=_LEADER_SECONDS))
                self._docker_host = tunnel.docker_host
            return _read_deployment(self._docker_host, self._table, self._application)
        except QuorateError:
            self._docker_host = ""
            self._login.close()
            raise

    def _check(self, deployment: _Deployment) -> Serving:
        overview = deployment.overview
        if overview.is_partly_stopped:
            reason = f"it is only partly stopped. Run {suggest('stop')} or {suggest('start')}"
            return Serving("unknown", deployment.stop_reason or reason)
        if overview.is_stopped:
            return Serving("stopped", deployment.stop_reason)
        routes = sorted(routes_of(overview.specs))
        down = _down_services(overview)
        if not routes:
            return Serving("no-routes", down=down)
        recent = deployment.requests.result()  # First, so that it does not count the requests below.
        checks = check_routes_once(routes, deployment.router_id, self._table)
        ready = {row.name: row.ready for row in overview.rows}
        states = [
            RouteState(check, requests, ready[check.service])
            for check, requests in zip(checks, recent.by_route(routes), strict=True)
        ]
        return Serving(
            serving_verdict(states),
            routes=states,
            requests_error=recent.error,
            down=down,
            avoided=avoided_tasks(overview, recent.avoided),
        )


def _down_services(overview: Overview) -> list[DownService]:
    down = []
    for row in overview.rows:
        if row.ready or row.healthy or row.name not in overview.specs:
            continue
        service = SwarmService(row.id, version=0, spec=overview.specs[row.name])
        if not (service.is_job or is_migration(service) or is_periodic(service)):
            down.append(DownService(row.name, row.cause or row.state))
    return down


def _read_deployment(docker_host: str, table: RequestTable, application: Application) -> _Deployment | None:
    requests = in_background(lambda: read_recent_requests(docker_host))
    with closing(StackEngine(docker_host, _LEADER_SECONDS)) as engine, engine.snapshot(listing("services")):
        services = engine.services()
        if not any(service.labels.get(LABEL_STACK) == application.stack for service in services):
            return None
        router_id = next((service.id for service in services if service.name == ROUTER_SERVICE), "")
        overview = read_overview(engine, application, ())
    reason = stop_reason(table, application) if overview.is_stopped else ""
    return _Deployment(overview, router_id, requests, reason)
