"""Tests the lab's load balancers with real packets. Servers say whom they see; no engine takes part."""

from __future__ import annotations

import socket
import ssl
from collections.abc import Callable, Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from quorate.errors import UsageError
from quorate_lab.outside.outside_client import OutsideClient
from quorate_lab.outside.steady_load import SteadyLoad

from ...certificates import self_signed
from ..cluster.conftest import folder
from ..waiting import eventually
from .plain_targets import PROMPT, ZONES, PlainSite, ask, plain_site, rule
from .port_scan import scan

PRESERVE, PROXY = "preserve_client_ip.enabled", "proxy_protocol_v2.enabled"
CROSS_ZONE = "load_balancing.cross_zone.enabled"
SILENCE = 0.3
"""Seconds without an answer that count as none. A busy machine can only make more ports look closed."""


@pytest.fixture(scope="module")
def _plain() -> Iterator[PlainSite]:
    with folder() as directory, plain_site(directory) as site:
        yield site


@pytest.fixture
def plain(_plain: PlainSite) -> Iterator[PlainSite]:
    """Gives the test the site, and removes the test's load balancers and servers afterwards."""
    yield _plain
    _plain.stack.close()
    _plain.lost_zones.clear()
    _plain.cloud.balancers.timing = PROMPT


def silent(connect: Callable[[], object]) -> bool:
    """Says whether a connection is neither made nor refused."""
    try:
        connect()
    except OSError as error:
        return isinstance(error, TimeoutError)
    return False


def is_reset(connection: socket.socket) -> bool:
    try:
        ask(connection)
    except ConnectionError:
        return True
    return False


@pytest.mark.parametrize("preserve", ["true", "false"])
@pytest.mark.parametrize("proxy", ["true", "false"])
def test_a_target_sees_the_client_or_the_node_and_a_proxy_header_names_the_client(
    plain: PlainSite, preserve: str, proxy: str
) -> None:
    way = plain.way({PRESERVE: preserve, PROXY: proxy})

    with way.connection_to("b") as connection:
        _, source, *header = ask(connection)
        own_port = connection.getsockname()[1]

    assert source == ("198.51.100.7" if preserve == "true" else way.private_nodes[1])
    assert header == ([f"198.51.100.7:{own_port}"] if proxy == "true" else [])
    checked = (way.private_nodes[1], "local" if proxy == "true" else "", b"GET /up HTTP/1.1\r\n")
    assert set(way.servers["b"].checks) == {checked}


def test_a_tls_listener_shows_the_certificate_of_acm_and_its_target_reads_plain_text(
    plain: PlainSite, tmp_path: Path
) -> None:
    certificate, key = self_signed(tmp_path, "192.0.2.200")
    acm = plain.aws.client("acm")
    arn = acm.import_certificate(Certificate=certificate.read_bytes(), PrivateKey=key.read_bytes())
    way = plain.way(Protocol="TLS", Certificates=[{"CertificateArn": arn["CertificateArn"]}])

    context = ssl.create_default_context(cafile=certificate)
    raw = plain.client.connect(way.nodes[1], 80, timeout=30)
    with context.wrap_socket(raw, server_hostname="192.0.2.200") as connection:
        assert ask(connection) == ["b", "198.51.100.7"]


def test_datagrams_keep_their_source_and_their_target_until_it_is_drained(plain: PlainSite) -> None:
    way = plain.way({"deregistration_delay.timeout_seconds": "0"}, Protocol="UDP")

    with plain.client.open_socket(socket.SOCK_DGRAM) as flow:
        flow.settimeout(30)
        flow.connect((way.nodes[0], 80))
        ((first, source),) = {tuple(ask(flow)) for _ in range(20)}
        way.deregister(first)

        assert source == "198.51.100.7"
        eventually(lambda: {first, ask(flow)[0]} == {"a1", "a2"})


def test_a_node_sends_to_its_own_zone_unless_cross_zone_is_on(plain: PlainSite) -> None:
    zonal, everywhere = plain.way(), plain.way({CROSS_ZONE: "true"})

    assert (zonal.reached(0), zonal.reached(1)) == ({"a1", "a2"}, {"b"})
    assert everywhere.reached(1) == {"a1", "a2", "b"}


