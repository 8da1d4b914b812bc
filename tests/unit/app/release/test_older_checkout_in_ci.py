"""Repeating the CI job of an earlier commit does not replace a later release."""

import pytest
import yaml

from quorate.project.github.workflows import Workflow, workflow_files

from ....memory_swarm.cluster import service
from ..checkouts import commit, git

pytestmark = pytest.mark.needs("git")


def release(shop, version):
    shop.write({"web": service(version)})
    git("init", "-q")
    git("add", "compose.yaml", "compose.quorate.yaml")
    head = commit(version)
    shop.succeed("deploy")
    return head


def workflow_depth():
    files = workflow_files(Workflow("memory", "us-east-1", None, "requirements.txt"))
    steps = yaml.safe_load(files[".github/workflows/quorate-deploy.yml"])["jobs"]["deploy"]["steps"]
    checkout = next(step for step in steps if step.get("uses", "").startswith("actions/checkout@"))
    return int(checkout.get("with", {}).get("fetch-depth", 1))


def test_an_ancestor_of_the_running_commit_is_not_released_without_a_terminal(shop, site):
    old = release(shop, "1")
    release(shop, "2")
    git("checkout", "-q", old)

    result = shop.run("deploy")

    assert (result.code, shop.running()) == (1, ["web 2"])
    assert "--allow older-checkout" in result.stderr
    shop.succeed("deploy", "--allow", "older-checkout")
    assert shop.running() == ["web 1"]


@pytest.mark.slow
def test_the_generated_workflow_does_not_release_it_either(shop, site, monkeypatch):
    old = release(shop, "1")
    release(shop, "2")
    git("branch", "earlier", old)
    runner = shop.folder.parent / "runner"
    depth = [f"--depth={workflow_depth()}"] if workflow_depth() else []
    git("clone", "-q", *depth, "--branch=earlier", shop.folder.as_uri(), str(runner))
    monkeypatch.chdir(runner)

    result = shop.run("deploy")

    assert shop.running() == ["web 2"] and "--allow older-checkout" in result.stderr, result.output


@pytest.mark.slow
def test_ci_still_releases_the_squashed_commit_of_a_deployed_branch(shop, site):
    base = release(shop, "1")
    release(shop, "on a branch")
    git("checkout", "-q", base)

    release(shop, "squashed")

    assert shop.running() == ["web squashed"]
