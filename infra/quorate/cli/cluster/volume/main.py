"""`quorate cluster volume`: the group of volume commands."""

from __future__ import annotations

from quorate.cli.cluster.volume.operation import PROGRAM
from quorate.cli.group import Group, Subcommand

DESCRIPTION = """\
Find, back up, restore and import the data of services. All commands but `list`
need the durableVolumes key.

The leader runs one operation at a time, and continues if you interrupt the
command. Repeat the command to follow the operation again, or to complete it."""
EXAMPLES = """\
quorate cluster volume list
quorate cluster volume import shop_db --size 20
quorate cluster volume restore shop_db --check"""
_PACKAGE = "quorate.cli.cluster.volume"

COMMANDS = Group(
    PROGRAM,
    DESCRIPTION,
    [
        Subcommand("list", f"{_PACKAGE}.list_volumes", "Show all durable and local data", aliases=["ls"]),
        Subcommand("snapshots", f"{_PACKAGE}.snapshots", "List snapshots"),
        Subcommand("snapshot", f"{_PACKAGE}.snapshot", "Take a snapshot now"),
        Subcommand("restore", f"{_PACKAGE}.restore", "Replace a volume with one of its snapshots"),
        Subcommand("move", f"{_PACKAGE}.move", "Move a volume and its service to another zone"),
        Subcommand("import", f"{_PACKAGE}.import_volume", "Turn a local volume into a durable one"),
        Subcommand("detach", f"{_PACKAGE}.detach", "Detach a volume from its node"),
        Subcommand("delete", f"{_PACKAGE}.delete", "Delete a volume after a final snapshot"),
        Subcommand("adopt", f"{_PACKAGE}.adopt", "Take over the volumes of another cluster"),
        Subcommand("cancel", f"{_PACKAGE}.cancel", "Cancel the running operation"),
    ],
    EXAMPLES,
)
parser = COMMANDS.parser
run = COMMANDS.run
