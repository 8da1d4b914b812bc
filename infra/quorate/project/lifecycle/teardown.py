"""Name the data that is destroyed with a cluster, and let its nodes terminate."""

from __future__ import annotations

import time
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress

from quorate.client.waiting import polls
from quorate.contract.cluster_names import TAG_CLUSTER, TERMINATION_HOOK
from quorate.contract.items import CLAIM_ITEM, DISSOLVE_ITEM, INVENTORY_ITEM, ITEM_KEY
from quorate.contract.reports import OLD_SECONDS
from quorate.errors import Failed, Unknown
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.data_kinds import loss_of
from quorate.project.lifecycle.pulumi_stack import PulumiStack, StackState
from quorate.swarm.cloud.inventory_store import decode
from quorate.swarm.state.inventories import NodeInventory

_TERMINATION_SECONDS = 300.0


def local_data(account: Account, instances: Sequence[str] | None = None) -> Iterator[str]:
    """Yield the data on the own disks of these nodes, or of all, as the leader has last seen it."""
    is_current = False
    inventories: dict[str, NodeInventory] = {}
    with suppress(ValueError):
        if account.has_table():
            inventories = account.table.read_item(INVENTORY_ITEM, decode) or {}
            is_current = _has_leader(account)
    for instance in account.instances() if instances is None else instances:
        if inventory := inventories.get(instance):
            yield from (f"{mount} on {instance}" for mount in (*inventory.data, *inventory.replicated))
        if not is_current or not inventory or inventory.truncated or inventory.from_specs:
            yield f"any volumes on {instance}, which has not reported all of them"


def stack_data(state: StackState) -> list[str]:
    return [loss.data for loss in map(loss_of, state.resources) if loss]


def destroy(account: Account, pulumi: PulumiStack) -> None:
    """Run `pulumi destroy` with the steps of the stack output `destroy`."""
    apply(pulumi, "destroy", [account])


def apply(pulumi: PulumiStack, operation: str, removed: Sequence[Account]) -> None:
    """Run `pulumi up` or `pulumi destroy`, and let the nodes of the clusters that it removes terminate."""

    def release_nodes() -> None:
        for account in removed:
            _release_without_leader(account)

    with ExitStack() as consents:
        for account in removed:
            consents.enter_context(_dissolving(account))
        pulumi.apply(operation, release_nodes, removed_clusters=len(removed))


@contextmanager
def _dissolving(account: Account) -> Iterator[None]:
    claim = account.table.get(CLAIM_ITEM) if account.has_table() else None
    requested_earlier = claim and account.table.get(DISSOLVE_ITEM)
    if claim and "cluster_id" in claim:
        account.table.write(DISSOLVE_ITEM, cluster_id=claim["cluster_id"]["S"])
    try:
        yield
    except BaseException:
        if not requested_earlier:  # Another operator's removal may hold the stack's lock.
            with suppress(Unknown):
                cancel(account)
        raise


def cancel(account: Account) -> None:
    """Withdraw the consent to dissolve the swarm. With it, replacing all managers would destroy the swarm."""
    if account.has_table():
        key = {ITEM_KEY: {"S": DISSOLVE_ITEM}}
        account.call(
            "dynamodb.delete_item",
            ignore=["ResourceNotFoundException"],
            TableName=account.table.table,
            Key=key,
        )


def require_removed(account: Account) -> None:
    """Wait for the last instances to terminate. Raises Failed if the cluster still exists."""
    for _ in polls(5, _TERMINATION_SECONDS):
        remains = account.instances()
        if account.has_table():
            remains = [*remains, "its table"]
        if not remains:
            return
    raise Failed(
        f"cluster {account.cluster} still has {', '.join(remains)}, so its retained data was not touched. "
        "Remove them, and run this command again"
    )


def _has_leader(account: Account) -> bool:
    report = account.table.report()
    return report is not None and report.age(time.time()) < OLD_SECONDS


def _release_without_leader(account: Account) -> None:
    """Only a leader completes termination hooks, so without one they would block the groups' deletion."""
    with suppress(Unknown):  # Groups and the table disappear meanwhile. The next poll tries again.
        if _has_leader(account):
            return
        own = [{"Name": f"tag:{TAG_CLUSTER}", "Values": [account.cluster]}]
        closing = "AutoScalingGroups[?MaxSize==`0`]"
        for group in account.call("autoscaling.describe_auto_scaling_groups", closing, Filters=own):
            account.call(
                "autoscaling.delete_lifecycle_hook",
                ignore=["ValidationError"],
                AutoScalingGroupName=group["AutoScalingGroupName"],
                LifecycleHookName=TERMINATION_HOOK,
            )
            for instance in group["Instances"]:
                if instance["LifecycleState"] == "Terminating:Retained":
                    account.call(
                        "autoscaling.terminate_instance_in_auto_scaling_group",
                        InstanceId=instance["InstanceId"],
                        ShouldDecrementDesiredCapacity=False,
                    )
