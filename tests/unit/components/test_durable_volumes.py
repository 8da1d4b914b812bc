"""What `durableVolumes` declares and refuses. provisioned/test_volume_permissions.py tries the policies."""

import base64
import json
from dataclasses import replace

import pytest

from quorate.contract.durable_volumes import DurableVolume, Role, VolumeRegistry
from quorate.contract.volume_options import VolumeOptions

from .conftest import ACCOUNT, changed, run
from .stack_inputs import plan_of, templates_of

KEY = f"arn:aws:kms:us-east-1:{ACCOUNT}:key/{'0' * 36}"
POOL = {"name": "general", "min": 1, "max": 1}


def test_a_stack_without_durable_volumes_has_no_resources_or_outputs_for_them(deploy):
    stack = deploy()
    # The destroy commands also name what an earlier update may have retained.
    outputs = {key: value for key, value in stack.outputs.items() if key != "destroy"}
    text = json.dumps([outputs, [item.inputs for item in stack.custom]])
    text += "".join(base64.b64decode(item["userData"]).decode() for item in templates_of(stack).values())
    assert not [
        word for word in ("urable", "grants#", "request#volume", "Volumes", "data-of") if word in text
    ]


def test_enabling_durable_volumes_updates_plan_and_user_data_and_retains_a_kms_key(deploy):
    stack = deploy(durableVolumes=True)
    (key,) = [item for item in stack.custom if item.retained and "durable" in item.name]

    assert key.type == "aws:kms/key:Key"
    assert plan_of(stack)["durable_volumes"]["key"] == stack.outputs["durableVolumes"]["key"]
    for template in templates_of(stack).values():
        assert json.loads(base64.b64decode(template["userData"]))["durable_volumes"] == "yes"


def test_a_custom_kms_key_and_snapshot_retention_override_durable_volume_defaults(deploy):
    stack = deploy(durableVolumes={"key": KEY, "retention": "1d"})
    rules = {
        policy.inputs["policyDetails"]["targetTags"]["quorate:snapshots"]: (
            schedule["createRule"].get("interval") or schedule["createRule"]["cronExpression"],
            schedule["retainRule"]["interval"],
        )
        for policy in stack.of("aws:dlm/lifecyclePolicy:LifecyclePolicy")
        for schedule in policy.inputs["policyDetails"]["schedules"]
    }

    assert rules == {"quorate-lab/daily": (24, 2), "quorate-lab/hourly": ("cron(0 * * * ? *)", 1)}
    assert plan_of(stack)["durable_volumes"].items() >= {"key": KEY, "retention_days": 1}.items()
    assert not [item for item in stack.custom if item.retained and "durable" in item.name]


def test_volumes_get_all_stack_tags_and_snapshot_policies_only_those_that_they_accept(deploy):
    tags = {"Cost Center": "7", "owner@team": "a", "team-2": "b", "Équipe": "c"}
    stack = deploy(durableVolumes=True, tags=tags)

    assert dict(plan_of(stack)["durable_volumes"]["tags"]) == tags
    kept = [
        policy.inputs["tags"].keys() & tags for policy in stack.of("aws:dlm/lifecyclePolicy:LifecyclePolicy")
    ]
    assert kept == [{"team-2"}] * 2


@pytest.mark.parametrize(("egress", "watched"), [("per-zone", {"daily", "hourly"}), ("endpoints", set())])
def test_the_leader_watches_the_snapshot_policies_only_if_it_can_reach_them(deploy, egress, watched):
    stack = deploy(durableVolumes=True, egress=egress)
    assert dict(plan_of(stack)["durable_volumes"]["policies"]).keys() == watched


@pytest.mark.parametrize(
    ("keys", "expected"),
    [
        ({"durableVolumes": {"key": "alias/data"}}, "must be a KMS key ARN"),
        ({"durableVolumes": {"key": KEY.replace("us-east-1", "eu-west-1")}}, "in us-east-1"),
        ({"durableVolumes": {"retention": "36h"}}, "whole days"),
        ({"workers": [POOL | {"instanceTypes": ["t3.small", "m4.large"]}]}, "Nitro"),
        ({"managersSchedulable": True, "managerInstanceType": "t2.medium"}, "Nitro"),
        ({"managerPolicies": [f"arn:aws:iam::aws:policy/p{number}" for number in range(10)]}, "at most 9"),
    ],
)
def test_stack_settings_that_cannot_work_with_durable_volumes_are_refused(refusal, keys, expected):
    message, stack = refusal(**{"durableVolumes": True} | keys)
    assert expected in message and not stack.custom


@pytest.mark.parametrize("has_plan", [True, False])
def test_the_durable_volumes_setting_cannot_be_disabled_while_volumes_exist(
    deploy, refusal, answers, has_plan
):
    before = deploy(durableVolumes=True)
    retired = DurableVolume("key", "shop_db", "use1-az1", VolumeOptions(1), Role.RETIRED)
    registry = VolumeRegistry(1, (retired,))

    def deployed(document):
        plan = {"plan": json.dumps(plan_of(before))} if has_plan else {}
        return answers(outputs=before.outputs, documents={"volumes": document, **plan})

    message, stack = refusal(answers=deployed(registry.to_json()))
    assert "shop_db" in message and "volume delete" in message and not stack.custom
    assert "invalid table item" in refusal(answers=deployed("{"))[0]
    assert run(changed(), answers=deployed(replace(registry, volumes=()).to_json()))[1] is None
