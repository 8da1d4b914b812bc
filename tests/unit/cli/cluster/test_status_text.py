"""The layout of `status`: a verdict, a summary that fits one screen, and one line per problem."""

import re
from dataclasses import replace

import pytest

from quorate.agent.steward.reporting.report import find_fragile
from quorate.cli.cluster.render.status import ClusterState, shown, status_document
from quorate.cluster.backups import BackupState
from quorate.cluster.pools.group_states import GroupState
from quorate.cluster.status.alarms import AlarmState
from quorate.cluster.status.image_ages import ImageAge
from quorate.cluster.status.stopped_voters import StoppedVoter, VoterStates
from quorate.contract.backups import BackupConfig, BackupStatus
from quorate.contract.node_reports import NodeReport
from quorate.contract.reports import (
    FragileServices,
    Report,
    ReportedManager,
    ReportedPool,
    ReportedServices,
    ReportedVersions,
    ReportedVolume,
    ReportedWarning,
)
from quorate.contract.requests import Request
from quorate.placement.inputs import NodeInfo, Occupancy

NOW, HOURLY = 1e6, BackupConfig(bucket="b", interval_seconds=3600, retention_days=1)


def healthy(zones=3, per_zone=1, pools=1, workers=2, **reported):
    managers = tuple(
        ReportedManager(
            f"ip-10-20-{100 + z}-{200 + n}", f"manager-{z}-{n}", f"use1-az{z}", True, f"i-m{z}{n}"
        )
        for z in range(zones)
        for n in range(per_zone)
    )
    nodes = {f"pool{p}": {f"i-{p}w{n}": True for n in range(workers)} for p in range(pools)}
    report = Report(
        *(NOW - 4, "swarm", managers[0].name, 1, 4, "zone"),
        planned={manager.zone: per_zone for manager in managers},
        managers=managers,
        pools=tuple(ReportedPool(*pool) for pool in nodes.items()),
        fragile=FragileServices(NOW, ("shop_db",)),
        versions=(ReportedVersions("26.1.5", "0.3.0", tuple(i for pool in nodes.values() for i in pool)),),
        services=ReportedServices({"running": 3, "finished": 1}, ("blog", "shop")),
    )
    return ClusterState(
        "shop",
        NOW,
        replace(report, **reported),
        [GroupState(f"shop-worker-{pool}", workers, {"InService": workers}) for pool in nodes],
        backup=BackupState(HOURLY, BackupStatus(last_id="b7", last_at=NOW - 600)),
        images=[ImageAge("ami-1", 12, True, ("i-m00",))],
        alarms=[AlarmState("no-leader", "OK", 0), AlarmState("crash-loop", "OK", 0)],
    )


def problem_lines(state):
    return [line for line in shown(state).splitlines() if line.startswith(("error: ", "warning: "))]


def test_a_healthy_status_has_a_verdict_and_a_summary_but_no_risks():
    assert shown(healthy()).splitlines() == [
        "shop: healthy (reported 4 s ago)",
        "The swarm survives the loss of any one zone; it tolerates 1 node, or 1 zone.",
        "",
        "Managers  use1-az0  ip-10-20-100-200 (leader)",
        "          use1-az1  ip-10-20-101-200",
        "          use1-az2  ip-10-20-102-200",
        "Pools     pool0  2 of 2 nodes schedulable",
        "Versions  engine 26.1.5; agent 0.3.0; image 12 days old",
        "Services  3 running, 1 finished; stacks blog, shop",
        "Backups   last 10 min ago (b7), of Swarm's state only",
        "Alarms    none of 2 firing",
    ]
    assert (status_document(healthy())["verdict"], status_document(healthy())["problems"]) == ("healthy", [])


