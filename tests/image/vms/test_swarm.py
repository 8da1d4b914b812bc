"""VMs boot the built disk with its own kernel and units, and form a swarm without installing anything."""

from __future__ import annotations

import http.server
import json
import re
import tarfile
import threading
import urllib.request
from functools import partial
from pathlib import Path

import pytest

from quorate.resources import resource_path
from quorate_lab.hosts.fabric import AWS_ADDRESS, REGISTRY_ADDRESS
from quorate_lab.hosts.namespaces import inside
from quorate_lab.hosts.node_programs import static_busybox
from quorate_lab.vms.console import Console
from quorate_lab.vms.fleet import AWS_PORT, Vm
from quorate_lab.vms.traffic import Flow, strangers

from .conftest import VmSite, leader, manager_at, nodes, wait_for, whole

PORT = 8080
LOOPBACK_PORTS = {("tcp", "127.0.0.1:22"), ("tcp", "127.0.0.1:9323")}
"""The ports allowed on loopback. Elsewhere, only Swarm, the sampler and the DHCP client may listen."""
SWARM = {("tcp", 2377), ("tcp", 7946), ("udp", 7946), ("udp", 4789)}
SAMPLER = ("tcp", 9377)
DHCP = ("udp", 68)


def cluster_id(vm: Vm) -> str:
    """Return the cluster ID from the VM's engine. It is empty while the leader is slow to respond."""
    return vm.qemu.console.run("docker info --format '{{.Swarm.Cluster.ID}}'").strip()


def has_steward(shell: Console) -> bool:
    return shell.attempt("systemctl is-active quorate-steward")[0] == 0


def test_three_manager_vms_form_one_swarm_unattended(swarm: VmSite) -> None:
    cluster = swarm.claim()["cluster_id"]["S"]
    for vm in swarm.managers():
        rows = wait_for(partial(whole, vm), "three managers")
        assert sum(row["leader"] == "true" for row in rows.values()) == 1
        assert wait_for(partial(cluster_id, vm), "a cluster id") == cluster
        assert vm.qemu.console.run("hostname").strip() == "ip-" + vm.plug.address.replace(".", "-")
    assert len({vm.view.zone_id for vm in swarm.managers()}) == 3


def test_no_systemd_unit_fails_on_a_booted_node(swarm: VmSite) -> None:
    for vm in swarm.managers():
        shell = vm.qemu.console
        wait_for(partial(has_steward, shell), "a steward")
        assert shell.run("systemctl is-active quorate-join").strip() == "active"
        assert shell.attempt("test -e /var/lib/quorate/engine-configured")[0] == 0
        assert shell.run("systemctl list-units --failed --plain --no-legend").strip() == ""


def test_the_clock_is_synchronized_without_attempts_before_the_network_starts(swarm: VmSite) -> None:
    for vm in swarm.managers():
        shell = vm.qemu.console
        network = shell.run("systemctl show -p ActiveEnterTimestampMonotonic --value systemd-networkd")
        clock = shell.run("systemctl show -p InactiveExitTimestampMonotonic --value systemd-timesyncd")
        assert 0 < int(network) <= int(clock)
        assert "synchronization timed out" not in shell.run("journalctl -b -u quorate-join --no-pager")


def test_the_engine_uses_cgroup_v2(swarm: VmSite) -> None:
    shell = swarm.managers()[0].qemu.console
    assert shell.run("docker info -f '{{.CgroupDriver}} {{.CgroupVersion}}'").split() == ["systemd", "2"]


def test_a_booted_node_has_dockers_default_apparmor_profile_in_enforce_mode(swarm: VmSite) -> None:
    shell = swarm.managers()[0].qemu.console
    assert "docker-default (enforce)" in shell.run("cat /sys/kernel/security/apparmor/profiles")


