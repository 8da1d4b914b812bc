"""Security groups act as packet filters: traffic that no rule allows is dropped and reported."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest

from ..waiting import eventually
from .conftest import OutageWitness

REACHED, DROPPED = 0, 124


def probe(five: OutageWitness, source: str, address: str, port: int) -> int:
    """Connect by TCP from inside a host. Return 0 if connected, 1 if refused, and 124 on a timeout."""
    script = f"timeout 4 bash -c '</dev/tcp/{address}/{port}'"
    return five.lab.exec(source, ["sh", "-c", script]).returncode


def probe_all(five: OutageWitness, source: str, *endpoints: tuple[str, int]) -> list[int]:
    """Connect to many endpoints in parallel, because each blocked one takes the full timeout."""
    with ThreadPoolExecutor(len(endpoints)) as pool:
        return list(pool.map(lambda endpoint: probe(five, source, *endpoint), endpoints))


def hosts(five: OutageWitness, role: str) -> list[Any]:
    return [host for host in five.lab.hosts() if host.role == role]


def test_a_worker_reaches_only_the_ports_that_the_security_groups_allow(five: OutageWitness):
    worker, other = hosts(five, "worker")[:2]
    manager = hosts(five, "manager")[0]
    neighbour = next(host for host in hosts(five, "manager") if host.zone == worker.zone)
    members = {manager.address, neighbour.address}
    opened = [(member, port) for member in members for port in (2377, 7946)]
    opened += [(other.address, 7946), ("169.254.171.1", 4615)]
    closed = [(member, port) for member in members for port in (22, 2375, 2376, 4789, 9323, 9377)]
    closed += [(other.address, 2377), ("169.254.171.1", 22)]  # 2377 is open only on managers
    closed += [(other.address, 9377)]  # samples are for managers
    endpoints = opened + closed
    found = dict(zip(endpoints, probe_all(five, worker.name, *endpoints), strict=True))
    assert found == {endpoint: REACHED if endpoint in opened else DROPPED for endpoint in endpoints}
    assert probe(five, manager.name, worker.address, 2377) == DROPPED
    denials = [line for line in five.lab.status().trouble if "denied: tcp 2377" in line]
    assert any(f"from {worker.name} to {other.name}" in line for line in denials)
    assert any("no egress rule of quorate-lab-nodes" in line for line in denials)


def test_packets_with_a_spoofed_source_address_are_dropped(five: OutageWitness):
    worker = hosts(five, "worker")[0]
    neighbour = next(host for host in hosts(five, "manager") if host.zone == worker.zone)
    free = f"{worker.address.rpartition('.')[0]}.200"
    five.lab.exec(worker.name, f"ip addr add {free}/32 dev eth0".split())
    try:
        script = (
            "import socket; s = socket.socket(); s.settimeout(3); "
            f"s.bind(({free!r}, 0)); s.connect(({neighbour.address!r}, 2377))"
        )
        tried = five.lab.exec(worker.name, ["python3", "-c", script])
    finally:
        five.lab.exec(worker.name, f"ip addr del {free}/32 dev eth0".split())
    assert "timed out" in tried.stderr.lower()
    assert any("not its sender's own address" in line for line in five.lab.status().trouble)


@pytest.mark.parametrize("side", ["egress", "ingress"])
def test_a_removed_security_group_rule_blocks_a_worker_and_is_reported_until_fixed(
    five: OutageWitness, side: str
):
    ec2 = five.aws("ec2")
    named = "quorate-lab-managers" if side == "ingress" else "quorate-lab-nodes"
    group = ec2.describe_security_groups(Filters=[{"Name": "group-name", "Values": [named]}])
    permissions = "IpPermissions" if side == "ingress" else "IpPermissionsEgress"
    (found,) = group["SecurityGroups"]
    rules = [rule for rule in found[permissions] if rule.get("FromPort") == 2377]
    assert len(rules) == 1, "the test would remove nothing, or too much"
    worker = hosts(five, "worker")[0]
    change = {"GroupId": found["GroupId"], "IpPermissions": rules}

    getattr(ec2, f"revoke_security_group_{side}")(**change)
    five.lab.switches.host_kill(worker.name)
    five.lab.switches.host_start(worker.name)
    try:
        wanted = [f"no {side} rule of {named}", f"denied: tcp 2377 from {worker.name}"]
        denials = eventually(
            lambda: [line for line in five.lab.status().trouble if all(word in line for word in wanted)],
        )
        assert "allows tcp 2377" in denials[0]
        assert not five.lab.status().healthy
        # Until its heartbeat expires, the worker is listed as Ready, and would seem to have recovered.
        eventually(lambda: five.is_down(worker))
    finally:
        getattr(ec2, f"authorize_security_group_{side}")(**change)
    five.wait_recovered()
    assert five.lab.host(worker.name).instance_id == worker.instance_id
