"""The program writes user data and a plan that the agents of every released image can read."""

from __future__ import annotations

import base64
import json
from pathlib import Path
from typing import Any

WRITTEN = Path(__file__).resolve().parents[3] / "contract/reader_1"
TEMPLATE = "aws:ec2/launchTemplate:LaunchTemplate"
POOLS = [
    {"name": "general", "min": 1, "max": 3, "instanceTypes": ["t3.small"]},
    {"name": "batch", "min": 0, "max": 4, "instanceTypes": ["t3.small"], "labels": {"tier": "batch"}},
]


def test_user_data_and_plan_match_the_first_released_format_exactly(deploy: Any) -> None:
    """Those images reject user data with an unknown key."""
    stack = deploy(managersSchedulable=True, managerReserve=False, workers=POOLS)

    for template, name in (("manager-use1-az1-1", "manager"), ("worker-batch", "worker")):
        written = base64.b64decode(stack.one(TEMPLATE, template).inputs["userData"], validate=True)
        assert written.decode() == (WRITTEN / f"user_data_{name}.json").read_text().strip()
    (item,) = stack.of("aws:dynamodb/tableItem:TableItem")
    plan = (WRITTEN / "plan.json").read_text().strip()
    assert item.inputs["item"] == json.dumps({"id": {"S": "plan"}, "document": {"S": plan}})


def test_spot_pools_and_the_drain_timeout_change_only_the_plan(deploy: Any) -> None:
    general, batch = POOLS
    stack = deploy(managersSchedulable=True, workers=[general, {**batch, "spot": True}], drainSeconds=1800)

    written = base64.b64decode(stack.one(TEMPLATE, "worker-batch").inputs["userData"], validate=True)
    assert written.decode() == (WRITTEN / "user_data_worker.json").read_text().strip()
    (item,) = stack.of("aws:dynamodb/tableItem:TableItem")
    plan = json.loads(json.loads(item.inputs["item"])["document"]["S"])
    before = json.loads((WRITTEN / "plan.json").read_text())
    assert plan == {**before, "spot_pools": ["batch"], "drain_seconds": 1800}


def test_engine_settings_are_written_in_version_2_of_the_user_data_format(deploy: Any) -> None:
    engine = {
        "logDriver": "journald",
        "logOptions": {"tag": "{{.Name}}", "labels": "tier"},
        "proxy": "http://proxy.example.com:3128",
        "noProxy": [".amazonaws.com", "192.0.2.0/24"],
    }
    stack = deploy(workers=POOLS, registry={"mirror": "https://hub.example.com/"}, engine=engine)

    written = base64.b64decode(stack.one(TEMPLATE, "worker-batch").inputs["userData"], validate=True)
    assert written.decode() == (WRITTEN.with_name("reader_2") / "user_data_worker.json").read_text().strip()
