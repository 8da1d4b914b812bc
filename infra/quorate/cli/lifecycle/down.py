"""`quorate down`: remove a project's cluster, and on request its data."""

from __future__ import annotations

import argparse
import re
from collections.abc import Sequence
from functools import partial

from quorate.cli.command import Parser, new_parser
from quorate.cli.lifecycle import common
from quorate.cli.lifecycle.commands import InProcessCommands
from quorate.cli.lifecycle.console import TerminalConsole
from quorate.errors import UsageError
from quorate.pulumi_project import Project, Stack

_DESCRIPTION = """\
Remove the project's cluster, and list what is left and billed. It first names
the data that is destroyed with the cluster, and asks. It refuses a stack with
`protect: true`, and is safe to interrupt and repeat.

If the stack also has another cluster or resources of your own, it changes
nothing, and prints the steps for `pulumi destroy`."""
_EXAMPLES = """\
quorate down
quorate down --delete-data --check
quorate down --delete-data
quorate down --delete-data --cluster shop --region eu-central-1 \\
  --account 123456789012"""


def parser() -> Parser:
    command = new_parser("quorate down", _DESCRIPTION, _EXAMPLES)
    command.allow_abbrev = False
    command.add_argument(
        "--delete-data",
        action="store_true",
        help="Also delete the cluster's durable volumes, snapshots, backups, container images and variables",
    )
    command.add_argument(
        "--cluster", metavar="NAME", help="A cluster that Pulumi has already destroyed. Needs no project"
    )
    command.add_argument("--region", metavar="NAME", help="The region of --cluster")
    command.add_argument(
        "--account", metavar="ID", help="The AWS account of --cluster, which --delete-data needs"
    )
    return common.add_options(command)


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    if arguments.cluster is None and arguments.region is None:
        if arguments.account is not None:
            raise UsageError(
                "--account needs --cluster and --region. A stack has aws:allowedAccountIds instead"
            )
        return common.run_on_stack(arguments, _down)
    # A default for either could select the data of another cluster.
    if not arguments.cluster or not arguments.region or arguments.stack is not None:
        raise UsageError("pass either --stack, or both --cluster and --region")
    if arguments.account is None and arguments.delete_data:
        raise UsageError(
            "--delete-data with --cluster needs --account ID, because another AWS account may have a cluster "
            "of the same name. Pass the ID of the account that had the cluster"
        )
    if arguments.account is not None and not re.fullmatch("[0-9]{12}", arguments.account):
        raise UsageError(
            f"invalid --account {arguments.account!r:.80}: expected an AWS account ID of 12 digits"
        )
    return common.run_on_cluster(arguments, arguments.cluster, partial(_down_destroyed, arguments))


def _down(arguments: argparse.Namespace, project: Project, stack: Stack) -> common.Result:
    from quorate.project.lifecycle.down_steps import DownOptions, take_down

    options = DownOptions(check=arguments.check, delete_data=arguments.delete_data, stack=arguments.stack)
    return take_down(project, stack, options, TerminalConsole(arguments), InProcessCommands(arguments.json))


def _down_destroyed(arguments: argparse.Namespace) -> common.Result:
    from quorate.project.lifecycle.down_steps import DownOptions, take_down_destroyed

    options = DownOptions(check=arguments.check, delete_data=arguments.delete_data)
    console = TerminalConsole(arguments)
    return take_down_destroyed(arguments.cluster, arguments.region, arguments.account, options, console)
