"""Render a repository's GitHub Actions workflows."""

from __future__ import annotations

import re
from dataclasses import astuple, dataclass
from pathlib import PurePosixPath

import jinja2

from quorate.contract.cluster_names import ClusterNames
from quorate.errors import UsageError
from quorate.settings.schema.github import BRANCH, SESSION_SECONDS

ACCOUNT_VARIABLE = "${{ vars.AWS_ACCOUNT_ID }}"
"""Stands for the account ID until it is known."""
_RUNNERS = {"x86_64": "ubuntu-24.04", "arm64": "ubuntu-24.04-arm"}
"""A runner with the nodes' architecture builds images without emulation."""


@dataclass(frozen=True)
class Workflow:
    """The values in a cluster's workflows.

    Paths start at the repository's root: `requirements` is the file that installs Quorate, `directory` has
    the Compose file, and `project` is the Pulumi project.
    """

    cluster: str
    region: str
    account: str | None
    requirements: str
    architecture: str = "x86_64"
    branch: str = "main"
    environment: str = ""
    directory: str = "."
    project: str = "."
    stack: str = ""

    def role_arn(self, purpose: str) -> str:
        partition = "aws-us-gov" if self.region.startswith("us-gov-") else "aws"
        name = ClusterNames(self.cluster).github_role(purpose)
        return f"arn:{partition}:iam::{self.account or ACCOUNT_VARIABLE}:role/{name}"


def workflow_files(workflow: Workflow) -> dict[str, str]:
    """Return each workflow's text by path. Raises UsageError for a value that GitHub would interpret."""
    if not re.fullmatch(BRANCH, workflow.branch):
        raise UsageError(
            f"invalid branch {workflow.branch!r:.80}: expected at most 200 letters, digits and ._/@-"
        )
    for value in map(str, astuple(workflow)):
        if "${{" in value or not value.isprintable():
            raise UsageError(
                f"{value!r:.80} cannot be used in a workflow: remove ${{{{ and control characters"
            )
    environment = jinja2.Environment(
        loader=jinja2.PackageLoader("quorate.project.github"),
        undefined=jinja2.StrictUndefined,
        autoescape=False,  # noqa: S701 - the output is not HTML
        keep_trailing_newline=True,
        trim_blocks=True,
        # GitHub's expressions use braces.
        variable_start_string="[[",
        variable_end_string="]]",
        block_start_string="[%",
        block_end_string="%]",
    )
    environment.policies["json.dumps_kwargs"] = {"ensure_ascii": False}
    return {
        f".github/workflows/{name.removesuffix('.j2')}": environment.get_template(name).render(
            workflow=workflow,
            runner=_RUNNERS[workflow.architecture],
            requirements=PurePosixPath(workflow.requirements),
            session_seconds=SESSION_SECONDS,
        )
        for name in environment.list_templates()
        if name.startswith("quorate-")
    }
