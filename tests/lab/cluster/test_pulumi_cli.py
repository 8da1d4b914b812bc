"""The Pulumi CLI provisions, updates and destroys a cluster on real engines, from a fresh clone."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from quorate_lab.lab import Lab

from ...pulumi_cli.command import ROOT, PulumiCli, copy_source
from ..waiting import eventually
from .conftest import Witness, folder
from .own_program import OwnProgram

ONE_MANAGER = {"managers": 1, "survive": "none", "zones": ["use1-az1"]}
WORKER = {"name": "general", "min": 1, "max": 1, "instanceTypes": ["t3.small"]}


@pytest.fixture(scope="module")
def account() -> Iterator[Lab]:
    """Yields a started lab, for the tests that destroy the cluster that they create."""
    with folder() as directory:
        lab = Lab(directory)
        lab.start()
        yield lab


@pytest.fixture
def pulumi(empty: Lab, tmp_path: Path) -> PulumiCli:
    """Returns the CLI for a stack of one manager and one worker, on a lab of its own."""
    empty.start()
    clone = copy_source(tmp_path / "clone")
    assert not (clone / ".venv").exists()
    cli = PulumiCli(clone, clone, empty.endpoint, empty.environment()["QUORATE_LAB_NONCE"])
    cli.configure({f"quorate:{key}": value for key, value in {**ONE_MANAGER, "workers": [WORKER]}.items()})
    return cli


@pytest.mark.timeout(1200)
@pytest.mark.part("components")
def test_the_pulumi_cli_creates_refreshes_updates_and_destroys_a_cluster(
    empty: Lab, pulumi: PulumiCli
) -> None:
    witness = Witness(empty)
    pulumi.configure({"quorate:managers": 4})
    refused = pulumi.fails("up", "--stack", "lab", "--yes", "--skip-preview")
    assert "quorate:managers = 4: must be odd" in refused
    assert "Traceback" not in refused and "unhandled" not in refused

    pulumi.configure({"quorate:managers": 1})
    pulumi.up()
    nodes = eventually(lambda: nodes if len(nodes := witness.nodes()) == 2 else None)
    # The clone's commands also run in the environment that Pulumi has created.
    status = "scripts/cluster status --cluster quorate-lab --region us-east-1"
    eventually(lambda: pulumi.run(f"if {status} >&2; then echo healthy; fi"), pause=3)
    pulumi("refresh", "--stack", "lab", "--yes", "--skip-preview")
    pulumi("up", "--stack", "lab", "--yes", "--skip-preview", "--expect-no-changes")

    pulumi.configure({"quorate:managersSchedulable": True})
    pulumi.up()
    eventually(lambda: all(node["Spec"]["Availability"] == "active" for node in witness.nodes()))
    assert {node["ID"] for node in witness.nodes()} == {node["ID"] for node in nodes}

    pulumi("destroy", "--stack", "lab", "--yes", "--skip-preview")
    assert witness.groups() == {}
    assert witness.instances() == []

    pulumi.run("make venv && .venv/bin/pytest -q tests/unit/distribution/test_setup_script.py")


@pytest.mark.timeout(600)
@pytest.mark.part("components")
def test_the_destroy_outputs_command_removes_five_managers_with_one_cpu(account: Lab, tmp_path: Path) -> None:
    """With Pulumi's default for one CPU, four managers' groups can wait for a pool that is never closed."""
    witness = Witness(account)
    nonce = account.environment()["QUORATE_LAB_NONCE"]
    pulumi = PulumiCli(ROOT, tmp_path / "project", account.endpoint, nonce)
    pulumi.configure({"quorate:managers": 5, "quorate:workers": [WORKER]})
    pulumi.up()
    eventually(lambda: len(witness.managers()) == 5 and len(witness.nodes()) == 6)

    (command,) = re.findall(r"pulumi destroy --parallel \d+", pulumi.outputs()["destroy"])
    pulumi.run(f"PULUMI_PARALLEL=4 {command} --yes --skip-preview --non-interactive")

    assert witness.groups() == {}
    assert witness.instances() == []


@pytest.mark.timeout(900)
@pytest.mark.part("components")
def test_a_team_with_its_own_program_operates_a_stack_and_removes_everything(
    account: Lab, tmp_path: Path
) -> None:
    witness = Witness(account)
    project = OwnProgram(account, tmp_path / "acme")
    assert project.json("quorate up --yes")["cluster"] == "swarm-prod"
    assert "swarm-prod" in project.run("quorate cluster status").stdout
    assert "swarm-prod" in project.run("pulumi stack output operatorPolicy").stdout
    live = project.json("quorum-layout live --stack prod", DOCKER_HOST=witness.manager())
    assert live["goal"] == "none"

    web = {"image": witness.push_image(), "command": "sleep 1d", "stop_signal": "KILL"}
    web["deploy"] = {"endpoint_mode": "dnsrr", "update_config": {"monitor": "1s"}}
    (project.root / "shop.yaml").write_text(json.dumps({"version": "3.9", "services": {"web": web}}))
    project.run("quorate cluster deploy shop shop.yaml")
    containers = ("ps", "--quiet", "--filter=name=shop_web")
    first = witness.docker(witness.manager(), *containers)
    project.run("quorate cluster restart shop_web")
    assert witness.docker(witness.manager(), *containers) not in ("", first)
    # With --cluster, a command needs no access to Pulumi's state.
    project.run("quorate cluster replicas shop_web=2 --cluster swarm-prod", PULUMI_BACKEND_URL="file:///none")
    assert witness.running("shop_web").total() == 2

    project.run("pulumi config set audit false")
    assert "--allow delete-logs" in project.run("quorate up --yes", code=1).stderr
    refusal = project.run("quorate down --delete-data --yes", code=1).stdout
    assert "LogGroup audit" in refusal and len(witness.instances()) == 1

    *destroy, delete_data = refusal.partition("To destroy all of them:")[2].strip().splitlines()
    project.run("\n".join(destroy), PULUMI_SKIP_PREVIEW="true")
    assert (witness.groups(), witness.instances()) == ({}, [])
    deleted = project.json(f"{delete_data} --yes")["deleted"]
    assert {item["kind"] for item in deleted} == {"backup bucket", "key"}
    buckets = witness.aws("s3").list_buckets()["Buckets"]
    assert [bucket for bucket in buckets if bucket["Name"].startswith("swarm-prod")] == []
