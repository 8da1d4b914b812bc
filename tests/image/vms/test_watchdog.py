"""The watchdog works from inside its unit's sandbox, on the image's kernel and engine."""

import time
from contextlib import contextmanager
from functools import partial
from itertools import pairwise

from .conftest import nodes, wait_for, whole
from .test_swarm import leader

MAX_GAP_SECONDS = 30
OVERRIDE = "/run/systemd/system/quorate-watchdog.service.d"


def journal(shell):
    return shell.run("journalctl -b -u quorate-watchdog --no-pager -o cat")


@contextmanager
def follower_removed(swarm, survivor):
    """Kill a follower while the leader's send buffer is full, and delay its successor during the block.

    The successor is not awaited: `leader` waits for three managers at the start of each test.
    """
    shell, autoscaling = survivor.qemu.console, swarm.client("autoscaling")
    victim = next(vm for vm in swarm.managers() if vm is not survivor)
    launch = {"AutoScalingGroupName": victim.view.group, "ScalingProcesses": ["Launch"]}
    # The engine dials again, with a buffer that one large write fills.
    shell.run("sysctl -w 'net.ipv4.tcp_wmem=4096 16384 32768' && head -c 400000 /dev/urandom >/run/large")
    shell.run(f"ss -K dst {victim.plug.address}:2377 && sleep 10")
    wait_for(partial(whole, survivor), "three managers")
    autoscaling.suspend_processes(**launch)
    # Sending starts before the next heartbeat can fail, after which the leader would send only probes.
    drop = f"INPUT -s {victim.plug.address} -j DROP"
    shell.run(f"iptables -I {drop} && docker config create large-$RANDOM /run/large", 300)
    victim.qemu.power_off()
    swarm.client("ec2").terminate_instances(InstanceIds=[victim.view.id])
    yield victim
    shell.run(f"iptables -D {drop}")
    autoscaling.resume_processes(**launch)


def test_writes_continue_when_an_unresponsive_manager_is_removed_from_the_swarm(swarm):
    survivor = leader(swarm)
    shell = survivor.qemu.console
    write = "echo data | timeout 20 docker config create small-$RANDOM -"
    loop = f"while sleep 2; do {write} && date +%s >>/run/writes; done"
    shell.run(f"echo '{loop}' >/run/writer && systemd-run --unit writer bash /run/writer")
    wait_for(lambda: shell.attempt("test -s /run/writes")[0] == 0, "the first write")

    with follower_removed(swarm, survivor) as victim:
        wait_for(lambda: (rows := nodes(survivor)) and victim.plug.address not in rows, "the removal", 300)
        time.sleep(1.5 * MAX_GAP_SECONDS)
        times = list(map(int, shell.run("cat /run/writes; date +%s; systemctl stop writer").split()))

        gap = max(end - start for start, end in pairwise(times))
        print(f"longest gap between {len(times)} writes: {gap} s")
        assert gap < MAX_GAP_SECONDS
        assert f"closed a stalled connection to {victim.plug.address}:2377" in journal(shell)
        assert "ERROR" not in journal(shell)


def test_the_watchdog_dumps_the_goroutines_of_a_frozen_engine_and_restarts_it(swarm):
    survivor = leader(swarm)
    shell = survivor.qemu.console
    engine = shell.run("cat /run/docker.pid")
    # Without its capability, the watchdog can close no connection.
    shell.run(f"mkdir -p {OVERRIDE} && printf '[Service]\\nCapabilityBoundingSet=\\n' >{OVERRIDE}/test.conf")
    shell.run("systemctl daemon-reload && systemctl restart quorate-watchdog", 300)

    with follower_removed(swarm, survivor):
        wait_for(lambda: "restarting Docker" in journal(shell), "the restart", 600)
        shell.run(f"rm -r {OVERRIDE} && systemctl daemon-reload", 300)
        wait_for(lambda: shell.attempt("cat /run/docker.pid")[1] != engine and nodes(survivor), "a leader")

        assert "needs CAP_NET_ADMIN" in journal(shell)
        shell.run("grep -q RemovePeer /var/lib/quorate/watchdog/goroutines-*.txt")
        shell.run("test -s /run/quorate/watchdog/restarts && systemctl restart quorate-watchdog", 300)
