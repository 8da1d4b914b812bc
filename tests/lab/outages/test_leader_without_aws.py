"""AWS does not answer: if it answers no manager none moves, and a leader that it alone ignores hands over."""

from __future__ import annotations

import pytest

from ..waiting import eventually
from .conftest import OutageWitness

ASKED, ANSWERED, HANDED = "quorate.aws-question", "quorate.aws-answer", "quorate.handed-over"
SILENCE = 300.0  # seconds in which the leader has to have asked: three minutes, and its calls that time out


def labels(five: OutageWitness, name: str) -> dict[str, str]:
    """Returns the values of a label by node."""
    found = {node["ID"]: node["Spec"]["Labels"].get(name) for node in five.nodes()}
    return {node: value for node, value in found.items() if value is not None}


@pytest.mark.part("outages")
def test_a_leader_without_aws_hands_over_once_aws_answers_another_manager_and_not_before(
    five: OutageWitness,
) -> None:
    """Given no answer for any manager, then for all but the leader."""
    before, leader = five.shape(), eventually(five.led)
    (host,) = (host for host in five.lab.hosts() if host.address == leader)
    others = [one for one in five.lab.hosts() if one.role == "manager" and one != host]
    earlier = labels(five, HANDED)

    with five.fault(kind="error", principal=f"*/{host.instance_id}"):
        with five.fault(kind="error", principal="quorate-lab-manager/*"):
            eventually(lambda: labels(five, ASKED), SILENCE)
            logs = [five.lab.names.hosts / one.instance_id / "log/steward.log" for one in others]
            eventually(lambda: all("requested a probe: " in log.read_text() for log in logs))
            assert five.led() == leader and five.shape() == before
            asked = labels(five, ASKED)
            assert len(set(asked.values())) == 1 and len(asked) == 4
            assert labels(five, ANSWERED).items().isdisjoint(asked.items())
            assert labels(five, HANDED) == earlier

        eventually(lambda: five.led() not in {None, leader})
        # Its successor promotes it again while AWS still does not answer it.
        five.becomes_whole()
        five.regains(before)
        (former,) = (node for node, (_, address, _) in before.items() if address == leader)
        assert former in labels(five, HANDED)
