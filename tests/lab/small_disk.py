"""Runs the disk guard on a lab host.

The lab has no timer for the guard, because hosts would measure the machine's disk.
"""

import sys

from .docker_cli import run_docker
from .waiting import eventually


def on_host(lab, name, script):
    result = lab.exec(name, ["sh", "-ec", script], timeout=180)
    assert result.returncode == 0, result.stderr
    return result.stdout


def use_small_disk(lab, name, mib):
    """Move the engine's data to a tmpfs of this size, and restart the engine. Call it before tasks run."""
    old_engine = on_host(
        lab,
        name,
        f"mkdir /run/small; mount -t tmpfs -o size={mib}m tmpfs /run/small;"
        "cp -a /var/lib/docker/. /run/small/;"
        'mount --bind /run/small /var/lib/docker; cat /run/docker.pid; kill -9 "$(cat /run/docker.pid)"',
    )
    eventually(lambda: on_host(lab, name, "cat /run/docker.pid") != old_engine)
    state = ("info", "--format={{.Swarm.LocalNodeState}}")
    eventually(lambda: run_docker(lab.host(name).docker_host, *state).stdout.strip() == "active")


def disk_percent(lab, name):
    return int(on_host(lab, name, "df --output=pcent /var/lib/docker | tail -n 1").strip(" %\n"))


def run_disk_guard(lab, name, grace_seconds=1):
    """Make one pass, as the node's timer does. The exit code is 0 if usage is below the limit afterwards."""
    variables = f"set -a; . /etc/quorate/environment; QUORATE_TIMERS=image_grace={grace_seconds}"
    program = f"{variables}; exec {sys.executable} -m quorate.agent.disk_guard"
    return lab.exec(name, ["sh", "-c", program], timeout=180)
