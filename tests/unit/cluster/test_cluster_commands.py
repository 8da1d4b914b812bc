"""The `cluster` commands against a table in moto, with a fake steward that uses the real gateway."""

from __future__ import annotations

import json
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from types import SimpleNamespace

import boto3
import pytest

from quorate.cli.cluster import main as cluster_command
from quorate.client import follow_request, waiting
from quorate.client.request_table import RequestTable
from quorate.contract.node_reports import NodeReport
from quorate.contract.reports import Report, ReportedManager, ReportedWarning
from quorate.contract.requests import DONE, OPEN, Request, StewardAnswer
from quorate.contract.round_trips import RoundTrips
from quorate.errors import Failed, Unknown, UsageError
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.dynamodb import CoordinationTable

from ...sampling import sampled
from .moto_commands import CLUSTER, REGION, _aws, cluster

__all__ = ["_aws"]


def table() -> CoordinationTable:
    return CoordinationTable(Aws(REGION), CLUSTER)


@contextmanager
def steward(respond: Callable[[Request], StewardAnswer]) -> Iterator[list[Request]]:
    """Respond to each new request until the block ends, and yield the requests seen."""
    seen: list[Request] = []
    ended = threading.Event()

    def serve() -> None:
        while not ended.wait(0.02):
            request = table().read_asked().request
            if request is not None and request not in seen:
                seen.append(request)
                table().write_answer(respond(request))

    thread = threading.Thread(target=serve)
    thread.start()
    try:
        yield seen
    finally:
        ended.set()
        thread.join()


def done(request: Request) -> StewardAnswer:
    return StewardAnswer(request.id, DONE)


def test_the_cli_withdraws_a_request_that_no_steward_accepts(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(follow_request, "ACCEPT_SECONDS", 0.1)
    with pytest.raises(Unknown, match=r"it was withdrawn\. Either the swarm has no leader"):
        cluster("drain", "w1")
    assert table().read_asked().request is None


def test_a_second_operator_can_follow_a_running_request_but_not_submit_another(
    capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    first = Request("first", "drain", ("w1", "w2"), by="arn:first", at="2026-12-21T03:00:00Z")
    assert follow_request.submit(RequestTable(CLUSTER, REGION), first) == (first, False)
    table().write_answer(StewardAnswer("first", OPEN))
    with pytest.raises(
        Failed, match=r"drain of w1, w2 is in progress \(requested by arn:first at 2026-12-21T03:00:00Z"
    ):
        cluster("undrain", "w1")
    # The request finishes only once the second operator is waiting for it.
    clock = SimpleNamespace(**vars(waiting.time) | {"sleep": lambda _: table().write_answer(done(first))})
    monkeypatch.setattr(waiting, "time", clock)
    assert cluster("drain", "w2", "w1") == 0
    assert "already requested by arn:first" in capsys.readouterr().err


def test_only_one_of_many_concurrent_operator_requests_is_accepted() -> None:
    requests = [Request(f"r{number}", "drain", (f"w{number}",)) for number in range(8)]
    accepted: list[Request] = []

    def submit(request: Request) -> None:
        try:
            accepted.append(follow_request.submit(RequestTable(CLUSTER, REGION), request)[0])
        except Failed:
            return

    threads = [threading.Thread(target=submit, args=(request,)) for request in requests]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert accepted == [table().read_asked().request]


def test_following_a_request_prints_each_event_once_and_the_final_response_as_json(
    capsys: pytest.CaptureFixture[str],
) -> None:
    def respond(request: Request) -> StewardAnswer:
        begun = StewardAnswer(request.id)
        texts = {f"w{number}": "x" * 1000 for number in range(1000)}
        return replace(begun, state=DONE, events=begun.with_events("2026-12-21T03:00:00Z", texts))

    with steward(respond) as seen:
        assert cluster("drain", "w1", "--json") == 0
    printed = capsys.readouterr()
    document = json.loads(printed.out)
    assert (document["state"], document["request"]) == (DONE, seen[0].id)
    assert printed.err.count("x\n") == len(document["events"]) == 100, "an item of the table holds 400 KB"


def test_the_cancel_and_follow_commands_fail_without_an_active_request() -> None:
    for command in ("cancel", "follow"):
        with pytest.raises(Failed, match="no active request"):
            cluster(command)


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (("drain", "w1", "--timeout", "0"), "'0': expected a duration from 1s to 1d"),
        (("drain",), "NODE"),
        (("polish",), "polish"),
    ],
)
def test_cluster_commands_name_an_invalid_argument_in_their_error(
    arguments: tuple[str, ...], message: str
) -> None:
    with pytest.raises(UsageError, match=message):
        cluster(*arguments)


