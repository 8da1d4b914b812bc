"""The `destroy` stack output: AWS CLI commands that accompany `pulumi destroy`.

The steward dissolves a cluster once all manager and pool groups are being deleted. Without pools, that looks
the same as replacing every manager, so the operator must confirm it in the table.

AWS cannot delete a group with retained instances, and only a leader terminates those. If there is no leader,
the commands delete the termination hooks, which completes pending actions, and then terminate the retained
instances.
"""

from __future__ import annotations

from quorate.contract.cluster_names import TAG_CLUSTER, TERMINATION_HOOK, ClusterNames
from quorate.contract.hook_times import DESTROY_PARALLELISM
from quorate.contract.items import CLAIM_ITEM, DISSOLVE_ITEM, ITEM_KEY
from quorate.settings import Settings
from quorate.settings.problems import is_configuration

_RETAINED = (
    "the backup bucket and its KMS key",
    "durable volumes, their snapshots and their KMS key",
    "the EFS file system",
    "the final snapshot of each database",
    "the container images that deployments have pushed",
)


def destroy_commands(
    naming: ClusterNames, region: str, account: str, settings: Settings, namespace: str
) -> str:
    """Return the commands, each preceded by a comment that explains when to run it.

    Disabling protection and deleting data are only comments, so running the entire output does neither.
    """
    lines = [
        f"# All groups must be deleted at once, so run: pulumi destroy --parallel {DESTROY_PARALLELISM}",
        "# If pulumi destroy is waiting for groups and the swarm has no leader:",
        _end_without_leader(naming, region),
    ]
    if not settings.workers:
        lines = [
            "# Before pulumi destroy, because this stack has no worker pools:",
            ask_to_dissolve(naming, region),
            *lines,
        ]
    # An earlier update may have retained data that the settings no longer name.
    lines += [
        "# If the cluster has ever had them, these remain after pulumi destroy, and are billed:",
        *(f"#   {kind}" for kind in _RETAINED),
        "# To list them, and to delete them permanently once you confirm:",
        f"#   {delete_data_command(naming.cluster, region, account)}",
        "# Each backup of a file system is billed until it expires, after 35 days.",
    ]
    if settings.protect:
        configured = is_configuration(namespace)
        step = f"pulumi config set {namespace}:protect false &&" if configured else "pass protect=False, then"
        lines = [f"# The stack is protected. Before pulumi destroy: {step} pulumi up", *lines]
    return "\n".join(lines)


def delete_data_command(cluster: str, region: str, account: str) -> str:
    return f"quorate down --delete-data --cluster {cluster} --region {region} --account {account}"


def ask_to_dissolve(naming: ClusterNames, region: str) -> str:
    """Return the command that writes the `dissolve` item, using the swarm ID from the claim."""
    table = f"--region {region} --table-name {naming.table}"
    key = f'{{"{ITEM_KEY}": {{"S": "{CLAIM_ITEM}"}}}}'
    item = f'{{{ITEM_KEY}: {{S: `"{DISSOLVE_ITEM}"`}}, cluster_id: Item.cluster_id}}'
    claim = f"aws dynamodb get-item {table} --consistent-read --key '{key}' --query '{item}' --output json"
    return f'aws dynamodb put-item {table} --item "$({claim})"'


def _end_without_leader(naming: ClusterNames, region: str) -> str:
    """Return the command that removes termination hooks and retained instances from deleted groups."""
    retained = 'Instances[?LifecycleState==`"Terminating:Retained"`].InstanceId'
    query = f'AutoScalingGroups[?MaxSize==`0`].[AutoScalingGroupName, join(`" "`, {retained})]'
    return (
        f"aws autoscaling describe-auto-scaling-groups --region {region} "
        f"--filters Name=tag:{TAG_CLUSTER},Values={naming.cluster} --query '{query}' --output text | "
        "while read -r group retained; do "
        f'aws autoscaling delete-lifecycle-hook --region {region} --auto-scaling-group-name "$group" '
        f"--lifecycle-hook-name {TERMINATION_HOOK}; "
        "for instance in $retained; do "
        f"aws autoscaling terminate-instance-in-auto-scaling-group --region {region} "
        '--instance-id "$instance" --no-should-decrement-desired-capacity; done; done'
    )
