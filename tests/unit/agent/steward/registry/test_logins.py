"""The leader renews the ECR logins of services when they are due, without stopping a running task."""

from __future__ import annotations

import base64
import json
from copy import deepcopy
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from typing import Any

import pytest

from quorate.agent.journal import Journal
from quorate.agent.steward.decide import decide
from quorate.agent.steward.registry.renew_logins import MAX_WRITES, LoginRenewal
from quorate.agent.steward.state.actions import RestoreService
from quorate.agent.steward.state.memory import Memory
from quorate.errors import Unknown
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.state.registry_login import RegistryLogin, read_login
from quorate.swarm.state.services import ServiceTask, SwarmService, Workload
from quorate.swarm.state.start_first import moved_spec, replacing_spec

from ...scenes import snapshot_of, whole

ECR = "123456789012.dkr.ecr.us-east-1.amazonaws.com"
HOUR = 3600.0


def template(image: str = f"{ECR}/app:1", constraints: tuple[str, ...] = ()) -> dict[str, Any]:
    return {
        "ContainerSpec": {"Image": image},
        "Placement": {"Constraints": [*constraints]} if constraints else {},
    }


def service(name: str = "web", image: str = f"{ECR}/app:1", mode: Any = None, **more: Any) -> SwarmService:
    spec = {
        "Name": name,
        "Labels": {},
        "Mode": mode or {"Replicated": {"Replicas": 2}},
        "TaskTemplate": template(image) | {"Runtime": "container"},
    }
    return SwarmService(name, 1, spec, **more)


def task(slot: int, made_from: dict[str, Any] | None = None, **more: Any) -> ServiceTask:
    return ServiceTask(
        f"t{slot}", "web", **{"node": "n1", "slot": slot} | more, template=made_from or template()
    )


OLD = template(f"{ECR}/app:0")
MOVED = template(constraints=("node.id!=n9",))
PENDING = task(3, node="", state="pending")


@dataclass
class FakeCluster:
    """Fakes the engine, events, AWS and clock for one leader. `writes` holds (service, password) pairs."""

    listed: list[SwarmService]
    running: list[ServiceTask] = field(default_factory=lambda: [task(1), task(2)])
    now: float = 0.0
    aws_answers: bool = True
    refused: str = ""
    calls: list[str] = field(default_factory=list)
    writes: list[tuple[str, str | None]] = field(default_factory=list)

    def __post_init__(self) -> None:
        self.event, fake = False, self
        self.logins = LoginRenewal(fake, fake, fake, Journal("test", quiet=True), ECR, lambda: self.now)

    def at(self, seconds: float, *, event: bool = False) -> list[tuple[str, str | None]]:
        """Run the renewal at this time, and return its writes."""
        self.now, self.event, self.writes = seconds, event, []
        self.logins.renew()
        return self.writes

    @property
    def notes_text(self) -> str:
        return " ".join(note.text for note in self.logins.notes)

    def wait(self, _seconds: float) -> bool:
        self.calls.append("events")
        return self.event

    def services(self) -> list[SwarmService]:
        self.calls.append("services")
        return deepcopy(self.listed)

    def tasks(self, services: list[str]) -> list[ServiceTask]:
        return [task for task in self.running if task.service in services]

    def registry_login(self, registry: str) -> RegistryLogin:
        self.calls.append("ecr")
        if not self.aws_answers:
            raise Unknown("AWS did not answer")
        return RegistryLogin(registry, "AWS", f"of {self.now:.0f}", 12 * HOUR)

    def update_service(self, updated: SwarmService, spec: Any, login: RegistryLogin | None) -> None:
        if updated.id == self.refused:
            raise EngineRefused("service update", 500, "update out of sequence")
        self.writes.append((updated.id, login and login.password))
        self.listed = [
            replace(listed, spec=spec, update="") if listed.id == updated.id else listed
            for listed in self.listed
        ]


def test_ecr_login_renewal_makes_no_calls_without_a_registry_in_the_plan() -> None:
    cluster = FakeCluster([service()])
    cluster.logins.registry = ""
    assert cluster.at(0, event=True) == [] and cluster.calls == []


