"""Services with scale labels follow their load on real engines, and status explains each decision."""

from __future__ import annotations

import json
from collections import Counter
from pathlib import Path
from xml.etree import ElementTree

import pytest

from quorate_lab.lab import Lab

from .. import engine_api
from ..agent.cluster import BackgroundLoop
from ..apache_bench import run_ab
from ..example_stacks import deploy_ingress, deploy_stack, wait_running
from ..waiting import eventually
from .autoscaling import recording, replicas, scaling
from .conftest import Witness
from .operator_user import OperatorUser, operator_of

SMALL = {
    "quorate:managers": "1",
    "quorate:survive": "none",
    "quorate:workers": '[{"name": "general", "min": 1, "max": 1, "instanceTypes": ["t3.small"]}]',
}
MAX_REPLICAS, PORT = 4, 8000
# A tenth of a core, so that all replicas get their share even on a busy machine.
SCALED = f"""
version: "3.8"
services:
  web:
    healthcheck: {{interval: 10s}}
    deploy:
      resources: {{limits: {{cpus: "0.1"}}}}
      labels:
        quorate.scale.cpu: 60%
        quorate.scale.max: "{MAX_REPLICAS}"
        quorate.scale.down-window: 45s
"""


def test_scaling_status_shows_a_restored_count_and_an_invalid_scale_label(
    shared: Witness, operator: OperatorUser
) -> None:
    engine, image = shared.manager(), shared.push_image()
    create = ["service", "create", "--detach", "--no-resolve-image", "--limit-cpu=0.5", "--stop-signal=KILL"]
    labels = ["--label=quorate.scale.min=2", "--label=quorate.scale.max=5"]
    try:
        for name, target in (("mistyped", "70"), ("scaled", "70%")):
            own = [f"--name={name}", *labels, f"--label=quorate.scale.cpu={target}"]
            shared.docker(engine, *create, *own, image, "sleep", "3600")
        eventually(lambda: replicas(engine, "scaled") == 2)
        shared.docker(engine, "service", "scale", "--detach", "scaled=3")
        eventually(lambda: replicas(engine, "scaled") == 2)
        status = eventually(
            lambda: out if "3 -> 2" in (out := operator.cluster("status", "--scaling").stdout) else ""
        )
        assert "service scaled: 1 -> 2 replicas: no sample of cpu" in status
        assert "service scaled: 3 -> 2 replicas: another client changed the count from 2 to 3" in status
        assert (
            "service mistyped is not scaled: its label quorate.scale.cpu is '70': expected a percentage"
            in status
        )
        assert replicas(engine, "mistyped") == 1
    finally:
        shared.docker(engine, "service", "rm", "scaled", "mistyped", check=False)


@pytest.mark.parametrize("restart", ["any", "none"])
def test_tasks_that_were_pending_during_an_update_start_once_a_node_suits_them(
    shared: Witness, restart: str
) -> None:
    engine = shared.manager()
    node = next(node["ID"] for node in shared.nodes() if node["Spec"]["Role"] == "worker")
    options = ["--detach", "--no-resolve-image", "--stop-signal=KILL", "--name=waiting"]
    options += ["--label=quorate.scale.max=5", "--constraint=node.labels.suitable==yes"]
    options += [f"--restart-condition={restart}"]

    def errors() -> list[str]:
        tasks = engine_api.ask(engine, "/tasks", service=["waiting"], **{"desired-state": ["running"]})
        return [task["Status"]["Err"] for task in tasks if "Err" in task["Status"]]

    try:
        shared.docker(engine, "service", "create", *options, shared.push_image(), "sleep", "3600")
        eventually(errors)
        # The scheduler drops the first task when it fails to place the second.
        shared.docker(engine, "service", "scale", "--detach", "waiting=2")
        eventually(lambda: len(errors()) == 2)

        shared.docker(engine, "node", "update", "--label-add=suitable=yes", node)

        eventually(lambda: shared.running("waiting").total() == 2, 30)
        assert replicas(engine, "waiting") == 2
    finally:
        shared.docker(engine, "service", "rm", "waiting", check=False)
        shared.docker(engine, "node", "update", "--label-rm=suitable", node, check=False)


@pytest.mark.part("pools")
def test_a_service_scales_from_one_to_four_replicas_and_back_without_failures(
    empty: Lab, tmp_path: Path
) -> None:
    empty.up(SMALL)
    cluster = Witness(empty)
    engine, image = cluster.manager(), empty.image("web")
    (tmp_path / "scaled.yaml").write_text(SCALED)

    def deploy() -> None:
        deploy_stack(engine, "web", "web/compose.yaml", str(tmp_path / "scaled.yaml"), WEB_IMAGE=image)

    deploy_ingress(engine, image, INGRESS_PORT=PORT)
    deploy()
    wait_running(engine, "ingress_proxy", 1)
    wait_running(engine, "web_web", 1)
    worker = next(host for host in empty.hosts() if host.role == "worker")
    inside = ["nsenter", f"--net=/run/netns/{empty.names.netns(worker.instance_id)}"]
    requests: Counter[str] = Counter()

    def send(path: str, count: int, concurrency: int) -> None:
        result = run_ab(
            f"http://{worker.address}:{PORT}{path}", requests=count, concurrency=concurrency, prefix=inside
        )
        requests.update(complete=result.complete, failed=result.failed)

    eventually(
        lambda: (
            not run_ab(f"http://{worker.address}:{PORT}/who", requests=1, concurrency=1, prefix=inside).failed
        )
    )
    record = tmp_path / "scaling.jsonl"
    with (
        operator_of(cluster, empty.deploy(SMALL)["operatorPolicy"]) as operator,
        recording(operator, record),
        # This light load runs throughout, including during scale-in.
        BackgroundLoop(lambda: send("/who", 2, 1), 0.2),
    ):
        eventually(lambda: "cpu" in scaling(operator)["services"][0]["load"], pause=3, retry_on=[IndexError])
        assert replicas(engine, "web_web") == 1
        with BackgroundLoop(lambda: send("/", 100, 8), 0.0):
            eventually(lambda: replicas(engine, "web_web") == MAX_REPLICAS, pause=1)
            wait_running(engine, "web_web", MAX_REPLICAS)
            deploy()  # its file specifies one replica
            eventually(lambda: " to 1; " in json.dumps(scaling(operator)["decisions"]), pause=3)
            wait_running(engine, "web_web", MAX_REPLICAS)
        eventually(lambda: replicas(engine, "web_web") == 1, pause=1)
        wait_running(engine, "web_web", 1)
        eventually(lambda: json.loads(record.read_text().splitlines()[-1])["services"][0]["replicas"] == 1)
        replayed = operator.cluster(
            "scaling", "--replay", str(record), "--svg", str(tmp_path / "scaling.svg")
        )
    print(f"{requests}\n{replayed.stdout}")
    assert requests["failed"] == 0 and requests["complete"] > 500
    reports = [json.loads(line) for line in record.read_text().splitlines()]
    counts = [report["services"][0]["replicas"] for report in reports]
    assert (counts[0], max(counts), counts[-1]) == (1, MAX_REPLICAS, 1)
    assert "cpu is " in replayed.stdout and replayed.returncode == 0, replayed.stderr
    assert ElementTree.parse(tmp_path / "scaling.svg").getroot().tag.endswith("svg")
