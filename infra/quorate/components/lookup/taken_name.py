"""Explain in the preview why AWS will refuse a cluster name that is taken."""

from __future__ import annotations

import pulumi

from quorate.components.lookup.invokes import Questions, wait_for_responses
from quorate.components.lookup.records import stack_records
from quorate.contract.cluster_names import TAG_CLUSTER, ClusterNames


def warn_of_taken_name(cluster: str) -> None:
    """Warn if a cluster's role exists, although no update of this stack has recorded that cluster.

    A program cannot read its own state, so an interrupted first update looks the same, and must continue.
    `NameClaim` stops the other case, even if this lookup fails.
    """
    if cluster in stack_records().previous:
        return
    name = ClusterNames(cluster).role("manager")
    role = wait_for_responses(Questions().ask(f"the role {name}", "aws:iam/getRole:getRole", name=name))
    if role and TAG_CLUSTER in (role.get("tags") or {}):
        pulumi.log.warn(
            f"the account already has a cluster named {cluster}. Unless an unfinished update of this stack "
            f"created it, the name is taken, and the update fails at the role {name} before it creates "
            "anything. Choose another name, or run `pulumi login` for the backend that created the cluster"
        )
