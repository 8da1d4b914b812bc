"""Check the programs that an operator needs."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from quorate.client.access import session_manager
from quorate.client.ansible_program import ansible_version, find_ansible_playbook
from quorate.client.aws.delegated_credentials import pulumi_environment
from quorate.errors import Explanation, Failed, Unknown
from quorate.image import packer
from quorate.project.doctor.check import Check, Status
from quorate.pulumi_project import find_project

TIMEOUT_SECONDS = 30
NO_UPDATE_CHECKS = {"CHECKPOINT_DISABLE": "1", "PULUMI_SKIP_UPDATE_CHECK": "true"}


@dataclass(frozen=True)
class Tool:
    """A program, and the status to report if it is missing or older than `minimum`."""

    name: str
    version_argument: str
    minimum: tuple[int, ...]
    purpose: str
    fix: str
    severity: Status = Status.FAILED


PULUMI = Tool(
    "pulumi", "version", (3,), "create a cluster", "Install it: https://www.pulumi.com/docs/install/"
)
PULUMI_INSTALL = replace(
    PULUMI, minimum=(3, 91), purpose="update the project's .venv", severity=Status.WARNING
)
"""The first Pulumi with `pulumi install`. An older one still creates a missing environment."""
PYTHON = Tool(
    "python3",
    "--version",
    (3, 11),
    "create the project's .venv",
    "Install Python 3.11 or later, and put it first on PATH or set PULUMI_PYTHON_CMD",
)
CURRENT_PLUGIN = Tool(
    session_manager.PLUGIN,
    "--version",
    session_manager.RECOMMENDED_VERSION,
    "resume long sessions reliably",
    f"Upgrade it: {session_manager.INSTALL_PLUGIN}",
    Status.WARNING,
)
TOOLS = (
    PULUMI,
    Tool("packer", "version", packer.OLDEST, "build images", packer.INSTALL),
    Tool("ssh", "-V", (), "build images and reach nodes", "Install the OpenSSH client"),
    Tool(
        "docker",
        "--version",
        (23,),
        "list changed settings in `quorate cluster deploy`",
        "Install the Docker CLI: https://docs.docker.com/get-docker/",
        Status.WARNING,
    ),
    Tool(
        session_manager.PLUGIN,
        "--version",
        (*session_manager.LAST_WITHOUT_VARIABLE[:-1], session_manager.LAST_WITHOUT_VARIABLE[-1] + 1),
        "deploy services and reach nodes",
        f"Install it: {session_manager.INSTALL_PLUGIN}",
        Status.WARNING,
    ),
)


def check_tool(tool: Tool) -> Check:
    """Run the tool and compare its version with the minimum."""
    if shutil.which(tool.name) is None:
        return Check(tool.name, tool.severity, f"not on PATH; needed to {tool.purpose}", tool.fix)
    succeeded, output = run_tool([tool.name, tool.version_argument])
    version = re.search(r"\d{1,9}(\.\d{1,9})+", output)
    if not succeeded or version is None:
        return Check(tool.name, tool.severity, f"did not report a version: {output:.200}", tool.fix)
    if tuple(map(int, version[0].split("."))) < tool.minimum:
        minimum = ".".join(map(str, tool.minimum))
        message = f"{version[0]} is too old; {minimum} or later is needed to {tool.purpose}"
        return Check(tool.name, tool.severity, message, tool.fix)
    return Check(tool.name, Status.OK, version[0])


def check_ansible() -> Check:
    """Start the Ansible that builds images, scales pools and drains nodes."""
    try:
        return Check("ansible", Status.OK, ansible_version(find_ansible_playbook()))
    except Failed as error:
        reason = Explanation.of(error.args[0])
        return Check("ansible", Status.FAILED, reason.cause, reason.remedy)


def check_pulumi_login(region: str | None = None) -> Check:
    """Check that Pulumi has a backend for the stack's state."""
    folder = ["--cwd", str(project.root)] if (project := find_project()) else []  # It may name a backend.
    try:
        with pulumi_environment(region) as environment:  # The backend may be an S3 bucket.
            succeeded, output = run_tool([PULUMI.name, "whoami", "--non-interactive", *folder], environment)
    except Unknown as error:
        return Check("pulumi login", Status.SKIPPED, str(error), "Correct the AWS credentials first")
    if succeeded:
        return Check("pulumi login", Status.OK, f"logged in as {output:.200}")
    fix = "Run `pulumi login`, `pulumi login s3://BUCKET` or `pulumi login --local`"
    return Check("pulumi login", Status.FAILED, f"no usable state backend: {output:.200}", fix)


def run_tool(argv: Sequence[str], environment: Mapping[str, str] = os.environ) -> tuple[bool, str]:
    """Run a program, and return whether it succeeded and its output on one line."""
    try:
        result = subprocess.run(
            argv,
            env={**environment, **NO_UPDATE_CHECKS},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            errors="replace",
            timeout=TIMEOUT_SECONDS,
            check=False,
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        return False, str(error)
    return result.returncode == 0, " ".join((result.stdout or result.stderr).split())
