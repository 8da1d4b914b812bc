"""A stack's configuration as typed, checked settings. Nothing here knows Pulumi or AWS.

parsing.py        the raw configuration map in, `Settings` out
keys.py           every key with its type, default, description, bound and the reason for the bound
key_types.py      what keys are declared with: types of values, and bounds
pool_keys.py      the keys of a pool
engine_keys.py    the keys within `registry` and `engine`, and their rules
access_keys.py    the keys of access to nodes
metrics_keys.py   who may read the nodes' samples
egress_keys.py    the types of egressRules, endpoints and flow logs
ingress_keys.py   the keys of listeners and load balancers
policy_keys.py    the types of keys that name managed policies
network_keys.py   the keys of a VPC that exists
storage_keys.py   the key `efs`
disks.py          the key `disk`, and which of its values go together
rules.py          the rules between keys
autoscale_rules.py  those of a pool with autoscale, and the prices of its types
ways_out.py       the endpoints that a cluster needs, and the rules between keys about egress
ways_in.py        the load balancers that listeners need, their sources and health checks
ingress_rules.py  the rules between the keys of listeners
networks.py       address ranges: which of them collide, and which subnet a zone has
stack_changes.py  what a living stack allows to be changed
ingress_changes.py  what a change does to the clients of its load balancers
region.py         the settings' zones, policies and image keys against the region and its account
preflight/        the settings beside what account, region and an existing VPC have
problems.py       one refused value as one line, and the error that carries these lines
reference.py      docs/configuration.md and Pulumi.yaml, written from the keys
"""

from __future__ import annotations

from quorate.settings.disks import Disk
from quorate.settings.keys import Egress, Settings
from quorate.settings.networks import private_subnet, public_subnet
from quorate.settings.parsing import config_namespace, parse
from quorate.settings.pool_keys import Pool
from quorate.settings.problems import Problem, SettingsRefused
from quorate.settings.region import Region, check_image_keys, check_policies, check_zones
from quorate.settings.stack_changes import LivingStack, check_changes, check_names

__all__ = [
    "Disk",
    "Egress",
    "LivingStack",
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
