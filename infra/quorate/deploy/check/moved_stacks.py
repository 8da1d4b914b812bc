"""Note what a stack from another swarm would miss on this cluster, although it converges."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace
from itertools import chain

from quorate.contract.labels import LABEL_JOB_SCHEDULE
from quorate.contract.port_numbers import HEALTH_PORT, PROXY_HEALTH_PORT
from quorate.contract.published_ports import PublishedPort
from quorate.deploy.check.context import Context
from quorate.deploy.findings import Finding
from quorate.deploy.stack_specs import published
from quorate.placement.filters import suits
from quorate.scaling.job_schedule import read_job_schedule
from quorate.suggestions import suggest
from quorate.swarm.state.ingress import published_ports, serves_on_its_node
from quorate.swarm.state.occupancy import read_service
from quorate.swarm.state.services import SwarmService

_WEB_PORTS = frozenset({80, 443})
_SPARE_PORTS = range(10000, 65536)
_CRONJOB_ENABLE = "swarm.cronjob.enable"
_CRONJOB_REPLICAS = "swarm.cronjob.replicas"
_CRONJOB_SCHEDULE = "swarm.cronjob.schedule"
_TRUE = frozenset({"1", "t", "true"})
_CRONJOB_TIMES = re.compile(r"(?:(?:CRON_)?TZ=(?P<zone>\S+)\s+)?(?P<times>.*)", re.DOTALL)


def check_listeners(context: Context) -> Iterator[Finding]:
    plan = context.cluster_plan
    if plan is None:
        return
    endpoints = [raw["Spec"].get("EndpointSpec") for raw in context.live.values()]
    endpoints += [spec.get("EndpointSpec") for spec in context.specs.services.values()]
    has_health_service = any(f"{HEALTH_PORT}/tcp" in published(endpoint) for endpoint in endpoints)
    taken = {listener.port for listener in plan.listeners}
    for service in context.services:
        for port in published_ports(service):
            if port.port in {HEALTH_PORT, PROXY_HEALTH_PORT} or port.is_reached(plan.listeners):
                continue
            cause = f"{service.name} publishes {port.port}/{port.protocol}, but no listener forwards to it"
            remedy = "A load balancer forwards only TCP and UDP"
            if port.protocol != "sctp":
                # Listeners need distinct ports, even for different protocols.
                front = next(number for number in chain([port.port], _SPARE_PORTS) if number not in taken)
                taken.add(front)
                line = _listener_line(port, front, has_health_service=has_health_service)
                remedy = (
                    f"To reach it from outside, add `{line}` to `quorate:ingress`, and run {suggest('up')}"
                )
                if front != port.port:
                    remedy += f". Clients then use port {front}, because another listener has {port.port}"
            yield Finding("port-unreachable", service.name, cause, remedy)


def _listener_line(port: PublishedPort, front: int, *, has_health_service: bool) -> str:
    keys = [f"name: {port.protocol}-{front}", f"port: {front}"]
    if front != port.port:
        keys.append(f"target: {port.port}")
    if port.protocol == "udp":
        keys.append("protocol: udp")
    elif not has_health_service:
        keys.append(f"health: {{port: {port.port}}}")
    if port.port not in _WEB_PORTS:  # A pasted line must not open a database to the internet.
        keys.append("from: vpc")
    return f"- {{{', '.join(keys)}}}"


def check_skipped_managers(context: Context) -> Iterator[Finding]:
    plan = context.cluster_plan
    managers = [node for node in context.now.nodes if node.role == "manager"]
    if not context.is_stack_file or any(node.active for node in managers):
        return
    if plan and plan.managers_schedulable:
        return
    for service in context.services:
        # A proxy is needed only on the load balancer's targets.
        if not service.is_global or serves_on_its_node(service, plan.listeners if plan else ()):
            continue
        demands = read_service({"ID": service.name, "Spec": service.spec})
        would_run = any(suits(replace(node, active=True), demands) for node in managers)
        # A service that suits no node at all is already a problem.
        if would_run and any(suits(node, demands) for node in context.now.nodes):
            cause = f"{service.name} is global, but skips the managers, which run no tasks"
            remedy = (
                f"To include them, set `quorate:managersSchedulable: true`, and run {suggest('up')}. "
                "Otherwise, add the constraint `node.role == worker`"
            )
            yield Finding("managers-skipped", service.name, cause, remedy)


def check_cronjob_labels(context: Context) -> Iterator[Finding]:
    if context.rollback:
        return
    for service in context.services:
        is_enabled = service.labels.get(_CRONJOB_ENABLE, "").lower() in _TRUE
        if is_enabled and LABEL_JOB_SCHEDULE not in service.labels:
            cause = f"{service.name} has the labels of swarm-cronjob, which Quorate does not read"
            yield Finding("cronjob-labels", service.name, cause, _cronjob_remedy(service, context))


def _cronjob_remedy(service: SwarmService, context: Context) -> str:
    if service.is_global:
        return (
            "A global job cannot be scheduled. Keep running swarm-cronjob, which needs "
            "`quorate:managersSchedulable: true`"
        )
    schedule = _converted_schedule(service.labels.get(_CRONJOB_SCHEDULE, ""))
    given = service.labels.get(_CRONJOB_REPLICAS, "")
    replicas = given if re.fullmatch("[1-9][0-9]{0,3}", given) else "1"
    label = f'{LABEL_JOB_SCHEDULE}: "{schedule or "MINUTE HOUR DAY MONTH WEEKDAY"}"'
    line = f"deploy: {{mode: replicated-job, replicas: {replicas}, labels: {{{label}}}}}"
    remedy = f"Replace them with `{line}`, and keep its other `deploy` keys"
    live = context.plan.before.service(service.name)
    if live and not live.is_job:
        remedy += f". To change its mode, first run {suggest('cluster docker -- service rm', service.name)}"
    return remedy if schedule else f"{remedy}. Its schedule has no exact equivalent"


def _converted_schedule(text: str) -> str:
    """Return the schedule in Quorate's form, or an empty string. The original may start with seconds."""
    match = _CRONJOB_TIMES.fullmatch(text.strip())
    assert match is not None
    fields = ["*" if field == "?" else field for field in match["times"].split()]
    if len(fields) == 6 and not fields.pop(0).isdecimal():
        return ""
    try:
        return read_job_schedule(" ".join([*fields, match["zone"] or ""])).text
    except ValueError:
        return ""
