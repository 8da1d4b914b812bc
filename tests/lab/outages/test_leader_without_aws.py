"""A leader without AWS access hands over only if another manager has access."""

from __future__ import annotations

import pytest

from ..waiting import eventually
from .conftest import OutageWitness

ASKED, ANSWERED, HANDED = "quorate.aws-question", "quorate.aws-answer", "quorate.handed-over"
SILENCE = 300.0  # seconds until the leader must have queried: three minutes plus call timeouts


def labels(five: OutageWitness, name: str) -> dict[str, str]:
    """Returns the values of a label by node."""
    found = {node["ID"]: node["Spec"]["Labels"].get(name) for node in five.nodes()}
    return {node: value for node, value in found.items() if value is not None}


@pytest.mark.part("membership")
def test_a_leader_without_aws_access_steps_down_only_if_another_manager_has_access(
    five: OutageWitness,
) -> None:
    """First AWS fails for every manager, and then only for the leader."""
    before, leader = five.shape(), eventually(five.led)
    (host,) = (host for host in five.lab.hosts() if host.address == leader)
    others = [other for other in five.lab.hosts() if other.role == "manager" and other != host]
    earlier = labels(five, HANDED)

    with five.fault(kind="error", principal=f"*/{host.instance_id}"):
        with five.fault(kind="error", principal="quorate-lab-manager/*"):
            eventually(lambda: labels(five, ASKED), SILENCE)
            logs = [five.lab.names.hosts / other.instance_id / "log/steward.log" for other in others]
            eventually(lambda: all("requested a probe: " in log.read_text() for log in logs))
            assert five.led() == leader and five.shape() == before
            queries = labels(five, ASKED)
            assert len(set(queries.values())) == 1 and len(queries) == 4
            assert labels(five, ANSWERED).items().isdisjoint(queries.items())
            assert labels(five, HANDED) == earlier

        eventually(lambda: five.led() not in {None, leader})
        # Its successor promotes it again while it still has no AWS access.
        five.regains(before)
        (former,) = (node for node, (_, address) in before.items() if address == leader)
        assert former in labels(five, HANDED)
