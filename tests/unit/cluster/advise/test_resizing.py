"""`advise --apply` runs with the real steward rules on a fake swarm, and never reduces running tasks."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from copy import deepcopy
from dataclasses import replace
from itertools import count
from typing import Any

import pytest

from quorate.agent.steward.decide import decide
from quorate.agent.steward.drain.move_tasks import Moves
from quorate.agent.steward.state.actions import RestoreService
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.memory import Memory
from quorate.agent.steward.state.view import ClusterView
from quorate.cluster.advise import resize_service
from quorate.cluster.advise.resize_service import ServiceResize
from quorate.cluster.advise.service_advice import ServiceAdvice
from quorate.errors import Failed
from quorate.placement.inputs import NodeInfo, Occupancy, Task
from quorate.scaling.task_sizes import ResourceSize, SizeAdvice
from quorate.swarm.state.occupancy import read_service
from quorate.swarm.state.services import ServiceTask, SwarmService, Workload
from quorate.swarm.state.start_first import restored_spec

from ...agent.scenes import snapshot_of, whole

GIB = 2**30
SMALL = {"Reservations": {"MemoryBytes": GIB}}
BIG = {"Reservations": {"MemoryBytes": 2 * GIB}}


class ResizingSwarm:
    """A fake engine and leader client. Each call advances every update by a step and runs a steward pass.

    `fewest` is the smallest share of a service's tasks that ran; `most_updates` the most concurrent updates.
    """

    def __init__(self, memory: int = 16 * GIB) -> None:
        self.stored: dict[str, SwarmService] = {}
        self.listed: list[ServiceTask] = []
        self.memory, self.fewest, self.most_updates, self.writes = memory, 1.0, 0, 0
        self.big_tasks_become, self.steward_runs = "running", True
        self.scene = snapshot_of(whole((1, 1, 1), 1))
        self._ids = count()

    def create(self, name: str, replicas: int = 3, **template: Any) -> ServiceAdvice:
        template = {"ContainerSpec": {"Image": "web"}, "Placement": {}, "Resources": SMALL} | template
        spec = {"Name": name, "Labels": {}, "Mode": {"Replicated": {"Replicas": replicas}}}
        spec |= {"TaskTemplate": template, "UpdateConfig": {"Order": "stop-first", "Parallelism": 1}}
        self.stored[name] = SwarmService(name, 1, spec)
        self.listed += [self._task(name, slot, "running") for slot in range(1, replicas + 1)]
        return self.advice(name)

    def advice(self, name: str) -> ServiceAdvice:
        size = SizeAdvice("memory", ResourceSize(GIB), ResourceSize(2 * GIB), ("a reason",), 0, 0)
        return ServiceAdvice(self.stored[name], sizes=(size,))

    def ask(self, call: Callable[[Any], Any]) -> Any:
        self.tick()
        return call(self)

    def services(self) -> list[SwarmService]:
        return list(self.stored.values())

    def tasks(self, services: Iterable[str]) -> list[ServiceTask]:
        return [task for task in self.listed if task.service in services]

    def occupancy(self) -> Occupancy:
        services = tuple(
            read_service({"ID": service.id, "Spec": service.spec}) for service in self.services()
        )
        tasks = tuple(Task(task.service, task.node) for task in self.listed)
        return Occupancy((NodeInfo("n-w1", memory=self.memory),), services, tasks)

    def update_service(self, service: SwarmService, spec: dict[str, Any]) -> None:
        slots = [task.slot for task in self.tasks([service.id]) if task.node]
        assert len(slots) == len(set(slots)), "a write while a slot has two tasks ends the old one"
        self.stored[service.id] = SwarmService(service.id, service.version + 1, deepcopy(spec))
        self.writes += 1

    def tick(self) -> None:
        for service in self.services():
            self._steward()
            if service.update != "paused":
                self._update(self.stored[service.id])
            running = sum(task.state == "running" for task in self.tasks([service.id]))
            self.fewest = min(self.fewest, running / (service.replicas or 1))
        self.most_updates = max(
            self.most_updates, sum(other.update == "updating" for other in self.services())
        )

    def _steward(self) -> None:
        workload = Workload(tuple(self.services()), tuple(self.listed))
        for action in decide(replace(self.scene, workload=workload), Memory()).actions * self.steward_runs:
            if isinstance(action, RestoreService):
                self.update_service(self.stored[action.service], restored_spec(self.stored[action.service]))

    def _update(self, service: SwarmService) -> None:
        tasks = self.tasks([service.id])
        dirty = [task for task in tasks if task.template["Resources"] != service.resources]
        new = next((task for task in tasks if task.state != "running"), None)
        state = "updating"
        if new is not None and new in dirty:
            self.listed.remove(new)
        elif new is not None:
            new_state = self.big_tasks_become if service.resources == BIG else "running"
            if new_state != "pending":
                self.listed = [task for task in self.listed if task != new]
            if new_state == "running":
                self.listed = [task for task in self.listed if task not in dirty or task.slot != new.slot]
                self.listed.append(replace(new, state="running"))
            state = "paused" if new_state == "failed" else state
        elif dirty:
            if service.spec["UpdateConfig"]["Order"] != "start-first":
                self.listed.remove(dirty[0])
            waits = self.big_tasks_become == "pending" and service.resources == BIG
            self.listed.append(self._task(service.id, dirty[0].slot, "pending" if waits else "starting"))
        else:
            state = service.update and "completed"
        self.stored[service.id] = replace(service, update=state)

    def _task(self, name: str, slot: int, state: str) -> ServiceTask:
        node, template = "" if state == "pending" else "n-w1", self.stored[name].template
        return ServiceTask(f"t{next(self._ids)}", name, node, slot, state, template=template)

    def sizes(self, name: str) -> list[int]:
        return [
            task.template["Resources"]["Reservations"]["MemoryBytes"] // GIB for task in self.tasks([name])
        ]


@pytest.fixture(autouse=True)
def _no_pauses(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(resize_service, "POLL_SECONDS", 0.0)


def apply(swarm: Any, *found: ServiceAdvice, seconds: float = 600, **options: bool) -> dict[str, str]:
    resize = ServiceResize(swarm, seconds, lambda name, text: None, **options)
    resize.run(found)
    return resize.outcomes


def interrupt(swarm: Any, advice: ServiceAdvice) -> None:
    def press(name: str, text: str) -> None:
        raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        ServiceResize(swarm, 600, press).run([advice])


def with_resources(advice: ServiceAdvice, resources: dict[str, Any]) -> dict[str, Any]:
    return {**advice.service.spec, "TaskTemplate": {**advice.service.template, "Resources": resources}}


@pytest.mark.parametrize("steward_runs", [True, False])
def test_services_are_resized_one_at_a_time_and_keep_their_update_settings(steward_runs: bool) -> None:
    swarm = ResizingSwarm()
    swarm.steward_runs = steward_runs
    web, api = swarm.create("web"), swarm.create("api")

    assert apply(swarm, web, api) == {"web": "applied", "api": "applied"}

    assert (swarm.fewest, swarm.most_updates, swarm.sizes("web")) == (1, 1, [2, 2, 2])
    assert swarm.stored["web"].spec == with_resources(web, BIG)


def test_the_steward_completes_a_service_resize_after_the_command_is_killed() -> None:
    swarm = ResizingSwarm()
    web = swarm.create("web")
    interrupt(swarm, web)

    for _ in range(12):
        swarm.tick()

    assert (swarm.fewest, swarm.sizes("web"), swarm.stored["web"].spec) == (
        1,
        [2, 2, 2],
        with_resources(web, BIG),
    )


def test_a_drain_waits_for_a_service_that_is_being_resized() -> None:
    swarm = ResizingSwarm()
    swarm.big_tasks_become = "pending"
    interrupt(swarm, swarm.create("web"))
    left = {"quorate.drain-until": "900"}
    node = replace(swarm.scene.named("n-w1")[0], availability="pause", labels=left)
    snapshot = replace(
        swarm.scene, nodes=(node,), workload=Workload(tuple(swarm.services()), tuple(swarm.listed))
    )
    draft = Draft(0.0, Memory())
    moves = Moves(ClusterView(snapshot, snapshot.plan, snapshot.groups), draft)

    assert moves.empty(node, 900) == "web: its tasks are being resized"
    moves.advance()
    assert draft.actions == []


@pytest.mark.parametrize(
    ("task_state", "seconds", "message"),
    [("failed", 600, "a new task failed"), ("pending", 0.01, "0 of 3 tasks are running")],
)
def test_a_failed_service_resize_is_rolled_back_and_no_other_resize_starts(
    task_state: str, seconds: float, message: str
) -> None:
    swarm = ResizingSwarm()
    swarm.big_tasks_become = task_state
    web, api = swarm.create("web"), swarm.create("api")

    with pytest.raises(Failed, match=f"web was not resized: {message}.*It was rolled back"):
        apply(swarm, web, api, seconds=seconds)

    assert (swarm.fewest, swarm.sizes("web"), swarm.stored["web"].spec) == (1, [1, 1, 1], web.service.spec)
    assert swarm.stored["api"].version == 1


def test_a_service_resize_that_fails_after_the_cli_exits_stays_paused_until_rerun() -> None:
    swarm = ResizingSwarm()
    swarm.big_tasks_become = "failed"
    web = swarm.create("web")
    interrupt(swarm, web)
    for _ in range(5):
        swarm.tick()
    assert swarm.stored["web"].update == "paused"

    with pytest.raises(Failed, match="It was rolled back"):
        apply(swarm, ServiceAdvice(swarm.stored["web"]))

    assert (swarm.fewest, swarm.stored["web"].spec) == (1, web.service.spec)


@pytest.mark.parametrize(
    ("made", "message"),
    [
        ({"replicas": 1}, "it has one replica, which stops before"),
        (
            {"ContainerSpec": {"Mounts": [{"Type": "volume", "Source": "data"}]}},
            "its volume data is on its node",
        ),
        ({"replicas": 7}, "capacity for 7 tasks of that size, but a start-first update needs 8"),
    ],
)
def test_resizing_skips_a_service_that_would_lose_capacity_and_resizes_the_others(
    made: dict[str, Any], message: str
) -> None:
    swarm = ResizingSwarm()
    bound, web = swarm.create("bound", **made), swarm.create("web", 2)

    with pytest.raises(Failed, match=f"bound was not resized: .*{message}"):
        apply(swarm, bound, web)

    assert (swarm.stored["bound"].version, swarm.sizes("web")) == (1, [2, 2])


def test_resizing_a_service_does_not_resume_its_paused_update() -> None:
    swarm = ResizingSwarm()
    web = swarm.create("web")
    swarm.stored["web"] = replace(web.service, update="paused")

    with pytest.raises(Failed, match="its last update failed and is paused"):
        apply(swarm, web)
    assert swarm.writes == 0


def test_applying_sizing_advice_does_not_overwrite_a_later_deploy() -> None:
    swarm = ResizingSwarm()
    web = swarm.create("web")
    swarm.update_service(web.service, with_resources(web, {"Reservations": {"MemoryBytes": 3 * GIB}}))

    with pytest.raises(Failed, match="its resources were changed by another client"):
        apply(swarm, web)
    assert swarm.writes == 1


def test_a_resize_dry_run_changes_nothing_and_force_skips_the_capacity_check() -> None:
    swarm = ResizingSwarm(memory=4 * GIB)

    assert apply(swarm, swarm.create("web"), check=True, force=True) == {"web": "would be applied"}
    assert swarm.writes == 0


def test_a_service_resize_does_not_run_completed_tasks_again():
    swarm = ResizingSwarm()
    advice = swarm.create("migrate", RestartPolicy={"Condition": "on-failure"})
    swarm.listed = [replace(task, state="complete", wanted="shutdown") for task in swarm.listed]
    swarm.tick = lambda: None
    resize = ServiceResize(swarm, 0.01, lambda name, text: None, check=True)

    with pytest.raises(Failed):
        resize.run([advice])

    assert resize.outcomes == {"migrate": "refused"}
