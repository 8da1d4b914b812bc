"""The callbacks, results and routing steps of releases in version 0.4.0."""

from __future__ import annotations

import argparse
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from functools import partial
from types import SimpleNamespace

from quorate.cli.app.release_report import release_command
from quorate.contract.labels import LABEL_HOST, LABEL_PORT
from quorate.contract.plan import Plan
from quorate.errors import Failed, QuorateError
from quorate.operations.app.application import Application
from quorate.operations.app.deployed.serving import StackHistory, find_serving
from quorate.operations.app.draft import Draft
from quorate.operations.app.release.command import ReleaseCommand
from quorate.operations.app.release.state import Ending, ReleaseState
from quorate.operations.app.routes import Route, RouteCheck, publish_routes, routes_of
from quorate.operations.app.routes.ingress import Say
from quorate.operations.app.routes.publishing import delete_route_record, set_routes
from quorate.operations.app.routes.readiness import PROBE_SOURCE, PROBE_TARGET, outdated_nodes
from quorate.operations.cluster.request_table import RequestTable
from quorate.operations.deploy.findings import Finding, RefusalPolicy
from quorate.operations.deploy.leader_calls import LeaderCalls
from quorate.operations.deploy.outcome import DeployOutcome
from quorate.operations.deploy.plan.preview import DeployPreview
from quorate.swarm.retry import Deadline

_SHARED = ("application", "table", "leader", "policy", "timeout", "check", "delete_volumes")


@dataclass
class ReleaseResult:
    """Use `ReleaseState`."""

    outcome: DeployOutcome = field(default_factory=DeployOutcome)
    findings: Sequence[Finding] = ()
    urls: Sequence[RouteCheck] = ()
    target: int = 0
    previous: int = 0
    restored: int = 0
    unchanged: int = 0
    is_restoring: bool = False
    not_restored: str = ""
    needs_downgrade: bool = False

    @property
    def migrated(self) -> list[str]:
        return ReleaseState(deployment=self.outcome).migrated


@dataclass(kw_only=True)
class Release:
    """Use `ReleaseCommand`."""

    application: Application
    table: RequestTable
    leader: LeaderCalls
    policy: RefusalPolicy
    timeout: float
    check: bool
    delete_volumes: Sequence[str]
    say: Callable[[str, str], None]
    approve: Callable[[DeployPreview | None, Sequence[Finding]], None]
    conclude: Callable[[DeployOutcome], None]
    result: ReleaseResult
    _state: ReleaseState | None = None

    def deploy(self, *, rerun: Sequence[str], roll_back: bool, with_registry_auth: bool) -> None:
        with self._command() as command:
            command.deploy(rerun=rerun, roll_back=roll_back, with_registry_auth=with_registry_auth)

    def roll_back(self, number: int | None) -> None:
        with self._command() as command:
            command.roll_back(number)

    @contextmanager
    def _command(self) -> Iterator[ReleaseCommand]:
        result = self.result
        state = self._state or ReleaseState(deployment=self.result.outcome)
        output = SimpleNamespace(event=self.say, preview=self.approve, tasks=self.conclude)
        try:
            yield ReleaseCommand(**{key: getattr(self, key) for key in _SHARED}, output=output, state=state)
        finally:
            ending = state.outcome.ending
            serving = state.outcome.serving
            result.findings, result.urls, result.target = state.findings, state.urls, state.target
            result.unchanged, result.previous = (serving, 0) if ending is Ending.UNCHANGED else (0, serving)
            result.restored = serving if ending is Ending.RESTORED else 0
            result.is_restoring = ending in {Ending.RESTORING, Ending.RESTORED}
            result.not_restored = state.outcome.reason
            result.needs_downgrade = "data-downgrade" in state.outcome.allow


