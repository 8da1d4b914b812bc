"""The swarm is initialized exactly once, despite kills, restarts, terminations and an hour of clock skew.

The real boot steps run against an in-memory table, engines and EC2. Each manager may act on a stale claim,
and may be killed just before or after any external call takes effect.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any, cast
from unittest.mock import patch

import pytest
from hypothesis import settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, invariant, precondition, rule

from quorate.agent.join import ingress_network
from quorate.agent.join.boot import Boot
from quorate.agent.join.cluster_id_check import NodeCertificate
from quorate.agent.join.context import JoinContext
from quorate.agent.join.init_claim import CLAIM_SECONDS
from quorate.agent.journal import Journal
from quorate.agent.metadata import InstanceIdentity
from quorate.contract.plan import Plan, PlannedSlot
from quorate.errors import Unknown
from quorate.swarm.docker.client import EngineRefused, Membership
from quorate.swarm.retry import Backoff
from quorate.swarm.state.snapshot import Claim, Group, GroupInstance, Instance

from ..scenes import plan_of, whole
from .manager_user_data import MANAGER


class Killed(BaseException):
    """Raised in place of kill -9."""


@dataclass
class Fuse:
    """Kills at the n-th call from now, before or after it takes effect."""

    left: int | None = None
    after: bool = False

    def burn(self, effect: Any) -> Any:
        if self.left is None:
            return effect()
        self.left -= 1
        if self.left >= 0:
            return effect()
        self.left = None
        if self.after:
            effect()
        raise Killed


@dataclass
class Cloud:
    """The state that managers share: the claim, the token, the instances, and every swarm ever created."""

    claim: Claim | None = None
    opened: str | None = None
    token: str = "none yet"
    ended: set[str] = field(default_factory=set)
    made: list[str] = field(default_factory=list)
    published: set[str] = field(default_factory=set)
    nodes: dict[str, Node] = field(default_factory=dict)
    answers: bool = True


@dataclass
class Node:
    """One manager. Its engine's swarm survives a kill of its join process."""

    name: str
    cloud: Cloud
    skew: float
    fuse: Fuse = field(default_factory=Fuse)
    swarm: str | None = None
    manages: bool = False
    ingress: str | None = None
    member: bool = False
    boot: Boot | None = None

    @property
    def address(self) -> str:
        return f"10.0.0.{int(self.name[2:]) + 1}"

    # the engine

    def membership(self) -> Membership:
        if self.swarm is None:
            return Membership("inactive")
        return Membership("active", node_id=self.name, manages=self.manages, cluster_id=self.swarm)

    def init(self, address: str, overlay_cidr: str) -> str:
        def effect() -> str:
            if self.swarm is not None:
                raise EngineRefused("swarm init", 503, "This node is already part of a swarm")
            self.swarm, self.manages = f"swarm{len(self.cloud.made)}", True
            self.ingress = "10.128.0.0/24"
            self.cloud.made.append(self.swarm)
            return self.name

        return cast(str, self.fuse.burn(effect))

    def join(self, address: str, managers: tuple[str, ...], token: str) -> None:
        def effect() -> None:
            for other in self.cloud.nodes.values():
                up = other.name not in self.cloud.ended and other.manages
                if up and f"{other.address}:2377" in managers and token == f"SWMTKN-{other.swarm}":
                    self.swarm = other.swarm
                    return
            raise EngineRefused("swarm join", 500, "connection refused")

        self.fuse.burn(effect)

    def leave(self) -> None:
        self.swarm, self.manages = None, False

    def swarm_and_token(self) -> tuple[str, str]:
        if not self.manages or self.swarm is None:
            raise EngineRefused("swarm inspect", 503, "not a manager")
        return self.swarm, f"SWMTKN-{self.swarm}"

    def networks(self) -> list[dict[str, Any]]:
        pools = {"Config": [{"Subnet": self.ingress}]}
        ingress = {"Id": "n", "Name": "ingress", "Scope": "swarm", "Ingress": True, "IPAM": pools}
        return [ingress] if self.ingress else []

    def inspect_network(self, network: str) -> dict[str, Any]:
        return {"Peers": [{"IP": "10.0.0.1"}]}

    def remove_network(self, network: str) -> None:
        self.fuse.burn(lambda: setattr(self, "ingress", None))

    def create_network(self, what: str, path: str, spec: Any, timeout: float) -> None:
        assert self.ingress is None
        self.fuse.burn(lambda: setattr(self, "ingress", spec["IPAM"]["Config"][0]["Subnet"]))

    def certificate(self) -> NodeCertificate | None:
        return NodeCertificate(self.swarm, "swarm-manager") if self.swarm else None

    # AWS

    def read_claim(self) -> Claim | None:
        return cast("Claim | None", self._aws(lambda: self.cloud.claim))

    def open_claim(self, nonce: str) -> str | None:
        def effect() -> str | None:
            if self.cloud.claim is None:
                self.cloud.opened = self.cloud.opened or nonce
            return self.cloud.opened

        return cast("str | None", self._aws(effect))

    def replace_claim(self, nonce: str, claim: Claim) -> bool:
        def effect() -> bool:
            stored = self.cloud.claim
            if nonce != (self.cloud.opened if stored is None else stored.nonce):
                return False
            self.cloud.opened = None
            self.cloud.claim = claim
            if claim.ready:
                assert self.ingress == "10.128.0.0/16"
                self.cloud.published.add(claim.cluster_id)
            return True

        return cast(bool, self._aws(effect))

    def read_plan(self) -> Plan:
        slot = PlannedSlot(str(MANAGER.slot), "z", MANAGER.group)
        return replace(plan_of(whole()), slots=(slot,))

    def groups(self, names: list[str]) -> dict[str, Group]:
        listed = tuple(GroupInstance(name, "Pending:Wait") for name in self.cloud.nodes)
        return {names[0]: Group(names[0], 1, listed)}

    def read_epoch(self) -> int:
        return 0

    def get_parameter(self, name: str) -> str:
        return cast(str, self._aws(lambda: self.cloud.token))

    def put_parameter(self, name: str, value: str, key: str) -> None:
        self._aws(lambda: setattr(self.cloud, "token", value))

    def instances(self, asker: str, ids: list[str]) -> dict[str, Instance]:
        def effect() -> dict[str, Instance]:
            return {
                instance: Instance(
                    instance, "terminated" if instance in self.cloud.ended else "running", None, "z"
                )
                for instance in (asker, *ids)
            }

        return cast("dict[str, Instance]", self._aws(effect))

    def _aws(self, effect: Any) -> Any:
        if not self.cloud.answers:
            raise Unknown("AWS did not answer")
        return self.fuse.burn(effect)


