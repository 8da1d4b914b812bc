"""The resources of a cluster as Pulumi components. They decide nothing: settings and layout did.

stack_settings.py    the stack's settings and region, before anything is declared
living_stack.py      how the stack stands, for what may be changed of it
run_preflight.py     what account, region or VPC lack is refused before anything is declared
read_account.py      its questions about account and region
read_vpc.py          its questions about a VPC that exists
instance_sizes.py    CPUs and memory of the types of pools with autoscale
program_end.py       how a program ends that is refused or interrupted
invokes.py           questions to AWS before anything is declared
cluster.py           the whole cluster, part by part
network.py           VPC, subnets, routes, gateway endpoints
network_ids.py       the ids by which everything else names the network
endpoints.py         interface endpoints
perimeter.py         policies of endpoints, and the one that binds roles to the VPC
flow_logs.py         the record of the VPC's connections
file_system.py       the Elastic File System, its mount targets and their rules
firewall_rules.py    the nodes' security groups and their rules
listener_targets.py  the target group of each listener, and what the plan says of it
ingress_balancers.py  load balancers, listeners, and the groups behind them
ingress_firewall.py  their security group, and its way to the nodes
roles_and_keys.py    IAM roles and profiles, KMS keys
policies.py          policy documents of roles and keys
access_policies.py   their statements for sessions to nodes
ingress_policies.py  their statements for load balancers
policy_grammar.py    statements and documents in IAM's JSON
arns.py              the ARNs by which policies name resources
table_and_token.py   the coordination table, the plan in it, the worker token
documents.py         user-data and plan, from settings and names
groups.py            the common part of all Auto Scaling groups
managers.py          one group for each slot
workers.py           one group for each pool
naming.py            names and tags
destroy_commands.py  what an operator runs beside pulumi destroy
"""

from __future__ import annotations

from quorate.components.cluster import Cluster
from quorate.components.program import run_program
from quorate.components.program_end import end_when_interrupted, refuse
from quorate.components.stack_settings import load_settings

__all__ = ["Cluster", "end_when_interrupted", "load_settings", "refuse", "run_program"]
