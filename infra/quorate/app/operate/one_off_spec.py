"""Derive a one-off service from a deployed one, and decide how it may use that one's volumes."""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from dataclasses import dataclass, replace

from quorate.app.database.client import client_of
from quorate.app.database.identity import relayed_database
from quorate.app.routes.readiness import PROBE_SOURCE, PROBE_TARGET
from quorate.contract.labels import LABEL_DRAIN_RULE, LABEL_JOB_NAME, LABEL_JOB_RUN
from quorate.deploy.stack_specs import container_of, mounts_of, with_container
from quorate.errors import Failed
from quorate.suggestions import suggest
from quorate.swarm.state.followed_pins import at_current_home, followed_pin
from quorate.swarm.state.held_services import held_reason, is_held
from quorate.swarm.state.job_runs import run_spec, schedule_of
from quorate.swarm.state.one_off import ONE_OFF_PREFIX, one_off_of
from quorate.swarm.state.paused_services import resumed_spec
from quorate.swarm.state.pins import pin_of
from quorate.swarm.state.service_state import Phase, service_state
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService, constraints_of
from quorate.swarm.state.stacks import LABEL_STACK
from quorate.swarm.state.volume_marks import MARKS
from quorate.swarm.state.volumes import VolumePlace, local_mount, volume_place

_EIGHT_DIGIT_NUMBERS = range(10_000_000, 100_000_000)
_KEPT_LABELS = {LABEL_STACK, LABEL_JOB_RUN, LABEL_DRAIN_RULE, *MARKS}
_LONGEST_SLEEP_SECONDS = 2**31 - 1
_IDLE = {
    "Command": [PROBE_TARGET, "sleep", str(_LONGEST_SLEEP_SECONDS)],
    "Args": None,
    "StopSignal": "SIGKILL",
    "Healthcheck": {"Test": ["NONE"]},
}
_BUSYBOX: Raw = {"Type": "bind", "Source": PROBE_SOURCE, "Target": PROBE_TARGET, "ReadOnly": True}
"""The task idles in a program of its node, because its image may have no shell."""


@dataclass(frozen=True)
class OneOff:
    """A service without tasks, and what the user should know about its volumes."""

    spec: Raw
    notes: Sequence[str]
    entrypoint: Sequence[str] | None
    """The original service's, if it overrides the image's."""


def plan_one_off(
    service: SwarmService, services: Sequence[SwarmService], tasks: Sequence[ServiceTask], *, volumes: bool
) -> OneOff:
    """`tasks` are those of `services`. Raises Failed if a volume cannot be mounted safely."""
    if is_held(service.spec):
        raise Failed(f"cannot run {service.name}: {held_reason(service.spec)}")
    service = replace(service, spec=resumed_spec(service.spec))
    if relayed_database(service.spec):
        service = client_of(service, services)
    service = at_current_home(service, services)
    run = run_spec(service, secrets.choice(_EIGHT_DIGIT_NUMBERS))
    is_pinned = bool(pin_of(service.spec)) or any(followed_pin(service.spec))
    mounts = []
    notes = []
    constraints = constraints_of(run)
    for written, mount in zip(mounts_of(service.spec), mounts_of(run), strict=True):
        source = mount.get("Source", "")
        place = volume_place(mount)
        is_local = place is VolumePlace.NODE or local_mount(mount, service="") is not None
        is_storage = bool(place) or is_local
        if mount["Target"] == PROBE_TARGET or (is_storage and not volumes):
            continue
        if "{{" in source:
            raise _refusal(service, f"each of its tasks has its own volume {source}")
        is_exclusive = is_local or place is VolumePlace.ATTACHED
        user = ""
        if source and is_exclusive:
            user = _active_user({source, written["Source"]}, services, tasks, readers=not is_local)
        if user and not is_local:
            raise _refusal(service, f"volume {source} serves one task at a time, and {user} uses it")
        if user and not mount.get("ReadOnly"):
            notes.append(f"{mount['Target']} is read-only, because {user} can write to {source}")
        if source and is_local and not is_pinned:
            constraints.append(f"node.id=={_data_node(service, tasks, source)}")
        mounts.append({**mount, "ReadOnly": True} if user else mount)
    labels = {key: value for key, value in run["Labels"].items() if key in _KEPT_LABELS}
    networks = service.template.get("Networks") or service.spec.get("Networks") or ()
    spec = {
        "Name": run["Name"],
        "Labels": {**labels, LABEL_JOB_NAME: ONE_OFF_PREFIX + service.name},
        "Mode": {"Replicated": {"Replicas": 0}},
        "EndpointSpec": {"Mode": "dnsrr"},
        "TaskTemplate": {
            **run["TaskTemplate"],
            "Networks": [{**network, "Aliases": None} for network in networks],
            "Placement": {"Constraints": constraints},
            # Without reservations, it fits on a full node and takes no room from a deployment.
            "Resources": {"Limits": service.resources.get("Limits")},
        },
    }
    # Docker's DNS also resolves a container's hostname.
    idle = with_container(spec, {**_IDLE, "Mounts": [*mounts, _BUSYBOX], "Hostname": ""})
    return OneOff(idle, notes, container_of(service.spec).get("Command"))


def _active_user(
    sources: set[str], services: Sequence[SwarmService], tasks: Sequence[ServiceTask], *, readers: bool
) -> str:
    """Name a service that has a volume open, or may open it at any moment, as a crashing one does."""
    for other in services:
        mounts = (mount for mount in mounts_of(other.spec) if mount.get("Source") in sources)
        if any(readers or not mount.get("ReadOnly") for mount in mounts):
            state = service_state(other, tasks)
            starts = state.desired > state.count(Phase.FINISHED) + state.count(Phase.FAILED)
            alive = any(task.alive and task.service == other.id for task in tasks)
            if starts or alive or schedule_of(other) or one_off_of(other):
                return other.name
    return ""


def _data_node(service: SwarmService, tasks: Sequence[ServiceTask], source: str) -> str:
    own = [task for task in tasks if task.service == service.id and task.node]
    running = [task for task in own if task.state == "running"]
    nodes = {task.node for task in running or own}
    if len(nodes) != 1:
        raise _refusal(service, f"it is not pinned, so the node with the data of {source} is unknown")
    return nodes.pop()


def _refusal(service: SwarmService, reason: str) -> Failed:
    return Failed(
        f"cannot start a one-off task of {service.name} with its volumes: {reason}. Use "
        f"{suggest('exec', service.name)}, or pass --no-volumes. See also `quorate run --help`"
    )