@pytest.mark.parametrize("command", sampled(["status", "drain w1"], every=2))
def test_a_missing_cluster_error_names_the_region_and_its_clusters(command):
    launch_pool(boto3.client("ec2", region_name=REGION).register_image(Name="one")["ImageId"])
    with pytest.raises(Unknown, match=f"other not found in {REGION}. Clusters in this region: {CLUSTER}"):
        cluster_command.run([*command.split(), "--cluster", "other"])


def test_status_prints_warnings_without_changing_its_exit_code(capsys):
    warning = ReportedWarning("local_data", "db", "volume db\x1b[2J exists on one disk only")
    table().write_report(replace(report(10, 3), warnings=(warning,)))
    assert cluster("status") == 0
    assert r"warning: volume db\x1b[2J exists on one disk only" in capsys.readouterr().out
    assert cluster("status", "--json") == 0
    assert [warning["code"] for warning in json.loads(capsys.readouterr().out)["warnings"]] == ["local_data"]


@pytest.mark.parametrize("name", sampled(["rebalance", "level"], every=2))
def test_rebalance_sends_the_request_kind_that_older_stewards_know(name):
    with steward(done) as seen:
        assert cluster(name, "web", "--timeout", "1h30m") == 0
    assert [(request.kind, request.services, request.seconds) for request in seen] == [
        ("level", ("web",), 5400)
    ]


def test_a_dry_run_of_cancel_leaves_the_request_active(capsys):
    request, _ = follow_request.submit(RequestTable(CLUSTER, REGION), Request("first", "drain", ("w1",)))
    assert cluster("cancel", "--check") == 0
    assert "would cancel drain of w1" in capsys.readouterr().out
    assert table().read_asked().request == request


def report(seconds_ago: float, reachable: int) -> Report:
    """Return a report of three managers in three zones, of which `reachable` respond."""
    managers = [ReportedManager(f"m{n}", f"manager-z{n}-1", f"z{n}", n < reachable) for n in range(3)]
    planned = {f"z{n}": 1 for n in range(3)}
    return Report(time.time() - seconds_ago, "c1", "m0", 7, 1, "zone", planned, tuple(managers))


def launch_pool(image: str) -> str:
    """Create the pool `general` with one instance of this image, and return its template's ID."""
    ec2, scaling = (boto3.client(name, region_name=REGION) for name in ("ec2", "autoscaling"))
    template = ec2.create_launch_template(LaunchTemplateName="general", LaunchTemplateData={"ImageId": image})
    found: str = template["LaunchTemplate"]["LaunchTemplateId"]
    scaling.create_auto_scaling_group(
        AutoScalingGroupName=f"{CLUSTER}-worker-general",
        LaunchTemplate={"LaunchTemplateId": found, "Version": "1"},
        MinSize=0,
        MaxSize=1,
        AvailabilityZones=["us-east-1a"],
        Tags=[{"Key": "quorate:cluster", "Value": CLUSTER, "PropagateAtLaunch": True}],
    )
    [instance] = ec2.run_instances(LaunchTemplate={"LaunchTemplateId": found}, MinCount=1, MaxCount=1)[
        "Instances"
    ]
    scaling.attach_instances(
        AutoScalingGroupName=f"{CLUSTER}-worker-general", InstanceIds=[instance["InstanceId"]]
    )
    return found


