"""Services and their tasks as an engine stores them, and what becomes of them when a node is drained."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Any

from quorate.contract.labels import (
    LABEL_DRAIN_ORDER,
    LABEL_DRAIN_RULE,
    LABEL_MOVING,
)
from quorate.swarm.state.drain_labels import label_error
from quorate.swarm.state.volume_marks import MountClass, classify_mount
from quorate.swarm.state.volumes import VolumePlace, volume_place

Raw = Mapping[str, Any]

ALIVE = frozenset({"assigned", "accepted", "preparing", "ready", "starting", "running"})
"""States of a task that has a node and has not ended."""
UPDATING = frozenset({"updating", "rollback_started"})
HALTED = frozenset({"paused", "rollback_paused"})
START_FIRST, STOP_FIRST = "start-first", "stop-first"
_RECORD_TYPES = {
    "nodes": list,
    "update": dict,
    "applied": dict,
    "count": int,
    "login": bool,
    "resources": dict,
    "platforms": list,
}


@dataclass(frozen=True)
class ServiceTask:
    """One task. `wanted` is the state that Swarm wants for it, `state` the one that it is in.

    `template`: its service's `TaskTemplate` when it was made.
    """

    id: str
    service: str
    node: str = ""
    slot: int = 0
    state: str = "running"
    wanted: str = "running"
    error: str = ""
    template: Raw = field(default_factory=dict, compare=False, repr=False)

    @property
    def alive(self) -> bool:
        return self.state in ALIVE

    @property
    def stays(self) -> bool:
        """Whether Swarm means it to run on, or to run soon."""
        return self.wanted == "running" and (self.alive or self.state in {"new", "pending"})


class Leaving(StrEnum):
    """The fate of a service's tasks on a node that is drained."""

    MOVES = "moves"
    """Each new task runs before the old one stops."""
    INTERRUPTED = "interrupted"
    """They end with the node, and begin anew elsewhere."""
    WAITS = "waits"
    """The drain waits until they have ended, or until its time is over."""
    ENDS = "ends"
    """They belong to the node and end with it."""
    BLOCKED = "blocked"
    """An update of somebody else's is in the way, for as long as it lasts."""
    NOWHERE = "nowhere"
    """No other node takes all of them."""


@dataclass(frozen=True)
class SwarmService:
    """One service at one version. `spec` is the engine's own document, to the last key.

    `update`: the state of its last update, empty if there was none; `update_says`: Swarm's words about it.
    `former_image`: that of the spec which a rollback returns to.
    """

    id: str
    version: int
    spec: Raw = field(default_factory=dict)
    update: str = ""
    update_says: str = ""
    former_image: str = ""
    disposable: bool = False
    """Whether pool patterns mark all of its local data as disposable."""

    @property
    def name(self) -> str:
        return str(self.spec.get("Name", self.id))

    @property
    def labels(self) -> Mapping[str, str]:
        return self.spec.get("Labels") or {}

    @property
    def template(self) -> Raw:
        return self.spec.get("TaskTemplate") or {}

    @property
    def image(self) -> str:
        return image_of(self.template)

    @property
    def resources(self) -> Raw:
        """The reservations and limits of its tasks."""
        return self.template.get("Resources") or {}

    @property
    def is_job(self) -> bool:
        return any(mode.endswith("Job") for mode in self.spec.get("Mode") or {})

    @property
    def replicas(self) -> int | None:
        """The number of tasks that it wants; None unless it is a replicated service."""
        replicated = (self.spec.get("Mode") or {}).get("Replicated")
        return None if replicated is None else int(replicated.get("Replicas", 1))

    @property
    def restart_condition(self) -> str:
        return str((self.template.get("RestartPolicy") or {}).get("Condition") or "any")

    @property
    def limits_restarts(self) -> bool:
        """Whether Swarm may leave a drained task unreplaced: it counts that replacement as a restart."""
        attempts = (self.template.get("RestartPolicy") or {}).get("MaxAttempts")
        return self.replicas is not None and (self.restart_condition == "none" or bool(attempts))

    @property
    def moving_from(self) -> frozenset[str]:
        """The nodes that it is leaving, or has left, by a constraint of ours that is still there."""
        record = move_record(self)
        return frozenset(
            node for node in record.get("nodes", ()) if constraint_against(node) in constraints_of(self.spec)
        )

    @property
    def own_count(self) -> int | None:
        """The number of replicas that it had before one was added to level it; None if none was."""
        count = move_record(self).get("count")
        return count if isinstance(count, int) else None

    @property
    def renews_login(self) -> bool:
        """Whether our settings for updates are in place because a new login replaces tasks of it."""
        return move_record(self).get("login") is True

    @property
    def former_resources(self) -> Raw | None:
        """The resources that it had before `advise` began to resize it; None if that has not."""
        former = move_record(self).get("resources")
        return former if isinstance(former, dict) else None

    @property
    def touched(self) -> bool:
        """Whether anything of ours is still in its spec."""
        return LABEL_MOVING in self.labels


@dataclass(frozen=True)
class Workload:
    """The services that run on nodes which are to be left, or are leaving some, with all of their tasks."""

    services: tuple[SwarmService, ...] = ()
    tasks: tuple[ServiceTask, ...] = ()

    def service(self, service: str) -> SwarmService:
        return next(one for one in self.services if one.id == service)


def read_service(raw: Raw) -> SwarmService:
    """Read one entry of the engine's service list."""
    status = raw.get("UpdateStatus") or {}
    return SwarmService(
        id=raw["ID"],
        version=int((raw.get("Version") or {}).get("Index", 0)),
        spec=raw.get("Spec") or {},
        update=status.get("State", ""),
        update_says=status.get("Message", ""),
        former_image=image_of((raw.get("PreviousSpec") or {}).get("TaskTemplate") or {}),
    )