def test_the_sampler_lists_volumes_from_inside_its_systemd_sandbox(swarm: VmSite) -> None:
    vm = swarm.managers()[0]
    shell = vm.qemu.console
    url = f"http://{vm.plug.address}:{SAMPLER[1]}/inventory"
    fetch = f"""python3 -c 'import urllib.request as r; print(r.urlopen("{url}").read())'"""
    shell.run("docker volume create orders")

    assert wait_for(lambda: '"name": "orders"' in shell.attempt(fetch)[1], "the volume in the inventory")

    shell.run("docker volume rm orders")


def test_the_steward_probes_the_other_managers_from_inside_its_systemd_sandbox(swarm: VmSite) -> None:
    shell = leader(swarm).qemu.console
    shell.run("sleep 35")  # Failed probes are reported only after 30 s.

    def probes_succeed() -> bool:
        troubles = json.loads(shell.run("cat /run/quorate/steward.json"))["troubles"]
        return not any("voter" in trouble for trouble in troubles)

    assert wait_for(probes_succeed, "successful probes", 360)


def test_a_node_listens_only_on_the_expected_ports(swarm: VmSite) -> None:
    for vm in swarm.managers():
        for line in vm.qemu.console.run("ss -Hlntu").splitlines():
            protocol, _, _, _, local = line.split()[:5]
            address, _, port = local.rpartition(":")
            loopback = address.startswith(("127.", "[::1]"))
            known = (
                (protocol, local) in LOOPBACK_PORTS
                if loopback
                else (protocol, int(port)) in SWARM | {SAMPLER, DHCP}
            )
            assert known, line


def test_a_booting_node_contacts_only_aws_and_its_swarm_peers(swarm: VmSite) -> None:
    assert len({cable.address for cable in swarm.first}) == 3
    for cable in swarm.first:
        # given that every frame was counted, including AWS's responses
        assert cable.missed == 0
        assert cable.flows[Flow(AWS_ADDRESS, "tcp", AWS_PORT)] > 0
        # then the only other traffic was Swarm's, possibly with a VM that has since been replaced
        assert strangers(cable.flows, swarm.fleet.addresses) == {}


def test_no_package_manager_runs_at_boot(swarm: VmSite) -> None:
    for vm in swarm.managers():
        shell = vm.qemu.console
        assert shell.attempt("journalctl -b --no-pager | grep -E 'apt-get|dpkg|pip '")[0] == 1
        assert shell.run("cat /var/lib/apt/lists/* 2>/dev/null | wc -c").strip() == "0"


def test_the_traffic_counter_detects_a_connection_to_an_unexpected_address(swarm: VmSite) -> None:
    vm = swarm.managers()[0]
    vm.qemu.console.attempt("timeout 5 bash -c 'echo >/dev/tcp/192.0.2.1/443'")
    addresses = {other.plug.address for other in swarm.managers()}
    assert strangers(vm.traffic.flows(), addresses)[Flow("192.0.2.1", "tcp", 443)] > 0


def test_every_quorate_systemd_unit_is_sandboxed(swarm: VmSite) -> None:
    shell = swarm.managers()[0].qemu.console
    units = shell.run("cd /usr/lib/systemd/system && ls quorate-*.service").split()
    assert set(units) == {path.name for path in resource_path("images/packer/rootfs").rglob("*.service")}
    for unit in units:
        output = shell.run(f"systemd-analyze security --no-pager {unit} | tail -n 1")
        score = re.search(r"([0-9.]+) (OK|SAFE|MEDIUM)", output)
        # A backup is verified by a second engine, which needs namespaces and mounts.
        # The volume plugin mounts for the engine, so it cannot have a mount namespace.
        # The credentials endpoint enters the network namespaces of tasks.
        limits = {"quorate-backup": 6.0, "quorate-volumes": 6.0, "quorate-role-endpoint": 3.5}
        limit = limits.get(unit.removesuffix(".service"), 2.0)
        assert score and float(score[1]) <= limit, output


