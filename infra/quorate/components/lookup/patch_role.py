"""Keep an update from deleting the patch role unless the settings ask for that."""

from __future__ import annotations

from quorate.components.lookup.invokes import require_answer, wait_for_responses
from quorate.contract.cluster_names import ClusterNames
from quorate.settings import Settings
from quorate.settings.changes.stack import DeployedStack
from quorate.settings.problems import SettingsRefused
from quorate.settings.validation.github import missing_patch_workflow


def guard_patch_role(settings: Settings, deployed: DeployedStack, namespace: str) -> None:
    """Raise SettingsRefused if the role exists and `patchWorkflow` is omitted, or Unknown if IAM fails."""
    if not deployed.cluster or settings.github is None or settings.github.patch_workflow is not None:
        return
    name = ClusterNames(deployed.cluster).github_role("patch")
    if wait_for_responses(require_answer(f"the role {name}", "aws:iam/getRole:getRole", name=name)):
        raise SettingsRefused(namespace, [missing_patch_workflow(settings)])
