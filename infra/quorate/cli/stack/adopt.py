"""`quorate stack adopt`: import the resources that a killed `pulumi up` created."""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from contextlib import chdir

from quorate.cli.account import announce_account
from quorate.cli.command import Parser, new_parser, on_interrupt
from quorate.cli.json_output import print_json
from quorate.errors import EXIT_SUCCESS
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
    from quorate.client.stack_state import name_of
    from quorate.project.adopt.adoption import plan_adoption

    adoption = plan_adoption(arguments.stack, arguments.region)
    repaired = adoption.repaired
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
    announce_account("stack", adoption.region)
    adoption.apply()
    if not arguments.json:
        print("The stack's state was updated. Run `pulumi up`")
    return EXIT_SUCCESS
