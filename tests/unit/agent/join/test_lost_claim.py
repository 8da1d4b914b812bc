"""A missing claim never creates a second swarm: any other sign of a swarm makes a new manager wait."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, replace
from types import SimpleNamespace
from typing import Any

import pytest

from quorate.agent.join.boot import Boot
from quorate.agent.join.cluster_id_check import NodeCertificate
from quorate.agent.join.context import JoinContext
from quorate.agent.journal import Journal
from quorate.agent.metadata import InstanceIdentity
from quorate.contract.plan import PlannedSlot
from quorate.errors import Failed, Unknown
from quorate.swarm.cloud.errors import Absent
from quorate.swarm.state.snapshot import Claim, Group, GroupInstance

from ..scenes import plan_of, whole
from .manager_user_data import MANAGER

OWN, OTHER = PlannedSlot(str(MANAGER.slot), "z", MANAGER.group), PlannedSlot("manager-z-2", "z", "other")
READY = Claim("READY", cluster_id="ours", addresses=("10.0.0.2:2377",))


class Lines(Journal):
    def __init__(self) -> None:
        super().__init__("join")
        self.lines: list[str] = []

    def emit(self, text: str, *_: object) -> None:
        self.lines.append(text)


def aws_timeout(*_: Any) -> Any:
    raise Unknown("AWS did not answer")


def absent(*_: Any) -> Any:
    raise Absent("ParameterNotFound")


@dataclass
class Founder:
    """A manager that boots while the table has no claim, by default at its cluster's first boot."""

    token: Callable[..., str] = lambda *_: "none yet"
    epoch: Callable[..., int] = lambda *_: 0
    other: str = "Pending:Wait"
    swarm: str | None = None
    served: bool = False
    claim: Claim | None = None
    made: bool = False
    heartbeats: int = 0

    @staticmethod
    def has_node(managers: Any, node_id: str) -> bool:
        return True

    def boot(self) -> Boot:
        groups = {
            OWN.group: Group(OWN.group, 1, (GroupInstance("i-1", "Pending:Wait"),)),
            OTHER.group: Group(OTHER.group, 1, (GroupInstance("i-2", self.other),)),
        }
        aws: Any = SimpleNamespace(get_parameter=self.token, groups=lambda names: groups)
        plan = replace(plan_of(whole()), slots=(OWN, OTHER))
        table: Any = SimpleNamespace(
            read_claim=lambda: self.claim,
            read_plan=lambda: plan,
            read_epoch=self.epoch,
            open_claim=lambda nonce: nonce,
            replace_claim=self._create,
        )
        engine: Any = SimpleNamespace(membership=lambda: SimpleNamespace(state="active", active=True))
        hook: Any = SimpleNamespace(heartbeat=self._beat, was_completed=self.served, is_ending=lambda: False)
        certificate = NodeCertificate(self.swarm, "swarm-manager") if self.swarm else None
        identity = InstanceIdentity("i-1", "10.0.0.1")
        context = JoinContext(
            MANAGER, identity, engine, aws, table, Lines(), lambda: certificate, self.has_node
        )
        return Boot(context, hook)

    def _create(self, nonce: str, claim: Claim) -> bool:
        self.made = True
        return False  # another manager was faster

    def _beat(self) -> None:
        self.heartbeats += 1


def journal_text(boot: Boot) -> str:
    journal: Any = boot.context.journal
    return "\n".join(journal.lines)


@pytest.mark.parametrize("token", [lambda *_: "none yet", absent], ids=["as Pulumi made it", "absent"])
def test_a_manager_claims_the_swarm_init_on_the_first_boot_of_a_cluster(token: Any) -> None:
    founder = Founder(token=token)
    founder.boot().step(None)
    assert founder.made and founder.heartbeats == 0


@pytest.mark.parametrize(
    ("founder", "expected"),
    [
        (Founder(token=lambda *_: "SWMTKN-1-x"), "contains a worker token"),
        (Founder(epoch=lambda *_: 7), "epoch 7 has begun"),
        (Founder(other="InService"), "in service (i-2)"),
        (Founder(token=aws_timeout), "AWS did not answer"),
        (Founder(epoch=aws_timeout), "AWS did not answer"),
    ],
    ids=["token", "epoch", "another manager", "no answer about the token", "no answer about the epoch"],
)
def test_any_sign_of_an_existing_swarm_makes_a_manager_wait_and_log_why(
    founder: Founder, expected: str
) -> None:
    boot = founder.boot()
    assert boot.step(None) is False
    assert not founder.made
    assert founder.heartbeats == 1
    assert expected in journal_text(boot)
    assert "write the item: id claim, state READY, cluster_id" in journal_text(boot)
    assert "SWMTKN" not in journal_text(boot)


def test_a_manager_that_sees_a_claim_appear_during_its_check_creates_no_second_swarm() -> None:
    founder = Founder(epoch=lambda *_: 1, claim=READY)
    boot = founder.boot()
    assert boot.step(None) is False
    assert journal_text(boot) == "" and not founder.made


def test_a_manager_that_reboots_while_the_claim_is_missing_resumes_its_membership() -> None:
    founder = Founder(swarm="ours", served=True)
    boot = founder.boot()
    boot.become_member()
    assert "has no claim" in journal_text(boot) and "resumed membership in swarm ours" in journal_text(boot)


def test_a_disk_with_swarm_state_of_another_cluster_fails_the_join() -> None:
    with pytest.raises(Failed, match=r"member of swarm theirs.*names ours.*another cluster"):
        Founder(swarm="theirs", claim=READY).boot().become_member()
