"""Pulumi components for a cluster.

Use `Cluster` in your own program, or `run_program` to configure one cluster from the stack file.
Validation and layout decisions live in `quorate.settings` and `quorate.layout`.
"""

from __future__ import annotations

from quorate.components.arguments import ClusterArgs, ListenerArgs, NetworkArgs, PoolArgs
from quorate.components.cluster import Cluster
from quorate.components.lookup.stack_settings import load_settings
from quorate.components.program import run_program
from quorate.components.program_end import end_when_interrupted, refuse

__all__ = [
    "Cluster",
    "ClusterArgs",
    "ListenerArgs",
    "NetworkArgs",
    "PoolArgs",
    "end_when_interrupted",
    "load_settings",
    "refuse",
    "run_program",
]
