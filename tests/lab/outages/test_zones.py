"""Zone power outages: a 2-2-1 layout tolerates exactly what it promises."""

from __future__ import annotations

import pytest
from botocore.exceptions import ClientError

from quorate_lab.drill.rehearse import drill
from quorate_lab.progress_listener import SilentListener

from ..waiting import eventually
from ..write_stream import steady_writes
from .conftest import ZONES, OutageWitness


@pytest.mark.part("membership")
def test_losing_a_second_zone_leaves_no_leader_until_the_first_returns(five: OutageWitness):
    first, second, _ = ZONES
    with steady_writes(five.lab, leader_fails=True):
        five.lab.switches.zone_down(first)
    lose_second_zone_then_restore_first(five, first, second)


@pytest.mark.part("membership")
def test_a_2_2_1_layout_survives_any_one_zone_loss_but_no_two_and_recovers(five: OutageWitness):
    # Cover every zone and every pair: lose one, lose the next as well, then restore the first.
    first, second, third = ZONES
    before = five.shape()
    clusters = five.cluster_ids()
    five.lab.switches.zone_down(first)
    lose_second_zone_then_restore_first(five, first, second)
    lose_second_zone_then_restore_first(five, second, third)
    lose_second_zone_then_restore_first(five, third, first)
    five.lab.switches.zone_up(first)
    five.regains(before)
    assert five.cluster_ids() == clusters
    eventually(lambda: five.lab.status().healthy)


def lose_second_zone_then_restore_first(five: OutageWitness, lost: str, other: str) -> None:
    eventually(lambda: five.led(lost))
    five.serves("web", 3, lost)

    five.lab.switches.zone_down(other)
    eventually(lambda: five.leaderless(lost, other))
    eventually(lambda: five.lab.status().leader is None)

    five.lab.switches.zone_up(lost)
    eventually(lambda: five.led(other))


@pytest.mark.part("membership")
def test_a_simulated_zone_outage_has_its_predicted_result_and_the_cluster_recovers(five: OutageWitness):
    before = five.shape()
    eventually(lambda: five.lab.status().healthy)
    results = drill(five.lab, "zones", SilentListener())
    first = next(results)
    results.close()  # skip the other two zones, which take just as long
    assert (first.lost, first.predicted, first.seen) == (f"zone {ZONES[0]}", "leader", "leader")
    assert first.as_predicted
    assert 0 <= first.failed_requests < first.requests
    assert five.shape() == before
    assert "quorate-drill" not in five.docker(five.manager(), "service", "ls", "--format", "{{.Name}}")


def test_a_zone_without_power_fails_launches_and_ec2_queries_that_include_it(
    five: OutageWitness,
):
    ec2 = five.aws("ec2")
    in_zone = {host.instance_id for host in five.lab.hosts() if host.zone == "use1-az4"}
    elsewhere = next(host.instance_id for host in five.lab.hosts() if host.zone == "use1-az1")
    subnets = ec2.describe_subnets(Filters=[{"Name": "availability-zone-id", "Values": ["use1-az4"]}])
    image = five.instances()[0]["ImageId"]

    five.lab.switches.zone_down("use1-az4")

    with pytest.raises(ClientError, match="Unavailable"):
        ec2.describe_instances()
    for instance in in_zone:
        with pytest.raises(ClientError, match="Unavailable"):
            ec2.describe_instances(InstanceIds=[instance])
    assert ec2.describe_instances(InstanceIds=[elsewhere])["Reservations"]
    with pytest.raises(ClientError, match="InsufficientInstanceCapacity"):
        ec2.run_instances(ImageId=image, MinCount=1, MaxCount=1, SubnetId=subnets["Subnets"][0]["SubnetId"])
    states = {host.instance_id: (host.state, host.docker_host) for host in five.lab.hosts()}
    assert {states[instance] for instance in in_zone} == {("off", None)}
    status = five.lab.status()
    assert any("zone use1-az4 has no power" in line for line in status.trouble)

    five.lab.switches.zone_up("use1-az4")
    assert ec2.describe_instances(InstanceIds=sorted(in_zone))["Reservations"]
