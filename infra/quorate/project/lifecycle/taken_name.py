"""Find a cluster name that is taken in any region, before `up` builds images for it."""

from __future__ import annotations

from quorate.contract.cluster_names import ClusterNames
from quorate.errors import Failed
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.pulumi_stack import StackState


def require_free_name(account: Account, state: StackState) -> None:
    """Raise Failed if the managers' role belongs to another stack. If IAM denies the lookup, AWS decides."""
    role = ClusterNames(account.cluster).role("manager")
    if role in [entry["inputs"].get("name") for entry in state.of_type("aws:iam/role:Role")]:
        return
    if account.call("iam.get_role", "Role", ignore=("NoSuchEntity", "AccessDenied"), RoleName=role):
        raise Failed(
            f"the cluster name {account.cluster} is taken: the account has the role {role}, which is not in "
            "this stack's state. Nothing was changed. Set quorate:cluster, or the first argument of Cluster, "
            "to another name, because all regions share these names"
        )
