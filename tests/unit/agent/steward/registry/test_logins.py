"""The leader gives services a login to ECR when it is due, and never so that a running task would stop."""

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
from quorate.agent.steward.registry.renew_logins import MOST_WRITES, LoginRenewal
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
class Site:
    """Plays engine, events, AWS and clock for one leader; `writes` has each service with its password."""

    listed: list[SwarmService]
    running: list[ServiceTask] = field(default_factory=lambda: [task(1), task(2)])
    now: float = 0.0
    aws_answers: bool = True
    refused: str = ""
    calls: list[str] = field(default_factory=list)
    writes: list[tuple[str, str | None]] = field(default_factory=list)

    def __post_init__(self) -> None:
        self.event, stand_in = False, self
        self.logins = LoginRenewal(
            stand_in, stand_in, stand_in, Journal("test", quiet=True), ECR, lambda: self.now
        )

    def at(self, seconds: float, *, event: bool = False) -> list[tuple[str, str | None]]:
        """Lets the leader work at this time; returns what it wrote."""
        self.now, self.event, self.writes = seconds, event, []
        self.logins.renew()
        return self.writes

    @property
    def says(self) -> str:
        return " ".join(note.text for note in self.logins.notes)

    def wait(self, _seconds: float) -> bool:
        self.calls.append("events")
        return self.event

    def services(self) -> list[SwarmService]:
        self.calls.append("services")
        return deepcopy(self.listed)

    def tasks(self, services: list[str]) -> list[ServiceTask]:
        return [one for one in self.running if one.service in services]

    def registry_login(self, registry: str) -> RegistryLogin:
        self.calls.append("ecr")
        if not self.aws_answers:
            raise Unknown("AWS did not answer")
        return RegistryLogin(registry, "AWS", f"of {self.now:.0f}", 12 * HOUR)

    def update_service(self, one: SwarmService, spec: Any, login: RegistryLogin | None) -> None:
        if one.id == self.refused:
            raise EngineRefused("service update", 500, "update out of sequence")
        self.writes.append((one.id, login and login.password))
        self.listed = [replace(it, spec=spec, update="") if it.id == one.id else it for it in self.listed]


def test_without_a_registry_in_the_plan_nobody_is_asked_anything() -> None:
    site = Site([service()])
    site.logins.registry = ""
    assert site.at(0, event=True) == [] and site.calls == []


def test_ecr_is_not_asked_while_no_image_lies_there() -> None:
    site = Site([service(image="nginx"), service("like", f"{ECR}.example.com/app")])
    assert site.at(0) == [] and "ecr" not in site.calls


def test_a_service_gets_a_login_when_it_appears_and_every_six_hours_and_its_spec_stays() -> None:
    site = Site([])
    site.at(0)
    site.listed = [service()]

    assert site.at(2) == [] and site.calls.count("services") == 1
    assert site.at(4, event=True) == [("web", "of 4")]
    assert site.at(6 * HOUR, event=True) == []
    assert site.at(6 * HOUR + 4) == [("web", "of 21604")]
    assert site.listed == [service()]


def test_a_new_image_gets_a_login_once_its_update_is_over() -> None:
    site = Site([service(image=f"{ECR}/app:0")], [task(1, OLD)])
    site.at(0)
    for second, state in enumerate(("", "updating", "paused"), start=1):
        site.listed = [service(update=state, former_image=f"{ECR}/app:0")]
        assert (
            site.at(second, event=True) == [] and "cannot renew ECR credentials for service web" in site.says
        )

    site.listed, site.running = [service(update="completed")], [task(1)]
    assert site.at(5, event=True) == [("web", "of 5")] and not site.says


def test_a_failed_update_of_a_single_replica_can_still_be_rolled_back() -> None:
    site = Site([service(image=f"{ECR}/app:0")], [])
    site.at(0)
    site.listed = [service(update="paused", former_image=f"{ECR}/app:0")]
    site.running = [task(1, state="failed", wanted="shutdown")]
    assert site.at(HOUR) == [] and "roll it back" in site.says


def test_a_rollback_is_followed_by_a_login_as_it_brings_back_an_older_one() -> None:
    site = Site([service()])
    site.at(0)
    site.listed = [service(update="rollback_completed")]
    assert site.at(100, event=True) == [] and site.at(130) == [("web", "of 130")]


REJECTED = task(2, state="rejected", wanted="shutdown")
SINGLE = {"Replicated": {"Replicas": 1}}


