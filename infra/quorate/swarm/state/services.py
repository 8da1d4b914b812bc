"""Swarm services and tasks, and how a drain affects them."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from datetime import datetime
from enum import StrEnum
from typing import Any

from quorate.contract.labels import (
    LABEL_DRAIN_ORDER,
    LABEL_DRAIN_RULE,
    LABEL_JOB_NAME,
    LABEL_JOB_RUN,
    LABEL_MOVING,
)
from quorate.swarm.state.drain_labels import label_error
from quorate.swarm.state.volume_marks import MountClass, classify_mount
from quorate.swarm.state.volumes import VolumePlace, volume_place

Raw = Mapping[str, Any]

ALIVE = frozenset({"assigned", "accepted", "preparing", "ready", "starting", "running"})
"""The states of a task that is assigned to a node and has not exited."""
UPDATING = frozenset({"updating", "rollback_started"})
HALTED = frozenset({"paused", "rollback_paused"})
DEFAULT_RESTART_DELAY_SECONDS = 5.0
PERIODIC_SECONDS = 60.0
"""The shortest restart delay that makes an exit with code 0 a scheduled run instead of a crash."""
START_FIRST = "start-first"
STOP_FIRST = "stop-first"
ONE_REPLICA_REASON = "it has one replica, which stops before the next one starts"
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
    """A task, with its desired state (`wanted`) and current state (`state`).

    `template` is the service's `TaskTemplate` at the time the task was created.
    `created`, `changed`: the Unix times of its creation and of its last report. A node reports even its
    finished tasks again whenever its engine restarts or rejoins, as in a restore.
    `iteration`: the run of a job that it belongs to.
    """

    id: str
    service: str
    node: str = ""
    slot: int = 0
    state: str = "running"
    wanted: str = "running"
    error: str = ""
    template: Raw = field(default_factory=dict, compare=False, repr=False)
    created: float = field(default=0.0, compare=False)
    changed: float = field(default=0.0, compare=False)
    iteration: int = 0
    lingers: bool = False
    """Whether it has had time to finish its ordinary requests, and keeps only long connections open."""
    exit_code: int = field(default=0, compare=False)
    addresses: tuple[str, ...] = field(default=(), compare=False, repr=False)

    @property
    def alive(self) -> bool:
        return self.state in ALIVE

    @property
    def occupies(self) -> bool:
        """Whether a drain has to move or stop the task: it is live, and not waiting out a long restart delay.

        Swarm leaves such a waiting task on a drained node, and replaces it when the delay has passed.
        """
        return (
            self.alive
            and not self.lingers
            and not (self.wanted == "ready" and _restart_delay(self.template) >= PERIODIC_SECONDS)
        )

    @property
    def stays(self) -> bool:
        """Whether the task is live or pending, and its desired state is running."""
        return self.wanted == "running" and (self.alive or self.state in {"new", "pending"})


class Leaving(StrEnum):
    """The outcome for a service's tasks on a drained node."""

    MOVES = "moves"
    """Each new task runs before the old one stops."""
    INTERRUPTED = "interrupted"
    """The tasks stop, and then restart on other nodes."""
    WAITS = "waits"
    """The drain waits until the tasks exit or it times out."""
    ENDS = "ends"
    """The tasks stop with the node."""
    BLOCKED = "blocked"
    """Another update blocks the move until it finishes."""
    NOWHERE = "nowhere"
    """Some tasks cannot be scheduled on any other node."""
    PINNED = "pinned"
    """The task stops, and starts again on the same node once that is active."""