def test_a_zone_without_a_healthy_target_leaves_dns_and_fails_open(plain: PlainSite) -> None:
    way = plain.way()

    def listed() -> set[str]:
        return set(plain.client.resolve(way.dns_name))

    way.hasten("a1", healthy=False)
    eventually(lambda: way.reached(0) == {"a2"} and listed() == set(way.nodes))
    way.hasten("a2", healthy=False)
    eventually(lambda: way.reached(0) == {"a1", "a2"} and listed() == {way.nodes[1]})
    way.hasten("b", healthy=False)
    eventually(lambda: listed() == set(way.nodes))
    assert plain.client.resolve("no-" + way.dns_name) == []


def test_an_unhealthy_target_gets_new_connections_for_as_long_as_the_nodes_lag(plain: PlainSite) -> None:
    way = plain.way({CROSS_ZONE: "true"})

    plain.cloud.balancers.timing = replace(PROMPT, after_unhealthy=3600)
    way.hasten("a1", healthy=False)
    plain.cloud.balancers.timing = PROMPT
    way.hasten("a2", healthy=False)

    eventually(lambda: way.reached(0) == {"a1", "b"})


@pytest.mark.part("ingress")
def test_checks_alone_make_a_target_healthy_that_answers_well_and_one_unhealthy_that_does_not(
    plain: PlainSite,
) -> None:
    way = plain.way(hasten=False)
    way.servers["a1"].status = 503
    way.servers["a2"].status = 302

    eventually(lambda: way.health() == {"a1": "unhealthy", "a2": "healthy", "b": "healthy"})


@pytest.mark.parametrize("proxy", ["true", "false"])
def test_connections_of_an_unhealthy_target_are_reset_unless_its_group_says_otherwise(
    plain: PlainSite, proxy: str
) -> None:
    spare = {"target_health_state.unhealthy.connection_termination.enabled": "false"}
    sparing, resetting = plain.way({PROXY: proxy, **spare}), plain.way({PROXY: proxy})

    with (
        sparing.connection_to("a1") as spared,
        resetting.connection_to("a1") as ended,
        resetting.connection_to("a2") as other,
    ):
        for way in (sparing, resetting):
            way.hasten("a1", healthy=False)
        eventually(lambda: is_reset(ended))

        assert (ask(spared)[0], ask(other)[0]) == ("a1", "a2")


def test_a_deregistered_target_gets_new_connections_for_a_while_whatever_the_delay_says(
    plain: PlainSite,
) -> None:
    way = plain.way({"deregistration_delay.timeout_seconds": "0"})

    with way.connection_to("a2") as old:
        plain.cloud.balancers.timing = replace(PROMPT, after_deregistration=3600)
        way.deregister("a1")
        plain.cloud.balancers.timing = PROMPT
        way.deregister("a2")

        assert way.health() == {"b": "healthy"}
        eventually(lambda: way.reached(0) == {"a1"})
        assert ask(old)[0] == "a2"


def test_security_groups_decide_who_reaches_a_node_and_whether_it_reaches_its_targets(
    plain: PlainSite,
) -> None:
    way = plain.way(source="198.51.100.0/24")
    client, stranger = plain.client, OutsideClient(plain.fabric.names, "203.0.113.9")
    assert way.reached(1) == {"b"}

    assert silent(lambda: stranger.connect(way.nodes[1], 80, SILENCE))
    assert silent(lambda: client.connect(way.nodes[1], 81, SILENCE))  # a rule, but no listener
    assert silent(lambda: client.connect(plain.addresses["b"], way.target_port, SILENCE))

    inward = {"GroupId": plain.group, "IpPermissions": [rule("tcp", way.target_port, way.security_group)]}
    outward = {"GroupId": way.security_group, "IpPermissions": [rule("tcp", way.target_port, plain.group)]}
    for direction, taken in (("ingress", inward), ("egress", outward)):
        getattr(plain.ec2, f"revoke_security_group_{direction}")(**taken)
        plain.update_filters()
        assert silent(lambda: client.connect(way.nodes[1], 80, SILENCE)), direction
        getattr(plain.ec2, f"authorize_security_group_{direction}")(**taken)

    # The target's own group was all that stood between it and the client.
    opened = {"IpProtocol": "tcp", "FromPort": way.target_port, "ToPort": way.target_port}
    plain.ec2.authorize_security_group_ingress(GroupId=plain.group, CidrIp="198.51.100.7/32", **opened)
    plain.update_filters()
    client.connect(plain.addresses["b"], way.target_port, 30).close()


