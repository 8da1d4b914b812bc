"""The watchdog works from inside its unit's sandbox, on the image's kernel and engine."""

from functools import partial
from itertools import pairwise

from .conftest import leader, nodes, wait_for
from .frozen_engine import follower_killed, has_blocked_write, is_frozen

MAX_GAP_SECONDS = 30
UPTIME = "cut -d. -f1 /proc/uptime"
"""Prints the seconds on which the VM's timers run. Its date jumps whenever it is synchronized."""
OVERRIDE = "/run/systemd/system/quorate-watchdog.service.d"


def journal(shell):
    return shell.run("journalctl -b -u quorate-watchdog --no-pager -o cat")


def terminate(swarm, vm):
    swarm.client("ec2").terminate_instances(InstanceIds=[vm.view.id])


def test_writes_continue_when_an_unresponsive_manager_is_removed_from_the_swarm(swarm):
    survivor = leader(swarm)
    shell = survivor.qemu.console
    write = "echo data | timeout 20 docker config create small-$RANDOM -"
    loop = f"while sleep 2; do {write} && {UPTIME} >>/run/writes; done"
    shell.run(f"echo '{loop}' >/run/writer && systemd-run --unit writer bash /run/writer")
    wait_for(lambda: shell.attempt("test -s /run/writes")[0] == 0, "the first write")

    with follower_killed(swarm, survivor) as victim:
        terminate(swarm, victim)
        wait_for(lambda: (rows := nodes(survivor)) and victim.plug.address not in rows, "the removal")
        shell.run(f"sleep {1.5 * MAX_GAP_SECONDS}")
        times = list(map(int, shell.run(f"cat /run/writes; {UPTIME}; systemctl stop writer").split()))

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

    with follower_killed(swarm, survivor) as victim:
        wait_for(partial(has_blocked_write, shell), "a full send buffer")
        terminate(swarm, victim)
        wait_for(partial(is_frozen, shell), "a frozen engine")

        wait_for(lambda: "restarting Docker" in journal(shell), "the restart")
        shell.run(f"rm -r {OVERRIDE} && systemctl daemon-reload", 300)
        wait_for(lambda: shell.attempt("cat /run/docker.pid")[1] != engine and nodes(survivor), "a leader")

        assert "needs CAP_NET_ADMIN" in journal(shell)
        shell.run("grep -q RemovePeer /var/lib/quorate/watchdog/goroutines-*.txt")
        shell.run("test -s /run/quorate/watchdog/restarts && systemctl restart quorate-watchdog", 300)