def launch_by(template: str, version: str, image: str) -> None:
    """Make the pool `general` launch this image, through a new template version."""
    ec2, scaling = (boto3.client(name, region_name=REGION) for name in ("ec2", "autoscaling"))
    ec2.create_launch_template_version(LaunchTemplateId=template, LaunchTemplateData={"ImageId": image})
    scaling.update_auto_scaling_group(
        AutoScalingGroupName=f"{CLUSTER}-worker-general",
        LaunchTemplate={"LaunchTemplateId": template, "Version": version},
    )


def test_status_lists_nodes_that_differ_from_their_groups_launch_template(
    capsys: pytest.CaptureFixture[str],
) -> None:
    table().write_report(report(10, 3))
    ec2, scaling = (boto3.client(name, region_name=REGION) for name in ("ec2", "autoscaling"))
    old, new = (ec2.register_image(Name=name)["ImageId"] for name in ("old", "new"))
    template = launch_pool(old)
    launch_by(template, "2", new)
    assert cluster("status", "--json") == 0
    [group] = scaling.describe_auto_scaling_groups()["AutoScalingGroups"]
    behind = [instance["InstanceId"] for instance in group["Instances"]]
    assert json.loads(capsys.readouterr().out)["outdated"] == {"general": behind}

    launch_by(template, "3", "resolve:ssm:/quorate/gone")
    assert cluster("status") == 0
    assert "outdated nodes: the image parameter /quorate/gone" in capsys.readouterr().out


def test_round_trip_times_reported_by_a_worker_are_ignored() -> None:
    table().write_report(replace(report(10, 3), managers=report(10, 3).managers[:2]))
    launch_pool(boto3.client("ec2", region_name=REGION).register_image(Name="one")["ImageId"])
    [found] = boto3.client("ec2", region_name=REGION).describe_instances()["Reservations"]
    item = f"report#arn:aws:ec2:{REGION}:{found['OwnerId']}:instance/{found['Instances'][0]['InstanceId']}"
    table().write_round_trips(item, RoundTrips(time.time(), "z0", {"z1": 1}))
    assert RequestTable(CLUSTER, REGION).round_trips([found["Instances"][0]["InstanceId"]])
    with pytest.raises(Unknown, match="no manager has measured the round-trip time between z0 and z1"):
        cluster("rtt")


def test_status_shows_a_nodes_disk_warning_for_two_hours(capsys: pytest.CaptureFixture[str]) -> None:
    table().write_report(report(10, 3))
    launch_pool(boto3.client("ec2", region_name=REGION).register_image(Name="one")["ImageId"])
    [group] = boto3.client("autoscaling", region_name=REGION).describe_auto_scaling_groups()[
        "AutoScalingGroups"
    ]
    instance = group["Instances"][0]["InstanceId"]
    account = boto3.client("sts", region_name=REGION).get_caller_identity()["Account"]
    item = f"report#arn:aws:ec2:{REGION}:{account}:instance/{instance}"

    table().write_node_report(item, NodeReport(time.time() - 3600, "its disk is 93 % full", 7, 60))
    table().write_round_trips(item, RoundTrips(time.time(), "z0", {"z1": 1, "z2": 1}))
    cluster("status")
    assert f"{instance} reports: its disk is 93 % full (60 min ago)" in capsys.readouterr().out
    table().write_node_report(item, NodeReport(time.time() - 3 * 3600, "its disk is 93 % full", 7, 60))
    cluster("status")
    assert "its disk" not in capsys.readouterr().out


@pytest.mark.parametrize(
    ("seconds_ago", "reachable", "code", "message"),
    sampled(
        [
            (None, 0, 3, "no leader has reported yet"),
            (10, 3, 0, ""),
            (-30, 3, 0, ""),  # the leader's clock is half a minute ahead
            (10, 2, 1, "m2 is unreachable"),
            (1000, 3, 3, "the last report is 17 min old: the swarm has no leader"),
        ],
        every=2,
    ),
)
def test_status_shows_the_leader_reports_age_and_treats_a_stale_report_as_unknown(
    seconds_ago: float | None, reachable: int, code: int, message: str, capsys: pytest.CaptureFixture[str]
) -> None:
    if seconds_ago is not None:
        table().write_report(report(seconds_ago, reachable))
    assert cluster("status") == code
    assert message in capsys.readouterr().err