class _Engine:
    def __init__(self, node: Node) -> None:
        self.membership, self.init, self.join, self.leave = node.membership, node.init, node.join, node.leave
        self.swarm = node.swarm_and_token
        self._ask, self._post = lambda what, call: call(node), node.create_network


class _Hook:
    def heartbeat(self) -> None: ...

    def is_ending(self) -> bool:
        return False


NAMES = ("i-0", "i-1", "i-2")
KILLS = st.sampled_from([2, 1, 0, None, 3, 4, 5, 6, 7, 8])


@pytest.fixture(autouse=True, scope="module")
def _no_pauses() -> Iterator[None]:
    with patch.object(ingress_network, "Backoff", partial(Backoff, sleep=lambda _: None)):
        yield


class Managers(RuleBasedStateMachine):
    @initialize(skews=st.tuples(*[st.sampled_from([0.0, 3600.0, -3600.0])] * 3))
    def three_managers_boot(self, skews: tuple[float, ...]) -> None:
        self.cloud = Cloud()
        self.now = 1_000_000.0
        self.read: list[Claim | None] = [None]
        self.lost: Claim | None = None
        for name, skew in zip(NAMES, skews, strict=True):
            self.cloud.nodes[name] = Node(name, self.cloud, skew)
            self._start(self.cloud.nodes[name])

    def _start(self, node: Node) -> None:
        context = JoinContext(
            user_data=MANAGER,
            identity=InstanceIdentity(node.name, node.address),
            engine=cast(Any, _Engine(node)),
            aws=cast(Any, node),
            table=node,
            journal=Journal("join", quiet=True),
            certificate=node.certificate,
            has_node=lambda managers, node_id: True,
            wall=lambda: self.now + node.skew,
        )
        node.boot = Boot(context, hook=cast(Any, _Hook()), clock=lambda: self.now)

    @rule(name=st.sampled_from(NAMES), kill=KILLS, after=st.booleans())
    def manager_steps(self, name: str, kill: int | None, after: bool) -> None:
        self._act(self.cloud.nodes[name], self.cloud.claim, kill, after)

    @rule(name=st.sampled_from(NAMES), kill=KILLS, after=st.booleans(), ago=st.integers(1, 4))
    def manager_steps_on_a_stale_claim(self, name: str, kill: int | None, after: bool, ago: int) -> None:
        self._act(self.cloud.nodes[name], self.read[-ago:][0], kill, after)

    @rule(name=st.sampled_from(NAMES))
    def manager_steps_without_aws(self, name: str) -> None:
        self.cloud.answers = False
        self._act(self.cloud.nodes[name], self.cloud.claim)
        self.cloud.answers = True

    def _act(self, node: Node, claim: Claim | None, kill: int | None = None, after: bool = False) -> None:
        if node.name in self.cloud.ended or node.member or node.boot is None:
            return
        node.fuse.left, node.fuse.after = kill, after
        try:
            if node.swarm is not None and not (claim and claim.owner == node.name):
                node.member = bool(claim and claim.ready and claim.cluster_id == node.swarm)
            else:
                node.member = node.boot.step(claim)
        except (Unknown, EngineRefused):
            pass
        except Killed:
            self._start(node)  # its unit starts it again
        finally:
            node.fuse.left = None
            self.read.append(self.cloud.claim)

    @precondition(lambda self: len(self.cloud.ended) < 2)
    @rule(name=st.sampled_from(NAMES))
    def instance_terminates(self, name: str) -> None:
        self.cloud.ended.add(name)

    @precondition(lambda self: self.cloud.claim is not None and len(self.cloud.ended) < 2)
    @rule()
    def claim_owner_terminates(self) -> None:
        claim = self.cloud.claim
        if claim is not None and not claim.ready:
            self.cloud.ended.add(claim.owner)

    @precondition(lambda self: self.cloud.claim is not None and self.cloud.claim.ready)
    @rule()
    def claim_is_deleted(self) -> None:
        self.lost, self.cloud.claim = self.cloud.claim, None

    @precondition(lambda self: self.cloud.claim is None and self.lost is not None)
    @rule()
    def leader_restores_the_claim(self) -> None:
        self.cloud.claim, self.cloud.opened = self.lost, None

    @rule(seconds=st.sampled_from([CLAIM_SECONDS / 2, CLAIM_SECONDS + 1]))
    def time_passes(self, seconds: float) -> None:
        self.now += seconds

    @invariant()
    def at_most_one_swarm_is_published(self) -> None:
        if hasattr(self, "cloud"):
            assert len(self.cloud.published) <= 1

    @invariant()
    def every_member_is_in_the_published_swarm(self) -> None:
        if hasattr(self, "cloud"):
            members = {node.swarm for node in self.cloud.nodes.values() if node.member}
            assert members <= self.cloud.published

    @invariant()
    def at_most_one_swarm_has_a_running_manager(self) -> None:
        if hasattr(self, "cloud"):
            alive = {
                node.swarm
                for node in self.cloud.nodes.values()
                if node.manages and node.name not in self.cloud.ended
            }
            assert len(alive) <= 1

    def teardown(self) -> None:
        """Stop all faults: every running node must join, unless the only manager was terminated."""
        if not hasattr(self, "cloud"):
            return
        self.cloud.claim = self.cloud.claim or self.lost
        for _ in range(8):
            self.now += CLAIM_SECONDS
            for node in self.cloud.nodes.values():
                self._act(node, self.cloud.claim)
        running = [node for node in self.cloud.nodes.values() if node.name not in self.cloud.ended]
        leads = [node for node in running if node.manages]
        if running and (leads or not self.cloud.published):
            assert all(node.member for node in running)
            assert {node.swarm for node in running} == self.cloud.published


Managers.TestCase.settings = settings(max_examples=2 * settings().max_examples, stateful_step_count=25)
TestManagers = Managers.TestCase