def test_ecr_is_not_called_while_no_service_uses_an_ecr_image() -> None:
    cluster = FakeCluster([service(image="nginx"), service("like", f"{ECR}.example.com/app")])
    assert cluster.at(0) == [] and "ecr" not in cluster.calls


def test_an_ecr_login_is_added_to_a_new_service_and_renewed_every_six_hours() -> None:
    cluster = FakeCluster([])
    cluster.at(0)
    cluster.listed = [service()]

    assert cluster.at(2) == [] and cluster.calls.count("services") == 1
    assert cluster.at(4, event=True) == [("web", "of 4")]
    assert cluster.at(6 * HOUR, event=True) == []
    assert cluster.at(6 * HOUR + 4) == [("web", "of 21604")]
    assert cluster.listed == [service()]


def test_a_service_with_a_new_image_gets_an_ecr_login_once_its_update_finishes() -> None:
    cluster = FakeCluster([service(image=f"{ECR}/app:0")], [task(1, OLD)])
    cluster.at(0)
    for second, state in enumerate(("", "updating", "paused"), start=1):
        cluster.listed = [service(update=state, former_image=f"{ECR}/app:0")]
        assert (
            cluster.at(second, event=True) == []
            and "cannot renew ECR credentials for service web" in cluster.notes_text
        )

    cluster.listed, cluster.running = [service(update="completed")], [task(1)]
    assert cluster.at(5, event=True) == [("web", "of 5")] and not cluster.notes_text


def test_ecr_login_renewal_keeps_the_rollback_of_a_failed_single_replica_update() -> None:
    cluster = FakeCluster([service(image=f"{ECR}/app:0")], [])
    cluster.at(0)
    cluster.listed = [service(update="paused", former_image=f"{ECR}/app:0")]
    cluster.running = [task(1, state="failed", wanted="shutdown")]
    assert cluster.at(HOUR) == [] and "roll it back" in cluster.notes_text


def test_an_ecr_login_is_renewed_after_a_rollback_which_restores_an_older_one() -> None:
    cluster = FakeCluster([service()])
    cluster.at(0)
    cluster.listed = [service(update="rollback_completed")]
    assert cluster.at(100, event=True) == [] and cluster.at(130) == [("web", "of 130")]


REJECTED = task(2, state="rejected", wanted="shutdown")
SINGLE = {"Replicated": {"Replicas": 1}}


@pytest.mark.parametrize(
    ("subject", "tasks", "reason"),
    [
        (service(mode={"ReplicatedJob": {}}), [], "it is a job"),
        (replace(service(), spec=moved_spec(service(), ["n9"], 1)), [task(1)], "being moved"),
        (service(update="updating"), [task(1), task(2)], "in progress"),
        (service(update="rollback_started"), [task(1, OLD)], "in progress"),
        (service(update="updating"), [task(1, OLD), PENDING], "in progress"),
        (service(), [task(1), task(1, node="n2", state="starting")], "in progress"),
        (service(update="paused", former_image=f"{ECR}/app:0"), [task(1, OLD), REJECTED], "is paused"),
        (service(update="paused", former_image="nginx"), [task(1, template("nginx"))], "is paused"),
        (service(mode=SINGLE), [task(1, MOVED)], "would restart them"),
    ],
)
def test_an_ecr_login_is_not_renewed_if_the_update_could_stop_a_task(
    subject: SwarmService, tasks: list[ServiceTask], reason: str
) -> None:
    cluster = FakeCluster([subject], tasks)
    assert cluster.at(0) == [] and reason in cluster.notes_text and "ecr" not in cluster.calls


@pytest.mark.parametrize(
    ("subject", "tasks"),
    [
        (service(mode={"Global": {}}), [task(0), task(0, node="n2")]),
        (service(update="updating"), [task(1), task(2), PENDING]),
        (service(update="paused", former_image="nginx"), [task(1, template("nginx")), REJECTED]),
        (service(mode={"Global": {}}), [task(0, MOVED), REJECTED]),
    ],
    ids=["global", "a task fits nowhere", "come to ECR without a login", "a task cannot pull"],
)
def test_a_service_that_can_never_converge_still_gets_its_ecr_login(
    subject: SwarmService, tasks: Any
) -> None:
    cluster = FakeCluster([subject], tasks)
    assert cluster.at(0) == [("web", "of 0")] and cluster.listed[0].spec == subject.spec


