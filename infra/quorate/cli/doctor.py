"""`quorate doctor`: check tools, credentials and the AWS account before anything is built."""

from __future__ import annotations

import argparse
import shutil
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import nullcontext, suppress
from dataclasses import asdict
from importlib import import_module
from importlib.util import find_spec

from quorate._version import __version__
from quorate.cli import lab_extra
from quorate.cli.command import Parser, new_parser, printable
from quorate.cli.json_output import print_json
from quorate.errors import EXIT_FAILURE, EXIT_SUCCESS, EXIT_UNKNOWN, QuorateError, UsageError
from quorate.project.doctor.check import Check, Status
from quorate.pulumi_project import Project, Stack, find_project

DESCRIPTION = """\
Check tools, credentials, the stack's configuration and the AWS account, and
print the fix for each problem. No image or Pulumi stack has to exist yet.
In a lab project, check this machine instead of AWS."""
EXAMPLES = """\
quorate doctor
quorate doctor --fix
quorate doctor --stack prod --json"""
NOTES = "exit codes: 0 no check failed, 1 a check failed, 3 AWS did not respond"


def parser() -> Parser:
    """Describe the command's arguments."""
    command = new_parser("quorate doctor", DESCRIPTION, EXAMPLES, NOTES)
    add = command.add_argument
    add("--stack", help="Stack to check (default: the only or the selected one)")
    add("--region", help="AWS region (default: the stack's)")
    add(
        "--fix", action="store_true", help="Create Auto Scaling's service-linked role if the account lacks it"
    )
    add("--json", action="store_true", help="Print the result as JSON")
    return command


def run(argv: Sequence[str]) -> int:
    """Print each check as it completes, then a summary."""
    arguments = parser().parse_args(argv)
    checks = []
    for check in _checks(arguments):
        checks.append(check)
        if not arguments.json:
            print_check(check)
    counts = Counter(check.status for check in checks)
    code = EXIT_FAILURE if counts[Status.FAILED] else EXIT_UNKNOWN if counts[Status.UNKNOWN] else EXIT_SUCCESS
    if arguments.json:
        document = {"ok": code == EXIT_SUCCESS, "checks": [asdict(check) for check in checks]}
        print_json(document)
    else:
        print("\n" + ", ".join(f"{status}: {counts[status]}" for status in Status if counts[status]))
    return code


def print_check(check: Check) -> None:
    print(printable(f"{check.status:<8} {check.name}: {check.message}"), flush=True)
    if check.fix:
        print(printable(f"{'':<8} -> {check.fix}"), flush=True)


def stack_checks(
    project: Project, stack: Stack, region: str | None = None, *, fix: bool = False
) -> Iterator[Check]:
    """Run every check for a stack, and for the application around the working directory."""
    from quorate.app.application import find_root
    from quorate.project.doctor.diagnose import diagnose_application, diagnose_stack
    from quorate.project.doctor.project_files import check_configuration

    with lab_extra.docker_plugins() if stack.is_lab and find_root() else nullcontext():
        if stack.is_lab:
            yield from _lab_checks()
            yield from check_configuration(stack)
        else:
            yield from diagnose_stack(project, stack, region, fix=fix)
        yield from diagnose_application(check_builder=not stack.is_lab)


def _checks(arguments: argparse.Namespace) -> Iterator[Check]:
    from quorate.client.program_clusters import with_deployed_cluster
    from quorate.project.doctor.diagnose import diagnose_application, diagnose_machine

    yield Check("quorate", Status.OK, __version__)
    try:
        project = find_project()
        if project is None and arguments.stack:
            fix = "Run this in the project directory"
            yield Check("project", Status.FAILED, "no Pulumi.yaml was found", fix)
        elif project is None:
            yield from diagnose_machine(arguments.region)
            yield from diagnose_application(check_builder=True)
        else:
            stack = project.stack(arguments.stack)
            if not (stack.has_settings or stack.is_lab or stack.region or arguments.region):
                with suppress(UsageError):  # The program's own provider may set the region.
                    stack = with_deployed_cluster(stack)
            yield from stack_checks(project, stack, arguments.region, fix=arguments.fix)
    except UsageError as error:
        yield Check("project", Status.FAILED, str(error), "Correct this, then run `quorate doctor` again")


def _lab_checks() -> Iterator[Check]:
    from quorate.project.doctor.tools import TOOLS, Tool, check_ansible, check_tool

    yield check_ansible()
    if not all(map(find_spec, lab_extra.REQUIRED)):
        fix = f"Run `{lab_extra.INSTALL}`, where {lab_extra.SOURCE}"
        yield Check("lab extra", Status.FAILED, "not installed", fix)
        return
    requirements = import_module("quorate_lab.hosts.requirements")
    try:
        requirements.check_root()
    except QuorateError as error:
        yield Check("host", Status.FAILED, str(error), "Run the lab as root on Linux")
    else:
        yield Check("host", Status.OK, "Linux, running as root")
    if missing := requirements.describe_missing(requirements.PACKAGES | requirements.ACCESS_PACKAGES):
        yield Check("system packages", Status.FAILED, missing.cause, missing.remedy)
    else:
        yield Check("system packages", Status.OK, "all installed")
        if not shutil.which("docker"):
            yield Check("docker", Status.OK, "not installed, so the lab provides it")
            return
        docker = check_tool(Tool("docker", "--version", (20, 10), "run the lab", "Upgrade Docker"))
        if docker.status is Status.OK:
            # Deploy checks need a newer CLI than the lab does.
            docker = check_tool(next(tool for tool in TOOLS if tool.name == "docker"))
        yield docker
