"""Typed, validated stack configuration. This package does not call Pulumi or AWS.

schema/       keys with their types, defaults and limits
parsing.py    conversion of stack configuration to `Settings`
defaults.py   the protections that are on unless a key opts out
validation/   rules that involve several keys
problems.py   the format of validation errors
network/      derived address ranges, load balancers and endpoints
*alarms.py    the alarms that a stack needs
cost/         the monthly cost estimate
changes/      checks against the deployed cluster
preflight/    checks against the AWS account
reference.py  the configuration reference generator

destroy_commands.py writes the `destroy` stack output, which `quorate down` also quotes.
"""

from __future__ import annotations

from quorate.settings.changes.stack import DeployedStack, check_changes, check_names
from quorate.settings.network.cidrs import private_subnet, public_subnet
from quorate.settings.parsing import config_namespace, parse
from quorate.settings.problems import Problem, SettingsRefused
from quorate.settings.schema.cluster import Egress, Settings
from quorate.settings.schema.disks import Disk
from quorate.settings.schema.pools import Pool
from quorate.settings.validation.region import Region, check_image_keys, check_policies, check_zones

__all__ = [
    "DeployedStack",
    "Disk",
    "Egress",
    "Pool",
    "Problem",
    "Region",
    "Settings",
    "SettingsRefused",
    "check_changes",
    "check_image_keys",
    "check_names",
    "check_policies",
    "check_zones",
    "config_namespace",
    "parse",
    "private_subnet",
    "public_subnet",
]