def test_ecr_login_renewal_replaces_moved_tasks_start_first_and_restores_settings() -> None:
    cluster = FakeCluster([service()], [task(1, MOVED), task(2, MOVED)])

    assert cluster.at(0) == [("web", "of 0")]
    update = cluster.listed[0].spec["UpdateConfig"]
    assert (update["Order"], update["FailureAction"]) == ("start-first", "pause")
    # Between two replacements, or after a failed one, the service's own order would stop a task first.
    cluster.running = [task(1), task(2, MOVED)]
    for second, state in ((5, "updating"), (10, "paused")):
        cluster.listed = [replace(cluster.listed[0], update=state)]
        assert cluster.at(second) == []
    cluster.running = [task(1), task(2)]
    assert cluster.at(15) == [("web", None)] and cluster.listed == [service()]


@pytest.mark.parametrize(("registry", "restored"), [(ECR, False), ("", True)])
def test_the_steward_aborts_an_ecr_login_renewal_in_progress_only_if_ecr_is_disabled(
    registry: str, restored: bool
) -> None:
    replacing = replace(service(), spec=replacing_spec(service()))
    found = snapshot_of(whole((1, 1, 1), 1))
    plan, workload = replace(found.plan, ecr_registry=registry), Workload((replacing,), (task(1, MOVED),))

    decision = decide(replace(found, plan=plan, workload=workload), Memory())

    assert (RestoreService("web") in decision.actions) == restored


def test_a_failed_ecr_call_updates_no_service_and_is_retried_later() -> None:
    cluster = FakeCluster([service()], aws_answers=False)
    assert cluster.at(0) == [] and "AWS did not answer" in cluster.notes_text
    cluster.aws_answers = True
    assert cluster.at(2, event=True) == [] and cluster.at(10) == [("web", "of 10")] and not cluster.notes_text


def test_services_share_one_ecr_token_and_a_rejected_update_blocks_no_other() -> None:
    cluster = FakeCluster([service(f"s{number}") for number in range(MAX_WRITES + 5)], refused="s0")
    assert len(cluster.at(0)) == MAX_WRITES - 1 and cluster.calls.count("ecr") == 1
    assert len(cluster.at(0)) == 5 and "cannot renew ECR credentials for service s0" in cluster.notes_text


def test_an_ecr_token_appears_in_the_auth_header_but_not_in_the_repr() -> None:
    ends = datetime.fromtimestamp(1000 + 12 * HOUR, UTC)
    data = {"authorizationToken": base64.b64encode(b"AWS:hunter:2???").decode(), "expiresAt": ends}

    login = read_login(ECR, {"authorizationData": [data]}, now=1000)

    header = json.loads(base64.urlsafe_b64decode(login.header))
    assert header == {"username": "AWS", "password": "hunter:2???", "serveraddress": ECR}
    assert login.seconds == 12 * HOUR and "hunter" not in repr(login)


@pytest.mark.parametrize("data", [[], [{}], [{"authorizationToken": "bm8gY29sb24="}]])
def test_an_incomplete_ecr_token_response_raises_the_unknown_state_error(data: Any) -> None:
    with pytest.raises(Unknown, match="incomplete response"):
        read_login(ECR, {"authorizationData": data}, now=0)


def test_ecr_login_renewal_never_reruns_a_run_once_service_that_has_finished() -> None:
    once = service(mode={"Replicated": {"Replicas": 1}})
    once.spec["TaskTemplate"]["RestartPolicy"] = {"Condition": "on-failure"}
    cluster = FakeCluster([once], [task(1, state="complete", wanted="shutdown")])
    assert cluster.at(0) == [] and "has finished" in cluster.notes_text