def test_only_host_network_containers_can_reach_the_metadata_service(swarm: VmSite, image: str) -> None:
    shell = swarm.managers()[0].qemu.console
    connect = "nc -w 20 169.254.169.254 80"
    request = "printf 'GET /latest/meta-data/ HTTP/1.0\\r\\n\\r\\n'"
    bridged = shell.attempt(f'docker run --rm {image} sh -c "{request} | {connect}"', 600)
    assert "HTTP/" not in bridged[1]
    hosted = shell.run(f'docker run --rm --network host {image} sh -c "{request} | {connect}"', 600)
    assert "401" in hosted


def test_a_published_port_works_on_every_node_and_a_virtual_ip_balances(swarm: VmSite, image: str) -> None:
    # given a service of two tasks that serve their hostnames, on three nodes
    shell = leader(swarm).qemu.console
    serve = f"mkdir /www; hostname >/www/index.html; exec httpd -f -p {PORT} -h /www"
    shell.run("docker network create -d overlay --attachable mesh")
    shell.run(
        f"docker service create -d --name web --network mesh --replicas 2 --no-resolve-image "
        f"-p {PORT}:{PORT} {image} sh -c '{serve}'"
    )
    running = "docker service ps web --filter desired-state=running --format '{{.CurrentState}}'"
    wait_for(lambda: shell.run(running).count("Running") == 2, "two tasks")

    # then the published port reaches both tasks from every node, even one without a task
    for vm in swarm.managers():
        url = f"http://{vm.plug.address}:{PORT}/"
        responders: set[str] = set()
        wait_for(partial(both_tasks_responded, swarm, url, responders), f"both tasks behind {url}")

    # and inside the network, one virtual IP reaches both tasks
    get = f"printf 'GET / HTTP/1.0\\r\\n\\r\\n' | nc -w 60 web {PORT} | tail -n 1"
    requests = f"for i in 1 2 3 4 5 6; do {get}; done"
    output = shell.run(
        f'docker run --rm --network mesh {image} sh -c "nslookup web | tail -n 3; {requests}"', 900
    )
    assert len(set(re.findall(r"^[0-9a-f]{12}$", output, re.MULTILINE))) == 2, output
    mode = shell.run("docker service inspect web --format '{{.Endpoint.Spec.Mode}}'")
    assert mode.strip() == "vip"
    shell.run("docker service rm web")


def test_a_rebooted_manager_rejoins_with_the_same_node_id(swarm: VmSite) -> None:
    # given a manager that is not the leader
    before = wait_for(partial(whole, swarm.managers()[0]), "three managers")
    (address, *_) = [row["address"] for row in before.values() if row["leader"] != "true"]
    vm = manager_at(swarm, address)
    # when it loses power and boots again
    swarm.reboot(vm)
    # then it is the same member
    other = next(manager for manager in swarm.managers() if manager is not vm)
    wait_for(
        lambda: nodes(other).get(address, {}).get("reachability") != "reachable", "the others notice", 300
    )
    after = wait_for(lambda: whole(other), "all three again")
    assert after[address]["id"] == before[address]["id"]
    assert {row["id"] for row in after.values()} == {row["id"] for row in before.values()}


def test_a_new_vm_replaces_a_failed_manager_in_the_same_slot(swarm: VmSite) -> None:
    # given a manager that is not the leader
    before = wait_for(partial(whole, swarm.managers()[0]), "three managers")
    (address, *_) = [row["address"] for row in before.values() if row["leader"] != "true"]
    vm = manager_at(swarm, address)
    others = [manager for manager in swarm.managers() if manager is not vm]
    # when its instance fails
    vm.qemu.power_off()
    swarm.client("autoscaling").set_instance_health(
        InstanceId=vm.view.id, HealthStatus="Unhealthy", ShouldRespectGracePeriod=False
    )
    # then a new instance of the same slot is a member, and the failed one is removed
    after = wait_for(
        lambda: (
            (rows := whole(others[0]))
            and before[address]["id"] not in {r["id"] for r in rows.values()}
            and rows
        ),
        "the replacement",
    )
    new = next(manager for manager in swarm.managers() if manager.view.id not in {o.view.id for o in others})
    assert new.view.group == vm.view.group
    assert new.plug.address in after


