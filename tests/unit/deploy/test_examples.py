"""The checks refuse none of the shipped examples for a reason in the file itself."""

import re
from pathlib import Path

import pytest
import yaml

from quorate.deploy.codes import FORCEABLE_PROBLEMS
from quorate.deploy.findings import Finding, RefusalPolicy

from ...memory_swarm.cluster import IMAGE, service

ROOT = Path(__file__).parents[3]
STACKS = [path for path in ROOT.glob("examples/*/compose.yaml") if not path.with_name("Dockerfile").exists()]
FILES = [*STACKS, *ROOT.glob("docs/examples/*.yaml")]
NEEDS_OF_THE_CLUSTER = FORCEABLE_PROBLEMS - {"unusable-mount"} | {"missing-network", "missing-secret"}


def refused_codes(findings):
    codes = (finding["code"] for finding in findings)
    return {code for code in codes if RefusalPolicy(hazards=True).refuses(Finding(code, "", ""))}


@pytest.mark.slow
@pytest.mark.parametrize("path", sorted(FILES), ids=lambda path: str(path.relative_to(ROOT)))
def test_an_example_has_no_problem_no_hazard_and_no_dropped_setting(cluster, monkeypatch, path):
    for name in re.findall(r"\$\{(\w+):?\?", path.read_text()):
        monkeypatch.setenv(name, IMAGE if "IMAGE" in name else "1")
    found = cluster.deploy(path, "--check", "--json").document["findings"]
    assert refused_codes(found) <= NEEDS_OF_THE_CLUSTER
    assert not [finding for finding in found if finding["code"].endswith(("-ignored", "local-bind"))]


@pytest.mark.slow
def test_the_mesh_example_runs_as_written_on_schedulable_managers(cluster, monkeypatch):
    cluster.swarm.update_node(next(iter(cluster.swarm.nodes)), Availability="active")
    monkeypatch.setenv("INGRESS_IMAGE", IMAGE)
    monkeypatch.chdir(ROOT)
    command = re.search(r"quorate (cluster deploy .*)", (ROOT / "examples/ingress/mesh.yaml").read_text())[1]

    # No steward has labelled a node for the health service.
    result = cluster.run(*command.split(), "--check", "--force")

    assert result.code == 0 and "[host-network" in result.stdout, result.output


@pytest.mark.slow
def test_the_sample_site_of_a_new_project_needs_no_consent(cluster, tmp_path):
    project = tmp_path / "project"
    options = ["--size=trial", "--region=us-east-1", "--zones=use1-az1", "--domain=example.com"]
    created = cluster.run("init", project, *options)
    assert created.code == 0, created.output
    for image in ("busybox:stable", "haproxy:3.0"):
        cluster.swarm.registry.push(image)

    result = cluster.deploy(project / "compose.yaml", project / "ingress.yaml", "--check", "--json")

    assert refused_codes(result.document["findings"]) <= NEEDS_OF_THE_CLUSTER


@pytest.mark.slow
def test_the_postgres_examples_client_can_be_updated_despite_its_images_volume(cluster):
    cluster.swarm.registry.push(IMAGE, volumes=("/var/lib/postgresql/data",))
    services = yaml.safe_load((ROOT / "examples/postgres/compose.yaml").read_text())["services"]
    ledger = service(deploy=services["ledger"]["deploy"])

    results = [cluster.deploy(cluster.file({"ledger": ledger | {"user": user}})) for user in "12"]

    assert [result.code for result in results] == [0, 0]
