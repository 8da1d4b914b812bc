"""Check the text of the running stack's file, which Pulumi does not pass to the program."""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path

import pulumi

from quorate.errors import UsageError
from quorate.pulumi_project import Stack, find_project
from quorate.settings import Settings
from quorate.settings.preflight.check_stack_file import retyped_findings
from quorate.settings.preflight.findings import Finding, conclude


def running_stack() -> Stack | None:
    """Return None if the configuration comes from elsewhere, as with the Automation API or --config-file."""
    with suppress(UsageError):
        project = find_project(Path(pulumi.runtime.get_root_directory() or "."))
        if project and project.name == pulumi.get_project():
            return project.stack(pulumi.get_stack())
    return None


def check_stack_file(settings: Settings, namespace: str, *, is_new: bool) -> None:
    """Warn of the values that YAML has changed, or raise `PreflightRefused` for those of a new stack."""
    findings: list[Finding] = []
    with suppress(UsageError):
        if stack := running_stack():
            findings += retyped_findings(stack, is_new=is_new)
    for line in conclude(findings, settings.preflight, namespace):
        pulumi.log.warn(line)
