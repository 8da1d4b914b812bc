"""Open a stack's AWS account and its Pulumi state."""

from __future__ import annotations

import os
from collections.abc import Callable
from contextlib import AbstractContextManager

from quorate.client.find_cluster import find_cluster, find_region, use_stack
from quorate.client.request_table import RequestTable
from quorate.project.doctor.project_files import pulumi_python
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.pulumi_stack import PulumiStack, StackState, open_stack
from quorate.pulumi_project import Project, Stack


def open_account(stack: Stack) -> Account:
    """Point this process at the stack's account, or at its lab."""
    return Account(RequestTable(find_cluster(use_stack(stack)), find_region(None)))


def with_cluster_of(stack: Stack, state: StackState) -> Stack:
    """Select the first cluster of a program. Before it has one, the default name only opens the account."""
    if stack.has_settings:
        return stack
    if clusters := state.clusters:
        return stack.with_cluster(clusters[0].name, clusters[0].region)
    return stack.with_cluster(f"{stack.project}-{stack.name}")


def open_pulumi(
    project: Project, stack: Stack, selected: str | None, say: Callable[[str], None]
) -> AbstractContextManager[PulumiStack]:
    os.environ["PULUMI_PYTHON_CMD"] = pulumi_python()
    # Unlike `stack.name`, the first two may include an organization.
    name = selected or os.environ.get("PULUMI_STACK") or stack.name
    return open_stack(project.root, name, say, stack)
