"""`quorate lab env`: print shell exports that point AWS tools at the lab."""

from __future__ import annotations

import argparse
import shlex
import sys
from collections.abc import Sequence

from quorate.cli.command import Parser
from quorate.errors import QuorateError
from quorate_lab.cli.options import lab_parser
from quorate_lab.docker_tools import docker_tools
from quorate_lab.lab import Lab

DESCRIPTION = """\
Print shell exports that point AWS tools at the lab.

They also put the lab's Pulumi provider and Session Manager plugin on PATH,
select its image builder, and add Docker Compose and buildx if they are missing.
Use another shell for real AWS accounts."""
EXAMPLES = """\
eval "$(quorate lab env)"
aws ec2 describe-instances"""


def parser() -> Parser:
    return lab_parser("env", DESCRIPTION, EXAMPLES)


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    return env(Lab(arguments.directory), arguments)


def env(lab: Lab, _: argparse.Namespace) -> int:
    variables = lab.environment()
    try:
        variables |= docker_tools(lab.directory)
    except QuorateError as error:
        print(f"warning: `quorate deploy` needs Docker Compose and buildx: {error}", file=sys.stderr)
    if desired := lab.desired():
        variables["QUORATE_CLUSTER"] = desired.plan.cluster
    for name, value in variables.items():
        print(f"export {name}={shlex.quote(value)}")
    return 0
