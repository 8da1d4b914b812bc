"""Workers that cannot reach the managers are not replaced one after the other."""

import os
import signal
import time

import pytest

from ..timers import shorten_timers
from ..waiting import eventually

UNRESPONSIVE_SECONDS = 20
PAUSED = "automatic replacement is paused"


@pytest.mark.part("data")
def test_partitioned_workers_cause_only_one_replacement_even_if_the_leader_changes(cluster):
    shorten_timers(cluster.lab, cluster.layout.image, unresponsive=UNRESPONSIVE_SECONDS)
    cluster.layout.spread = (1, 1, 1)
    fleet = [node.instance for node in cluster.form() if not node.member]
    managers = cluster.managers()

    def firewall(action):
        """Add or delete rules that open the Swarm port to managers only."""
        for host in managers:
            rules = [*(["-s", manager.address, "-j", "ACCEPT"] for manager in managers), ["-j", "DROP"]]
            for rule in rules:
                command = ["iptables", action, "INPUT", "-p", "tcp", "--dport", "2377", *rule]
                cluster.lab.exec(host.instance_id, command).check_returncode()

    def lost():
        return set(fleet) - {host.instance_id for host in cluster.lab.hosts()}

    def expect_pause(leader):
        eventually(lambda: PAUSED in cluster.log(leader.instance, "steward"), seconds=240)
        time.sleep(UNRESPONSIVE_SECONDS)
        assert PAUSED in str(cluster.layout.item("report"))
        assert len(lost()) == 1

    firewall("-A")
    expect_pause(first := cluster.leader())

    host = cluster.leading_host()
    cluster.freeze(host)
    second = eventually(lambda: node if (node := cluster.leader()).id != first.id else None)
    for pid in cluster.processes(host, "dockerd"):
        os.kill(pid, signal.SIGCONT)
    expect_pause(second)

    firewall("-D")
    eventually(cluster.is_whole, seconds=240)
    assert len(lost()) == 1
