"""Security groups are rendered as packet filters, and a denied packet names the missing rule."""

from __future__ import annotations

import struct
from dataclasses import replace

from quorate_lab.packet_filter.denied_packets import PacketDenials, explain
from quorate_lab.packet_filter.iptables import FilteredHost, ServicePorts, render
from quorate_lab.packet_filter.nflog import DeniedPacket, read
from quorate_lab.packet_filter.security_groups import SecurityGroup, SecurityGroupRule, SecurityGroups

SWARM = ("tcp", (2377, 2377))
MANAGER = FilteredHost("a", "ip-10-0-0-4", "10.0.0.4", "h-a", "s-1", "az1", ("nodes", "managers"))
WORKER = FilteredHost("b", "ip-10-0-1-4", "10.0.1.4", "h-b", "s-2", "az2", ("nodes",))
SERVICES = ServicePorts(aws=4615, registry=5000)
AWS = {"169.254.171.1": "AWS"}


def groups_with(
    ingress: tuple[SecurityGroupRule, ...] = (), egress: tuple[SecurityGroupRule, ...] = (), **more: object
) -> SecurityGroups:
    groups = {
        "nodes": SecurityGroup("nodes", "c-nodes", egress=egress),
        "managers": SecurityGroup("managers", "c-managers", ingress=ingress),
        "endpoints": SecurityGroup(
            "endpoints", "c-endpoints", ingress=(SecurityGroupRule("tcp", (443, 443), group="nodes"),)
        ),
    }
    return SecurityGroups(groups, frozenset({"endpoints"}), **more)  # type: ignore[arg-type]


def chains(text: str) -> dict[str, list[str]]:
    found: dict[str, list[str]] = {}
    for line in text.splitlines():
        if line.startswith("-A "):
            _, chain, rule = line.split(" ", 2)
            found.setdefault(chain, []).append(rule)
    return found


def test_without_security_group_rules_all_traffic_to_and_from_a_lab_host_is_blocked():
    found = chains(render([MANAGER, WORKER], groups_with(), (), SERVICES))
    for chain in ("e-a", "e-b", "i-a", "i-b"):
        assert [rule.split()[1] for rule in found[chain]] == ["NFLOG", "DROP"]
    assert found["FORWARD"] == ["-j HOSTS"]
    assert found["HOSTS"][-1] == "-j DROP"


def test_a_rule_between_security_groups_opens_its_port_for_their_members():
    groups = groups_with(
        ingress=(SecurityGroupRule(*SWARM, group="nodes"),),
        egress=(SecurityGroupRule(*SWARM, group="managers"),),
    )
    found = chains(render([MANAGER, WORKER], groups, (), SERVICES))
    assert found["e-b"][0] == "-p tcp --dport 2377:2377 -j to-managers"
    assert found["to-managers"] == ["-d 10.0.0.4 -g INGRESS"]
    assert found["i-a"][0] == "-p tcp --dport 2377:2377 -j from-nodes"
    assert found["from-nodes"] == ["-s 10.0.0.4 -j ACCEPT", "-s 10.0.1.4 -j ACCEPT"]
    assert len(found["i-b"]) == 2, "no rule lets anything into a worker"


def test_a_partitioned_zone_keeps_internal_traffic_and_drops_external_traffic():
    found = chains(render([MANAGER, WORKER], groups_with(), ("az1",), SERVICES))
    assert found["CUT"] == ["-i s-1 -o s-1 -j RETURN", "-i s-1 -j DROP", "-o s-1 -j DROP"]
    assert found["HOSTS"][0] == found["OUTPUT"][0] == "-j CUT"


def test_a_lab_host_reaches_aws_only_if_its_security_group_allows_https_egress_to_it():
    https = ("tcp", (443, 443))
    for rule in (
        SecurityGroupRule(*https, cidr="0.0.0.0/0"),
        SecurityGroupRule("-1", None, cidr="0.0.0.0/0"),
        SecurityGroupRule(*https, prefix_list="pl-1"),
        SecurityGroupRule(*https, group="endpoints"),
    ):
        assert groups_with(egress=(rule,)).reaches_aws(["nodes"]), rule
    for rule in (
        SecurityGroupRule("tcp", (80, 80), cidr="0.0.0.0/0"),
        SecurityGroupRule("udp", (443, 443), cidr="0.0.0.0/0"),
        SecurityGroupRule(*https, cidr="10.0.0.0/8"),
        SecurityGroupRule(*https, group="managers"),
    ):
        assert not groups_with(egress=(rule,)).reaches_aws(["nodes"]), rule
    assert not groups_with(egress=(SecurityGroupRule(*https, group="endpoints"),)).reaches_aws(["managers"])


def test_a_blocked_packet_is_reported_with_its_direction_security_groups_and_port():
    hosts = {host.address: host for host in (MANAGER, WORKER)}
    packet = DeniedPacket("in", "10.0.1.4", "10.0.0.4", "tcp", 2377)
    expected = (
        "tcp 2377 from ip-10-0-1-4 to ip-10-0-0-4: no ingress rule of c-managers or c-nodes allows tcp 2377 "
        "from c-nodes"
    )
    for listed in (("nodes", "managers"), ("managers", "nodes")):  # EC2 lists them in any order
        hosts[MANAGER.address] = replace(MANAGER, groups=listed)
        assert explain(packet, hosts, AWS, groups_with()) == expected
    out = DeniedPacket("out", "10.0.1.4", "10.0.0.4", "esp", None)
    assert "no egress rule of c-nodes allows esp to" in str(explain(out, hosts, AWS, groups_with()))
    to_aws = DeniedPacket("out", "10.0.1.4", "169.254.171.1", "tcp", 4615)
    assert "allows tcp 443 to" in str(explain(to_aws, hosts, AWS, groups_with()))
    to_removed_host = DeniedPacket("out", "10.0.1.4", "10.0.0.99", "tcp", 2377)
    assert explain(to_removed_host, hosts, AWS, groups_with()) is None, (
        "nobody is there any more: no rule is missing"
    )
    spoofed = DeniedPacket("spoofed", "10.0.0.4", "10.0.0.5", "tcp", 2377)
    assert "not its sender's own address" in str(explain(spoofed, hosts, AWS, groups_with()))


def test_repeated_blocked_packets_are_counted_but_reported_once():
    denials = PacketDenials()
    assert denials.add("x")
    assert not denials.add("x")
    assert [(denial.text, denial.count, denial.recent) for denial in denials.all()] == [("x", 2, True)]


def report(prefix: bytes, payload: bytes) -> bytes:
    def attribute(kind: int, value: bytes) -> bytes:
        return struct.pack("=HH", 4 + len(value), kind) + value + b"\0" * (-len(value) % 4)

    body = bytes(4) + attribute(10, prefix + b"\0") + attribute(9, payload)
    return struct.pack("=IHHII", 16 + len(body), 0x400, 0, 0, 0) + body


def test_kernel_packet_logs_are_parsed_and_non_ipv4_packets_are_skipped():
    ip = bytes([0x45, 0, 0, 40]) + bytes(5) + bytes([17]) + bytes(2) + bytes([10, 0, 0, 4, 10, 0, 1, 4])
    udp = struct.pack(">HHHH", 40000, 7946, 8, 0)
    message = report(b"out", ip + udp) + report(b"in", b"\x60" + bytes(39)) + report(b"in", b"")
    assert list(read(message)) == [DeniedPacket("out", "10.0.0.4", "10.0.1.4", "udp", 7946)]
    assert list(read(message[:30])) == []
