"""A cluster after 100 deployments, with credential renewals, two leader changes and a roll in between.

Set QUORATE_AGING_DEPLOYMENTS for a shorter run, with at least 8 deployments.
"""

import io
import os
import re
import tarfile
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

import pytest

from quorate.agent.disk_guard.free_space import DiskGuard
from quorate.agent.disk_guard.last_use import LastUse
from quorate.agent.disk_guard.local_images import LocalImages
from quorate.agent.journal import Journal
from quorate.deploy.follow import convergence
from quorate.swarm.docker.client import Engine
from quorate.swarm.docker.networks import Networks
from quorate_lab.hosts.fabric import ECR_HOST
from quorate_lab.hosts.registry import ADDRESS, busybox_rootfs, push_rootfs

from .. import engine_api
from ..agent.cluster import AgentCluster
from ..waiting import eventually
from .aging_lab import aging_lab, recording, sleeping
from .ecr_services import Ecr

pytestmark = pytest.mark.part("stacks")

DEPLOYMENTS = int(os.environ.get("QUORATE_AGING_DEPLOYMENTS", "100"))
DISK_IMAGES = 8
"""The size of each worker's image store. Lab hosts share the machine's disk, so the test sets a quota."""
MEMORY_GROWTH_KIB = 8 * 1024
QUICK = {"monitor": "100ms", "parallelism": 0}


@dataclass(frozen=True)
class Sample:
    leader: str
    steward_kib: int
    disk_percent: int
    addresses: int


def push_release(cluster, release):
    """Push an image that shares no layer with other releases, and return its name within the registry."""
    rootfs = io.BytesIO(busybox_rootfs())
    with tarfile.open(fileobj=rootfs, mode="a") as archive:
        archive.addfile(tarfile.TarInfo(f"etc/release-{release}"))
    rootfs.seek(0)
    push_rootfs(cluster.leader().docker_host, rootfs, "shop", str(release))
    return f"shop:{release}"


def stack(cluster, release, seed_image):
    name, quarter = push_release(cluster, release), cluster.reserving(0.25)
    image, hourly = f"{ADDRESS}/{name}", {"condition": "any", "delay": "1h"}
    return {
        "web": sleeping(f"{ECR_HOST}/{name}", replicas=2, resources=quarter, update_config=QUICK),
        "steady": sleeping(seed_image, replicas=2, resources=quarter),
        "migrate": recording(image, f"migrate-{release}", mode="replicated-job", resources=quarter),
        "report": recording(
            f"{ECR_HOST}/{name}", f"report-{release}", restart_policy=hourly, update_config=QUICK
        ),
        "seed": recording(seed_image, "seed", restart_policy={"condition": "on-failure", "delay": "1s"}),
    }


def guard_disk(cluster, host):
    """Run the disk guard as the node's timer would, and return the usage of the quota afterwards."""

    def usage():
        used = sum(image["Size"] for image in engine_api.ask(host.docker_host, "/images/json"))
        return 100 * used // (DISK_IMAGES * len(busybox_rootfs()))

    journal = Journal("disk-guard", quiet=True)
    last_use = LastUse(cluster.lab.directory / f"last-use-{host.instance_id}.json", journal)
    assert DiskGuard(LocalImages(host.docker_host), last_use, tuple, 0.0, journal, usage).run() == ""
    return usage()


def take_sample(cluster):
    leader = cluster.leader()
    (steward,) = AgentCluster.processes(leader, "quorate.agent.steward")
    status = Path(f"/proc/{steward}/status").read_text()
    workers = [host for host in cluster.lab.hosts() if host.role == "worker" and host.docker_host]
    networks = Networks(Engine(leader.docker_host, 60)).count()
    return Sample(
        leader.instance_id,
        int(re.search(r"VmRSS:\s+(\d+)", status)[1]),
        max(guard_disk(cluster, host) for host in workers),
        sum(network.needed for network in networks),
    )


def roll_workers(cluster):
    before = {host.instance_id for host in cluster.lab.hosts() if host.role == "worker"}
    cluster.lab.deploy({**cluster.config, "quorate:workerImage": "ami-0900d0900d0900d09"})
    cluster.command("roll", "general", "--bake-time", "1")
    eventually(lambda: not before & {host.instance_id for host in cluster.lab.hosts()})


def test_over_many_deploys_each_job_runs_once_and_disk_memory_and_ips_stay_bounded(monkeypatch):
    monkeypatch.setattr(convergence, "STABLE_SECONDS", 0.2)
    with aging_lab(managers=3, workers=2) as cluster:
        ecr = Ecr(cluster, token_seconds=40)
        seed_image, expected, samples = ecr.image("seed"), Counter(["seed"]), []
        events = {
            DEPLOYMENTS // 4: cluster.replace_leader,
            DEPLOYMENTS // 2 - 1: lambda: roll_workers(cluster),
            DEPLOYMENTS // 2 + 1: cluster.replace_leader,
        }
        for release in range(1, DEPLOYMENTS + 1):
            cluster.deploy(stack(cluster, release, seed_image))
            expected.update([f"migrate-{release}", f"report-{release}"])
            samples.append(take_sample(cluster))
            print(release, samples[-1])
            assert cluster.runs() == expected
            if release in events:
                events[release]()
            assert not cluster.evicted()
        version = cluster.version("report")
        ecr.wait_until_present_tokens_end()

        assert cluster.version("report") > version
        assert cluster.runs() == expected and not cluster.evicted()

    assert len({sample.leader for sample in samples}) == 3
    assert max(sample.disk_percent for sample in samples) < 80
    # A node has an address only while one of its tasks is on the network, so the placement matters.
    addresses = [sample.addresses for sample in samples]
    assert max(addresses) <= addresses[0] + 3
    last_term = [sample.steward_kib for sample in samples if sample.leader == samples[-1].leader]
    assert last_term[-1] - last_term[len(last_term) // 5] < MEMORY_GROWTH_KIB