def read_task(raw: Raw) -> ServiceTask:
    """Read one entry of the engine's task list."""
    status = raw.get("Status") or {}
    return ServiceTask(
        id=raw["ID"],
        service=raw.get("ServiceID", ""),
        node=raw.get("NodeID", ""),
        slot=int(raw.get("Slot", 0)),
        state=status.get("State", ""),
        wanted=raw.get("DesiredState", ""),
        error=status.get("Err", ""),
        template=raw.get("Spec") or {},
    )


def image_of(template: Raw) -> str:
    """Return the image that a `TaskTemplate` names; empty for one that runs no container."""
    return str((template.get("ContainerSpec") or {}).get("Image", ""))


def fate_on_drain(service: SwarmService) -> tuple[Leaving, str]:
    """Return what becomes of the service's tasks on a drained node, and the reason in words."""
    rule = service.labels.get(LABEL_DRAIN_RULE)
    if service.replicas is None:
        if "Global" in (service.spec.get("Mode") or {}):
            return Leaving.ENDS, "it is global"
        return Leaving.WAITS, "it is a job"
    if rule == "ignore":
        return Leaving.ENDS, f"it has the label {LABEL_DRAIN_RULE}=ignore"
    if rule == "hold":
        return Leaving.WAITS, f"it has the label {LABEL_DRAIN_RULE}=hold"
    if error := label_error(service.labels, LABEL_DRAIN_RULE):
        # Either value may have been meant, and waiting is the safe one.
        return Leaving.WAITS, f"it has an {error}"
    reason = _bound_to_place(service) or _reason_to_stop_first(service)
    return (Leaving.INTERRUPTED, reason) if reason else (Leaving.MOVES, "")


def _reason_to_stop_first(service: SwarmService) -> str | None:
    if replacement_order(service) == START_FIRST:
        return None
    if error := label_error(service.labels, LABEL_DRAIN_ORDER):
        return f"it has an {error}"
    if LABEL_DRAIN_ORDER in service.labels:
        return f"it has the label {LABEL_DRAIN_ORDER}={STOP_FIRST}"
    return "it has one replica, which stops before the next one starts"


def replacement_order(service: SwarmService) -> str:
    """Return the order in which one of its tasks replaces another during a move.

    Swarm's default is to stop first, and a service does not show whether anybody chose it. Several replicas
    run beside one another in any case; one alone may rely on being alone.
    """
    asked = service.labels.get(LABEL_DRAIN_ORDER)
    if asked is not None:
        # An invalid value must not run two copies of a task that has to be alone.
        return START_FIRST if asked == START_FIRST else STOP_FIRST
    own = (service.spec.get("UpdateConfig") or {}).get("Order", "")
    return str(own) if service.replicas == 1 else START_FIRST


def _bound_to_place(service: SwarmService) -> str | None:
    """Return why two tasks of one slot may not run side by side, or a new one elsewhere lacks its data."""
    template = service.spec.get("TaskTemplate") or {}
    container = template.get("ContainerSpec") or {}
    for mount in container.get("Mounts") or ():
        source, place = mount.get("Source") or "(anonymous)", volume_place(mount)
        stores_data = classify_mount(mount, service.spec) in {MountClass.DATA, MountClass.REPLICATED}
        if (stores_data and not service.disposable) or place is VolumePlace.ATTACHED:
            return f"its volume {source} is {place}" if place else f"it mounts host path {source}"
    named = [container.get("Hostname", ""), *(container.get("Env") or ())]
    named += [mount.get("Source") or "" for mount in container.get("Mounts") or ()]
    # A task's id is new with each one, so no successor takes over what is named by it.
    if any(".Task." in one.replace(".Task.ID", "") for one in named):
        return "each of its tasks has its own identity"
    return None


def in_flight(tasks: Iterable[ServiceTask]) -> bool:
    """Say whether a slot has two tasks: any write to the service would then end the old one at once."""
    slots = Counter(task.slot for task in tasks if task.stays and task.node)
    return any(count > 1 for count in slots.values())


def is_being_resized(service: SwarmService, tasks: Iterable[ServiceTask]) -> bool:
    """Say whether `advise` has given it other resources, and the update is not through.

    Its tasks are compared as well, because Swarm names an update a moment after the spec has changed.
    """
    return service.former_resources is not None and (
        service.update in UPDATING | HALTED
        or any(
            task.stays and not same_resources(task.template.get("Resources") or {}, service.resources)
            for task in tasks
        )
    )


def same_resources(one: Raw, other: Raw) -> bool:
    """Say whether two `Resources` mean the same: the engine adds and leaves out what is empty."""

    def given(resources: Raw) -> dict[tuple[str, str], Any]:
        parts = {part: resources.get(part) or {} for part in ("Limits", "Reservations")}
        return {
            (part, key): value for part, values in parts.items() for key, value in values.items() if value
        }

    return given(one) == given(other)


def move_record(service: SwarmService) -> dict[str, Any]:
    """Return the valid fields of the label that records a move. A user may have edited it."""
    try:
        found = json.loads(service.labels.get(LABEL_MOVING, "{}"))
    except (ValueError, RecursionError):
        return {}
    if not isinstance(found, dict):
        return {}
    record = {key: value for key, value in found.items() if type(value) is _RECORD_TYPES.get(key)}
    if "nodes" in record:
        record["nodes"] = [node for node in record["nodes"] if isinstance(node, str)]
    return record


def constraint_against(node: str) -> str:
    return f"node.id!={node}"


def constraints_of(spec: Raw) -> list[str]:
    placement = (spec.get("TaskTemplate") or {}).get("Placement") or {}
    return list(placement.get("Constraints") or ())
