"""The options, confirmation, output and exit code of `cluster drill`."""

import io
import json
from types import SimpleNamespace

import pytest

from quorate.cli.cluster import drill
from quorate.client.access import find_nodes, ssh
from quorate.client.follow_request import RequestFailed
from quorate.cluster.drill import run, traffic
from quorate.cluster.drill import survey as surveying
from quorate.cluster.drill.measure import Measurement
from quorate.contract.durable_volumes import VOLUMES_ITEM, DurableVolume, Phase, VolumeRegistry
from quorate.contract.volume_options import VolumeOptions
from quorate.errors import UsageError

from .surveys import PLAN, service, survey

SERVICES = (service("single", "a1"), service("zonal", "a2", Constraints=["node.labels.quorate.zone==a"]))
ZONES = [{"ZoneName": f"us-east-1{zone}", "ZoneId": zone} for zone in "abcd"]


@pytest.fixture
def started(monkeypatch):
    """Return the zones of the drills that were started. None of them measures anything."""
    zones = []

    def start(self):
        zones.append(self.confirmed.zone)
        measurement = Measurement(survey(*SERVICES), self.confirmed, self.seconds, self.report)
        return measurement.result([], []), measurement

    ec2 = SimpleNamespace(describe_availability_zones=lambda: {"AvailabilityZones": ZONES})
    table = SimpleNamespace(cluster="prod", session=SimpleNamespace(client=lambda *_, **__: ec2))
    volumes = (
        DurableVolume("1", "shop_redis", "b", VolumeOptions(20), phase=Phase.USE),
        DurableVolume("2", "shop_unused", "b", VolumeOptions(20)),
    )
    table.read_item = lambda key, _parse: VolumeRegistry(1, volumes) if key == VOLUMES_ITEM else None
    table.plan = lambda: SimpleNamespace(durable_volumes=True)
    monkeypatch.setattr(drill.common, "open_table", lambda _: table)
    monkeypatch.setattr(drill, "interrupt_on_sigterm", lambda: None)
    monkeypatch.setattr(ssh, "require_ssh", lambda: None)
    monkeypatch.setattr(find_nodes, "managers_leader_first", lambda _: [])
    monkeypatch.setattr(traffic, "choose_urls", lambda *_: [])
    monkeypatch.setattr(surveying, "read_plan_and_report", lambda _: (PLAN, survey().report))
    monkeypatch.setattr(surveying, "read_survey", lambda _table, _vantage, zone: survey(*SERVICES, zone=zone))
    monkeypatch.setattr(run.DrillRun, "run", start)
    return zones


def type_in(monkeypatch, text, *, terminal=True):
    stdin = io.StringIO(text)
    stdin.isatty = lambda: terminal
    monkeypatch.setattr("sys.stdin", stdin)


def test_a_drill_check_lists_services_that_are_down_or_run_twice_and_cuts_nothing(started, capsys):
    assert drill.run(["--zone", "a", "--check", "--yes"]) == 0
    lines = [" ".join(line.split()) for line in capsys.readouterr().out.splitlines()]
    assert {"single 1 1 1 down until rescheduled, 1 task runs twice", "zonal 1 1 0 down"} <= set(lines)
    assert "load balancer nodes, NAT" in lines[-2] and not started
    assert lines[-1].endswith("in a real outage: volume shop_redis (b).")


@pytest.mark.parametrize(("text", "terminal"), [("yes\n", True), ("", True), ("prod\n", False)])
def test_a_drill_needs_the_clusters_name_from_a_terminal(started, monkeypatch, capsys, text, terminal):
    type_in(monkeypatch, text, terminal=terminal)
    with pytest.raises(RequestFailed):
        drill.run(["--zone", "a", "--json"])
    assert (json.loads(capsys.readouterr().out)["code"], started) == ("not-confirmed", [])


@pytest.mark.parametrize(("name", "zone"), [("b", "b"), ("us-east-1c", "c"), ("leader", "a")])
def test_a_confirmed_drill_exits_with_1_if_it_misses_its_prediction(started, monkeypatch, capsys, name, zone):
    type_in(monkeypatch, "prod\n")
    assert (drill.run(["--zone", name, "--json"]), started) == (1, [zone])
    document = json.loads(capsys.readouterr().out)
    assert (document["schema"], document["seconds"], document["result"]["as_predicted"]) == (1, 180, False)


def test_a_zone_outside_the_cluster_is_a_usage_error_that_lists_the_valid_ones(started):
    with pytest.raises(UsageError, match=r"one of a, b, c, leader, us-east-1a, us-east-1b, us-east-1c$"):
        drill.run(["--zone", "us-east-1d"])


@pytest.mark.parametrize(
    "option",
    [
        "--duration=11m",
        "--duration=0",
        "--url=shop",
        "--url=tcp://shop",
        "--url=http://shop:x",
        "--url=http://[",
        "--url=http://me:secret@shop",
        "--via=ssh '",
    ],
)
def test_an_invalid_drill_option_is_a_usage_error(option):
    with pytest.raises(UsageError, match=option.partition("=")[0]) as error:
        drill.parser().parse_args(["--zone", "a", option])
    assert "secret" not in str(error.value)
