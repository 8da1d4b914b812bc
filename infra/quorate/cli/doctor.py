"""`quorate doctor`: check tools, credentials and the AWS account before anything is built."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import asdict

from quorate.cli.command import Parser, new_parser, printable
from quorate.cli.json_output import print_json
from quorate.errors import EXIT_FAILURE, EXIT_SUCCESS, EXIT_UNKNOWN
from quorate.project.doctor.check import Check, Status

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

    from quorate.project.doctor.diagnose import diagnose

    checks = []
    for check in diagnose(arguments.stack, arguments.region, fix=arguments.fix):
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