@dataclass(frozen=True)
class SwarmService:
    """One version of a service. `spec` is the engine's complete, unmodified spec.

    `update`: the state of the last update, or an empty string.
    `update_says`: Swarm's status message for that update.
    `former_image`: the image that a rollback would restore.
    """

    id: str
    version: int
    spec: Raw = field(default_factory=dict)
    update: str = ""
    update_says: str = ""
    former_image: str = ""
    disposable: bool = False
    """Whether pool patterns mark all of its local data as disposable."""
    former_spec: Raw = field(default_factory=dict, compare=False, repr=False)
    """The spec that a rollback would restore, or an empty one."""
    iteration: int = 0
    """The current run of a job."""
    has_finished_work: bool = False
    """See `ServiceState.has_finished_work`. It depends on the tasks, so `with_finished_work` sets it."""
    created: float = field(default=0.0, compare=False)
    updated: float = field(default=0.0, compare=False)
    """The Unix times of its creation and of its last change."""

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
    def proven_image(self) -> str:
        """Its image, or the former one if Swarm has paused the update."""
        return (self.update == "paused" and self.former_image) or self.image

    @property
    def resources(self) -> Raw:
        """The reservations and limits of its tasks."""
        return self.template.get("Resources") or {}

    @property
    def is_job(self) -> bool:
        return any(mode.endswith("Job") for mode in self.spec.get("Mode") or {})

    @property
    def run_of(self) -> str:
        """The name of the job of which this service is one run, or an empty string. See `job_runs.py`."""
        return job_of_run(self.spec)

    @property
    def is_global(self) -> bool:
        """Whether it has one task on each eligible node, as a service or as a job."""
        return any(mode.startswith("Global") for mode in self.spec.get("Mode") or {})

    @property
    def replicas(self) -> int | None:
        """The desired task count, or None if the service is not replicated."""
        replicated = (self.spec.get("Mode") or {}).get("Replicated")
        return None if replicated is None else int(replicated.get("Replicas", 1))

    @property
    def restart_condition(self) -> str:
        return str((self.template.get("RestartPolicy") or {}).get("Condition") or "any")

    @property
    def restart_delay(self) -> float:
        """The seconds between a task's exit and the start of its successor."""
        return _restart_delay(self.template)

    @property
    def may_give_up(self) -> bool:
        """Whether the restart policy can leave a failed task unreplaced."""
        attempts = (self.template.get("RestartPolicy") or {}).get("MaxAttempts")
        return self.restart_condition == "none" or bool(attempts)

    @property
    def limits_restarts(self) -> bool:
        """Whether Swarm may leave a drained task unreplaced: it counts that replacement as a restart."""
        return self.replicas is not None and self.may_give_up

    @property
    def moving_from(self) -> frozenset[str]:
        """The nodes that a drain constraint currently excludes."""
        record = move_record(self)
        return frozenset(
            node for node in record.get("nodes", ()) if constraint_against(node) in constraints_of(self.spec)
        )

    @property
    def own_count(self) -> int | None:
        """The original replica count during a rebalance, otherwise None."""
        count = move_record(self).get("count")
        return count if isinstance(count, int) else None

    @property
    def renews_login(self) -> bool:
        """Whether temporary update settings are in place for a credential renewal."""
        return move_record(self).get("login") is True

    @property
    def former_resources(self) -> Raw | None:
        """The original resources while `advise` resizes the service, otherwise None."""
        former = move_record(self).get("resources")
        return former if isinstance(former, dict) else None

    @property
    def touched(self) -> bool:
        """Whether the spec contains temporary changes made by Quorate."""
        return LABEL_MOVING in self.labels


@dataclass(frozen=True)
class Workload:
    """The services affected by drains, with all of their tasks."""

    services: tuple[SwarmService, ...] = ()
    tasks: tuple[ServiceTask, ...] = ()

    def service(self, service: str) -> SwarmService:
        return next(other for other in self.services if other.id == service)


def job_of_run(spec: Raw) -> str:
    """See `SwarmService.run_of`. The steward removes runs, so a user's labels alone must not make one."""
    labels = spec.get("Labels") or {}
    is_run = LABEL_JOB_RUN in labels and spec.get("Name", "").endswith(f"-run-{labels[LABEL_JOB_RUN]}")
    return str(labels.get(LABEL_JOB_NAME, "")) if is_run else ""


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
        former_spec=raw.get("PreviousSpec") or {},
        iteration=_iteration(raw.get("JobStatus") or {}),
        created=unix_time(raw.get("CreatedAt")),
        updated=unix_time(raw.get("UpdatedAt")),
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
        created=unix_time(raw.get("CreatedAt")),
        changed=unix_time(status.get("Timestamp")),
        iteration=_iteration(raw),
        exit_code=(status.get("ContainerStatus") or {}).get("ExitCode", 0),
        addresses=tuple(
            address.partition("/")[0]
            for attachment in raw.get("NetworksAttachments") or ()
            for address in attachment.get("Addresses") or ()
        ),
    )


def _restart_delay(template: Raw) -> float:
    delay = (template.get("RestartPolicy") or {}).get("Delay")
    return DEFAULT_RESTART_DELAY_SECONDS if delay is None else int(delay) / 1e9


def _iteration(raw: Raw) -> int:
    return int((raw.get("JobIteration") or {}).get("Index", 0))


