"""Hosts without the simulated cloud: networking, disks, power cuts and reboots, with real engines."""

from __future__ import annotations

import os
import signal
import socket
import subprocess
import threading
from pathlib import Path

import pytest

from quorate.errors import Failed
from quorate_lab.hosts import namespaces
from quorate_lab.hosts.host import Host


def test_lab_hosts_in_different_subnets_form_a_swarm_over_the_simulated_vpc(ground, eventually):
    first, second = ground.host(1, subnet=1), ground.host(2, subnet=2)
    ground.engines(first, second)

    ground.docker(first, "swarm", "init", "--advertise-addr", "10.20.1.11")
    token = ground.docker(first, "swarm", "join-token", "-q", "worker")
    ground.docker(second, "swarm", "join", "--token", token, "10.20.1.11:2377")

    command = ("node", "ls", "--format", "{{.Hostname}} {{.Status}}")
    expected = ["ip-10-20-1-11 Ready", "ip-10-20-2-12 Ready"]
    eventually(lambda: sorted(ground.docker(first, *command).splitlines()) == expected)


def test_a_lab_subnet_router_keeps_its_mac_address_as_hosts_start_and_stop(ground):
    """Otherwise neighbours would send to a stale address until their ARP entries expire."""
    hosts = [ground.host(number, subnet=1) for number in range(1, 6)]

    def router() -> str:
        bridge = hosts[0].spec.plug.bridge
        command = ("ip", "-n", ground.fabric.netns, "-o", "link", "show", bridge)
        line = subprocess.run(command, capture_output=True, text=True, check=True).stdout
        return line.partition("link/ether ")[2].split()[0]

    seen = []
    for host in hosts:
        host.power_on()
        seen.append(router())
    for host in hosts[:-1]:
        host.power_off()
        seen.append(router())
    assert len(seen) == 9 and len(set(seen)) == 1


def test_a_lab_host_loses_power_silently_and_reboots_with_its_disk_and_empty_run_dir(ground, eventually):
    # Start a swarm's only manager, and write to its disk and to /run.
    host, neighbour = ground.host(1, subnet=1), ground.host(2, subnet=1)
    neighbour.power_on()
    ground.engines(host)
    ground.docker(host, "swarm", "init", "--advertise-addr", "10.20.1.11")
    ground.inside(host, "echo kept > /var/lib/kept; echo lost > /run/lost")
    processes = _processes_in(host.netns)
    with _connection(neighbour, "10.20.1.11", 2377) as open_connection:
        # Cut its power.
        host.power_off()

        # All its processes are gone, and its peers receive nothing, not even a reset.
        assert processes and not [pid for pid in processes if _alive(pid)]
        open_connection.settimeout(1.0)
        with pytest.raises(TimeoutError):
            open_connection.recv(1)

    # After a restart it is the same manager, with an empty /run.
    ground.engines(host)
    eventually(lambda: "Leader" in ground.docker(host, "node", "ls"))
    assert ground.inside(host, "cat /var/lib/kept; ls /run/lost 2>/dev/null || true") == "kept\n"


def test_each_lab_host_has_private_paths_and_cannot_see_the_disk_of_another(ground):
    first, other = ground.host(1), ground.host(2)
    first.power_on()
    other.power_on()

    ground.inside(first, "echo one > /etc/quorate/environment; mkdir /opt/quorate; echo one > /tmp/mine")

    assert ground.inside(first, "hostname; cat /etc/hostname") == "ip-10-20-0-11\nip-10-20-0-11\n"
    for theirs in ("/etc/quorate/environment", "/opt/quorate", "/tmp/mine"):
        assert ground.inside(other, f"ls -d {theirs} 2>/dev/null || true") == ""
    assert not Path("/opt/quorate").exists()
    assert ground.inside(first, f"ls {ground.names.directory} 2>/dev/null || true") == ""
    assert int(ground.inside(first, "ls /proc | grep -c '^[0-9]'")) < 10


def test_a_lab_engine_is_reachable_even_if_its_socket_path_is_too_long(new_ground, tmp_path):
    # The socket paths in this directory exceed the limit of a Unix socket address.
    ground = new_ground(tmp_path / ("deep-" * 12) / ("deeper-" * 12))
    host = ground.host(1)
    assert len(os.fsencode(host.run / "docker.sock")) > 108

    ground.engines(host)

    assert ground.docker(host, "info", "--format", "{{.Name}}") == "ip-10-20-0-11"


def test_running_a_command_on_a_powered_off_lab_host_gives_a_clear_error(ground):
    host = ground.host(1)

    with pytest.raises(Failed, match="host ip-10-20-0-11 is switched off"):
        host.start(["true"], subprocess.DEVNULL)


def test_a_lab_host_powers_on_even_if_a_mount_of_another_lab_disappears_meanwhile(ground, monkeypatch):
    host = ground.host(1)
    listed = namespaces.mount_points()
    ended = f"/run/netns/{ground.names.prefix}-ended"
    monkeypatch.setattr(namespaces, "mount_points", lambda: [*listed, ended])
    host.power_on()
    assert ground.inside(host, "hostname").strip() == "ip-10-20-0-11"


def test_removing_a_lab_host_deletes_its_disk_and_keeps_its_logs(ground):
    host = ground.host(1)
    ground.engines(host)
    assert Path(f"/run/netns/{host.netns}").exists()

    host.remove()

    assert not host.folder.exists()
    assert (
        "Daemon has completed initialization"
        in (ground.names.logs / host.spec.instance_id / "engine.log").read_text()
    )
    assert not Path(f"/run/netns/{host.netns}").exists()


def test_a_lab_subnets_bridge_is_deleted_with_its_last_host(ground):
    hosts = [ground.host(1, subnet=1), ground.host(2, subnet=1)]
    for host in hosts:
        host.power_on()

    def bridges() -> list[str]:
        argv = ["ip", "-n", ground.fabric.netns, "-o", "link", "show", "type", "bridge"]
        return subprocess.run(argv, capture_output=True, text=True, check=True).stdout.splitlines()

    assert len(bridges()) == 1
    hosts[0].remove()
    assert len(bridges()) == 1
    hosts[1].remove()
    assert bridges() == []


def test_a_lab_host_with_a_suspended_process_can_still_be_powered_off(ground, eventually):
    host = ground.host(1)
    host.power_on()
    process = host.start(["sleep", "1000"], subprocess.DEVNULL)
    (sleeping,) = eventually(lambda: namespaces.children(process.pid))
    os.kill(sleeping, signal.SIGSTOP)
    # nsenter(1), which started it, stops itself as well
    eventually(lambda: " (nsenter) T " in Path(f"/proc/{process.pid}/stat").read_text())
    off = threading.Thread(target=host.power_off, daemon=True)
    off.start()
    off.join(timeout=20)
    assert not off.is_alive()


def _connection(host: Host, address: str, port: int) -> socket.socket:
    """Opens a TCP connection inside a host."""
    return namespaces.inside(host.netns, lambda: socket.create_connection((address, port), timeout=10))


def _processes_in(netns: str) -> list[int]:
    result = subprocess.run(["ip", "netns", "pids", netns], capture_output=True, text=True, check=True)
    return [int(word) for word in result.stdout.split()]


def _alive(pid: int) -> bool:
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0] != "Z"
    except (FileNotFoundError, ProcessLookupError):
        return False
