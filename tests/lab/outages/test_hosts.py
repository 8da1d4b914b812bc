"""Single hosts: power cuts, clean shutdowns and restarts, and the output of the lab's commands."""

from __future__ import annotations

import json
import subprocess
import time
from operator import itemgetter

import pytest

from quorate.cluster.status.events import EventHistory
from quorate_lab.checkout import ROOT

from ..cluster.conftest import IMAGE
from ..waiting import eventually
from ..write_stream import steady_writes
from .conftest import OutageWitness


def lab(five: OutageWitness, *arguments: str) -> subprocess.CompletedProcess[str]:
    program = ROOT / "scripts/lab"
    return subprocess.run(
        [program, *arguments, "--directory", five.lab.directory],
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )


@pytest.mark.parametrize("how", ["kill", pytest.param("stop", marks=pytest.mark.part("membership"))])
def test_a_powered_off_leader_is_succeeded_and_later_reboots_from_its_own_disk(five: OutageWitness, how: str):
    before = five.shape()
    old = eventually(five.led)
    host = five.lab.host(old)
    with steady_writes(five.lab, leader_fails=True):
        first = lab(five, "host", how, host.name)
    again = lab(five, "host", how, host.name)
    assert (first.returncode, again.returncode) == (0, 0)
    assert again.stdout == f"host {host.name} is already off\n"
    assert five.lab.host(old).state == "off"
    assert eventually(lambda: next((h for h, _ in five.heads() if h not in {"", old}), None))

    with steady_writes(five.lab, manager_returns=True):
        assert lab(five, "host", "start", host.name).stdout == f"host {host.name} boots\n"
        assert lab(five, "host", "start", host.name).stdout == f"host {host.name} is already on\n"
        five.wait_recovered()
    five.regains(before)
    assert five.lab.host(old).instance_id == host.instance_id
    engine = (five.lab.names.hosts / host.instance_id / "log/engine.log").read_text()
    assert ("Processing signal 'terminated'" in engine) == (how == "stop") or how == "kill"


def test_five_tasks_on_three_hosts_are_rescheduled_on_two_when_one_shuts_down(five: OutageWitness):
    arguments = "service create --name figures --replicas 5 --endpoint-mode dnsrr --detach"
    five.docker(five.manager(), *arguments.split(), IMAGE, "sleep", "100000")
    try:
        eventually(lambda: sorted(five.running("figures").values()) == [1, 2, 2])
        node, _ = min(five.running("figures").items(), key=itemgetter(1))
        address = next(each["Status"]["Addr"] for each in five.nodes() if each["ID"] == node)
        five.lab.switches.host_stop(address)
        eventually(lambda: sorted(n for each, n in five.running("figures").items() if each != node) == [2, 3])
    finally:
        five.docker(five.manager(), "service", "rm", "figures")


def test_lab_outage_commands_reject_an_unknown_zone_or_host_and_list_the_valid_ones(five: OutageWitness):
    zone = lab(five, "zone", "down", "use1-az9")
    assert (zone.returncode, zone.stdout) == (2, "")
    assert "use1-az9" in zone.stderr
    assert "use1-az1, use1-az2, use1-az4" in zone.stderr
    host = lab(five, "host", "kill", "ip-1-2-3-4")
    assert host.returncode == 2
    assert five.lab.hosts()[0].name in host.stderr
    assert lab(five, "zone", "sideways", "use1-az1").returncode == 2
    assert lab(five, "zone", "up", "use1-az1", "--partition").returncode == 2
    five.wait_recovered()


def test_lab_zone_down_and_up_are_idempotent_and_each_leave_one_event(five: OutageWitness, monkeypatch):
    for name, value in five.lab.environment().items():
        monkeypatch.setenv(name, value)
    history = EventHistory("quorate-lab", "us-east-1")
    began = time.time()

    def outages():
        events = history.events(began, pytest.fail)
        return [(event.action, event.subject) for event in events if event.kind == "node"]

    worker = next(h for h in five.lab.hosts() if h.role == "worker" and h.zone == "use1-az2")
    down = lab(five, "zone", "down", "use1-az2")
    assert (down.returncode, worker.name in down.stdout) == (0, True)
    assert "is already down" in lab(five, "zone", "down", "use1-az2").stdout
    refused = lab(five, "host", "start", worker.name)
    assert refused.returncode == 1
    assert "use1-az2 has no power" in refused.stderr
    status = lab(five, "status", "--json")
    assert status.returncode == 1
    assert json.loads(status.stdout)["healthy"] is False
    assert "zone use1-az2 has no power" in status.stderr
    eventually(lambda: ("zone-down", "use1-az2") in outages())
    assert lab(five, "zone", "up", "use1-az2").returncode == 0
    eventually(lambda: ("zone-up", "use1-az2") in outages())
    assert ("down", worker.instance_id) not in outages()
    assert "is already up" in lab(five, "zone", "up", "use1-az2").stdout
