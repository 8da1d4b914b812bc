"""Commits and builds for an application on the in-memory swarm."""

import subprocess
from pathlib import Path

import pytest

from quorate.app.build import plan
from quorate.app.build.pull_access import PullAccess
from quorate.app.prepare import steps
from quorate.app.release import command

from ...memory_swarm.cluster import service

BUILT = "registry.example.com/built@sha256:"


def git(*arguments):
    identity = ["-c", "user.name=test", "-c", "user.email=test@example.com"]
    return subprocess.check_output(["git", *identity, *arguments], text=True).strip()


def commit(message):
    git("init", "-q")
    git("commit", "-q", "--allow-empty", "-m", message)
    return git("rev-parse", "HEAD")


def built(version="1", script="exec sleep 9999", **keys):
    return service(version, script, **{"build": ".", "image": "own", **keys})


@pytest.fixture
def builds(shop, monkeypatch):
    """Replace BuildKit and ECR. The list gets each pushed image."""
    pushed = []

    def build(draft, _say, _approve, check, _cleanup):
        check()
        pushed.append(f"{BUILT}{len(pushed):064}")
        return dict.fromkeys(plan.image_sources(draft), pushed[-1])

    def plan_images(draft, images):
        return [found for found in plan.plan_images(draft, images) if found.code != "ecr-disabled"]

    Path("Dockerfile").write_text("FROM busybox")
    monkeypatch.setattr(command, "build_images", build)
    monkeypatch.setattr(steps, "plan_images", plan_images)
    monkeypatch.setattr(PullAccess, "is_built", lambda _, image: "built" in image)
    return pushed
