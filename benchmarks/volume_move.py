"""Compares the pause of a durable volume's planned move with the same steps scripted directly.

The writer appends the machine's uptime to a file on its volume when it starts and when it stops. The pause is
the time between those lines. The script has its own volume, and polls every 50 ms.
"""

from __future__ import annotations

import json
import secrets
import tempfile

import requests
from docker.api.client import APIClient

from lab_swarm import CLUSTER, LabSwarm, until, use_aws_of
from pairs import Figure, paired
from quorate.client.request_table import RequestTable
from quorate.contract.requests import Request
from quorate_lab.hosts.states import HostState
from quorate_lab.lab import Lab

ZONE = "use1-az1"
POOL = {"name": "general", "min": 2, "max": 2, "zones": [ZONE], "instanceTypes": ["t3.small"]}
CONFIG = {
    "quorate:managers": "1",
    "quorate:survive": "none",
    "quorate:workers": json.dumps([POOL]),
}
EBS_SECONDS = 2.0
"""The duration of each attachment and detachment. The EBS CSI driver reports 1 to 4 s for an attachment."""
ROUNDS = 5
WRITER = "trap 'cat /proc/uptime >>/data/times; exit' TERM; cat /proc/uptime >>/data/times; sleep 1d & wait"


def figures(rounds: int = ROUNDS) -> list[Figure]:
    with tempfile.TemporaryDirectory(prefix="qv-") as folder:
        lab = Lab(folder)
        try:
            lab.up(CONFIG)
            use_aws_of(lab)
            image = lab.image()
            service, script = _Service(lab, image), _Script(lab, image)
            delays = {"delays": {"attach": EBS_SECONDS, "detach": EBS_SECONDS}}
            requests.put(f"{lab.endpoint}/quorate-lab/ebs", json=delays, timeout=10).raise_for_status()
            name = "Pause of a volume's planned move / the same steps scripted"
            return [paired(name, 1.5, service.move, script.move, rounds)]
        finally:
            lab.down()


def _workers(lab: Lab) -> list[HostState]:
    return [host for host in lab.hosts() if host.role == "worker"]


def _last_pause(host: HostState, container: str, moves: int) -> float:
    """Wait until a container has recorded its start, and return the seconds since the previous stop."""
    engine = APIClient(host.docker_host, version="auto")
    lines: list[bytes] = []

    def has_started() -> bool:
        lines[:] = engine.exec_start(engine.exec_create(container, ["cat", "/data/times"])).splitlines()
        return len(lines) == 2 * moves + 1

    until(has_started)
    return float(lines[-1].split()[0]) - float(lines[-2].split()[0])


class _Service:
    """A service on a durable volume, which a drain moves between the two workers."""

    def __init__(self, lab: Lab, image: str) -> None:
        self._swarm, self._table, self._moves = LabSwarm(lab), RequestTable(CLUSTER, None), 0
        hosts = {host.instance_id: host for host in _workers(lab)}
        self._hosts = {
            node.id: hosts[node.instance] for node in self._swarm.engine.nodes() if not node.member
        }
        mount = "source=db,target=/data,volume-driver=quorate-ebs,volume-opt=size=1"
        create = ("service", "create", "--detach", "--no-resolve-image", "--name=db", "--network=host")
        self._swarm.docker(*create, f"--mount={mount}", image, "sh", "-c", WRITER)
        until(lambda: self._swarm.running(self._hosts) == 1)

    def move(self) -> float:
        source, target = sorted(self._hosts, key=lambda node: -self._swarm.running([node]))
        request = Request(secrets.token_hex(8), "drain", (source,), interrupt=True)
        assert self._table.post(request, self._table.request())
        until(lambda: (a := self._table.answer()) is not None and a.request == request.id and a.finished)
        until(lambda: self._swarm.running([target]) == 1)
        self._swarm.set_availability("active", [source])
        self._moves += 1
        host = self._hosts[target]
        (container,) = APIClient(host.docker_host, version="auto").containers(filters={"name": "db.1"})
        return _last_pause(host, container["Id"], self._moves)


class _Script:
    """A plain container on its own EBS volume, which a script moves between the two workers."""

    def __init__(self, lab: Lab, image: str) -> None:
        self._lab, self._image, self._ec2, self._moves = lab, image, lab.aws.client("ec2"), 0
        self._hosts = _workers(lab)
        self._engines = {host.name: APIClient(host.docker_host, version="auto") for host in self._hosts}
        for engine in self._engines.values():
            engine.pull(image)
        self._volume = self._ec2.create_volume(AvailabilityZoneId=ZONE, Size=1)["VolumeId"]
        self._container = self._attach_and_start(self._hosts[0], "mkfs.ext4 -q $device; ")

    def move(self) -> float:
        source, target = self._hosts
        self._engines[source.name].stop(self._container)
        self._shell(source, "umount /run/scripted")
        self._ec2.detach_volume(VolumeId=self._volume, InstanceId=source.instance_id)
        self._container = self._attach_and_start(target)
        self._hosts, self._moves = [target, source], self._moves + 1
        return _last_pause(target, self._container, self._moves)

    def _attach_and_start(self, host: HostState, prepare: str = "") -> str:
        until(
            lambda: self._ec2.describe_volumes(VolumeIds=[self._volume])["Volumes"][0]["State"] == "available"
        )
        self._ec2.attach_volume(VolumeId=self._volume, InstanceId=host.instance_id, Device="/dev/sdz")
        self._shell(
            host,
            f"until serial=$(grep -ls {self._volume.replace('-', '')} /sys/block/*/device/serial); "
            "do sleep 0.05; done; device=/dev/$(echo $serial | cut -d/ -f4); "
            f"{prepare}mkdir -p /run/scripted; mount $device /run/scripted",
        )
        engine = self._engines[host.name]
        settings = engine.create_host_config(binds=["/run/scripted:/data"], network_mode="host")
        container = engine.create_container(self._image, ["sh", "-c", WRITER], host_config=settings)["Id"]
        engine.start(container)
        return str(container)

    def _shell(self, host: HostState, script: str) -> None:
        result = self._lab.exec(host.name, ["sh", "-ec", script])
        assert result.returncode == 0, result.stderr
