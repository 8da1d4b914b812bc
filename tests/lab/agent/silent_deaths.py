"""Kill managers so that the survivors' connections to them keep a full send buffer."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

from ..write_stream import LARGE_BYTES, write
from .manual_layout import CLUSTER

CLOSE_SECONDS = 8.0
"""SwarmKit closes the connection to a member this long after its removal."""


def form_managers(cluster, spread):
    """Form a swarm of managers whose send buffers stay small enough for one large write to fill them."""
    dockerd = cluster.lab.names.base_image / "usr/local/sbin/dockerd"
    limit = "sysctl -qw 'net.ipv4.tcp_wmem=4096 16384 32768'"  # applies to the host's own namespace
    dockerd.write_text(dockerd.read_text().replace("\nexec ", f"\n{limit}\nexec "))
    cluster.layout.pools.clear()
    cluster.layout.spread = spread
    cluster.layout.write_plan()
    cluster.form()


def instance_of(node):
    return node.labels["quorate.instance"]


def run_on(cluster, instance, *command):
    result = cluster.lab.exec(instance, command)
    assert result.returncode == 0, result.stderr
    return result.stdout


def kill_silently(cluster, instances):
    """Cut these managers off, send a large write through each of the others, and then cut their power.

    The write must follow within SwarmKit's send timeout of 2 s. After that, the leader only probes a manager.
    """
    engines = [h.docker_host for h in cluster.managers() if h.docker_host and h.instance_id not in instances]
    with ThreadPoolExecutor(len(engines) + len(instances)) as pool:
        list(pool.map(lambda name: run_on(cluster, name, "iptables", "-I", "INPUT", "-j", "DROP"), instances))
        list(pool.map(lambda engine: write(engine, LARGE_BYTES, timeout=1), engines))
    for instance in instances:
        cluster.lab.switches.host_kill(instance)


@contextmanager
def launches_suspended(cluster, nodes):
    """Delay these managers' successors. On AWS they take minutes, so the survivors must keep the quorum."""
    autoscaling = cluster.layout.aws("autoscaling")
    groups = [f"{CLUSTER}-{cluster.slot_of(node)}" for node in nodes]
    for group in groups:
        autoscaling.suspend_processes(AutoScalingGroupName=group, ScalingProcesses=["Launch"])
    yield
    for group in groups:
        autoscaling.resume_processes(AutoScalingGroupName=group, ScalingProcesses=["Launch"])
