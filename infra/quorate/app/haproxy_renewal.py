"""Give the ingress a fresh copy of HAProxy, and change nothing else. A release renews the relays."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace

from quorate.app.routes.ingress import Ingress
from quorate.app.routes.ingress_specs import HEALTH, LABEL_DIGEST, PROXY, ROUTER, ingress_obstacle
from quorate.app.routes.proxy_image import ProxyImage, fresh_copy
from quorate.app.routes.publishing import installed_service
from quorate.client.aws.errors import is_denied
from quorate.client.request_table import RequestTable
from quorate.cluster.status.target_health import proxy_restart_risk
from quorate.contract.plan import Plan
from quorate.contract.repositories import is_default_haproxy
from quorate.errors import Failed, Unknown
from quorate.suggestions import command_line, suggest
from quorate.swarm.state.ingress import published_ports
from quorate.swarm.state.services import HALTED, SwarmService
from quorate.swarm.state.stacks import StackState


@dataclass(frozen=True)
class Result:
    """`state` is renewed, current or skipped. In a check, due replaces the first two."""

    service: str
    state: str
    reason: str = ""


@dataclass
class Renewal:
    """`interrupt` accepts failed requests. It adds the health service, which the internet cannot reach."""

    ingress: Ingress
    table: RequestTable
    plan: Plan
    interrupt: bool

    def run(self, *, check: bool) -> Iterator[Result]:
        """Yield each service's result once it is final. Raises an error if the copy or an update fails."""
        state = self.ingress.state()
        image = None
        states: dict[str, str] = {}
        # The router comes first, because its old tasks keep serving if the image does not work.
        for name in (ROUTER, PROXY, HEALTH) if self.interrupt else (ROUTER, PROXY):
            if not (service := state.service(name)) or LABEL_DIGEST not in service.labels:
                return
            if not self.plan.ecr_registry:
                result = Result(
                    name, "skipped", f"it needs a registry. Set `ecr: true`, and run {suggest('up')}"
                )
            elif not is_default_haproxy(service.image):
                result = Result(name, "skipped", "it runs your own image")
            elif states.get(ROUTER) == "skipped":
                result = Result(name, "skipped", "the router must run the new image first")
            elif check:
                reason = self._obstacle(state, name)
                result = Result(name, "skipped" if reason else "due", reason)
            else:
                image = image or fresh_copy(self.ingress.leader, self.plan, self.ingress.say)
                result = self._renew(name, image)
            states[name] = result.state
            yield result

    def _renew(self, name: str, image: ProxyImage) -> Result:
        if _runs(self.ingress.settled(name), name, image.name):  # An interrupted run's update continues.
            return Result(name, "current")
        with self.ingress.locked():
            state = self.ingress.state()
            if reason := self._obstacle(state, name):
                return Result(name, "skipped", reason)
            self.ingress.say(name, "replacing its tasks")
            if installed := installed_service(self.ingress, state, self.plan, name):
                self.ingress.write(replace(installed, image=image.name), image.login)
            if name == ROUTER:
                # A change of routes must not adopt an untried image. Only the other services take minutes.
                self.ingress.settled(name)
        if not _runs(self.ingress.settled(name), name, image.name):
            tasks = command_line("cluster docker -- service ps --no-trunc", name)
            raise Failed(f"{name} does not run the new image. To see why, run `{tasks}`")
        return Result(name, "renewed")

    def _obstacle(self, state: StackState, name: str) -> str:
        service = state.service(name)
        if service is None or service.update in HALTED:
            return f"it was removed, or its last update is paused. See {suggest('cluster services')}"
        if not installed_service(self.ingress, state, self.plan, name):
            if unused := ingress_obstacle(self.plan, {}):
                return (
                    f"{unused.cause}. If unused, run {suggest('cluster docker -- stack rm', unused.subject)}"
                )
            return f"its settings would change too. Run {suggest('up')} first"
        if self.interrupt or not (risk := self._risk(state, service)):
            return ""
        return f"{risk}. To renew it anyway, run {suggest('cluster renew --interrupt')}"

    def _risk(self, state: StackState, service: SwarmService) -> str:
        router = state.service(ROUTER)
        if router is None or len(state.serving_tasks(router)) < (router.replicas or 0):
            return "a router is down"
        ports = {port.port for port in published_ports(service)}  # The router has none.
        listeners = [listener for listener in self.plan.listeners if listener.target in ports]
        try:
            return proxy_restart_risk(self.table, listeners)
        except Unknown as error:
            if not is_denied(error):
                raise
            return "this role may not read whether the load balancer can spare a node"


def _runs(state: StackState, name: str, image: str) -> bool:
    service = state.service(name)
    if service is None or service.image != image:
        return False
    tasks = state.serving_tasks(service)
    is_serving = bool(tasks) or name == HEALTH  # The steward decides when a node gets a health task.
    return is_serving and not any(task.id in state.outdated for task in tasks)