@contextmanager
def reported_release(arguments: argparse.Namespace) -> Iterator[Release]:
    """Use `release_command`."""
    with release_command(arguments) as command:
        yield Release(
            **{key: getattr(command, key) for key in _SHARED},
            say=command.output.event,
            approve=command.output.preview,
            conclude=command.output.tasks,
            result=ReleaseResult(command.state.deployment),
            _state=command.state,
        )


@contextmanager
def routing(  # noqa: PLR0917
    leader: LeaderCalls, plan: Plan | None, stack: str, routes: Sequence[Route], deadline: Deadline, say: Say
) -> Iterator[None]:
    """Use `set_routes`."""

    def route(wanted: Sequence[Route] | None) -> None:
        state, history = leader.ask(lambda engine: (engine.stack(stack), StackHistory.read(engine, stack)))
        serving = routes_of((find_serving(state, history, 0, responds=True) or state).specs)
        wanted = routes_of(state.specs) if wanted is None else wanted
        set_routes(leader, lambda: plan, stack, wanted, serving=serving, report=say)

    route(routes)
    try:
        yield
    except BaseException as error:
        with suppress(QuorateError):
            leader.ask_once(partial(delete_route_record, stack=stack))
            if isinstance(error, Failed):
                publish_routes(leader, say)
        raise
    route(None)


_TIMING = {"interval": "2s", "timeout": "30s", "retries": 45}
_READY_MARK = "/dev/shm/.quorate-ready"  # noqa: S108 - in the container, where any user may write it
# The arguments are the probe, the port, the host and the mark. A server that is bound to 127.0.0.1 refuses
# 127.0.0.2, as it would refuse the router.
_SCRIPT = r"""
"$0" nc -w 2 127.0.0.2 "$1" -e "$0" true 2>&- || { echo "nothing listens on 0.0.0.0:$1"; exit 1; }
[ -e "$3" ] || "$0" nc -w 2 127.0.0.2 "$1" -e "$0" sh -c '
  printf "GET / HTTP/1.1\r\nHost: %s\r\nX-Forwarded-Proto: https\r\nConnection: close\r\n\r\n" "$0"
  read -t 25 -r _ status _ && case $status in [1-4]*) exit 0; esac; exit 1
' "$2" || { echo "GET / on port $1 returns a 5xx status or no response"; exit 1; }
true >"$3"; exit 0
"""


def add_readiness(draft: Draft, has_health_check: Callable[[str], bool | None]) -> Iterator[Finding]:
    """`has_health_check` tells whether the image of a Compose service has one, or None if that is unknown."""
    for name, service in draft.services.items():
        port = draft.labels(name).get(LABEL_PORT, "")
        check = service.get("healthcheck") or {}
        disabled = check.get("disable") or check.get("test") == ["NONE"]
        if not port.isdecimal() or (check.get("test") and not disabled):
            continue
        if in_image := (False if disabled else has_health_check(name)):
            continue
        subject = draft.application.service(name)
        if outdated := draft.ask(outdated_nodes):
            cause = (
                f"{name} would get requests before it listens: it has no known health check, and the node "
                f"image of {', '.join(outdated):.200} predates the port probe"
            )
            remedy = "Add a `healthcheck`, or run `quorate image build` and `quorate cluster upgrade`"
            yield Finding("readiness-unchecked", subject, cause, remedy)
            continue
        if in_image is None:
            cause = f"the image of {name} was not inspected for a health check, so its port is probed"
            yield Finding("check-skipped", subject, cause)
        host = draft.labels(name).get(LABEL_HOST, "localhost").partition(",")[0]
        script = _SCRIPT.replace("$", "$$")
        test = ["CMD", PROBE_TARGET, "sh", "-c", script, PROBE_TARGET, port, host, _READY_MARK]
        service["healthcheck"] = {**_TIMING, **({} if disabled else check), "test": test}
        mount = {"type": "bind", "source": PROBE_SOURCE, "target": PROBE_TARGET, "read_only": True}
        service["volumes"] = [*service.get("volumes", ()), mount]
