"""`pulumi up` on the stack of a released version replaces nothing, and its nodes can still read it."""

from __future__ import annotations

import json
import time
from base64 import b64decode
from collections.abc import Callable
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import Any
from unittest.mock import patch

import pytest
import yaml
from packaging.version import Version

from quorate.contract.reports import Report
from quorate_lab.cloud import Cloud
from quorate_lab.pulumi_engine import Action

from .... import recorded_stacks
from ....provisioning.account import new_account
from ....provisioning.node_calls import SESSION
from ....provisioning.running_cluster import RunningCluster
from ....provisioning.stack import ProvisionedStack
from ....pulumi_cli.command import PulumiCli

ROOT = Path(__file__).resolve().parents[4]
SLOTS = [f"manager-use1-az{number}" for number in ("1-1", "1-2", "2-1", "2-2", "4-1")]
HOOKS = [f"{group}-{hook}" for group in (*SLOTS, "worker-general") for hook in ("launch", "termination")]
CREATED_SINCE_SHARED_ROLE = 3 * ["identity-worker-general"]
"""A pool's role, with its policy and its profile."""
UPDATED_SINCE_SHARED_ROLE = ["identity-manager", *2 * ["worker-general"]]
"""The roles' policies; a pool's launch template and its group."""
GATEWAY_ROUTES = [f"network-{to}-use1-az{number}" for to in ("dynamodb", "s3") for number in (1, 2, 4)]
SAMPLES = ["firewall-samples-in", "firewall-samples-out"]
CHANGED = {
    "create": sorted([*HOOKS, *CREATED_SINCE_SHARED_ROLE, "network-default", *GATEWAY_ROUTES, *SAMPLES]),
    "update": sorted(
        [*SLOTS, "rendezvous-table", "network-dynamodb", "network-s3", *UPDATED_SINCE_SHARED_ROLE]
    ),
}
"""Changes since the 0.1 preview: hooks as resources, retained managers, node reports."""
INGRESS_RULES = [f"ingress-tcp-{port}-{direction}" for port in (80, 8404) for direction in ("in", "out")]
SHARED_ROLE = "identity-worker"
"""The role that workers shared before each pool had its own, with its policy and its profile."""
ROLES = [f"identity-{role}" for role in ("manager", "worker-batch", "worker-general")]
CHANGED_SINCE_0_1_0 = {
    "create": ["rendezvous-efs"],
    "update": ["flow-logs", *ROLES, *INGRESS_RULES, "worker-batch", "worker-general"],
}
"""The file system's item, flow log and node permissions, rule descriptions, and AZRebalance's suspension."""
NEW_ALARMS = ["crash-loop", "job-failed", "manager-memory", "no-aws-access", "old-image", "worker-disk"]
SITE_ALARMS = ["monitoring-no-targets-https", "monitoring-no-targets-web", *2 * ["monitoring-site-errors"]]
CHANGED_SINCE_0_2_0 = {
    "create": sorted([*(f"monitoring-{name}" for name in NEW_ALARMS), *SITE_ALARMS, "rendezvous-efs"]),
    "update": ["identity-manager", "monitoring"],
}
"""New alarms, which the dashboard shows, the file system's item, and the permission for the node list."""
CHANGED_SINCE_0_3_0 = {
    "create": sorted(
        [*SITE_ALARMS, "monitoring-old-image", "monitoring-volume-damaged", "monitoring-volume-disk"]
    ),
    "update": [
        *2 * ["durable-volumes"],
        "identity-manager",
        "monitoring",
        "rendezvous-efs",
        "rendezvous-plan",
    ],
}
"""New alarms, the permissions of managers and of the snapshot role, and the plan's volume settings."""
CHANGES = {
    "87ab50c": CHANGED,
    "299a3ec": CHANGED_SINCE_0_1_0,
    "0.2.0": CHANGED_SINCE_0_2_0,
    "0.3.0": CHANGED_SINCE_0_3_0,
    "0.4.0": {
        "create": ["monitoring-no-targets-apps", *SITE_ALARMS],
        "update": ["github-deploy", "github-patch", "rendezvous-efs"],
    },
    "0.5.0": {
        "create": ["databases-db-connections", "databases-staging-connections"],
        # The timeouts in each parameter group, each instance's tags, and the permission to record data.
        "update": [*2 * ["databases-db"], *2 * ["databases-staging"], "github-deploy"],
    },
}


def changes_since(release):
    """Add the changes since 0.6.0, which depend on the roles and tags that a stack has."""
    changes = CHANGES.get(release, {})
    recording = recorded_stacks.read(release)
    updated = changes.get("update", [])
    roles = [item for item in recording["resources"] if item["type"] == "aws:iam/role:Role"]
    undetached = [role["name"] for role in roles if not role["inputs"].get("forceDetachPolicies")]
    undetached = [name for name in undetached if name != SHARED_ROLE]
    outdated = {item["name"] for item in recording["resources"] if is_outdated(item, recording["config"])}
    updated = sorted([*updated, *undetached, *(outdated - set(updated))])
    created = sorted([*changes.get("create", []), *missing_certificate_alarms(recording)])
    actions = {"create": created, "update": updated, "delete": shared_role_resources(release)}
    return {action: names for action, names in actions.items() if names}


