"""Select the clusters, the account and the region of an image subcommand."""

from __future__ import annotations

import argparse
import os
from functools import partial

from quorate.cli.command import complain
from quorate.cli.image import options
from quorate.image.variables import read_variables
from quorate.project.image_target import Target, account_target, target_for

_warn = partial(complain, "quorate image")


def select_target(arguments: argparse.Namespace) -> Target:
    """Resolve --cluster, --stack and --no-cluster, and switch to the stack's AWS profile."""
    given = vars(arguments)
    if given.get("no_cluster"):
        return select_account()
    value = given.get("cluster") or given.get("stack") or []
    names = list(dict.fromkeys([value] if isinstance(value, str) else value))
    return target_for(names, _warn, by_name=not given.get("cluster"))


def select_account() -> Target:
    return account_target(_warn)


def select_region(target: Target, arguments: argparse.Namespace) -> str:
    return (
        getattr(arguments, "region", None)
        or next((stack.region for stack in target.stacks), None)
        or os.environ.get("AWS_REGION")
        or read_variables("region", options.variables(arguments))["region"]
    )
