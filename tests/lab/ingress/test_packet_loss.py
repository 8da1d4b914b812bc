"""A lossy zone of the lab loses the stated share of its packets, until it is restored."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

from pytest import approx

from .ingress_lab import IngressSite

ATTEMPTS = 400


def handshakes(site: IngressSite, address: str) -> float:
    """Return the share of connections that open before the first retransmission, which takes a second."""

    def opens(_: int) -> bool:
        try:
            site.client.connect(address, 80, timeout=0.9).close()
        except TimeoutError:
            return False
        return True

    with ThreadPoolExecutor(100) as pool:
        return sum(pool.map(opens, range(ATTEMPTS))) / ATTEMPTS


def test_a_lossy_zone_loses_packets_at_its_address_and_its_node(site: IngressSite) -> None:
    (balancer,) = site.lab.balancers()["balancers"]
    addresses = {node["zone"]: node["address"] for node in balancer["nodes"]}
    with_manager = {host.zone for host in site.lab.hosts() if host.role == "manager"}
    lossy, healthy = sorted(set(addresses) - with_manager)
    site.wait_healthy()

    try:
        site.lab.switches.zone_lossy(lossy, 20)
        assert "already" in site.lab.switches.zone_lossy(lossy, 20)
        assert any(f"zone {lossy} loses 20%" in line for line in site.lab.hosts_and_trouble()[1])
        # Each of the two packets passes the address and the node. The tolerance is five standard deviations.
        assert handshakes(site, addresses[lossy]) == approx(0.8**4, abs=0.12)
        assert handshakes(site, addresses[healthy]) == 1
    finally:
        restored = site.lab.switches.zone_up(lossy)

    assert "is up again" in restored
    site.wait_healthy()
    assert handshakes(site, addresses[lossy]) == 1
