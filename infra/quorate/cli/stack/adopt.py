"""`quorate stack adopt`: import the resources that a killed `pulumi up` created."""

from __future__ import annotations

import argparse
import json
import shutil
import tempfile
from collections.abc import Sequence
from contextlib import chdir, suppress
from functools import partial
from pathlib import Path

from quorate.cli.account import announce_account
from quorate.cli.command import Parser, new_parser, on_interrupt
from quorate.cli.json_output import print_json
from quorate.errors import EXIT_SUCCESS, Failed, UsageError
from quorate.pulumi_project import find_project

DESCRIPTION = """\
Find the resources that a killed `pulumi up` created but did not record, and
import them into the stack's state so that `pulumi up` can continue. Nothing is
changed without --yes."""
EXAMPLES = """\
quorate stack adopt --stack prod
quorate stack adopt --stack prod --yes"""


def parser() -> Parser:
    parser = new_parser("quorate stack adopt", DESCRIPTION, EXAMPLES)
    parser.set_defaults(handler=adopt)
    parser.add_argument("--stack", metavar="NAME", help="Pulumi stack (default: the selected stack)")
    parser.add_argument("--yes", action="store_true", help="Update the stack's state and refresh it")
    parser.add_argument("--region", help="AWS region (default: the stack's aws:region)")
    parser.add_argument("--json", action="store_true", help="Print the resource IDs by URN as JSON")
    return parser


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    project = find_project()
    with (
        chdir(project.root if project else "."),
        on_interrupt("The stack's state is either unchanged or fully imported"),
    ):
        return adopt(arguments)


def adopt(arguments: argparse.Namespace) -> int:
    from quorate.client.aws.credentials import caller_account
    from quorate.client.aws.errors import translate_aws_errors
    from quorate.client.aws.session import new_session
    from quorate.client.stack_state import name_of, require_account
    from quorate.project.adopt.created_resources import CreatedResources
    from quorate.project.adopt.interrupted_creates import repair

    if shutil.which("pulumi") is None:
        raise Failed("`pulumi` is not on PATH. Install it from https://www.pulumi.com/docs/install/")
    pulumi = partial(_pulumi, *_use_credentials(arguments.stack))
    stack = ["--stack", arguments.stack] if arguments.stack else []
    state = json.loads(pulumi("stack", "export", *stack))
    region = arguments.region or pulumi("config", "get", "aws:region", *stack).strip()
    with translate_aws_errors("sts GetCallerIdentity"):
        require_account(state, caller_account(region)[0])
    repaired = repair(state, CreatedResources(new_session(region).client).find)
    if arguments.json:
        print_json({"found": dict(repaired.found), "absent": list(repaired.absent)})
    else:
        for urn, id_ in repaired.found.items():
            print(f"{name_of(urn)}: found in AWS as {id_}")
        for urn in repaired.absent:
            print(f"{name_of(urn)}: not found in AWS; the next `pulumi up` creates it")
        if not (repaired.found or repaired.absent):
            print("No interrupted create operations found. Run `pulumi up`")
    if not (repaired.found or repaired.absent):
        return EXIT_SUCCESS
    if not arguments.yes:
        if not arguments.json:
            print("Nothing was changed. Pass --yes to update and refresh the stack's state")
        return EXIT_SUCCESS
    announce_account("stack", region)
    with tempfile.TemporaryDirectory(prefix="quorate-stack-") as folder:
        file = Path(folder) / "state.json"
        file.touch(mode=0o600)
        file.write_text(json.dumps(repaired.state))
        pulumi("stack", "import", *stack, "--file", file)
    pulumi("refresh", *stack, "--yes", "--skip-preview")
    if not arguments.json:
        print("The stack's state was updated. Run `pulumi up`")
    return EXIT_SUCCESS


def _pulumi(region: str | None, profile: str | None, *arguments: str | Path) -> str:
    from quorate.client.aws.delegated_credentials import pulumi_environment
    from quorate.client.programs import output_of

    with pulumi_environment(region, profile) as environment:
        return output_of(["pulumi", "--non-interactive", *arguments], env=environment)


def _use_credentials(name: str | None) -> tuple[str | None, str | None]:
    """Select the stack's account, and return its region and profile."""
    from quorate.client.aws.credentials import use_stack_credentials

    # A stack may have no file, or an encrypted profile. Its state is still compared with the credentials.
    with suppress(UsageError):
        if project := find_project():
            stack = project.stack(name)
            use_stack_credentials(stack)
            return stack.region, stack.profile
    return None, None
