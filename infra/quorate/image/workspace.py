"""Locate the image variables, the build output and the stack that an image command applies to."""

from __future__ import annotations

import os
from dataclasses import dataclass
from pathlib import Path

from quorate.client.aws.credentials import use_stack_credentials
from quorate.errors import UsageError
from quorate.image.variables import PROJECT_FILE
from quorate.pulumi_project import Project, Stack, find_project
from quorate.resources import source_checkout

CHECKOUT_VARIABLES = "images/packer/vars"


@dataclass(frozen=True)
class Workspace:
    """The directory that image commands write to.

    `project` is the user's own project. It is None in a checkout of Quorate, where commands change a
    cluster's image only if the cluster is named.
    """

    root: Path
    project: Project | None = None

    @property
    def variables(self) -> Path:
        folder = self.root / CHECKOUT_VARIABLES
        return folder if folder.is_dir() else self.root / PROJECT_FILE

    @property
    def output(self) -> Path:
        return self.root / ".images"


def find_workspace() -> Workspace:
    """Return the enclosing project, else the checkout that Quorate runs from, else the working directory."""
    project = find_project()
    checkout = source_checkout()
    if project is None or (checkout and not (project.root / PROJECT_FILE).exists()):
        return Workspace(checkout or Path.cwd())
    return Workspace(project.root, None if (project.root / CHECKOUT_VARIABLES).is_dir() else project)


def use_account_of(stack: Stack) -> None:
    """Make this process and Packer use the stack's AWS account. A lab stack must not reach AWS."""
    if stack.is_lab and not os.environ.get("AWS_ENDPOINT_URL"):
        raise UsageError(
            "the lab does not need AMIs: run `quorate lab up`. For a cluster on AWS, create a project with "
            "`quorate init DIR --region REGION`"
        )
    use_stack_credentials(stack)


def images_of(stack: Stack) -> dict[str, str]:
    """Return the image that the stack configures for each role. Workers may share the managers' image."""
    config = {**stack.defaults, **stack.config}
    return {
        role: str(image)
        for role, key in (("manager", "image"), ("worker", "workerImage"))
        if (image := config.get(f"quorate:{key}") or config.get(f"{stack.project}:{key}"))
    }