@pytest.mark.parametrize(
    ("one", "tasks", "reason"),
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
def test_a_service_is_left_alone_where_a_write_could_stop_a_task(
    one: SwarmService, tasks: list[ServiceTask], reason: str
) -> None:
    site = Site([one], tasks)
    assert site.at(0) == [] and reason in site.says and "ecr" not in site.calls


@pytest.mark.parametrize(
    ("one", "tasks"),
    [
        (service(mode={"Global": {}}), [task(0), task(0, node="n2")]),
        (service(update="updating"), [task(1), task(2), PENDING]),
        (service(update="paused", former_image="nginx"), [task(1, template("nginx")), REJECTED]),
        (service(mode={"Global": {}}), [task(0, MOVED), REJECTED]),
    ],
    ids=["global", "a task fits nowhere", "come to ECR without a login", "a task cannot pull"],
)
def test_a_service_that_would_never_be_at_rest_gets_its_login(one: SwarmService, tasks: Any) -> None:
    site = Site([one], tasks)
    assert site.at(0) == [("web", "of 0")] and site.listed[0].spec == one.spec


def test_tasks_that_a_drain_has_moved_are_replaced_start_first_and_then_the_settings_come_back() -> None:
    site = Site([service()], [task(1, MOVED), task(2, MOVED)])

    assert site.at(0) == [("web", "of 0")]
    update = site.listed[0].spec["UpdateConfig"]
    assert (update["Order"], update["FailureAction"]) == ("start-first", "pause")
    # between two replacements, and after one that failed, the service's own order would stop a task first
    site.running = [task(1), task(2, MOVED)]
    for second, state in ((5, "updating"), (10, "paused")):
        site.listed = [replace(site.listed[0], update=state)]
        assert site.at(second) == []
    site.running = [task(1), task(2)]
    assert site.at(15) == [("web", None)] and site.listed == [service()]


@pytest.mark.parametrize(("registry", "restored"), [(ECR, False), ("", True)])
def test_a_pass_ends_such_a_replacement_only_once_ecr_is_switched_off(registry: str, restored: bool) -> None:
    replacing = replace(service(), spec=replacing_spec(service()))
    found = snapshot_of(whole((1, 1, 1), 1))
    plan, workload = replace(found.plan, ecr_registry=registry), Workload((replacing,), (task(1, MOVED),))

    decision = decide(replace(found, plan=plan, workload=workload), Memory())

    assert (RestoreService("web") in decision.actions) == restored


def test_without_an_answer_of_ecr_nothing_is_written_and_it_is_asked_again_later() -> None:
    site = Site([service()], aws_answers=False)
    assert site.at(0) == [] and "AWS did not answer" in site.says
    site.aws_answers = True
    assert site.at(2, event=True) == [] and site.at(10) == [("web", "of 10")] and not site.says


def test_many_services_share_a_token_and_one_that_is_refused_holds_up_no_other() -> None:
    site = Site([service(f"s{number}") for number in range(MOST_WRITES + 5)], refused="s0")
    assert len(site.at(0)) == MOST_WRITES - 1 and site.calls.count("ecr") == 1
    assert len(site.at(0)) == 5 and "cannot renew ECR credentials for service s0" in site.says


def test_a_token_goes_into_the_engines_header_and_into_no_text_about_it() -> None:
    ends = datetime.fromtimestamp(1000 + 12 * HOUR, UTC)
    data = {"authorizationToken": base64.b64encode(b"AWS:hunter:2???").decode(), "expiresAt": ends}

    login = read_login(ECR, {"authorizationData": [data]}, now=1000)

    header = json.loads(base64.urlsafe_b64decode(login.header))
    assert header == {"username": "AWS", "password": "hunter:2???", "serveraddress": ECR}
    assert login.seconds == 12 * HOUR and "hunter" not in repr(login)


@pytest.mark.parametrize("data", [[], [{}], [{"authorizationToken": "bm8gY29sb24="}]])
def test_an_answer_without_a_whole_token_is_unknown(data: Any) -> None:
    with pytest.raises(Unknown, match="incomplete response"):
        read_login(ECR, {"authorizationData": data}, now=0)


def test_a_renewal_never_reruns_a_one_shot_service_that_has_finished() -> None:
    once = service(mode={"Replicated": {"Replicas": 1}})
    once.spec["TaskTemplate"]["RestartPolicy"] = {"Condition": "on-failure"}
    site = Site([once], [task(1, state="complete", wanted="shutdown")])
    assert site.at(0) == [] and "has finished" in site.says
