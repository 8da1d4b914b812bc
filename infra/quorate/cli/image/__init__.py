"""`quorate image`: build node images and publish them to the SSM parameters that clusters read."""

from __future__ import annotations

from quorate.cli.command import EXIT_CODES
from quorate.cli.group import Group, Subcommand

COMMANDS = Group(
    "quorate image",
    "Build node images from Debian with Packer, and publish them for clusters.",
    [
        Subcommand("build", f"{__name__}.build", "Pin, build and publish AMIs for the project's cluster"),
        Subcommand("pin", f"{__name__}.pin_versions", "Pin the latest base AMI, engine and SSM agent"),
        Subcommand("ami", f"{__name__}.build_ami", "Build AMIs without publishing them"),
        Subcommand("publish", f"{__name__}.publish_images", "Publish the AMIs of the last build"),
        Subcommand("roll-back", f"{__name__}.roll_back_images", "Return to the previous AMIs"),
        Subcommand("unpublish", f"{__name__}.unpublish_images", "Release the AMIs of a destroyed cluster"),
        Subcommand("prune", f"{__name__}.prune_images", "List or delete old, unused AMIs"),
        Subcommand("disk", f"{__name__}.build_disk", "Build disks for local VMs"),
        Subcommand("base", f"{__name__}.build_base", "Build the base disk for local builds"),
    ],
    examples="""\
quorate image build
quorate image publish --cluster shop-prod
quorate image roll-back""",
    notes=EXIT_CODES,
)
parser = COMMANDS.parser
run = COMMANDS.run
