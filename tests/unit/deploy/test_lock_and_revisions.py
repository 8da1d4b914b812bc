"""The deploy lock and revisions, on fake Swarm configs with unique names and versioned writes."""

from __future__ import annotations

from contextlib import nullcontext
from dataclasses import replace
from types import SimpleNamespace

import pytest

from quorate.deploy.deploy_lock import DeployLock
from quorate.deploy.deploy_stack import StackDeploy
from quorate.deploy.revisions.store import former_revision, read_revisions, record_revision
from quorate.errors import Failed, QuorateError
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.docker.stack_client import SwarmConfig
from quorate.swarm.retry import Deadline
from quorate.swarm.state.services import SwarmService
from quorate.swarm.state.stacks import StackState


class Configs:
    """Fakes StackEngine's config calls, and provides the clock."""

    def __init__(self) -> None:
        self.stored: dict[str, SwarmConfig] = {}
        self.made = 0
        self.now = 1000.0

    def configs(self, label: str, value: str) -> list[SwarmConfig]:
        return [config for config in self.stored.values() if config.labels.get(label) == value]

    def owning_configs(self, _label, _value):
        return nullcontext()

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
        self.stored = {name: other for name, other in self.stored.items() if other.id != config.id}

    def lock(self, stack: str = "shop") -> DeployLock:
        return DeployLock(stack, lambda: self.now)

    def record(self, image: str, *, converged: bool = True, fingerprints: dict | None = None) -> int:
        return record_revision(self, "shop", specs(image), fingerprints or {}, converged=converged).number


def specs(image: str) -> dict:
    return {"shop_web": {"Image": image}}


@pytest.fixture
def swarm() -> Configs:
    return Configs()


def test_the_deploy_lock_blocks_only_its_own_stack_while_it_is_renewed(swarm: Configs) -> None:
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


def test_a_deploy_lock_that_is_not_renewed_is_taken_over_and_its_holder_stops(swarm: Configs) -> None:
    first, second = swarm.lock(), swarm.lock()
    first.take(swarm)
    swarm.now += 1000  # The second has not seen this time pass.
    assert second.take(swarm)
    swarm.now += 90
    assert second.take(swarm) is None
    with pytest.raises(Failed, match="lost its lock"):
        first.renew(swarm)


def test_time_without_a_leader_does_not_expire_the_deploy_lock(swarm: Configs) -> None:
    first, second, successor = swarm.lock(), swarm.lock(), Configs()
    first.take(swarm)
    second.take(swarm)
    swarm.now += 120
    successor.stored = swarm.stored
    assert second.take(successor)


def test_only_one_of_two_concurrent_deploys_gets_the_lock(
    swarm: Configs, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(swarm, "configs", lambda *_: [])
    assert [swarm.lock().take(swarm) is None for _ in range(2)] == [True, False]


def test_a_repeated_deploy_adds_no_revision_and_keeps_the_rollback_target(swarm: Configs) -> None:
    numbers = [
        swarm.record("1"),
        swarm.record("2", converged=False),
        swarm.record("2"),
        swarm.record("2", converged=False),
    ]
    revisions = read_revisions(swarm, "shop")
    assert (numbers, [revision.converged for revision in revisions]) == ([1, 2, 2, 2], [True, True])
    assert former_revision(revisions, specs("2")).specs == specs("1")


def test_five_good_releases_outlive_any_number_of_failed_deploys(swarm: Configs) -> None:
    for number in range(1, 8):
        swarm.record(f"good {number}")
    for number in range(30):
        swarm.record(f"bad {number}", converged=False)
    revisions = read_revisions(swarm, "shop")
    assert [revision.number for revision in revisions] == [*range(3, 8), *range(28, 38)]
    assert former_revision(revisions, specs("bad 29")).specs == specs("good 7")


def test_switching_between_two_releases_does_not_displace_an_earlier_one(swarm: Configs) -> None:
    for image in ["earlier", *["on", "off"] * 10]:
        swarm.record(image)
    assert [revision.number for revision in read_revisions(swarm, "shop")] == [1, *range(12, 22)]


@pytest.mark.parametrize("label", ["", "[]", '{"release": "1"}', "[" * 100_000], ids=len)
def test_a_revision_with_invalid_facts_counts_as_that_of_an_older_version(swarm: Configs, label: str) -> None:
    swarm.record("1")
    swarm.label_config(swarm.stored["quorate-revision.shop.1"], {"quorate.facts": label})
    swarm.record("2")
    assert read_revisions(swarm, "shop")[-1].facts.previous == 1


def test_a_revision_keeps_its_stack_file_hashes_only_while_the_spec_is_unchanged(swarm: Configs) -> None:
    swarm.record("1", fingerprints={"shop_web": {"image": "aa"}})
    swarm.record("1")
    swarm.record("by hand")
    assert [list(revision.fingerprints) for revision in read_revisions(swarm, "shop")] == [["shop_web"], []]


@pytest.mark.parametrize(
    ("update", "message"), [("updating", "moving tasks of shop_web"), ("paused", "no revision 7")]
)
def test_a_deploy_writes_nothing_while_a_drain_moves_its_tasks_and_releases_its_lock(
    swarm: Configs, update: str, message: str
) -> None:
    moving = SwarmService("1", 1, {"Name": "shop_web", "Labels": {"quorate.moving": "{}"}}, update)
    swarm.stack = lambda _: StackState((moving,))
    leader = SimpleNamespace(ask=lambda call: call(swarm), renewals=[], ask_once=lambda call: call(swarm))
    deploy = StackDeploy(leader, "shop", 7, False, Deadline(0), lambda *_: None)

    with pytest.raises(QuorateError, match=message):
        deploy.run(pytest.fail)

    assert (deploy.outcome.written, swarm.made, swarm.stored) == (False, 1, {})


def test_a_service_stays_a_migration_in_later_revisions_until_a_file_says_otherwise(swarm: Configs) -> None:
    for version, marks in enumerate([{"shop_job": True}, None, {"shop_job": False}]):
        record_revision(swarm, "shop", {"shop_job": {"v": version}}, {}, converged=True, migrations=marks)
    assert [bool(revision.migrations) for revision in read_revisions(swarm, "shop")] == [True, True, False]
