"""Tests the lab's load balancers with real packets and no engines. Servers echo the source they see."""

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
from .plain_targets import PROMPT, ZONES, PlainSite, Way, ask, plain_site, rule
from .port_scan import scan

PRESERVE, PROXY = "preserve_client_ip.enabled", "proxy_protocol_v2.enabled"
CROSS_ZONE = "load_balancing.cross_zone.enabled"
SILENCE = 0.3
"""Seconds after which a port counts as silent. A busy machine can only make more ports look closed."""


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
    """Return whether a connection attempt times out instead of succeeding or being refused."""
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
def test_a_target_sees_the_client_ip_only_if_preserved_or_sent_by_proxy_protocol(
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


class TlsListeners:
    """Creates TLS listeners with one certificate, and connects to them."""

    def __init__(self, plain: PlainSite, folder: Path) -> None:
        self.plain = plain
        self.certificate, key = self_signed(folder, "192.0.2.200")
        files = {"Certificate": self.certificate.read_bytes(), "PrivateKey": key.read_bytes()}
        self.arn = plain.aws.client("acm").import_certificate(**files)["CertificateArn"]

    def create(self, **listener: object) -> Way:
        return self.plain.way(Protocol="TLS", Certificates=[{"CertificateArn": self.arn}], **listener)

    def connect(self, way: Way, *offered: str) -> ssl.SSLSocket:
        context = ssl.create_default_context(cafile=self.certificate)
        if offered:
            context.set_alpn_protocols(offered)
        raw = self.plain.client.connect(way.nodes[1], 80, timeout=30)
        return context.wrap_socket(raw, server_hostname="192.0.2.200")

    def negotiated(self, way: Way, *offered: str) -> str | None:
        """Return the protocol of a new connection, whose bytes must reach the target whatever it is."""
        with self.connect(way, *offered) as connection:
            assert ask(connection) == ["b", "198.51.100.7"]
            return connection.selected_alpn_protocol()


@pytest.fixture
def tls(plain: PlainSite, tmp_path: Path) -> TlsListeners:
    return TlsListeners(plain, tmp_path)


def test_a_tls_listener_serves_the_acm_certificate_and_forwards_plain_text(tls: TlsListeners) -> None:
    with tls.connect(tls.create()) as connection:
        assert ask(connection) == ["b", "198.51.100.7"]


def test_only_a_listener_with_an_alpn_policy_negotiates_a_protocol(tls: TlsListeners) -> None:
    with_policy, without_policy = tls.create(AlpnPolicy=["HTTP2Preferred"]), tls.create()

    assert tls.negotiated(with_policy, "http/1.1", "h2") == "h2"
    assert tls.negotiated(with_policy, "http/1.1") == "http/1.1"
    assert tls.negotiated(with_policy, "imap") is None
    assert tls.negotiated(with_policy) is None
    assert tls.negotiated(without_policy, "h2", "http/1.1") is None


def test_a_changed_alpn_policy_applies_to_new_connections_and_keeps_open_ones(tls: TlsListeners) -> None:
    way = tls.create()

    def change(policy: str, protocol: str | None) -> None:
        tls.plain.elb.modify_listener(ListenerArn=way.listener, AlpnPolicy=[policy])
        eventually(lambda: tls.negotiated(way, "h2", "http/1.1") == protocol)

    with tls.connect(way, "h2", "http/1.1") as first:
        change("HTTP2Preferred", "h2")
        with tls.connect(way, "h2", "http/1.1") as second:
            change("None", None)

            assert ask(first) == ask(second) == ["b", "198.51.100.7"]


def test_a_udp_flow_keeps_its_source_and_its_target_until_deregistration(plain: PlainSite) -> None:
    way = plain.way({"deregistration_delay.timeout_seconds": "0"}, Protocol="UDP")

    with plain.client.open_socket(socket.SOCK_DGRAM) as flow:
        flow.settimeout(30)
        flow.connect((way.nodes[0], 80))
        ((first, source),) = {tuple(ask(flow)) for _ in range(20)}
        way.deregister(first)

        assert source == "198.51.100.7"
        eventually(lambda: {first, ask(flow)[0]} == {"a1", "a2"})


def test_a_load_balancer_node_forwards_within_its_zone_unless_cross_zone_is_on(plain: PlainSite) -> None:
    zonal, everywhere = plain.way(), plain.way({CROSS_ZONE: "true"})

    assert (zonal.reached(0), zonal.reached(1)) == ({"a1", "a2"}, {"b"})
    assert everywhere.reached(1) == {"a1", "a2", "b"}


def test_a_load_balancer_zone_without_a_healthy_target_leaves_dns_and_fails_open(plain: PlainSite) -> None:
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


def test_an_unhealthy_target_gets_new_connections_until_the_load_balancer_notices(plain: PlainSite) -> None:
    way = plain.way({CROSS_ZONE: "true"})

    plain.cloud.balancers.timing = replace(PROMPT, after_unhealthy=3600)
    way.hasten("a1", healthy=False)
    plain.cloud.balancers.timing = PROMPT
    way.hasten("a2", healthy=False)

    eventually(lambda: way.reached(0) == {"a1", "b"})


@pytest.mark.part("ingress")
def test_health_checks_mark_targets_healthy_or_unhealthy_by_their_status_code(
    plain: PlainSite,
) -> None:
    way = plain.way(hasten=False)
    way.servers["a1"].status = 503
    way.servers["a2"].status = 302

    eventually(lambda: way.health() == {"a1": "unhealthy", "a2": "healthy", "b": "healthy"})


@pytest.mark.parametrize("proxy", ["true", "false"])
def test_connections_to_an_unhealthy_target_are_reset_unless_that_is_disabled(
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


def test_a_deregistered_target_briefly_gets_new_connections_even_with_no_delay(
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


def test_security_groups_filter_traffic_to_the_load_balancer_and_to_its_targets(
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
    for direction, permission in (("ingress", inward), ("egress", outward)):
        getattr(plain.ec2, f"revoke_security_group_{direction}")(**permission)
        plain.update_filters()
        assert silent(lambda: client.connect(way.nodes[1], 80, SILENCE)), direction
        getattr(plain.ec2, f"authorize_security_group_{direction}")(**permission)

    # Only the target's own security group was blocking the client.
    opened = {"IpProtocol": "tcp", "FromPort": way.target_port, "ToPort": way.target_port}
    plain.ec2.authorize_security_group_ingress(GroupId=plain.group, CidrIp="198.51.100.7/32", **opened)
    plain.update_filters()
    client.connect(plain.addresses["b"], way.target_port, 30).close()


def test_a_port_scan_finds_only_the_listener_and_ports_opened_by_security_groups(plain: PlainSite) -> None:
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
def test_a_blocked_health_check_is_reported_with_the_missing_security_group_rule(plain: PlainSite) -> None:
    way = plain.way()
    plain.elb.modify_target_group(TargetGroupArn=way.target_group, HealthCheckPort="9")

    lacking = f"no egress rule of way-{way.target_port} allows tcp 9 to targets"
    eventually(lambda: any(denial.text.endswith(lacking) for denial in plain.filters.denials()))


@pytest.mark.parametrize("preserve", ["true", "false"])
def test_hairpin_connections_hang_if_the_client_address_is_preserved(plain: PlainSite, preserve: str) -> None:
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


def test_the_load_balancer_node_of_a_lost_zone_goes_silent_and_leaves_dns(
    plain: PlainSite,
) -> None:
    way = plain.way({CROSS_ZONE: "true"})

    plain.lost_zones.add(ZONES[1])
    plain.update_filters()
    way.hasten("b", healthy=False)

    eventually(lambda: plain.client.resolve(way.dns_name) == way.nodes[:1])
    assert silent(lambda: plain.client.connect(way.nodes[1], 80, SILENCE))
    eventually(lambda: way.reached(0) == {"a1", "a2"})


def test_the_load_generator_counts_every_request_and_lists_the_failures(plain: PlainSite) -> None:
    way = plain.way({"target_health_state.unhealthy.connection_termination.enabled": "false"})
    way.servers["b"].status = 302  # passes a health check, but is a failure for a client

    with SteadyLoad(plain.client, f"http://{way.dns_name}/load", timeout=60) as load:
        eventually(lambda: load.tally().sent >= 60)

    tally = load.tally()
    seen = {name: sum(b"/load" in line for *_, line in server.checks) for name, server in way.servers.items()}
    assert (tally.sent, len(tally.failures)) == (sum(seen.values()), seen["b"])
    assert {(failure.address, failure.error) for failure in tally.failures} == {(way.nodes[1], "status 302")}
    assert str(tally).startswith(f"{seen['b']} of {tally.sent} requests failed")


@pytest.mark.parametrize("address", ["10.20.0.99", "127.0.0.1", "169.254.171.1", "somebody"])
def test_a_simulated_external_client_cannot_use_an_address_reserved_by_the_lab(
    plain: PlainSite, address: str
) -> None:
    with pytest.raises(UsageError, match=address):
        OutsideClient(plain.fabric.names, address).open_socket()
