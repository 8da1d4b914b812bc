"""Find the cluster of a stack whose own program calls `Cluster`. Only Pulumi's state has its name."""

from __future__ import annotations

import json
from contextlib import suppress

from quorate.client.programs import output_of
from quorate.client.stack_clusters import StackCluster, owned_clusters
from quorate.errors import Explanation, Failed, UsageError
from quorate.pulumi_project import Stack
from quorate.suggestions import suggest


class NoClusterYet(UsageError):
    """The stack's state has no cluster."""


def with_deployed_cluster(stack: Stack) -> Stack:
    """Return the stack with the name and the region of its cluster. Raises UsageError unless it has one."""
    if stack.has_settings or stack.selected_cluster:
        return stack
    named = ""
    with suppress(UsageError):  # The file may still have the keys from `quorate init`.
        named = stack.cluster
    try:
        clusters = deployed_clusters(stack)
    except Failed as error:
        if named:
            return stack
        cause = f"cannot read the cluster of stack {stack.name} from Pulumi's state: {error}"
        raise UsageError(Explanation(cause, "Name it with --cluster, which needs no state")) from error
    clusters = [cluster for cluster in clusters if cluster.name == named] or clusters
    if len(clusters) == 1:
        return stack.with_cluster(clusters[0].name, clusters[0].region)
    if clusters:
        names = ", ".join(cluster.name for cluster in clusters)
        raise UsageError(f"stack {stack.name} has several clusters ({names}). Name one with --cluster")
    if named:
        return stack
    raise NoClusterYet(
        f"stack {stack.name} has no cluster. Create it with {suggest('up')}, or name one with --cluster"
    )


def deployed_clusters(stack: Stack) -> list[StackCluster]:
    """Raise Failed if the state cannot be read. This needs no passphrase, and takes no lock."""
    from quorate.client.aws.delegated_credentials import pulumi_environment  # noqa: PLC0415 - slow

    options = ["--non-interactive", "--cwd", str(stack.root)]
    with pulumi_environment(stack.region, stack.profile) as environment:
        environment["PULUMI_SKIP_UPDATE_CHECK"] = "true"
        # Without a login, other Pulumi commands may choose a backend themselves.
        output_of(["pulumi", "whoami", *options], env=environment)
        try:
            export = ["pulumi", "stack", "export", "--stack", stack.qualified_name or stack.name]
            output = output_of([*export, *options], env=environment)
        except Failed as error:
            if "no stack named" in str(error):
                return []
            raise
    try:
        return owned_clusters(json.loads(output)["deployment"].get("resources") or ())
    except (ValueError, LookupError, TypeError, AttributeError) as error:
        raise Failed(f"`pulumi stack export` printed no state ({error!r:.100})") from error
