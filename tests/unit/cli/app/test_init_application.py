"""`quorate init` in an application's repository."""

import json
import subprocess
from pathlib import Path

import pytest

from quorate.app.application import find_application
from quorate.cli import init
from quorate.errors import UsageError
from quorate.pulumi_project import find_project
from quorate.settings.parsing import parse

from ....sampling import sampled

AWS = ("--region=us-east-1", "--zones=use1-az1,use1-az2,use1-az4")
FILES = {
    "compose.yaml": 'services: {web: {build: ., ports: ["8000:8000"]}}',
    "Dockerfile": "FROM scratch\nCOPY . /\n",
    "requirements.txt": "django",
}


@pytest.fixture
def generate(tmp_path, monkeypatch, capsys, real_compose):
    def run(*options):
        assert init.run([".", "--json", *options]) == 0
        return json.loads(capsys.readouterr().out)

    (tmp_path / "shop").mkdir()
    monkeypatch.chdir(tmp_path / "shop")
    for name, text in FILES.items():
        Path(name).write_text(text)
    return run


def settings():
    return parse(find_project().stack().config, project="shop", stack="prod")


def test_a_small_cluster_costs_under_150_usd_and_leaves_the_application_unchanged(generate):
    result = generate(*AWS, "--size=small", "--domain=example.com")

    assert {name: Path(name).read_text() for name in FILES} == FILES
    assert {path.name for path in Path().iterdir()} == {
        *FILES,
        ".quorate",
        ".dockerignore",
        "compose.quorate.yaml",
    }
    small = settings()
    assert (small.spread, small.egress, find_application().cluster) == ((1, 1, 1), "public", "shop-prod")
    assert small.managers_schedulable and small.ecr and small.service_roles and small.protect
    assert set(small.ingress[0].all_domains) == {"example.com", "*.example.com"}
    assert [listener.http2 for listener in small.ingress] == [True, False]
    assert small.ingress[0].strict_checks and small.ingress[0].zonal_shift
    assert "strict_checks" not in small.ingress[0].model_fields_set
    quantities = {item["name"]: item["quantity"] for item in result["cost"]["items"]}
    assert quantities["public IPv4 addresses"] == quantities["load balancer IPv4 addresses"] == 3
    assert "metrics, alarms and dashboard" in quantities and 140 < result["cost"]["monthly"] < 150
    assert "volume in that zone stays down" in result["resilience"] and result["next"] == ["quorate up"]


def test_the_lab_needs_no_other_option_and_one_more_command(generate):
    result = generate("--lab")
    assert (result["size"], result["domain"], result["next"]) == ("trial", "example.com", ["quorate up"])


@pytest.mark.slow
def test_the_project_is_added_once_to_each_ignore_file_that_docker_reads(generate):
    Path("Dockerfile.dockerignore").write_text("*.log")
    assert generate(*AWS, "--check")["created"] and len(list(Path().iterdir())) == len(FILES) + 1
    generate(*AWS)
    assert generate(*AWS)["created"] == []
    assert Path("Dockerfile.dockerignore").read_text() == "*.log\n**/.quorate\n"
    assert Path(".dockerignore").read_text() == "**/.quorate\n"


def test_a_compose_file_that_builds_nothing_is_an_application_only_with_a_new_option(generate):
    Path("requirements.txt").unlink()
    Path("compose.yaml").write_text("services: {build: {image: busybox}}")
    assert "Pulumi.yaml" in generate(*AWS, "--check")["created"]
    assert ".quorate/Pulumi.yaml" in generate(*AWS, "--check", "--size=small")["created"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("size", "spread"), [("trial", (1,)), ("small", (1, 1, 1)), ("production", (2, 2, 1))]
)
def test_the_lab_accepts_every_size(generate, size, spread):
    assert generate("--lab", "--size", size)["cost"] is None
    assert (settings().spread, settings().protect, settings().image_for("worker")[:4]) == (
        spread,
        False,
        "ami-",
    )


@pytest.mark.parametrize("suffix", sampled(["", ".git"], every=2))
def test_workflows_go_to_the_top_of_the_repository_and_use_its_branch(generate, suffix):
    subprocess.run(["git", "init", "--quiet", "--initial-branch=trunk", ".."], check=True)
    generate(*AWS, "--github=acme/shop" + suffix)
    workflow = Path("../.github/workflows/quorate-deploy.yml").read_text()
    assert "trunk" in workflow and "shop/.quorate" in workflow
    assert (settings().github.repository, settings().github.branch) == ("acme/shop", "trunk")


@pytest.mark.parametrize("option", ["--github=", "--github=https://github.com/acme/shop"])
def test_an_invalid_option_writes_nothing(generate, option):
    with pytest.raises(UsageError, match="invalid --"):
        generate(*AWS, option)
    assert {path.name for path in Path().iterdir()} == set(FILES)
