"""Zones without power: what a layout of 2-2-1 promises is what happens."""

from __future__ import annotations

import pytest
from botocore.exceptions import ClientError

from quorate_lab.drill.rehearse import drill
from quorate_lab.progress_listener import SilentListener

from ..waiting import eventually
from ..write_stream import SPLIT_VOTE_SECONDS, steady_writes
from .conftest import ZONES, OutageWitness


@pytest.mark.part("outages")
def test_a_zone_may_be_lost_and_with_a_second_one_nobody_leads_until_the_first_returns(five: OutageWitness):
    first, second, _ = ZONES
    with steady_writes(five.lab, SPLIT_VOTE_SECONDS):
        five.lab.switches.zone_down(first)
    lose_the_next_and_let_it_return(five, first, second)


@pytest.mark.part("outages")
def test_every_zone_may_be_lost_no_two_may_and_each_return_brings_a_leader_back(five: OutageWitness):
    # A walk through all single zones and all pairs: lose one, lose the next beside it, the first returns.
    first, second, third = ZONES
    before = five.shape()
    clusters = five.cluster_ids()
    five.lab.switches.zone_down(first)
    lose_the_next_and_let_it_return(five, first, second)
    lose_the_next_and_let_it_return(five, second, third)
    lose_the_next_and_let_it_return(five, third, first)
    five.lab.switches.zone_up(first)
    five.becomes_whole()
    five.regains(before)
    assert five.cluster_ids() == clusters
    eventually(lambda: five.lab.status().healthy)


def lose_the_next_and_let_it_return(five: OutageWitness, lost: str, other: str) -> None:
    eventually(lambda: five.led(lost))
    five.serves("web", 3, lost)

    five.lab.switches.zone_down(other)
    eventually(lambda: five.leaderless(lost, other))
    eventually(lambda: five.lab.status().leader is None)

    five.lab.switches.zone_up(lost)
    eventually(lambda: five.led(other))


@pytest.mark.part("outages")
def test_a_drill_loses_a_zone_finds_what_it_predicted_and_leaves_the_cluster_whole(five: OutageWitness):
    before = five.shape()
    eventually(lambda: five.lab.status().healthy)
    results = drill(five.lab, "zones", SilentListener())
    first = next(results)
    results.close()  # two zones are left, which take as long
    assert (first.lost, first.predicted, first.seen) == (f"zone {ZONES[0]}", "leader", "leader")
    assert first.as_predicted
    assert 0 <= first.failed_requests < first.requests
    assert five.shape() == before
    assert "quorate-drill" not in five.docker(five.manager(), "service", "ls", "--format", "{{.Name}}")


def test_a_zone_without_power_fails_launches_and_queries_that_include_it(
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
