"""The plan includes the load balancers' listeners, and remains readable by agents that predate them."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from quorate.contract.plan import read_plan
from quorate.errors import Failed

PLAN = json.loads((Path(__file__).parent / "reader_1/plan.json").read_text())
WEB = {
    "name": "web",
    "port": 443,
    "protocol": "tls",
    "target": 8080,
    "target_group": "arn:aws:elasticloadbalancing:us-east-1:123456789012:targetgroup/web/0123456789abcdef",
    "balancer": "shop-public",
    "groups": ["shop-worker-front"],
    "sources": ["0.0.0.0/0"],
    "client_address": "preserve",
    "health_port": 8404,
    "health_path": "/health",
    "own_health": False,
}


def test_listeners_in_the_plan_round_trip_and_do_not_require_a_newer_agent() -> None:
    document = PLAN | {"listeners": [WEB], "deregistration_seconds": 5}
    written = json.loads(json.dumps(read_plan(json.dumps(document)).to_json()))
    assert written == document and "requires" not in written


def test_listeners_are_looked_up_by_auto_scaling_group() -> None:
    plan = read_plan(json.dumps(PLAN | {"listeners": [WEB]}))
    assert [one.name for one in plan.listeners_of("shop-worker-front")] == ["web"]
    assert plan.listeners_of("shop-worker-batch") == ()


def test_a_plan_is_rejected_if_a_listener_has_no_target_group() -> None:
    incomplete = {key: value for key, value in WEB.items() if key != "target_group"}
    with pytest.raises(Failed, match=r"cannot be read .*target_group"):
        read_plan(json.dumps(PLAN | {"listeners": [incomplete]}))
