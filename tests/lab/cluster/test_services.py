"""Services spread over labelled workers, and an operator deploys, restarts and scales them."""

from __future__ import annotations

import json
from collections import Counter
from pathlib import Path

from ..waiting import eventually
from .conftest import Witness
from .operator_user import OperatorUser


def by_zone(shared: Witness, service: str) -> Counter[str]:
    zone = {node["ID"]: node["Spec"]["Labels"]["quorate.zone"] for node in shared.nodes()}
    counted: Counter[str] = Counter()
    for node, tasks in shared.running(service).items():
        counted[zone[node]] += tasks
    return counted


def test_a_service_spreads_across_zones_including_a_node_that_joins_later(shared: Witness):
    image = shared.push_image()
    pool = "quorate-lab-worker-general"
    engine = shared.manager()
    options = "--placement-pref spread=node.labels.quorate.zone --endpoint-mode dnsrr --detach"
    try:
        shared.docker(
            *(engine, "service", "create", "--name", "spread", "--replicas", "6", *options.split()),
            *(image, "sleep", "100000"),
        )
        eventually(lambda: by_zone(shared, "spread") == {"use1-az1": 2, "use1-az2": 2, "use1-az4": 2})

        shared.aws("autoscaling").set_desired_capacity(AutoScalingGroupName=pool, DesiredCapacity=4)
        eventually(lambda: len([n for n in shared.nodes() if n["Spec"]["Availability"] == "active"]) == 4)
        shared.docker(engine, "service", "scale", "--detach", "spread=12")
        eventually(lambda: by_zone(shared, "spread") == {"use1-az1": 4, "use1-az2": 4, "use1-az4": 4})
        eventually(lambda: len(shared.running("spread")) == 4)  # the node that joined later runs some too
    finally:
        shared.docker(engine, "service", "rm", "spread")
        shared.aws("autoscaling").set_desired_capacity(AutoScalingGroupName=pool, DesiredCapacity=3)
        eventually(lambda: len(shared.nodes()) == 8)


def test_an_operator_deploys_a_stack_with_ansible_and_restarts_and_scales_it(
    shared: Witness, operator: OperatorUser, tmp_path: Path
):
    def succeed(*arguments: str) -> None:
        result = operator.cluster(*arguments)
        assert result.returncode == 0, result.stdout + result.stderr

    def tasks() -> set[str]:
        running = ("--quiet", "--filter", "desired-state=running")
        return set(shared.docker(shared.manager(), "service", "ps", *running, "moved_web").split())

    web = {
        "image": "${IMAGE}",
        "command": ["sleep", "100000"],
        "stop_grace_period": "1s",
        "deploy": {"endpoint_mode": "dnsrr"},
    }
    (tmp_path / "moved.yaml").write_text(json.dumps({"services": {"web": web}}))
    options = {"stack": "moved", "files": ["moved.yaml"], "variables": {"IMAGE": shared.push_image()}}
    task = {"quorate_request": {"kind": "deploy", **options}}
    play = tmp_path / "play.yml"
    play.write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": [task]}]))
    try:
        assert "changed=1" in operator.own_play(play, "--check")
        assert "moved_web" not in shared.docker(shared.manager(), "service", "ls")
        assert "changed=1" in operator.own_play(play)
        first = tasks()

        succeed("restart", "moved_web")
        restarted = tasks()
        assert len(restarted) == 1
        assert restarted != first

        succeed("replicas", "moved_web=3")
        assert shared.running("moved_web").total() == 3
        scaled = tasks()
        assert restarted < scaled

        assert "changed=0" in operator.own_play(play)
        assert tasks() == scaled
    finally:
        shared.docker(shared.manager(), "stack", "rm", "moved")
