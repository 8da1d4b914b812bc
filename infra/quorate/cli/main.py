"""The `quorate` command."""

from __future__ import annotations

import atexit
import gc
import sys
from typing import NoReturn

from quorate.cli.command import EXIT_CODES, interrupt_on_sigterm, run_command
from quorate.cli.group import Group, Subcommand, split_common_options

COMMANDS = Group(
    "quorate",
    "Run Docker Swarm clusters on AWS that keep their quorum when a zone fails.",
    {
        "release an application": [
            Subcommand("init", "quorate.cli.init", "Prepare an application, or a project for a new cluster"),
            Subcommand("up", "quorate.cli.lifecycle.up", "Create the cluster and deploy the application"),
            Subcommand("deploy", "quorate.cli.app.deploy", "Build the application and release it"),
            Subcommand("variables", "quorate.cli.app.variables.main", "Store the application's variables"),
            Subcommand("history", "quorate.cli.app.history", "List the application's releases"),
            Subcommand("rollback", "quorate.cli.app.rollback", "Restore an earlier release"),
        ],
        "work with its services": [
            Subcommand("status", "quorate.cli.app.status", "Check the application and its cluster"),
            Subcommand("ps", "quorate.cli.app.ps", "List the application's services"),
            Subcommand("logs", "quorate.cli.app.logs", "Show the output of services"),
            Subcommand("exec", "quorate.cli.app.execute", "Run a command in a running task"),
            Subcommand("run", "quorate.cli.app.run", "Run a command in a one-off task, or start a job"),
            Subcommand("restart", "quorate.cli.app.restart", "Replace the tasks of services"),
            Subcommand("scale", "quorate.cli.app.scale", "Set the replica counts of services"),
            Subcommand("stop", "quorate.cli.app.stop", "Stop everything but the databases"),
            Subcommand("start", "quorate.cli.app.start", "Start a stopped application"),
            Subcommand("data", "quorate.cli.data.main", "Export, import, copy and restore its data"),
            Subcommand("remove", "quorate.cli.app.remove", "Remove the application and keep its data"),
        ],
        "operate a cluster": [
            Subcommand("cluster", "quorate.cli.cluster.main", "Operate a running cluster"),
            Subcommand("down", "quorate.cli.lifecycle.down", "Remove the cluster, and optionally its data"),
            Subcommand("layout", "quorate.cli.quorum_layout", "Plan and verify manager layouts"),
            Subcommand("image", "quorate.cli.image", "Build and publish node images"),
            Subcommand("stack", "quorate.cli.stack.main", "Repair the state of a Pulumi stack"),
        ],
        "set up this machine": [
            Subcommand("doctor", "quorate.cli.doctor", "Check tools, credentials and the AWS account"),
            Subcommand("lab", "quorate.cli.lab_extra", "Run a cluster on this machine, without AWS"),
            Subcommand("completion", "quorate.cli.completion", "Print a shell completion script"),
        ],
        "get help": [Subcommand("docs", "quorate.cli.docs", "Read the manual")],
    },
    examples="""\
quorate init . --region eu-central-1 --domain example.com --size small
quorate up
quorate deploy
quorate status
quorate docs""",
    notes=EXIT_CODES,
    related="quorate.cli.cluster.main",
    hints=dict.fromkeys(
        ("backup", "backups", "restore"),
        "`quorate data` lists, exports and restores databases and volumes. `quorate cluster backup` and "
        "`quorate cluster restore` cover only Swarm's state",
    ),
)
parser = COMMANDS.parser
run = COMMANDS.run


def main() -> NoReturn:
    """Run the command line of this process and exit."""
    _, rest = split_common_options(sys.argv[1:])
    selected = [subcommand.name for subcommand in COMMANDS.subcommands if [subcommand.name] == rest[:1]]
    interrupt_on_sigterm()
    # Modules and AWS's service models live until exit, so scanning them for cycles only delays a command.
    gc.set_threshold(250_000)
    atexit.register(gc.freeze)
    run_command(" ".join([COMMANDS.program, *selected]), run)
