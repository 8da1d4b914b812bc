"""The lock and the revisions, on configs that behave as Swarm's: one of a name, written at a version."""

from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace

import pytest

from quorate.errors import Failed, QuorateError
from quorate.operations.deploy.deploy_lock import DeployLock
from quorate.operations.deploy.deploy_stack import StackDeploy
from quorate.operations.deploy.revisions import former_revision, read_revisions, record_revision
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.docker.stack_client import SwarmConfig
from quorate.swarm.retry import Deadline
from quorate.swarm.state.services import SwarmService
from quorate.swarm.state.stacks import StackState


class Configs:
    """Plays the calls of StackEngine that concern configs, and has the clock."""

    def __init__(self) -> None:
        self.stored: dict[str, SwarmConfig] = {}
        self.made = 0
        self.now = 1000.0

    def configs(self, label: str, value: str) -> list[SwarmConfig]:
        return [one for one in self.stored.values() if one.labels.get(label) == value]

    def create_config(self, name: str, labels: dict, data: bytes) -> None:
        if name in self.stored:
            raise EngineRefused("config create", 409, "already exists")
        self.made += 1
        self.stored[name] = SwarmConfig(str(self.made), 1, "2030-01-01T00:00:00.5Z", name, labels, data)

    def label_config(self, config: SwarmConfig, labels: dict) -> None:
        assert self.stored[config.name] == config
        self.stored[config.name] = replace(
            config, version=config.version + 1, labels={**config.labels, **labels}
        )

    def remove_config(self, config: SwarmConfig) -> None:
        self.stored = {name: one for name, one in self.stored.items() if one.id != config.id}

    def lock(self, stack: str = "shop") -> DeployLock:
        return DeployLock(stack, lambda: self.now)

    def record(self, image: str, *, converged: bool = True, fingerprints: dict | None = None) -> int:
        return record_revision(self, "shop", specs(image), fingerprints or {}, converged=converged).number


def specs(image: str) -> dict:
    return {"shop_web": {"Image": image}}


@pytest.fixture
def swarm() -> Configs:
    return Configs()


def test_a_second_deploy_waits_as_long_as_the_first_lives_and_other_stacks_do_not(swarm: Configs) -> None:
    first, second = swarm.lock(), swarm.lock()
    assert [first.take(swarm), first.take(swarm), swarm.lock("blog").take(swarm)] == [None] * 3
    for _ in range(20):
        swarm.now += 60
        first.renew(swarm)
        assert second.take(swarm).endswith("since 2030-01-01T00:00:00Z")
    second.release(swarm)
    assert second.take(swarm)
    first.release(swarm)
    assert second.take(swarm) is None


def test_the_lock_of_a_deploy_that_is_silent_is_taken_over_and_that_deploy_stops(swarm: Configs) -> None:
    first, second = swarm.lock(), swarm.lock()
    first.take(swarm)
    swarm.now += 1000  # The second has not seen this time pass.
    assert second.take(swarm)
    swarm.now += 90
    assert second.take(swarm) is None
    with pytest.raises(Failed, match="lost its lock"):
        first.renew(swarm)


def test_the_time_without_a_leader_does_not_count_against_the_holder(swarm: Configs) -> None:
    first, second, successor = swarm.lock(), swarm.lock(), Configs()
    first.take(swarm)
    second.take(swarm)
    swarm.now += 120
    successor.stored = swarm.stored
    assert second.take(successor)


def test_of_two_that_find_no_lock_one_gets_it(swarm: Configs, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(swarm, "configs", lambda *_: [])
    assert [swarm.lock().take(swarm) is None for _ in range(2)] == [True, False]


def test_a_repeated_deploy_makes_no_revision_and_keeps_the_way_back(swarm: Configs) -> None:
    numbers = [
        swarm.record("1"),
        swarm.record("2", converged=False),
        swarm.record("2"),
        swarm.record("2", converged=False),
    ]
    revisions = read_revisions(swarm, "shop")
    assert (numbers, [one.converged for one in revisions]) == ([1, 2, 2, 2], [True, True])
    assert former_revision(revisions, specs("2")).specs == specs("1")


def test_the_last_good_revision_outlives_any_number_of_failed_deploys(swarm: Configs) -> None:
    swarm.record("older")
    swarm.record("good")
    for number in range(30):
        swarm.record(f"bad {number}", converged=False)
    revisions = read_revisions(swarm, "shop")
    assert [one.number for one in revisions] == [2, *range(23, 33)]
    assert former_revision(revisions, specs("bad 29")).specs == specs("good")


def test_a_file_s_settings_are_known_only_as_long_as_the_spec_is_the_one_made_from_it(swarm: Configs) -> None:
    swarm.record("1", fingerprints={"shop_web": {"image": "aa"}})
    swarm.record("1")
    swarm.record("by hand")
    assert [list(one.fingerprints) for one in read_revisions(swarm, "shop")] == [["shop_web"], []]


@pytest.mark.parametrize(
    ("update", "said"), [("updating", "moving tasks of shop_web"), ("paused", "no revision 7")]
)
def test_a_deploy_waits_for_a_move_that_goes_on_and_leaves_no_lock(
    swarm: Configs, update: str, said: str
) -> None:
    moving = SwarmService("1", 1, {"Name": "shop_web", "Labels": {"quorate.moving": "{}"}}, update)
    swarm.stack = lambda _: StackState((moving,))
    leader = SimpleNamespace(ask=lambda call: call(swarm), ask_once=lambda call: call(swarm))
    deploy = StackDeploy(leader, "shop", 7, False, Deadline(0), lambda *_: None)

    with pytest.raises(QuorateError, match=said):
        deploy.run(pytest.fail)

    assert (deploy.outcome.written, swarm.made, swarm.stored) == (False, 1, {})
