"""SwarmKit's orchestrators, scheduler and agents, reduced to the behavior that deployments depend on."""

import base64
import math
from collections import defaultdict
from dataclasses import dataclass, field
from datetime import UTC, datetime
from itertools import count

from quorate.contract.labels import LABEL_KILL_UNREADY

from .containers import Program, Registry, health_check_of, probe_arguments, program_of

STEP_SECONDS = 0.125
HISTORY_LIMIT = 5
ENDED = {"complete", "failed", "rejected", "shutdown", "orphaned"}
DOWN_SECONDS = 15
"""Swarm marks a node as down after three missed heartbeats."""


def timestamp(at):
    return f"{datetime.fromtimestamp(at, UTC):%Y-%m-%dT%H:%M:%S.%f}000Z"


@dataclass
class Service:
    id: str
    spec: dict
    login: str
    version: int
    created: float
    updated: float
    previous: tuple | None = None  # the spec and the login
    iteration: int = 0
    update: str = ""
    update_message: str = ""
    replacements: list = field(default_factory=list)  # the tasks that the current update has created
    restarts: dict = field(default_factory=lambda: defaultdict(int))
    needs_reconciling: bool = True
    queue: list = field(default_factory=list)  # the slots that were dirty when the current update began
    has_hidden_updater: bool = False  # an updater waits, although a write has cleared its status

    @property
    def name(self):
        return self.spec["Name"]

    @property
    def is_job(self):
        return next(iter(self.spec["Mode"])).endswith("Job")


@dataclass(eq=False)
class Task:
    """`started` and `ended` are those of its container. `reported` is when its node last reported it."""

    id: str
    service: str
    name: str
    slot: int | str  # a node ID in the global modes
    template: dict
    ports: list
    login: str
    iteration: int
    wanted: str
    created: float
    changed: float
    reported: float
    start_at: float
    node: str = ""
    state: str = "new"
    error: str = ""
    started: float | None = None
    ended: float | None = None
    exit_code: int = 0
    digest: str = ""
    program: Program | None = None
    health: tuple | None = None
    unhealthy: bool = False
    replaces: list = field(default_factory=list)
    waits_for: list = field(default_factory=list)  # the tasks that must stop before it starts
    signalled: float | None = None
    checks: int = 0
    files: dict = field(default_factory=dict)  # the contents that it has written, by path

    @property
    def container(self):
        return self.template["ContainerSpec"]

    @property
    def env(self):
        return dict(entry.partition("=")[::2] for entry in self.container.get("Env") or ())

    @property
    def is_wanted(self):
        return self.wanted in {"ready", "running", "complete"}

    def probe_exit_code(self, now):
        probe, _ = self.health
        created = (self.started or now) + self.program.created.get(probe.required, math.inf)
        return probe.exit_code or int(bool(probe.required) and now < created)


