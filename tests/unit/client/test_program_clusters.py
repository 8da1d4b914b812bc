"""How a command finds the cluster of a user's own Pulumi program."""

import json
import os
from pathlib import Path
from unittest.mock import patch

import pytest

from quorate.client.find_cluster import find_target, stack_of
from quorate.client.stack_clusters import clusters_in, other_resources
from quorate.errors import UsageError
from quorate.pulumi_project import find_project

from ... import recorded_stacks
from ..project.lifecycle.program_state import PROGRAM, cluster_entries, declared

PULUMI = """#!/bin/sh
echo "$1" >>calls
[ "$1" = whoami ] || /bin/cat "$4.json"
"""


@pytest.fixture(autouse=True)
def _project(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("Pulumi.yaml").write_text("name: acme\n")
    Path("__main__.py").write_text(PROGRAM)
    Path("pulumi").write_text(PULUMI)
    Path("pulumi").chmod(0o700)
    add_stack("prod", "eu-central-1")
    with patch.dict(os.environ, {"PATH": str(tmp_path), "HOME": str(tmp_path)}, clear=True):
        yield


def add_stack(name, region, more=""):
    Path(f"Pulumi.{name}.yaml").write_text(f"config:\n  aws:region: {region}\n  {more}\n")


def deploy(stack, *resources):
    Path(f"{stack}.json").write_text(json.dumps({"deployment": {"resources": resources}}))


@pytest.mark.parametrize("keys", ["", "acme:zones: [a]", "quorate:zones: [a]", "quorate:image: ami-1"])
def test_the_state_names_the_cluster_and_its_region(keys):
    add_stack("prod", "eu-central-1", keys)
    deploy("prod", *cluster_entries("blue", region="eu-west-1"))
    assert find_target(None, None) == ("blue", "eu-west-1")


def test_an_unfinished_cluster_is_in_the_region_of_its_provider():
    provider = declared("pulumi:providers:aws", "west", inputs={"region": "us-west-2"})
    component, inner, table = cluster_entries("blue", pools=())
    table["provider"] = f"{provider['urn']}::id"
    deploy("prod", provider, component | {"outputs": {}}, inner, table)
    assert find_target(None, None) == ("blue", "us-west-2")


def test_a_named_cluster_gets_the_stacks_region_without_pulumi():
    assert find_target("blue", None) == ("blue", "eu-central-1")
    assert not Path("calls").exists()


def test_a_named_cluster_stays_in_the_region_of_the_environment():
    os.environ["AWS_REGION"] = "us-west-2"
    assert find_target("other", None) == ("other", "us-west-2")


def test_a_named_cluster_is_looked_up_if_the_stacks_differ():
    add_stack("staging", "eu-west-1")
    deploy("staging", *cluster_entries("green", region="eu-west-1"))
    assert find_target("green", None) == ("green", "eu-west-1")
    assert find_target("blue", None, "prod") == ("blue", "eu-central-1")


def test_a_name_that_the_clusters_of_two_stacks_have_selects_neither():
    add_stack("staging", "eu-west-1", "aws:profile: staging")
    deploy("prod", *cluster_entries("shop", region="eu-central-1"))
    deploy("staging", *cluster_entries("shop", region="eu-west-1"))

    with pytest.raises(UsageError, match=r"several stacks \(prod, staging\) have a cluster named shop"):
        find_target("shop", None)
    assert find_target("shop", "eu-central-1") == ("shop", "eu-central-1")


@pytest.mark.parametrize("staging_region", ["eu-central-1", "us-west-2"])
def test_a_cluster_outside_the_stacks_region_gets_the_stacks_profile(staging_region):
    add_stack("prod", "eu-central-1", "aws:profile: prod")
    add_stack("staging", staging_region, "aws:profile: staging")
    deploy("prod", *cluster_entries("blue", region="us-west-2"))

    assert find_target("blue", "us-west-2") == ("blue", "us-west-2")
    assert os.environ.get("AWS_PROFILE") == "prod"


def test_stacks_that_differ_only_in_their_account_are_told_apart():
    add_stack("prod", "eu-central-1", 'aws:allowedAccountIds: ["111111111111"]')
    add_stack("staging", "eu-central-1", 'aws:allowedAccountIds: ["222222222222"]')
    deploy("staging", *cluster_entries("green", region="eu-central-1"))
    assert stack_of("green", None).name == "staging"


def test_the_region_of_the_environment_does_not_override_that_of_the_state():
    os.environ["AWS_REGION"] = "us-west-2"
    deploy("prod", *cluster_entries("blue", region="eu-central-1"))
    assert find_target("blue", None) == ("blue", "eu-central-1")


def test_without_a_state_only_the_region_selects_one_of_different_stacks():
    add_stack("prod", "eu-central-1", "aws:profile: prod")
    add_stack("staging", "eu-west-1", "aws:profile: staging")

    assert find_target("green", None) == ("green", None)
    assert "AWS_PROFILE" not in os.environ
    assert find_target("green", "eu-west-1") == ("green", "eu-west-1")
    assert os.environ["AWS_PROFILE"] == "staging"


@pytest.mark.parametrize(
    ("state", "message"),
    [
        (None, "cannot read the cluster of stack prod.*--cluster"),
        ([], "has no cluster"),
        ([*cluster_entries("blue"), *cluster_entries("green")], r"several clusters \(blue, green\)"),
    ],
)
def test_without_exactly_one_cluster_the_command_asks_for_its_name(state, message):
    if state is not None:
        deploy("prod", *state)
    with pytest.raises(UsageError, match=message):
        find_target(None, None)


def test_the_keys_from_init_name_the_cluster_if_the_state_cannot_be_read():
    add_stack("prod", "eu-central-1", "quorate:zones: [a]")
    assert find_target(None, None) == ("acme-prod", "eu-central-1")


@pytest.mark.parametrize(
    ("program", "has_settings"),
    [
        ("from quorate.components import Cluster, load_settings", True),
        ("from quorate import components\ncomponents.run_program()", True),
        ("import pulumi_aws as aws\nimport shop\naws.rds.Cluster('db')", True),
        ("from quorate.components import Cluster as Swarm  # not run_program", False),
        ("import quorate.components\nquorate.components.Cluster('a')", False),
        ("def broken(", True),
    ],
)
def test_the_stack_file_applies_unless_the_program_only_calls_cluster(program, has_settings):
    add_stack("prod", "eu-central-1", "quorate:zones: [a]")
    Path("__main__.py").write_text(program)
    assert find_project().stack().has_settings is has_settings


@pytest.mark.parametrize("statement", ["import site_b.swarm", "from site_b import swarm", "import site_b"])
@pytest.mark.parametrize(("name", "has_settings"), [("Cluster", False), ("run_program", True)])
def test_the_program_includes_the_projects_modules_that_it_imports(statement, name, has_settings):
    add_stack("prod", "eu-central-1", "acme:zones: [a]")
    Path("__main__.py").write_text(statement)
    Path("site_b").mkdir()
    Path("site_b/__init__.py").write_text("from . import network")
    Path("site_b/network.py").write_text("import site_b\nfrom .swarm import declare")
    Path("site_b/swarm.py").write_text(f"from quorate.components import {name}")
    assert find_project().stack().has_settings is has_settings


@pytest.mark.parametrize("name", sorted(file.stem for file in recorded_stacks.HERE.glob("*.json")))
def test_every_resource_of_a_released_stack_belongs_to_its_cluster(name):
    resources = []
    for entry in recorded_stacks.read(name)["resources"]:
        parent = None if entry["parent"] is None else resources[entry["parent"]]
        # The recordings omit this option.
        retained = entry["type"].endswith(":OpenIdConnectProvider")
        resources.append(
            declared(entry["type"], entry["name"], parent, inputs=entry["inputs"], retainOnDelete=retained)
        )
    assert (len(clusters_in(resources)), other_resources(resources)) == (1, [])


def test_a_stack_that_failed_at_a_taken_name_does_not_select_the_other_cluster():
    deploy("prod", *cluster_entries("blue")[:2])
    with pytest.raises(UsageError):
        find_target(None, None)