def shared_role_resources(release):
    resources = recorded_stacks.read(release)["resources"]
    return [item["name"] for item in resources if item["name"] == SHARED_ROLE]


def has_safe_defaults(release):
    """Whether the release is 0.9.0 or later. The first two recordings are named after commits."""
    return "." in release and Version(release) >= Version("0.9.0")


def opted_out(release):
    """Return the configuration that keeps every value as it was before the defaults became safe."""
    if has_safe_defaults(release):
        return current_config(release)
    switches = ("backup", "pinVolumes", "durableVolumes", "efsBackups", "efsRetain", "managerReserve")
    old = {f"quorate:{key}": "false" for key in (*switches, "autoRebalance", "crossZone")}
    config = old | {"quorate:tlsPolicy": "ELBSecurityPolicy-TLS13-1-2-2021-06"} | current_config(release)
    listeners = json.loads(config.get("quorate:ingress", "[]"))
    off = {"strictChecks": False, "zonalShift": False}
    return config | {"quorate:ingress": json.dumps([off | entry for entry in listeners])}


def current_config(release):
    """Return a recording's configuration after the upgrade step that names the patch workflow."""
    config = recorded_stacks.read(release)["config"]
    if "quorate:github" in config:
        github = {"patchWorkflow": "quorate-patch.yml"} | json.loads(config["quorate:github"])
        config["quorate:github"] = json.dumps(github)
    return config


def missing_certificate_alarms(recording):
    config = recording["config"]
    listeners = json.loads(config["quorate:ingress"]) if "quorate:monitoring" in config else []
    alarms = {
        f"monitoring-certificate-{entry['name']}" for entry in listeners if entry.get("protocol") == "tls"
    }
    return alarms - {resource["name"] for resource in recording["resources"]}


def is_outdated(resource, config):
    name, inputs = resource["name"], resource["inputs"]
    if name == "rendezvous-plan":
        return "quorate:tags" in config and "tags" not in json.loads(inputs["item"])
    if resource["type"] == "aws:cloudwatch/metricAlarm:MetricAlarm":
        return any(runbook in inputs["alarmDescription"] for runbook in ("docs/", "quorate docs monitoring"))
    if resource["type"] == "aws:s3/bucketPolicy:BucketPolicy":
        return 'role/quorate-lab-worker"' in inputs["policy"]
    if resource["type"] != "aws:iam/rolePolicy:RolePolicy":
        return False
    if name.startswith("github-"):
        return name == "github-deploy" and "ssm:AddTagsToResource" not in inputs["policy"]
    return name in ROLES and "/variables/" not in inputs["policy"]


RELEASES = [
    (file.stem, changes_since(file.stem))
    for file in sorted(recorded_stacks.HERE.glob("*.json"))
    if "-" not in file.stem  # test_upgrade_roles.py uses the variants of a release.
]


@contextmanager
def as_in_older_labs():
    """Accept the invalid rule descriptions that 0.1.0 wrote, and the RDS parameters of 0.6.0."""
    with (
        patch("quorate_lab.cloud.ec2.security_rules.check_description"),
        patch("quorate_lab.cloud.rds._UNLISTED_PARAMETERS", ()),
    ):
        yield


@pytest.mark.parametrize(("release", "expected"), RELEASES)
def test_upgrading_a_stack_from_an_older_release_makes_only_the_documented_changes(
    release, expected, tmp_path
):
    with Cloud() as cloud:
        keys = {"aws_access_key_id": "witness", "aws_secret_access_key": "witness"}
        boto = partial(SESSION.client, region_name=cloud.region, endpoint_url=cloud.endpoint, **keys)
        stack = ProvisionedStack(ROOT, tmp_path / "state.json", cloud)
        with as_in_older_labs():
            recorded_stacks.provision(release, stack.state, cloud.endpoint, cloud.nonce)
        config = opted_out(release)
        assert stack.preview(**config) == expected
        RunningCluster(boto).write(1)
        stack.run().refresh()
        nodes, documents = instances(boto), node_documents(boto)

        assert stack.up(**config) == expected

        assert stack.preview(**config) == {}
        assert instances(boto) == nodes
        # Running nodes keep the released agent, which must find the documents that it knows.
        assert node_documents(boto) == documents
        unprotected = (
            [] if "quorate:protect" in config else ["identity-token", "identity-volumes", "rendezvous-table"]
        )
        protecting = stack.preview(**config | {"quorate:protect": "true"})
        assert protecting == ({"update": unprotected} if unprotected else {})