class Orchestrator:
    """The swarm's objects and its clock. `history` keeps every task, including those that Swarm deleted."""

    def __init__(self, now):
        self.now, self.registry, self.pull_seconds = now, Registry(), 0.5
        self.nodes, self.services, self.tasks, self.history = {}, {}, [], []
        self.objects = {"network": {}, "config": {}, "secret": {}}
        self.indexes = count(1)
        self._wake_at = now
        self.on_step = []
        self.dead = {}  # the time of each dead node's last heartbeat
        self.full_disks = set()  # the nodes on which every pull fails

    def new_id(self, kind):
        return f"{kind[0]}{next(self.indexes):06d}".ljust(25, "x")

    def wake(self):
        """Note a change from outside."""
        self._wake_at = min(self._wake_at, self.now + STEP_SECONDS)

    def advance(self, seconds):
        end = self.now + seconds
        while self._wake_at <= end:
            self.now, self._wake_at = max(self.now, self._wake_at), math.inf
            for key, since in self.dead.items():
                if key in self.nodes and self._is_due(since + DOWN_SECONDS):
                    self.nodes[key]["Status"]["State"] = "down"
            for task in list(self.tasks):
                self._step(task)
            for service in self.services.values():
                self._reconcile(service)
            for hook in self.on_step:
                hook()
        self.now = end

    def in_dns(self, name):
        """Return the tasks that a service's name resolves to."""
        running = (t for t in self.tasks if t.name == name and t.state == "running" and t.is_wanted)
        return [t for t in running if t.node not in self.dead]  # A router retries the others.

    def kill_node(self, key):
        """Silence a node. Its tasks keep their last reported state."""
        self.dead[key] = self.now
        self.wake()

    def revive_node(self, key):
        del self.dead[key]
        self.nodes[key]["Status"]["State"] = "ready"
        self.wake()

    def remove_node(self, key):
        """Remove a dead node, as the steward does once its instance has terminated."""
        del self.nodes[key]
        for task in self.tasks:
            if task.node == key and task.state not in ENDED:
                self._set(task, "orphaned")

    def is_down(self, key):
        return key in self.dead and (key not in self.nodes or self.nodes[key]["Status"]["State"] == "down")

    def response(self, task, port):
        """Return the status of a request, or 0 for a refused connection. CALLS_HOST names a dependency."""
        default = (0, 200 if task.program.seconds == math.inf else 0, None)
        since, status, own_port = task.program.server or default
        if self.now < task.started + since or own_port not in {None, port}:
            return 0
        called = task.env.get("CALLS_HOST")
        return (
            500
            if status and called and not self.in_dns(f"{task.name.partition('_')[0]}_{called}")
            else status
        )

    def elect_leader(self):
        """A new leader reconciles every service, and does not know how often its tasks were restarted."""
        for service in self.services.values():
            service.restarts.clear()
            service.needs_reconciling = True
            if self._awaits_dead_node(service):
                service.replacements, service.queue, service.has_hidden_updater = [], [], False
                self._adopt_tasks(service)
        self.wake()

    def _is_due(self, at):
        if at > self.now:
            self._wake_at = min(self._wake_at, at)
        return at <= self.now

    def _set(self, task, state, error=""):
        if (state, error) != (task.state, task.error):
            task.state, task.error, task.changed, task.reported = state, error, self.now, self.now
            if state in ENDED and task.started is not None:
                task.ended = self.now
            self.wake()

    def _want(self, task, state):
        task.wanted = state
        self.wake()

    # The scheduler and the agents

    def _step(self, task):
        if task.state in ENDED:
            if task.wanted == "remove":
                self.tasks.remove(task)
            elif task.is_wanted and not (task.wanted == task.state == "complete"):
                self._restart(task)
        elif task.node in self.dead:
            self._step_on_dead_node(task)
        elif not task.is_wanted or (task.node and not self._is_available(self.nodes[task.node])):
            self._stop(task)
        elif task.state in {"new", "pending"}:
            self._schedule(task)
        elif task.state == "preparing":
            if self._is_due(task.changed + self.pull_seconds):
                self._pull(task)
        elif task.state == "ready":
            if self._is_due(task.start_at) and all(map(self._has_stopped, task.waits_for)):
                task.wanted = "running" if task.wanted == "ready" else task.wanted
                task.started = self.now
                self._set(task, "starting")
        else:
            self._run(task)

    def _step_on_dead_node(self, task):
        """Swarm replaces the task once its node is down, unless it is a job's or was created after that."""
        if task.state == "new":
            self._set(task, "pending", "no suitable node (1 node not available for new tasks)")
        is_noticed = self.is_down(task.node) and task.created < self.dead[task.node] + DOWN_SECONDS
        if is_noticed and task.is_wanted and not self.services[task.service].is_job:
            self._restart(task)

    def _has_stopped(self, task):
        return task.state in ENDED or self.is_down(task.node)

    def _stop(self, task):
        task.signalled = task.signalled or self.now
        lingers = task.started and task.program.ignores_sigterm
        if not lingers or self._is_due(task.signalled + task.container.get("StopGracePeriod", 10e9) / 1e9):
            task.exit_code = 137 if lingers else 0
            self._set(task, "shutdown")

    def _schedule(self, task):
        nodes = [task.node] if task.node else self._eligible(task.template)
        if not nodes:
            self._set(task, "pending", "no suitable node (scheduling constraints not satisfied)")
            return
        placed = [other.node for other in self.tasks if other.service == task.service and other.is_wanted]
        task.node = min(nodes, key=placed.count)
        self._set(task, "preparing")

    def _pull(self, task):
        image = self.registry.find(task.container["Image"], task.login)
        if image is None or task.node in self.full_disks:
            self._set(task, "rejected", f"No such image: {task.container['Image']}")
            return
        files = {
            f"/run/secrets/{entry['File']['Name']}": base64.b64decode(
                self.objects["secret"][entry["SecretID"]]["Spec"]["Data"]
            ).decode(errors="replace")
            for entry in task.container.get("Secrets") or ()
        }
        task.digest = task.container["Image"].partition("@")[2] or image.digest
        task.program, task.health = program_of(task.container, files), health_check_of(task.container, image)
        self._set(task, "ready")

    def _run(self, task):
        probe, check = task.health or (None, None)
        if self._is_due(task.started + task.program.seconds):
            self._exit(task, task.program.exit_code)
        elif (
            probe is None
            or task.state == "running"
            or (probe.exit_code == 0 and self._passes_next_check(task, check))
        ):
            self._set(task, "running")
        elif self._is_due(
            task.started + (check.get("StartPeriod", 0) + check["Interval"] * check["Retries"]) / 1e9
        ):
            # Swarm reports only the exit code, so a clean exit on SIGTERM looks like a success.
            clean = task.program.exits_cleanly_on_sigterm and task.container.get("StopSignal") != "SIGKILL"
            is_killed = (task.container.get("Labels") or {}).get(LABEL_KILL_UNREADY) == "true"
            task.unhealthy = True
            self._exit(task, 0 if clean and not is_killed else 137)

    def _passes_next_check(self, task, check):
        """Follow probe.sh, which test_readiness_probe.py tests with a real BusyBox."""
        if not self._is_due(task.started + (task.checks + 1) * check["Interval"] / 1e9):
            return False
        task.checks += 1
        self.wake()
        if task.probe_exit_code(self.now):
            return False
        if not (arguments := probe_arguments(check)):
            return True
        (expires, strict, *predecessors), port, addresses = arguments
        names = {f"{t.name}.{t.slot}.{t.id}" for t in self.tasks if t.state == "running" and t.is_wanted}
        limit = 400 if set(addresses) & set(strict.split(",")) else 500
        is_required = self.now < int(expires) or names.intersection(predecessors)
        return 0 < self.response(task, port) < (limit if is_required else math.inf)

    def _exit(self, task, code):
        task.exit_code, cause = code, ": dockerexec: unhealthy container" * task.unhealthy
        self._set(task, *(("failed", f"task: non-zero exit ({code}){cause}") if code else ("complete",)))

    def _is_available(self, node):
        return node["Status"]["State"] == "ready" and node["Spec"]["Availability"] != "drain"

    def _eligible(self, template):
        constraints = (template.get("Placement") or {}).get("Constraints") or ()
        return [
            key
            for key, node in self.nodes.items()
            if self._is_available(node) and all(_satisfies(node, constraint) for constraint in constraints)
        ]

    # The orchestrators

    def _create(self, service, slot, delay=0.0):
        wanted = "complete" if service.is_job else "ready" if delay else "running"
        task = Task(
            *(self.new_id("task"), service.id, service.name, slot, service.spec["TaskTemplate"]),
            *(_ports(service), service.login, service.iteration, wanted),
            *(self.now, self.now, self.now, self.now + delay),
            node=slot if isinstance(slot, str) else "",
        )
        older = [old for old in self._slots(service)[slot] if old.state in ENDED and not old.is_wanted]
        for old in older[: 1 - HISTORY_LIMIT]:
            self.tasks.remove(old)
        self.tasks.append(task)
        self.history.append(task)
        self.wake()
        return task

    def _slots(self, service):
        slots = defaultdict(list)
        for task in self.tasks:
            if task.service == service.id and task.wanted != "remove":
                slots[task.slot].append(task)
        return slots

    def _may_restart(self, service, task):
        policy = task.template.get("RestartPolicy") or {}
        condition, limit = policy.get("Condition") or "any", policy.get("MaxAttempts") or math.inf
        if condition == "none" or (condition == "on-failure" and task.state == "complete"):
            return False
        return service.restarts[task.slot] < limit

    def _restart(self, task):
        self._want(task, "shutdown")
        service = self.services[task.service]
        left = isinstance(task.slot, str) and task.slot not in self._eligible(task.template)
        if self._may_restart(service, task) and not left:
            service.restarts[task.slot] += 1
            delay = (task.template.get("RestartPolicy") or {}).get("Delay", 5e9) / 1e9
            self._create(service, task.slot, delay)

    def _wanted_slots(self, service):
        ((mode, settings),) = service.spec["Mode"].items()
        if mode.startswith("Global"):
            return self._eligible(service.spec["TaskTemplate"])
        if service.is_job:
            return range(settings["TotalCompletions"])
        return range(1, settings["Replicas"] + 1)

    def _reconcile(self, service):
        if service.needs_reconciling:
            service.needs_reconciling = False
            (self._reconcile_job if service.is_job else self._reconcile_replicas)(service)
        if service.update in {"updating", "rollback_started"}:
            self._continue_update(service)

    def _reconcile_job(self, service):
        """Start a task in each slot that has none of this run, or only failed ones."""
        slots = self._slots(service)
        for task in (task for tasks in slots.values() for task in tasks):
            if task.iteration != service.iteration and task.state not in ENDED:
                self._want(task, "remove")
        for slot in self._wanted_slots(service):
            if not any(task.iteration == service.iteration and task.is_wanted for task in slots[slot]):
                self._create(service, slot)

    def _reconcile_replicas(self, service):
        slots, wanted = self._slots(service), self._wanted_slots(service)
        for slot in slots.keys() - set(wanted):
            for task in self._updatable(service, slots[slot]):
                self._want(task, "remove")
        for slot in wanted:
            if not self._updatable(service, slots[slot]):
                self._create(service, slot)
        # `Updater.Run` also replaces tasks that are found dirty after an update has completed.
        is_idle = service.update in {"", "completed"} and not service.has_hidden_updater
        if is_idle and (dirty := self._dirty_slots(service)):
            service.update, service.update_message = "updating", "update in progress"
            service.queue = list(dirty)

    def _updatable(self, service, tasks):
        """`UpdatableTasksInSlot`: the wanted tasks, or else the last reported one unless it may restart."""
        if wanted := [task for task in tasks if task.is_wanted]:
            return wanted
        newest = max(reversed(tasks), key=lambda task: task.reported, default=None)
        return [newest] if newest and not self._may_restart(service, newest) else []

    def _dirty_slots(self, service):
        slots = self._slots(service)
        found = {slot: self._updatable(service, slots[slot]) for slot in self._wanted_slots(service)}
        return {
            slot: tasks
            for slot, tasks in found.items()
            if tasks and all(self._is_dirty(service, task) for task in tasks)
        }

    def _is_dirty(self, service, task):
        """`IsTaskDirty`: a task tolerates new constraints or, once it has its image, new credentials."""
        template = service.spec["TaskTemplate"]
        if task.ports != _ports(service):
            return True
        if task.template == template:
            pulled = task.is_wanted and task.state in {"ready", "starting", "running"}
            return task.login != service.login and not pulled
        same = _without_constraints(task.template) == _without_constraints(template)
        return not (same and task.login == service.login and task.node in self._eligible(template))

    def _continue_update(self, service):
        rolling_back = service.update == "rollback_started"
        config = service.spec.get("RollbackConfig" if rolling_back else "UpdateConfig") or {}
        action, monitor = config.get("FailureAction") or "pause", (config.get("Monitor") or 5e9) / 1e9
        for task in service.replacements:
            if task.state == "running":
                while task.replaces:
                    self._want(task.replaces.pop(), "shutdown")
            was_never_ready = task.unhealthy or bool(task.replaces)
            is_early = was_never_ready or task.changed - (task.started or task.changed) <= monitor
            if task.state in ENDED and is_early:
                if action == "rollback" and not rolling_back:
                    self.write(service, *service.previous)
                    service.update = "rollback_started"
                    service.update_message = (
                        f"update rolled back due to failure or early termination of task {task.id}"
                    )
                    return
                if action != "continue":
                    service.update = "rollback_paused" if rolling_back else "paused"
                    service.update_message = (
                        f"update paused due to failure or early termination of task {task.id}"
                    )
                    return
        if any(task.state not in {"running", *ENDED} for task in service.replacements):
            return
        dirty = list(self._dirty_slots(service).items())
        # A start-first updater does not notice that the node of a global slot has gone.
        gone = service.queue if config.get("Order") == "start-first" else ()
        dirty += [(slot, []) for slot in gone if self.is_down(slot)]
        for slot, tasks in dirty[: config.get("Parallelism", 1) or None]:
            service.queue = [other for other in service.queue if other != slot]
            service.replacements.append(new := self._create(service, slot))
            if config.get("Order") == "start-first":
                new.replaces = tasks
            else:
                new.waits_for = [task for task in tasks if task.started and self._stops_slowly(task)]
                new.wanted = "ready" if new.waits_for else new.wanted
                for task in tasks:
                    self._want(task, "shutdown")
        last = max((task.changed for task in service.replacements), default=0)
        if not dirty and self._is_due(last + monitor):
            service.update = "rollback_completed" if rolling_back else "completed"
            service.update_message = "update completed"
            self._adopt_tasks(service)

    def _stops_slowly(self, task):
        return task.program.ignores_sigterm or task.node in self.dead

    def _awaits_dead_node(self, service):
        """`updateTask` waits until its own task runs or ends, even after Swarm has replaced that task."""
        return any(t.node in self.dead and t.state not in {"running", *ENDED} for t in service.replacements)

    def _adopt_tasks(self, service):
        """`useExistingTask`: a slot keeps any one task of the present spec, at worst an unready one."""
        for tasks in () if service.is_job else self._slots(service).values():
            wanted = [task for task in tasks if task.is_wanted]
            if clean := [task for task in wanted if not self._is_dirty(service, task)]:
                adopted = min(clean, key=lambda task: (task.wanted != "running", task.state == "running"))
                for task in (task for task in wanted if task is not adopted):
                    self._want(task, "shutdown")

    def write(self, service, spec, login):
        """Replace a service's spec. This ends its current update, and starts a job again."""
        # `Supervisor.Update` keeps an updater that has the same spec.
        is_same = (spec, login) == (service.spec, service.login)
        service.has_hidden_updater = is_same and self._awaits_dead_node(service)
        service.previous, service.spec, service.login = (service.spec, service.login), spec, login
        if not service.has_hidden_updater:
            service.replacements, service.queue = [], []
            self._adopt_tasks(service)
        service.version, service.updated = next(self.indexes), self.now
        service.iteration += service.is_job
        service.update, service.needs_reconciling = "", True
        service.restarts.clear()
        self.wake()


def _ports(service):
    return (service.spec.get("EndpointSpec") or {}).get("Ports") or []


def _without_constraints(template):
    placement = {key: value for key, value in template.get("Placement", {}).items() if key != "Constraints"}
    return {**template, "Placement": placement}


def _satisfies(node, constraint):
    key, operator, value = constraint.replace(" ", "").partition("!=" if "!=" in constraint else "==")
    facts = {
        "node.id": node["ID"],
        "node.hostname": node["Description"]["Hostname"],
        "node.role": node["Spec"]["Role"],
        "node.platform.os": "linux",
        **{f"node.labels.{name}": label for name, label in node["Spec"]["Labels"].items()},
    }
    return (facts.get(key) == value) == (operator == "==")
