"""Determine which cluster and region a command applies to."""

from __future__ import annotations

import os
import re
import shlex
import subprocess
import sys
from contextlib import suppress

from quorate.client.aws.credentials import declared_accounts, use_stack_credentials
from quorate.client.program_clusters import deployed_clusters, with_deployed_cluster
from quorate.errors import Failed, UsageError
from quorate.pulumi_project import Project, Stack, find_project
from quorate.resources import source_checkout

LAB_CLUSTER = "quorate-lab"
CLUSTER_NAME = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,254}")
QUORATE = (sys.executable, "-P", "-m", "quorate")
"""The command line that starts this installation's `quorate`, whether or not it is on PATH."""


def find_target(cluster: str | None, region: str | None, stack: str | None = None) -> tuple[str, str | None]:
    """Return the cluster and the region for a command's --cluster, --region and --stack options.

    The cluster comes from the first of: an option, QUORATE_CLUSTER, the project around the working
    directory, and the running lab. If it belongs to a stack or a lab, this process's AWS variables are
    changed to match, so that child processes reach the same cluster.
    """
    if stack:
        project = find_project()
        if cluster and not (project and project.stack(stack).calls_cluster):
            raise UsageError("--cluster and --stack both select a cluster. Pass only one of them")
        if project is None:
            raise UsageError(
                "--stack requires a project, but no Pulumi.yaml was found. Use --cluster instead"
            )
        selected = project.stack(stack)
        cluster = use_stack(selected.with_cluster(cluster) if cluster else selected)
    else:
        cluster = cluster or os.environ.get("QUORATE_CLUSTER")
        owner = stack_of(cluster, region) if cluster else None
        if owner:
            use_stack(owner)
    return find_cluster(cluster), find_region(region)


def find_cluster(name: str | None) -> str:
    """Return `name`, or else the default cluster as `find_target` describes it."""
    name = name or os.environ.get("QUORATE_CLUSTER") or _default_cluster()
    if not CLUSTER_NAME.fullmatch(name):
        raise UsageError(
            f"invalid cluster name {name!r:.80}: expected letters, digits, hyphens and underscores. "
            "`pulumi stack output cluster` prints the name"
        )
    return name


def find_region(name: str | None) -> str | None:
    """Return `name`, or else AWS_REGION, which the AWS CLI reads and boto3 does not."""
    return name or os.environ.get("AWS_REGION")


def _default_cluster() -> str:
    if project := _user_project():
        return use_stack(project.stack())
    return _use_lab(
        LAB_CLUSTER,
        "no cluster selected. Set QUORATE_CLUSTER, pass --cluster NAME, or run this in a project directory",
    )


def _user_project() -> Project | None:
    """Return the enclosing project, unless it is Quorate's own checkout.

    There, a command without options applies to the lab, even if a production stack is selected in Pulumi.
    """
    project = find_project()
    return project if project and project.root != source_checkout() else None


def stack_of(cluster: str, region: str | None) -> Stack | None:
    """Return the project's stack for a named cluster. An unreadable project does not block the command."""
    owners = []
    programs = []
    with suppress(UsageError):
        if project := _user_project():
            for name in project.stacks():
                with suppress(UsageError):
                    stack = project.stack(name)
                    if stack.calls_cluster:
                        programs.append(stack)
                    if (not region or _is_in_region(stack, region)) and stack.cluster == cluster:
                        owners.append(stack if stack.has_settings else stack.with_cluster(cluster))
    owners = owners or _programs_of(cluster, region, programs)
    if len(owners) > 1 and region:
        return None
    if len(owners) > 1:
        names = ", ".join(stack.name for stack in owners)
        raise UsageError(f"several stacks ({names}) have a cluster named {cluster}. Use --stack or --region")
    return owners[0] if owners else None


def _programs_of(cluster: str, region: str | None, stacks: list[Stack]) -> list[Stack]:
    """Return the stacks whose program may declare the cluster. State is read only if that is unclear."""
    for lab in (stack for stack in stacks if stack.is_lab and (stack.file.parent / ".lab").exists()):
        is_possible = not region or _is_in_region(lab, region)
        if is_possible and _lab_variables().get("QUORATE_CLUSTER") == cluster:
            return [lab.with_cluster(cluster)]
    stacks = [stack for stack in stacks if not stack.is_lab]
    with suppress(UsageError):
        selected = find_region(region)
        if _are_alike(stacks) and (not selected or _is_in_region(stacks[0], selected)):
            return [stacks[0].with_cluster(cluster)]
    owners = []
    for stack in stacks:
        with suppress(Failed, UsageError):
            owners += [
                stack.with_cluster(cluster, deployed.region)
                for deployed in deployed_clusters(stack)
                if deployed.name == cluster and (not region or deployed.region in (region, ""))
            ]
    with suppress(UsageError):
        in_region = [stack for stack in stacks if region and _is_in_region(stack, region)]
        if not owners and _are_alike(in_region):
            return [in_region[0].with_cluster(cluster)]
    return owners


def _are_alike(stacks: list[Stack]) -> bool:
    """Return whether there are stacks, and all of their files select the same region and account."""
    return len({(stack.region, stack.profile, str(declared_accounts(stack))) for stack in stacks}) == 1


def _is_in_region(stack: Stack, region: str) -> bool:
    """Return whether a stack can be in `region`.

    A stack with an encrypted profile never matches, so that --region works without reading the profile.
    """
    is_profile_readable = isinstance(stack.config.get("aws:profile", ""), str)
    return is_profile_readable and stack.region in {region, None}


def use_stack(stack: Stack) -> str:
    """Send this process's AWS calls to the stack's account or lab, and return the name of its cluster."""
    if stack.is_lab:
        named = stack.cluster if stack.has_settings else ""
        running = _use_lab(named, f"the lab of project {stack.project} is not running. Run `quorate lab up`")
        if not (cluster := stack.selected_cluster or running):
            raise UsageError(f"the lab of project {stack.project} has no cluster. Run `quorate lab up`")
        return cluster
    stack = with_deployed_cluster(stack)
    cluster = stack.cluster
    if stack.region:
        os.environ["AWS_REGION"] = stack.region
    use_stack_credentials(stack)
    return cluster


def _lab_variables() -> dict[str, str]:
    """Return the variables that select the lab, or none if it is not running."""
    lab = subprocess.run(
        [*QUORATE, "lab", "env"], stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    if lab.returncode != 0:
        return {}
    return dict(token.split("=", 1) for token in shlex.split(lab.stdout) if "=" in token)


def _use_lab(cluster: str, not_running: str) -> str:
    """Send this process's AWS calls to the lab, and return the name of the lab's cluster."""
    if not (variables := _lab_variables()):
        raise UsageError(not_running)
    for name in ("AWS_PROFILE", "AWS_DEFAULT_PROFILE", "AWS_SESSION_TOKEN"):
        os.environ.pop(name, None)
    # The lab has its own session-manager-plugin, Docker plugins and builder.
    for name, value in variables.items():
        if not name.startswith(("PULUMI_", "QUORATE_CLUSTER")):
            os.environ[name] = value
    return variables.get("QUORATE_CLUSTER", cluster)
