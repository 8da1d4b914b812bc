"""Freeze the engine of a manager VM, and observe that without the watchdog's code.

The engine freezes if it removes a member while a write to that member is blocked on a full send buffer.
"""

import shlex
from contextlib import contextmanager
from functools import partial

from .conftest import wait_for, whole

COUNT_GOROUTINES = r"""
import socket, sys
engine = socket.socket(socket.AF_UNIX)
engine.connect("/run/docker.sock")
engine.sendall(b"GET /debug/pprof/goroutine?debug=2 HTTP/1.0\r\n\r\n")
stacks = engine.makefile().read().split("\n\n")
print(sum(all(call in stack for call in sys.argv[1:]) for stack in stacks))
"""


def has_goroutine(shell, *calls):
    """Return whether one goroutine of the engine is inside all of these calls."""
    return int(shell.run(shlex.join(["/opt/quorate/bin/python", "-S", "-c", COUNT_GOROUTINES, *calls]))) > 0


def has_blocked_write(shell):
    return has_goroutine(shell, "(*loopyWriter).run", "waitWrite")


def is_frozen(shell):
    """Return whether the Raft loop waits for the lock that the removal of a member holds."""
    removal_waits = has_goroutine(shell, "RemovePeer", "(*ClientConn).Close")
    return removal_waits and has_goroutine(shell, "raft.(*Node).Run(", "(*Transport).", "Mutex).Lock")


@contextmanager
def follower_killed(swarm, survivor):
    """Cut the power of a follower, and delay its successor during the block.

    The successor is not awaited: `leader` waits for three managers at the start of each test.
    """
    shell = survivor.qemu.console
    autoscaling = swarm.client("autoscaling")
    victim = next(vm for vm in swarm.managers() if vm is not survivor)
    launch = {"AutoScalingGroupName": victim.view.group, "ScalingProcesses": ["Launch"]}
    autoscaling.suspend_processes(**launch)
    try:
        with _smallest_send_buffers(shell):
            shell.run(f"ss -K dst {victim.plug.address}:2377 && sleep 10")  # The engine dials again.
            wait_for(partial(whole, survivor), "three managers")
            victim.qemu.power_off()
        shell.run("head -c 20000 /dev/urandom | docker config create large-$RANDOM -")
        yield victim
    finally:
        autoscaling.resume_processes(**launch)


@contextmanager
def _smallest_send_buffers(shell):
    """Give new connections the smallest send buffer, so that little traffic fills it.

    A large write is not enough: after one unanswered entry, Raft sends the follower no further entries.
    With segmentation offload, one packet of 64 KiB would be accepted whatever the size of the buffer.
    """
    sizes = shell.run("sysctl -n net.ipv4.tcp_wmem").strip()
    shell.run("sysctl -w 'net.ipv4.tcp_wmem=4096 4096 4096' && ip link set eth0 gso_max_segs 1")
    try:
        yield
    finally:
        shell.run(f"sysctl -w 'net.ipv4.tcp_wmem={sizes}'")
