"""`quorate down` destroys a whole stack, so it refuses one that has more than a single cluster."""

from __future__ import annotations

import shlex
from collections.abc import Iterator

from quorate.client.stack_clusters import StackCluster, other_resources
from quorate.client.stack_state import name_of
from quorate.contract.cluster_names import ClusterNames
from quorate.contract.hook_times import DESTROY_PARALLELISM
from quorate.errors import Failed
from quorate.plurals import counted
from quorate.project.lifecycle.interfaces import Console
from quorate.project.lifecycle.pulumi_stack import StackState
from quorate.pulumi_project import Stack
from quorate.settings.destroy_commands import ask_to_dissolve, delete_data_command
from quorate.suggestions import Target, suggest

_LISTED_RESOURCES = 20


def require_only_cluster(stack: Stack, state: StackState, console: Console) -> None:
    """Show the steps for `pulumi destroy` and raise Failed, if that would delete more than one cluster."""
    others = [name_of(resource["urn"]) for resource in other_resources(state.entries)]
    clusters = state.clusters
    if not others and len(clusters) < 2:
        return
    listed = others[:_LISTED_RESOURCES]
    if len(others) > len(listed):
        listed.append(f"and {len(others) - len(listed)} more")
    console.show_list(f"Stack {stack.name} has:", [*(f"cluster {entry.name}" for entry in clusters), *listed])
    if not clusters:
        raise no_cluster(stack)
    console.show_list("To destroy all of them:", _steps(stack, state))
    contents = counted(len(clusters), "cluster")
    if others:
        contents += f" and {counted(len(others), 'resource')} of your own"
    raise Failed(
        f"stack {stack.name} has {contents}, and {suggest('down')} removes only a stack with nothing but one "
        "cluster. Nothing was changed. Follow the steps above"
    )


def no_cluster(stack: Stack) -> Failed:
    return Failed(
        f"stack {stack.name} has no cluster. Nothing was changed. To delete what a destroyed cluster has "
        f"left, run `{delete_data_command('NAME', 'REGION', 'ID')}`"
    )


def _steps(stack: Stack, state: StackState) -> Iterator[str]:
    name = stack.qualified_name or stack.name
    selection = f"--stack {shlex.quote(name)}"
    if any(resource.get("protect") for resource in state.resources):
        setting = "set `quorate:protect: false`, and " if stack.has_settings else ""
        yield f"# First {setting}give each protected Cluster or resource `protect=False`. Apply that:"
        yield Target(pulumi_stack=name).command_line("up --no-deploy")
    if stack.is_lab:
        yield "quorate lab deploy --destroy"
        yield "# Delete the data that remains, with the lab:"
        yield "quorate lab down"
        return
    for cluster in state.clusters:
        if not cluster.exports.get("groups", {}).get("workers"):
            yield f"# Cluster {cluster.name} has no pools, so let its last managers terminate:"
            yield ask_to_dissolve(ClusterNames(cluster.name), _region(stack, cluster))
    yield f"pulumi destroy --parallel {DESTROY_PARALLELISM * len(state.clusters)} {selection}"
    yield "# Backups, volumes and keys remain, and are billed. List them, and delete them once you confirm:"
    for cluster in state.clusters:
        accounts = sorted(cluster.accounts)
        account = accounts[0] if len(accounts) == 1 else "ID"
        yield delete_data_command(cluster.name, _region(stack, cluster), account)


def _region(stack: Stack, cluster: StackCluster) -> str:
    return cluster.region or stack.region or "REGION"
