"""Pools with `autoscale` follow the load on real engines, with the permissions that the stack grants."""

from __future__ import annotations

import json
import time
from collections import Counter
from functools import partial
from itertools import groupby
from pathlib import Path

import pytest

from quorate_lab.lab import Lab

from .. import engine_api
from ..agent.cluster import BackgroundLoop
from ..apache_bench import run_ab
from ..example_stacks import deploy_ingress, deploy_stack, wait_running
from ..timers import shorten_timers
from ..waiting import eventually
from .autoscaling import POOL, recording, replicas, scaling, size, with_pools
from .conftest import Witness
from .operator_user import CLUSTER, operator_of

pytestmark = pytest.mark.part("pools")

# Every lab host reports the machine's CPUs, so capacity is limited to one task per node instead.
ONE_PER_NODE = """
version: "3.8"
services:
  web:
    healthcheck: {interval: 10s}
    deploy:
      placement: {max_replicas_per_node: 1}
      resources: {limits: {cpus: "0.1"}}
      labels:
        quorate.scale.cpu: 60%
        quorate.scale.max: "4"
        quorate.scale.down-window: 30s
"""


def test_a_pool_scales_from_two_to_four_nodes_and_back_without_a_failed_request(
    empty: Lab, tmp_path: Path
) -> None:
    config = with_pools({**POOL, "name": "general", "desired": 2})
    empty.start()
    shorten_timers(empty, autoscale_warmup=10)
    empty.up(config)
    cluster = Witness(empty)
    # The clients use this worker's proxy, so it must stay. The other is unneeded until the services run.
    worker, other = (host for host in empty.hosts() if host.role == "worker")
    protect = partial(
        cluster.aws("autoscaling").set_instance_protection, AutoScalingGroupName=f"{CLUSTER}-worker-general"
    )
    protect(InstanceIds=[worker.instance_id, other.instance_id], ProtectedFromScaleIn=True)
    engine, image = cluster.manager(), empty.image("web")
    (tmp_path / "scaled.yaml").write_text(ONE_PER_NODE)
    deploy_ingress(engine, image)
    deploy_stack(engine, "web", "web/compose.yaml", str(tmp_path / "scaled.yaml"), WEB_IMAGE=image)
    wait_running(engine, "ingress_proxy", 2)
    wait_running(engine, "web_web", 1)
    protect(InstanceIds=[other.instance_id], ProtectedFromScaleIn=False)
    inside = ["nsenter", f"--net=/run/netns/{empty.names.netns(worker.instance_id)}"]
    requests: Counter[str] = Counter()
    desired: list[int] = []

    def send(path: str, count: int, concurrency: int) -> int:
        result = run_ab(
            f"http://{worker.address}{path}", requests=count, concurrency=concurrency, prefix=inside
        )
        requests.update(complete=result.complete, failed=result.failed)
        return result.failed

    eventually(lambda: not send("/who", 1, 1))
    requests.clear()
    record = tmp_path / "scaling.jsonl"
    with (
        operator_of(cluster, empty.deploy(config)["operatorPolicy"]) as operator,
        recording(operator, record),
        BackgroundLoop(lambda: send("/who", 2, 1), 0.2),
        BackgroundLoop(lambda: desired.append(size(cluster, "general")[0]), 1.0),
    ):
        with BackgroundLoop(lambda: send("/", 100, 8), 0.0):
            eventually(lambda: size(cluster, "general") == (4, 4), pause=1)
            wait_running(engine, "web_web", 4)
            assert {change.action for change in empty.preview(config) if change.custom} == {"same"}
        eventually(lambda: replicas(engine, "web_web") == 1, pause=1)
        eventually(lambda: size(cluster, "general") == (2, 2), pause=1)
        # Its min is 1: the second node stays for the loss of a zone.
        eventually(
            lambda: "with one node fewer, losing" in scaling(operator)["pools"][0]["reason"],
            retry_on=[IndexError],
            pause=3,
        )
        decisions = [
            decision["text"]
            for decision in scaling(operator)["decisions"]
            if decision["about"] == "pool general"
        ]
        eventually(lambda: json.loads(record.read_text().splitlines()[-1])["pools"][0]["nodes"] == 2)
        print(requests, operator.cluster("status", "--scaling").stdout, record.read_text(), sep="\n")
    assert requests["failed"] == 0 and requests["complete"] > 500
    counts = [count for count, _ in groupby(desired)]
    top = counts.index(max(counts))
    assert (counts[0], counts[top], counts[-1]) == (2, 4, 2), counts
    assert counts[:top] == sorted(counts[:top]) and counts[top:] == sorted(counts[top:], reverse=True), counts
    assert "of web_web that cannot be scheduled" in decisions[0] and "3 -> 2 nodes" in decisions[-1], (
        decisions
    )
    workers = [node["Spec"] for node in cluster.nodes() if node["Spec"]["Role"] == "worker"]
    assert [spec["Availability"] for spec in workers] == ["active", "active"]
    assert len({spec["Labels"]["quorate.zone"] for spec in workers}) == 2
    assert worker.instance_id in {spec["Name"] for spec in workers}
    assert "quorate.moving" not in engine_api.ask(engine, "/services/web_web")["Spec"]["Labels"]


def test_scale_out_uses_the_next_pool_if_launches_fail_and_an_operator_can_pause_it(empty: Lab) -> None:
    cheap = {**POOL, "name": "cheap", "min": 0, "zones": ["use1-az4"], "prices": {"t3.small": 0.001}}
    config = with_pools(cheap, {**POOL, "name": "general", "zones": ["use1-az1"]})
    empty.start()
    shorten_timers(empty, autoscale_warmup=10)
    empty.up(config)
    cluster = Witness(empty)
    engine, image = cluster.manager(), empty.image()
    assert "use1-az4" not in {host.zone for host in empty.hosts()}
    empty.switches.zone_down("use1-az4")
    create = ["service", "create", "--detach", "--no-resolve-image", "--stop-signal=KILL"]
    cluster.docker(engine, *create, "--name=huge", "--reserve-cpu=4000", image, "sleep", "3600")
    two = ["--name=two", "--replicas=2", "--replicas-max-per-node=1", "--update-order=start-first"]
    cluster.docker(engine, *create, *two, image, "sleep", "3600")

    wait_running(engine, "two", 2)
    eventually(lambda: (size(cluster, "cheap"), size(cluster, "general")) == ((0, 0), (2, 2)), pause=1)
    with operator_of(cluster, empty.deploy(config)["operatorPolicy"]) as operator:
        status = eventually(
            lambda: out if "1 -> 0 nodes" in (out := operator.cluster("status", "--scaling").stdout) else ""
        )
        assert "pool cheap: 0 -> 1 node" in status and "do not have sufficient capacity" in status
        assert "service huge: 1 task pending: needs 4000 CPUs, the largest pool's nodes have 2" in status

        refused = operator.cluster("scale", "general=3")
        assert refused.returncode == 1 and "Pass --hold" in refused.stderr
        held = operator.cluster("scale", "general=3", "--hold", "1h")
        assert held.returncode == 0, held.stderr
        eventually(
            lambda: "it is held by arn:aws:iam::" in scaling(operator)["pools"][1]["reason"],
            retry_on=[IndexError],
            pause=1,
        )
        time.sleep(20)  # twice the scale-in delay
        assert size(cluster, "general") == (3, 3)
        assert operator.cluster("scale", "general=3", "--hold", "0").returncode == 0
        eventually(lambda: size(cluster, "general") == (2, 2), pause=1)
    assert cluster.running("two").total() == 2
