"""The stack's output `destroy`: what an operator runs beside `pulumi destroy`, with the AWS CLI.

The steward lets a cluster end once every slot's and every pool's group closes. In a stack without pools a
replacement of all managers closes as much, so there the operator says in the table that the end is meant.

AWS deletes no group with a retained instance, and only a leader ends those. Where none is left, the
termination hooks of the closing groups go first, which completes what waits for them, and then the retained
instances.
"""

from __future__ import annotations

from quorate.components.naming import Naming
from quorate.contract.cluster_names import TAG_CLUSTER, TERMINATION_HOOK
from quorate.contract.items import CLAIM_ITEM, DISSOLVE_ITEM, ITEM_KEY
from quorate.settings.problems import is_configuration


def destroy_commands(
    naming: Naming, region: str, *, pools: bool, protect: bool, namespace: str = "quorate"
) -> str:
    """Returns the commands, each on one line below the comment that says when it is needed.

    Whoever runs all of it unprotects nothing: that takes a `pulumi up`, so it is a comment.
    """
    lines = [
        "# If pulumi destroy waits for groups and no manager leads any more:",
        _end_without_leader(naming, region),
    ]
    if not pools:
        lines = [
            "# Before pulumi destroy, as this stack has no pool that closes with the managers:",
            _ask_to_dissolve(naming, region),
            *lines,
        ]
    if protect:
        configured = is_configuration(namespace)
        step = f"pulumi config set {namespace}:protect false &&" if configured else "pass protect=False, then"
        lines = [f"# The stack is protected. Before pulumi destroy: {step} pulumi up", *lines]
    return "\n".join(lines)


def _ask_to_dissolve(naming: Naming, region: str) -> str:
    """Writes the item `dissolve` with the swarm's id, which the claim has."""
    table = f"--region {region} --table-name {naming.table}"
    key = f'{{"{ITEM_KEY}": {{"S": "{CLAIM_ITEM}"}}}}'
    item = f'{{{ITEM_KEY}: {{S: `"{DISSOLVE_ITEM}"`}}, cluster_id: Item.cluster_id}}'
    claim = f"aws dynamodb get-item {table} --consistent-read --key '{key}' --query '{item}' --output json"
    return f'aws dynamodb put-item {table} --item "$({claim})"'


def _end_without_leader(naming: Naming, region: str) -> str:
    """Deletes the termination hook of each closing group, and then ends its retained instances."""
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
