"""List the commands to which the rule of `contract.peers` does not apply."""

from __future__ import annotations

import argparse

_FOR_ANY_AGENT = (
    # These save data, recover or stop an operation.
    "quorate cluster backup",
    "quorate cluster cancel",
    "quorate cluster recover",
    "quorate cluster restore",
    "quorate cluster volume adopt",
    "quorate cluster volume cancel",
    "quorate cluster volume detach",
    "quorate cluster volume restore",
    "quorate cluster volume snapshot",
    "quorate data export",
    "quorate data import",
    "quorate data restore",
    "quorate rollback",
    "quorate start",
    "quorate stop",
    # A release applies the rule itself, because it may be the last step of a restore.
    "quorate deploy",
    # These change nothing in the cluster.
    "quorate cluster context",
    "quorate variables copy",
    "quorate variables import",
    "quorate variables set",
    "quorate variables unset",
)


def needs_supported_agents(program: str, arguments: argparse.Namespace) -> bool:
    """Return whether a command that makes or previews a change is refused on an older cluster."""
    if program == "quorate cluster deploy":
        return bool(arguments.files)  # Without files, it lists the revisions or rolls back.
    return program not in _FOR_ANY_AGENT
