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

from quorate.settings.schema.cluster import Settings

__all__ = ["Settings"]
