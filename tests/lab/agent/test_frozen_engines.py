"""The watchdog recovers an engine that has really frozen, and leaves any other engine running."""

import json
import time

import pytest

from quorate.agent.watchdog.goroutines import blocked_raft_loop, dump_goroutines, parse_dump
from quorate.agent.watchdog.monitor import DISCONNECT_DUMPS, POLL_SECONDS, QUIET_SECONDS

from .. import engine_api
from ..timers import shorten_timers
from ..waiting import eventually
from ..write_stream import SMALL_BYTES, steady_writes, write
from .services import docker, running, scripts_cluster
from .silent_deaths import form_managers, instance_of, kill_silently, launches_suspended, run_on

pytestmark = [pytest.mark.part("membership"), pytest.mark.timeout(1500)]

RECOVERY_SECONDS = 300
CUT_OFF_SECONDS = 600


def form_with_tasks(cluster):
    """Form three managers, each with one task."""
    cluster.layout.managers_schedulable = True
    form_managers(cluster, (1, 1, 1))
    options = ["--name=web", "--mode=global", "--endpoint-mode=dnsrr", "--detach"]
    docker(cluster, "service", "create", *options, cluster.lab.image(), "sleep", "100000")
    eventually(lambda: running(cluster).total() == 3)


def processes(cluster, host):
    """Return the IDs of the host's engine process and of its running containers."""
    containers = engine_api.ask(host.docker_host, "/containers/json")
    return run_on(cluster, host.instance_id, "cat", "/run/docker.pid"), [
        container["Id"] for container in containers
    ]


def freeze_leader(cluster):
    """Remove a dead follower, and return the leader's host and its processes once it accepts no write."""
    host = cluster.leading_host()
    before = processes(cluster, host)
    victim = next(node for node in cluster.members() if not node.leader)
    kill_silently(cluster, [instance_of(victim)])
    with launches_suspended(cluster, [victim]):
        cluster.terminate(instance_of(victim))
        eventually(lambda: not write(host.docker_host, SMALL_BYTES), seconds=60, pause=1)
    return host, before


def frozen_events(cluster):
    events = json.loads(scripts_cluster(cluster, "events", "--json").stdout)["events"]
    return [(event["action"], event["subject"]) for event in events if event["reason"] == "engine-frozen"]


def assert_no_sign_of_a_freeze(cluster, host, seconds):
    """Watch a manager without a leader, and check both of the watchdog's conditions for a freeze.

    Each election that it starts writes to its Raft log, so the watchdog itself never takes a dump.
    """
    newest_write = "stat --format=%Y /var/lib/docker/swarm/raft/wal-*/*.wal | sort --numeric-sort | tail -n 1"
    deadline = time.monotonic() + seconds
    blocked_dumps = 0
    while time.monotonic() < deadline:
        assert time.time() - int(run_on(cluster, host.instance_id, "sh", "-c", newest_write)) < QUIET_SECONDS
        blocked = blocked_raft_loop(parse_dump(dump_goroutines(host.docker_host)))
        blocked_dumps = blocked_dumps + 1 if blocked else 0
        assert blocked_dumps < DISCONNECT_DUMPS
        time.sleep(POLL_SECONDS)
    assert "watchdog: started" in cluster.log(host.instance_id, "watchdog")
    assert "ERROR" not in cluster.said("watchdog")


def test_closing_its_connections_releases_a_frozen_leader_without_a_restart(cluster):
    shorten_timers(cluster.lab, cluster.layout.image, stalled_connection=3600)
    form_with_tasks(cluster)
    host, before = freeze_leader(cluster)

    eventually(lambda: write(host.docker_host, SMALL_BYTES), RECOVERY_SECONDS)
    eventually(cluster.is_whole)

    assert processes(cluster, host) == before
    assert eventually(lambda: frozen_events(cluster)) == [("disconnect", host.instance_id)]
    (dump,) = (cluster.lab.names.hosts / host.instance_id / "disk/var/lib/quorate/watchdog").iterdir()
    assert "RemovePeer" in dump.read_text()
    assert blocked_raft_loop(parse_dump(dump.read_text()))


def test_a_frozen_leader_is_restarted_if_its_connections_cannot_be_closed(cluster):
    # Like a kernel without CONFIG_INET_DIAG_DESTROY, this `ss` closes nothing.
    ss = cluster.lab.names.image(cluster.layout.image) / "usr/local/sbin/ss"
    ss.parent.mkdir(parents=True)
    ss.write_text('#!/bin/sh\ncase "$*" in *--kill*) exit 0 ;; esac\nexec /bin/ss "$@"\n')
    ss.chmod(0o755)
    form_with_tasks(cluster)
    originals = {host.instance_id: processes(cluster, host) for host in cluster.managers()}
    swarm = cluster.cluster_ids()
    host, before = freeze_leader(cluster)

    eventually(lambda: write(host.docker_host, SMALL_BYTES), RECOVERY_SECONDS)
    eventually(lambda: cluster.is_whole() and running(cluster).total() == 3)

    assert processes(cluster, host)[0] != before[0]
    (follower,) = [
        manager
        for manager in cluster.managers()
        if manager.instance_id in originals and manager.name != host.name
    ]
    assert processes(cluster, follower) == originals[follower.instance_id]
    assert cluster.cluster_ids() == swarm
    expected = [("disconnect", host.instance_id), ("restart-engine", host.instance_id)]
    assert eventually(lambda: frozen_events(cluster)) == expected


def test_a_leader_that_is_cut_off_for_ten_minutes_keeps_its_engine_and_tasks(cluster):
    form_with_tasks(cluster)
    host = cluster.leading_host()
    before = processes(cluster, host)

    with steady_writes(cluster.lab):
        cluster.lab.switches.zone_cut(host.zone)
        assert_no_sign_of_a_freeze(cluster, host, CUT_OFF_SECONDS)

    assert processes(cluster, host) == before
    cluster.lab.switches.zone_up(host.zone)
    eventually(cluster.is_whole)
    assert processes(cluster, host)[0] == before[0]


def test_a_manager_without_a_quorum_keeps_its_engine_and_tasks(cluster):
    form_with_tasks(cluster)
    survivor, *others = cluster.managers()
    before = processes(cluster, survivor)

    for host in others:
        cluster.lab.switches.host_kill(host.instance_id)
    assert_no_sign_of_a_freeze(cluster, survivor, RECOVERY_SECONDS / 2)

    assert processes(cluster, survivor) == before