@pytest.mark.parametrize("release", [release for release, _ in RELEASES])
def test_the_defaults_replace_nothing_in_an_older_stack_and_are_announced_once(release, tmp_path):
    with Cloud() as cloud:
        keys = {"aws_access_key_id": "witness", "aws_secret_access_key": "witness"}
        boto = partial(SESSION.client, region_name=cloud.region, endpoint_url=cloud.endpoint, **keys)
        stack = ProvisionedStack(ROOT, tmp_path / "state.json", cloud)
        with as_in_older_labs():
            recorded_stacks.provision(release, stack.state, cloud.endpoint, cloud.nonce)
        config = current_config(release)
        RunningCluster(boto).write(1)
        nodes = instances(boto)

        changes = stack.up(**config)

        assert changes.keys() <= {"create", "update", "delete"}
        assert changes.get("delete", []) == shared_role_resources(release)
        assert instances(boto) == nodes
        for key in ("backup", "pinVolumes", "durableVolumes", "autoRebalance"):
            is_new = f"quorate:{key}" not in config and not has_safe_defaults(release)
            assert (f"quorate:{key}" in announced(stack)) == is_new, key
        stack.events.clear()
        assert (stack.preview(**config), announced(stack)) == ({}, set())


def announced(stack):
    notes = (str(event.error) for event in stack.events if event.action is Action.NOTE)
    return {note.split()[0] for note in notes if " by default. " in note}


def test_lifting_protect_turns_on_no_default_for_unsupported_agents(tmp_path):
    with Cloud() as cloud:
        stack = ProvisionedStack(ROOT, tmp_path / "state.json", cloud)
        config = recorded_stacks.provision("0.7.0+small", stack.state, cloud.endpoint, cloud.nonce)
        report = Report(time.time(), "swarm", "leader", 1, 1, "zone", agent="0.7.0").to_json()
        keys = {"aws_access_key_id": "witness", "aws_secret_access_key": "witness"}
        SESSION.client("dynamodb", cloud.region, endpoint_url=cloud.endpoint, **keys).put_item(
            TableName="quorate-lab", Item={"id": {"S": "report"}, "document": {"S": report}}
        )

        changes = stack.up(**config | {"quorate:protect": "false"})

    assert "create" not in changes and "rendezvous-plan" not in changes["update"]
    assert announced(stack) == set()


def test_a_stack_with_the_wide_patch_role_is_refused_until_it_names_the_workflow(tmp_path):
    with new_account(tmp_path, "in process") as account:
        cloud = account.cloud
        config = recorded_stacks.provision("0.4.0", tmp_path / "state.json", cloud.endpoint, cloud.nonce)

        (error,) = account.refused(**{key.removeprefix("quorate:"): text for key, text in config.items()})

    assert error.startswith("quorate:github.patchWorkflow = (not set)")


@pytest.mark.part("components")
@pytest.mark.timeout(900)
@pytest.mark.parametrize(("release", "expected"), RELEASES)
def test_the_pulumi_cli_previews_the_documented_changes_for_an_older_stack(release, expected, tmp_path):
    with Cloud() as cloud:
        old = PulumiCli(recorded_stacks.HERE / "replay", tmp_path / "old", cloud.endpoint, cloud.nonce)
        old.configure({"quorate:recording": str(recorded_stacks.HERE / f"{release}.json")})
        with as_in_older_labs():
            old.up()
        old("stack", "export", "--file", str(tmp_path / "state.json"))
        new = PulumiCli(ROOT, tmp_path / "new", cloud.endpoint, cloud.nonce)
        new("stack", "import", "--file", str(tmp_path / "state.json"))
        new.configure({key: yaml.safe_load(text) for key, text in opted_out(release).items()})

        plan = {
            action: sorted(urn.rpartition("::")[2] for urn in urns) for action, urns in new.plan().items()
        }

        assert plan == expected


def node_documents(boto):
    """Return the plan, and the user data of each launch template."""
    ec2 = boto("ec2")
    plan = boto("dynamodb").get_item(TableName="quorate-lab", Key={"id": {"S": "plan"}})["Item"]
    documents = {"plan": json.loads(plan["document"]["S"])}
    if volumes := documents["plan"].get("durable_volumes"):
        documents["plan"]["durable_volumes"] = volumes["key"]  # 0.3.0 ignores its other keys.
    for template in ec2.describe_launch_templates()["LaunchTemplates"]:
        name = template["LaunchTemplateName"]
        latest = ec2.describe_launch_template_versions(LaunchTemplateName=name, Versions=["$Latest"])
        documents[name] = b64decode(latest["LaunchTemplateVersions"][0]["LaunchTemplateData"]["UserData"])
    return documents


def instances(boto: Callable[[str], Any]) -> dict[str, str]:
    """Returns the lifecycle state of each instance of the groups."""
    described = boto("autoscaling").describe_auto_scaling_instances()["AutoScalingInstances"]
    return {instance["InstanceId"]: instance["LifecycleState"] for instance in described}