def test_a_scan_finds_the_listener_and_whatever_a_rule_lets_through_to_an_instance(plain: PlainSite) -> None:
    way = plain.way()
    client = OutsideClient(plain.fabric.names, "10.20.255.9")
    target, port = plain.addresses["b"], way.target_port
    addresses, ports = [way.nodes[1], way.private_nodes[1], target], [79, 80, 81, port]
    client.connect(way.nodes[1], 80, 30).close()
    assert scan(client, addresses, ports) == {(way.nodes[1], 80, "open")}

    everything = {"IpProtocol": "-1", "IpRanges": [{"CidrIp": f"{client.address}/32"}]}
    plain.ec2.authorize_security_group_ingress(GroupId=plain.group, IpPermissions=[everything])
    plain.update_filters()

    leaks = {(target, port, "open"), (target, 79, "refused"), (target, 0, "icmp")}
    assert scan(client, addresses, ports) >= leaks


@pytest.mark.part("ingress")
def test_a_health_check_that_no_rule_lets_in_is_named_with_the_rule_that_it_lacks(plain: PlainSite) -> None:
    way = plain.way()
    plain.elb.modify_target_group(TargetGroupArn=way.target_group, HealthCheckPort="9")

    lacking = f"no egress rule of way-{way.target_port} allows tcp 9 to targets"
    eventually(lambda: any(denial.text.endswith(lacking) for denial in plain.filters.denials()))


@pytest.mark.parametrize("preserve", ["true", "false"])
def test_a_target_that_calls_itself_through_an_internal_node_hangs_if_its_address_is_preserved(
    plain: PlainSite, preserve: str
) -> None:
    way = plain.way({PRESERVE: preserve}, scheme="internal", source="10.20.0.0/16")

    def call(caller: str, seconds: float) -> list[str]:
        connection = plain.socket_of(caller)
        connection.settimeout(seconds)
        connection.connect((way.nodes[1], 80))
        return ask(connection)

    if preserve == "true":
        assert call("a1", 30) == ["b", plain.addresses["a1"]]
        assert silent(lambda: call("b", SILENCE))
    else:
        assert call("b", 30) == ["b", way.private_nodes[1]]


def test_the_node_of_a_lost_zone_falls_silent_and_leaves_dns_with_its_zone_s_targets(
    plain: PlainSite,
) -> None:
    way = plain.way({CROSS_ZONE: "true"})

    plain.lost_zones.add(ZONES[1])
    plain.update_filters()
    way.hasten("b", healthy=False)

    eventually(lambda: plain.client.resolve(way.dns_name) == way.nodes[:1])
    assert silent(lambda: plain.client.connect(way.nodes[1], 80, SILENCE))
    eventually(lambda: way.reached(0) == {"a1", "a2"})


def test_a_steady_load_counts_every_request_and_names_those_that_failed(plain: PlainSite) -> None:
    way = plain.way({"target_health_state.unhealthy.connection_termination.enabled": "false"})
    way.servers["b"].status = 302  # good enough for a check, and no answer for a client

    with SteadyLoad(plain.client, f"http://{way.dns_name}/load", timeout=60) as load:
        eventually(lambda: load.tally().sent >= 60)

    tally = load.tally()
    seen = {name: sum(b"/load" in line for *_, line in one.checks) for name, one in way.servers.items()}
    assert (tally.sent, len(tally.failures)) == (sum(seen.values()), seen["b"])
    assert {(one.address, one.error) for one in tally.failures} == {(way.nodes[1], "status 302")}
    assert str(tally).startswith(f"{seen['b']} of {tally.sent} requests failed")


@pytest.mark.parametrize("address", ["10.20.0.99", "127.0.0.1", "169.254.171.1", "somebody"])
def test_a_client_outside_cannot_have_an_address_of_the_lab(plain: PlainSite, address: str) -> None:
    with pytest.raises(UsageError, match=address):
        OutsideClient(plain.fabric.names, address).open_socket()
