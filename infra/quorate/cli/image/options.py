"""Options that the image subcommands share, and their defaults."""

from __future__ import annotations

import argparse
import re
import sys
import time
from pathlib import Path
from typing import TYPE_CHECKING

from quorate.cli.command import Parser
from quorate.cli.options import invalid_value
from quorate.errors import UsageError
from quorate.image.workspace import find_workspace

if TYPE_CHECKING:
    from quorate.image.build import Workshop

ROLES = ("manager", "worker")
CLUSTER = re.compile(r"[A-Za-z0-9_.-]{1,80}")
"""The name becomes part of an SSM label, which is limited to 100 characters."""
BUILD_INTERRUPTED = "Nothing was published, and nothing is left running"


def add_roles(parser: Parser, default: str = "both") -> None:
    parser.add_argument(
        "roles", nargs="*", type=_role, metavar="ROLE", help=f"Either manager or worker (default: {default})"
    )


def add_variables(parser: Parser) -> None:
    parser.add_argument(
        "--vars", metavar="FILE", help="Variable file or folder (default: the project's image.pkrvars.hcl)"
    )


def add_directory(parser: Parser) -> None:
    parser.add_argument("--directory", metavar="DIR", help="Build output (default: the project's .images)")


def add_build_options(parser: Parser) -> None:
    add_directory(parser)
    add_variables(parser)
    parser.add_argument("--packer", default="packer", metavar="FILE", help="Packer executable")


def add_without_ssm_agent(parser: Parser) -> None:
    parser.add_argument(
        "--without-ssm-agent", action="store_true", help="Omit the SSM agent, which logins and deploys need"
    )


def add_region(parser: Parser) -> None:
    parser.add_argument("--region", help="AWS region (default: the stack's, then AWS_REGION)")


def add_parameter_options(parser: Parser) -> None:
    from quorate.image.publish import PREFIX

    parser.add_argument("--prefix", help=f"SSM parameter prefix (default: the stack's, or {PREFIX})")
    parser.add_argument("--check", action="store_true", help="Show what would be done, and change nothing")
    parser.add_argument("--json", action="store_true", help="Print the result as JSON")


def add_target(parser: Parser, *, repeatable: bool, optional: bool = True) -> None:
    """Add the options that select clusters."""
    action = "append" if repeatable else "store"
    group = parser.add_mutually_exclusive_group()
    for option, summary in (
        ("--cluster", "Cluster name (default: the project's)" + (". Can be repeated" if repeatable else "")),
        ("--stack", "A stack of the project; any other name is treated as --cluster"),
    ):
        group.add_argument(option, action=action, type=_cluster, metavar="NAME", help=summary)
    if optional:
        group.add_argument(
            "--no-cluster", action="store_true", help="Update only the parameters, for no cluster"
        )


def variables(arguments: argparse.Namespace) -> Path:
    """Return the source of image variables."""
    if not getattr(arguments, "vars", None):
        return find_workspace().variables
    path = Path(arguments.vars).resolve()
    if not path.is_dir() and not (path.is_file() and path.suffix == ".hcl"):
        raise UsageError(f"invalid --vars {arguments.vars!r}: expected an existing .hcl file or folder")
    return path


def output_directory(arguments: argparse.Namespace) -> Path:
    return Path(arguments.directory).resolve() if arguments.directory else find_workspace().output


def workshop(arguments: argparse.Namespace) -> Workshop:
    """Return the build environment. Packer inherits the environment variables as they are now."""
    from quorate.image.build import Workshop
    from quorate.image.build_paths import BuildPaths
    from quorate.image.packer import Packer
    from quorate.image.project_tasks import find_tasks, task_warnings
    from quorate.image.task_check import check_tasks
    from quorate.image.unknown_variables import variable_warnings

    started = time.monotonic()

    def progress(message: str) -> None:
        print(f"{time.monotonic() - started:7.1f} s  {message}", file=sys.stderr, flush=True)

    output = output_directory(arguments)
    program = str(Path(arguments.packer).resolve()) if "/" in arguments.packer else arguments.packer
    packer = Packer(program=program, vars_folder=variables(arguments), log=output / "packer.log")
    root = find_workspace().root
    for warning in (*variable_warnings(variables(arguments)), *task_warnings(root)):
        progress(f"warning: {warning}")
    tasks = find_tasks(root)
    if tasks and (not_portable := check_tasks(tasks)):
        progress(f"warning: {not_portable}")
    return Workshop(BuildPaths(output), packer, progress, tasks=tasks)


def _role(text: str) -> str:
    if text not in ROLES:
        raise invalid_value(text, "expected manager or worker")
    return text


def _cluster(text: str) -> str:
    if not CLUSTER.fullmatch(text):
        raise invalid_value(text, "expected the name that `pulumi stack output cluster` prints")
    return text