@pytest.mark.parametrize("notes", [0, 3, 200])
@pytest.mark.parametrize(("zones", "per_zone", "pools"), [(3, 1, 1), (6, 3, 4), (15, 5, 50)])
def test_a_healthy_cluster_of_any_size_fits_80_by_24_characters(zones, per_zone, pools, notes):
    services = ReportedServices({"running": 5000}, tuple(f"{'long-name-' * 5}{n}" for n in range(200)))
    state = healthy(zones, per_zone, pools, 1000 // pools, services=services, notes=("waits " * 20,) * notes)
    lines = shown(state).splitlines()
    assert lines[0].startswith("shop: healthy")
    assert sum(max(1, -(-len(line) // 80)) for line in lines) <= 23, shown(state)


def test_an_unhealthy_status_names_every_manager_whose_loss_breaks_the_quorum():
    first, second, third = healthy().report.managers
    state = healthy(managers=(first, second, replace(third, reachable=False)))
    lines = shown(state).splitlines()
    assert lines[0] == "shop: unhealthy: zone use1-az2 has no reachable manager"
    assert f"          use1-az2  {third.name} (unreachable)" in lines
    assert lines[-1].startswith("risk: ") and first.name in lines[-1] and second.name in lines[-1]
    assert status_document(state)["verdict"] == "unhealthy"


def test_an_error_that_fails_several_reads_is_shown_once():
    error = "ec2 DescribeInstances: AWS returned Unavailable"
    voters = VoterStates(unknown={"a1": error, "a2": error})
    state = replace(
        healthy(), voters=voters, images_unknown=error, outdated_unknown=error, scaling_unknown="denied"
    )
    assert [line for line in shown(state).splitlines() if line.startswith("cannot ")] == [
        "cannot read the EC2 state of a1, a2, or read the age of the nodes' images, "
        f"or check for outdated nodes: {error}",
        "cannot read the autoscaling report: denied",
    ]


def test_a_zone_that_keeps_a_manager_is_not_named_as_lost():
    *others, last = healthy(per_zone=3).report.managers
    state = healthy(per_zone=3, managers=(*others, replace(last, reachable=False)))
    assert shown(state).startswith(f"shop: unhealthy: {last.name} is unreachable\n")


def test_the_verdict_names_a_terminated_manager_once():
    *others, last = healthy(per_zone=3).report.managers
    state = healthy(per_zone=3, managers=(*others, replace(last, reachable=False)))
    voters = VoterStates((StoppedVoter(last.name, last.instance, "terminated", reachable=False),))
    assert shown(replace(state, voters=voters)).splitlines()[0].count(last.name) == 1


def test_stack_names_are_wrapped_instead_of_cut():
    stacks = ("newsletter-production", "newsletter-staging", "quorate-ingress")
    text = shown(healthy(services=ReportedServices({"running": 12, "finished": 4}, stacks)))
    assert all(stack in text for stack in stacks) and max(map(len, text.splitlines())) <= 80


def warned(*warnings):
    return healthy(warnings=tuple(ReportedWarning(*warning) for warning in warnings))


@pytest.mark.parametrize(
    ("state", "text"),
    [
        (replace(healthy(), report=None), "error: no leader has reported yet"),
        (healthy(at=NOW - 500), "error: the swarm has no leader"),
        (healthy(writable=False), "error: the swarm cannot commit a write"),
        (healthy(managers=healthy().report.managers[:2]), "error: use1-az2 has no manager instead of 1"),
        (healthy(zones=2), "error: The swarm does not survive"),
        (healthy(resting={f"w{n}": "down" for n in range(200)}), "(down): w0, w1, w2, w3, w4 and 195 more"),
        (healthy(troubles=("ec2 is throttled",)), "ec2 is throttled"),
        (healthy(troubles=("The server is overloaded.",)), "is overloaded. Run"),
        (healthy(services=ReportedServices({"failed": 1}, (), ("migrate",))), "job migrate has failed"),
        (replace(healthy(), groups=[GroupState("g", 1, failure="No capacity.")]), "failed: No capacity. See"),
        (replace(healthy(), backup=BackupState(HOURLY, BackupStatus(failure="full"))), "a backup failed"),
        (replace(healthy(), alarms=[AlarmState("worker-disk", "ALARM", 0)]), "alarm worker-disk is firing"),
        (replace(healthy(), outdated_managers=["i-m10"]), "outdated image or template: ip-10-20-101-200."),
        (replace(healthy(), outdated={"p": ["i-1"]}), "1 node in pool p with an outdated"),
        (replace(healthy(), complaints={"i-m00": NodeReport(NOW, "full", 1, 1)}), "ip-10-20-100-200 reports"),
        (warned(("volume-lost", "db", "volume db: it is gone\nfor good")), r"gone\nfor good"),
        (warned(("from-a-later-release", "x", "something")), "something"),
        (
            warned(
                ("service-below-count", "web", "0/1 tasks"), ("service-crash-loop", "web", "crash-looping")
            ),
            "crash-looping",
        ),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_each_problem_is_one_line_with_a_next_step(state, text):
    (line,) = problem_lines(state)
    assert text in line and re.search(r"`(quorate|pulumi) ", line), line
    assert not shown(state).startswith("shop: healthy")
    assert len(status_document(state)["problems"]) == 1 and status_document(state)["verdict"] != "healthy"


def test_maintenance_is_shown_but_is_not_a_problem():
    request = Request("r", "drain", ("ip-1",), "ana", "2026-01-01T00:00:00Z")
    state = replace(healthy(resting={"ip-1": "drain"}), request=request)
    assert "active request: drain of ip-1 since" in shown(state)
    assert "unschedulable (drain): ip-1" in shown(state) and not problem_lines(state)


def test_an_older_leaders_status_points_to_the_list_of_services():
    assert "Services  not reported; run `quorate cluster services`" in shown(healthy(services=None))


def test_status_during_a_zone_outage_reports_that_the_quorum_remains():
    managers = healthy().report.managers
    state = healthy(managers=(*managers[:2], replace(managers[2], reachable=False)))
    assert (
        shown(state).splitlines()[1] == "The swarm has a quorum, but one more manager failure would break it."
    )


def test_status_says_what_a_zone_outage_would_stop_unless_there_is_only_one_zone():
    fragile = FragileServices(NOW, one_zone=("quorate-ingress_router",))
    line = shown(healthy(fragile=fragile)).splitlines()[2]
    assert "stop all tasks of quorate-ingress_router" in line and "`quorate cluster rebalance`" in line
    assert "router" in shown(healthy(zones=1, fragile=fragile))  # Workers can be in other zones.
    assert "router" not in shown(healthy(zones=1, pools=0, fragile=fragile))


@pytest.mark.parametrize(
    ("other", "helps"),
    [
        ({"zone": "b"}, True),
        ({"zone": "a"}, False),
        ({"zone": "b", "active": False}, False),
        ({"zone": "b", "ready": False}, False),
    ],
)
def test_status_recommends_a_rebalance_only_if_another_zone_can_take_tasks(other, helps):
    nodes = (NodeInfo("n1", zone="a"), NodeInfo("n2", **other))
    fragile = replace(find_fragile(Occupancy(nodes, (), ()), NOW), one_zone=("web",))
    text = shown(healthy(fragile=fragile))
    assert ("rebalance" in text, "add or undrain" in text) == (helps, not helps)


def test_status_offers_a_restore_only_for_a_volume_whose_zone_is_down():
    volume = ReportedVolume("shop_data", zone="use1-az1", last_snapshot=NOW - 1200)
    assert problem_lines(healthy(volumes=(volume,))) == []
    volume = replace(volume, restore_zone="use1-az2")
    (line,) = problem_lines(healthy(volumes=(volume,)))
    assert (
        "20 min ago" in line
        and "`quorate cluster volume restore shop_data --zone use1-az2 --cluster shop`" in line
    )
    (line,) = problem_lines(healthy(volumes=(replace(volume, last_snapshot=0.0),)))
    assert "No snapshot" in line


def test_a_command_in_a_probes_output_does_not_replace_the_next_step():
    message = "task t on n failed its health check; the last probe exited with 1: try `docker ps`"
    (line,) = problem_lines(warned(("health-check-failed", "web", message)))
    assert line.endswith("See `quorate docs troubleshooting a-service-is-unhealthy`")


def test_a_lost_manager_is_not_also_reported_as_an_unhealthy_target():
    first, second, third = healthy().report.managers
    awaited = {second.instance: "initial", third.instance: "unhealthy"}
    text = shown(healthy(managers=(first, second, replace(third, reachable=False)), awaited=awaited))
    assert f"target yet: {second.name}" in text and f"target yet: {third.name}" not in text