def test_a_node_that_joins_the_wrong_cluster_leaves_it_and_prints_why(swarm: VmSite) -> None:
    # given a claim whose cluster ID differs from that of the managers at its addresses
    table = swarm.client("dynamodb")
    before = wait_for(partial(whole, swarm.managers()[0]), "three managers")
    (address, *_) = [row["address"] for row in before.values() if row["leader"] != "true"]
    vm = manager_at(swarm, address)
    others = [manager for manager in swarm.managers() if manager is not vm]
    claim = swarm.claim()
    another = {"S": "another0cluster0than0this"}
    staying = {"L": [{"S": f"{other.plug.address}:2377"} for other in others]}
    table.put_item(TableName="quorate-lab", Item={**claim, "cluster_id": another, "addresses": staying})
    try:
        # when a new node boots
        vm.qemu.power_off()
        swarm.client("autoscaling").set_instance_health(
            InstanceId=vm.view.id, HealthStatus="Unhealthy", ShouldRespectGracePeriod=False
        )
        known = {manager.view.id for manager in swarm.managers()} | {vm.view.id}
        new = wait_for(
            lambda: next((o for o in swarm.managers() if o.view.id not in known), None), "a new VM"
        )
        # then it prints the reason on its console, and is not a member
        log = wait_for(lambda: new.qemu.log if "the node has left it" in new.qemu.log else "", "its reason")
        assert "but expected another0cluster0than0this" in log
        wait_for(
            lambda: nodes(others[0]).get(new.plug.address, {}).get("state") != "ready",
            "no such node any more",
        )
    finally:
        table.put_item(TableName="quorate-lab", Item=claim)
    # and once the claim is restored, the swarm is healthy again
    wait_for(lambda: whole(others[0]), "three managers again")


@pytest.fixture(scope="session")
def image(swarm: VmSite, tmp_path_factory: pytest.TempPathFactory) -> str:
    """Import a BusyBox root filesystem as an image on every node, without a registry."""
    folder: Path = tmp_path_factory.mktemp("image")
    with tarfile.open(folder / "busybox.tar", "w") as tar:
        tar.add(static_busybox(), "bin/busybox")
        for applet in (
            "sh",
            "cat",
            "hostname",
            "httpd",
            "mkdir",
            "nc",
            "nslookup",
            "printf",
            "sleep",
            "tail",
        ):
            link = tarfile.TarInfo(f"bin/{applet}")
            link.type, link.linkname = tarfile.SYMTYPE, "busybox"
            tar.addfile(link)
    quiet = type("Quiet", (http.server.SimpleHTTPRequestHandler,), {"log_message": lambda *_: None})
    server = inside(
        swarm.fleet.fabric.netns,
        lambda: http.server.ThreadingHTTPServer(
            (REGISTRY_ADDRESS, 80), partial(quiet, directory=str(folder))
        ),
    )
    threading.Thread(target=server.serve_forever, daemon=True).start()
    url = f"http://{REGISTRY_ADDRESS}/busybox.tar"
    fetch = f"import sys, urllib.request as u; sys.stdout.buffer.write(u.urlopen('{url}').read())"
    for vm in swarm.managers():
        vm.qemu.console.run(f"python3 -c \"{fetch}\" | docker import -c 'ENV PATH=/bin' - busybox:lab", 600)
    server.shutdown()
    return "busybox:lab"


def both_tasks_responded(site: VmSite, url: str, responders: set[str]) -> bool:
    """Send one more request, and return whether two different tasks have responded so far."""
    responders |= {fetch_page(site, url)} - {""}
    return len(responders) == 2


def fetch_page(site: VmSite, url: str) -> str:
    def get_page() -> str:
        try:
            with urllib.request.urlopen(url, timeout=15) as output:
                return str(output.read().decode().strip())
        except OSError:
            return ""

    return inside(site.fleet.fabric.netns, get_page)