def unix_time(timestamp: str | None) -> float:
    """Convert one of the engine's timestamps, or return 0 if it is missing."""
    return datetime.fromisoformat(timestamp).timestamp() if timestamp else 0.0


def image_of(template: Raw) -> str:
    """Return the image of a `TaskTemplate`, or an empty string if it has no container."""
    return str((template.get("ContainerSpec") or {}).get("Image", ""))


def fate_on_drain(service: SwarmService) -> tuple[Leaving, str]:  # noqa: PLR0911 - one per fate
    """Return how a drain affects the service's tasks, and why."""
    rule = service.labels.get(LABEL_DRAIN_RULE)
    if service.replicas is None or service.run_of:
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
    if service.has_finished_work:
        return Leaving.WAITS, "its tasks run to completion, and moving them would rerun the finished ones"
    reason = _bound_to_place(service) or _reason_to_stop_first(service)
    return (Leaving.INTERRUPTED, reason) if reason else (Leaving.MOVES, "")


def _reason_to_stop_first(service: SwarmService) -> str | None:
    if replacement_order(service) == START_FIRST:
        return None
    if error := label_error(service.labels, LABEL_DRAIN_ORDER):
        return f"it has an {error}"
    if LABEL_DRAIN_ORDER in service.labels:
        return f"it has the label {LABEL_DRAIN_ORDER}={STOP_FIRST}"
    return ONE_REPLICA_REASON


def replacement_order(service: SwarmService) -> str:
    """Return the update order to use when moving the service's tasks.

    Swarm defaults to stop-first, and the spec does not show whether a user chose it. Multiple replicas
    already run concurrently, but a single replica may depend on being the only one.
    """
    wanted = service.labels.get(LABEL_DRAIN_ORDER)
    if wanted is not None:
        # An invalid value must not cause two copies of a singleton task to run.
        return START_FIRST if wanted == START_FIRST else STOP_FIRST
    own = (service.spec.get("UpdateConfig") or {}).get("Order", "")
    return str(own) if service.replicas == 1 else START_FIRST


def _bound_to_place(service: SwarmService) -> str | None:
    """Return why a task cannot overlap with its replacement or would leave data behind, or None."""
    template = service.spec.get("TaskTemplate") or {}
    container = template.get("ContainerSpec") or {}
    for mount in container.get("Mounts") or ():
        source = mount.get("Source") or "(anonymous)"
        place = volume_place(mount)
        stores_data = classify_mount(mount, service.spec) in {MountClass.DATA, MountClass.REPLICATED}
        if (stores_data and not service.disposable) or place is VolumePlace.ATTACHED:
            return f"its volume {source} is {place}" if place else f"it mounts host path {source}"
    named = [container.get("Hostname", ""), *(container.get("Env") or ())]
    named += [mount.get("Source") or "" for mount in container.get("Mounts") or ()]
    # Task IDs are unique, so a replacement never reuses a name derived from one.
    if any(".Task." in constraint.replace(".Task.ID", "") for constraint in named):
        return "each of its tasks has its own identity"
    return None


def in_flight(tasks: Iterable[ServiceTask]) -> bool:
    """Return whether a slot has two tasks. Any service update would then stop the old one immediately."""
    slots = Counter(task.slot for task in tasks if task.stays and task.node)
    return any(count > 1 for count in slots.values())


def is_being_resized(service: SwarmService, tasks: Iterable[ServiceTask]) -> bool:
    """Return whether a resize by `advise` is still in progress.

    Tasks are compared too, because Swarm sets the update status shortly after the spec changes.
    """
    if service.former_resources is None:
        return False
    return service.update in UPDATING | HALTED or any(
        task.stays and not same_resources(task.template.get("Resources") or {}, service.resources)
        for task in tasks
    )


def same_resources(one: Raw, other: Raw) -> bool:
    """Compare two `Resources`, ignoring empty values, which the engine may add or omit."""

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
    record: dict[str, Any] = {
        key: value for key, value in found.items() if type(value) is _RECORD_TYPES.get(key)
    }
    if "nodes" in record:
        record["nodes"] = [node for node in record["nodes"] if isinstance(node, str)]
    return record


def constraint_against(node: str) -> str:
    return f"node.id!={node}"


def constraints_of(spec: Raw) -> list[str]:
    placement = (spec.get("TaskTemplate") or {}).get("Placement") or {}
    return list(placement.get("Constraints") or ())
