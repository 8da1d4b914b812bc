"""Pulumi components for a cluster.

Use `Cluster` in your own program, or `run_program` to configure one cluster from the stack file.
Validation and layout decisions live in `quorate.settings` and `quorate.layout`.

    cluster.py           the `Cluster` component; its arguments are in arguments.py
    children.py          its resources, declared in dependency order
    exports.py           its stack outputs
    lookup/              reads and checks that run before any resource is declared
    vpc/                 subnets, routes, endpoints, flow logs and security groups
    iam/                 roles, KMS keys and policies
    compute/             launch templates, user data and Auto Scaling groups
    ingress/             load balancers, listeners and target groups
    dynamodb.py          the coordination table
    backups.py           the backup bucket and its key
    monitoring.py        alarms, their topic and the dashboard
    site_alarms.py       alarms on what visitors see
    databases.py         PostgreSQL on RDS
    efs.py               the shared file system
    durable_volumes.py   the key, snapshot policies and permissions of durable volumes
    github.py            the roles of GitHub Actions workflows
    transfer_bucket.py   the bucket that imports pass through
    logs.py              the log groups
    name_claim.py        the role and the table that every other resource waits for
    naming.py            names, tags and child options
    program.py           the standard program, which the stack file configures
    cost.py              the cost estimate in a preview
    program_end.py       the exit of a refused or interrupted program
    iam_reference.py     the generator of the IAM reference
"""

from __future__ import annotations

from quorate.components.arguments import ClusterArgs, ListenerArgs, NetworkArgs, PoolArgs
from quorate.components.cluster import Cluster
from quorate.components.lookup.stack_settings import load_settings
from quorate.components.program import run_program

__all__ = [
    "Cluster",
    "ClusterArgs",
    "ListenerArgs",
    "NetworkArgs",
    "PoolArgs",
    "load_settings",
    "run_program",
]
