"""Everything that `quorate up` needs, reported at once before it creates anything."""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, timedelta

from quorate.client.access.session_manager import PLUGIN
from quorate.client.aws.session import ROLE_CACHE, final_expiry
from quorate.cluster.pools.group import PoolGroup
from quorate.errors import Failed, QuorateError, Unknown
from quorate.image.amis import ImageRegion
from quorate.plurals import counted
from quorate.project.doctor.account import IDENTITY_PROVIDER
from quorate.project.doctor.account_facts import AwsReader
from quorate.project.doctor.check import Check, Status
from quorate.project.doctor.domains import check_delegations
from quorate.project.doctor.project_files import namespace_of
from quorate.project.doctor.tools import PULUMI_INSTALL
from quorate.project.github.repository import Repository, resolve_repository
from quorate.project.lifecycle.interfaces import Commands, Console
from quorate.project.lifecycle.node_images import image_parameters, unpublished
from quorate.project.lifecycle.open_project import open_account
from quorate.project.lifecycle.program import plan_update
from quorate.project.lifecycle.pulumi_stack import PulumiStack
from quorate.project.lifecycle.stack_settings import settings_of
from quorate.pulumi_project import Project, Stack
from quorate.settings.changes.pools import check_warm_pools
from quorate.settings.preflight.check_account import SCALING_ROLE
from quorate.settings.problems import SettingsRefused
from quorate.yaml_limits import read_limited

_FOR_IMAGES = ("packer", "image variables", "image tasks", "build network")
_FOR_DEPLOYMENT = ("docker compose", "docker buildx", "builder", "application")


@dataclass
class Missing:
    """The prerequisites that `quorate up` provides itself. `images` are SSM parameters."""

    images: list[str]
    scaling_role: bool = False
    packages: bool = False
    repository_ids: Repository | None = None
    vendored: dict[str, bytes] = field(default_factory=dict)
    warnings: list[str] = field(default_factory=list)


def check_lab(project: Project, stack: Stack, console: Console, commands: Commands) -> None:
    _require(commands.doctor(project, stack), console)


def check_lab_domains(stack: Stack, region: str, console: Console) -> None:
    if settings := settings_of(stack):
        _require(check_delegations(AwsReader(region), settings), console)


def check_aws(
    project: Project,
    stack: Stack,
    pulumi: PulumiStack,
    console: Console,
    commands: Commands,
    *,
    deploys: bool,
) -> Missing:
    """Raise Failed or Unknown after showing every problem that the user must correct."""
    checks = [*commands.doctor(project, stack), *_check_passphrase(stack, pulumi)]
    missing = Missing(image_parameters(stack))
    if all(check.status is Status.OK for check in checks if check.name in ("credentials", "region")):
        try:
            region = open_account(stack).region
            missing.images = unpublished(stack, ImageRegion.of(region))
            checks += _check_expiry(region, stack)
        except Unknown as error:
            checks.append(Check("images", Status.UNKNOWN, str(error)))
        checks += _check_warm_pools(stack)
    if (settings := settings_of(stack)) and settings.github and not settings.github.repository_id:
        try:
            missing.repository_ids = resolve_repository(settings.github.repository)
            checks += _check_branch(settings.github.branch, missing.repository_ids.default_branch)
        except QuorateError as error:
            status = Status.UNKNOWN if isinstance(error, Unknown) else Status.FAILED
            checks.append(Check("github", status, str(error)))
    program = plan_update(project.root, has_workflows=bool(settings and settings.github))
    if any(check.name == PULUMI_INSTALL.name and check.status is Status.WARNING for check in checks):
        program = replace(program, installs=False)
    missing.vendored = program.files
    missing.packages = program.installs
    unneeded: list[str] = []
    if not missing.images:
        unneeded += _FOR_IMAGES
    if not deploys:
        unneeded += _FOR_DEPLOYMENT
    required = (IDENTITY_PROVIDER, PLUGIN) if deploys else (IDENTITY_PROVIDER,)
    remaining = []
    for check in checks:
        if f"must have the role {SCALING_ROLE}" in check.message:
            missing.scaling_role = True
        elif check.name in required and check.status is Status.WARNING:
            remaining.append(replace(check, status=Status.FAILED))
        elif check.name not in unneeded and not program.fixes(check):
            remaining.append(check)
    _require(remaining, console)
    missing.warnings = [
        f"{check.name}: {check.message}" for check in remaining if check.status is Status.WARNING
    ]
    return missing


def _check_warm_pools(stack: Stack) -> Iterator[Check]:
    """The program refuses the same, but it runs only after the images are built."""

    def warm_image(pool: str) -> str:
        account = open_account(stack)
        group = PoolGroup(stack.cluster, account.table.session, pool)
        found = account.call("autoscaling.describe_auto_scaling_groups", AutoScalingGroupNames=[group.name])
        is_warm = any("WarmPoolConfiguration" in raw for raw in found["AutoScalingGroups"])
        return group.configured_launch().image if is_warm else ""

    try:
        if settings := settings_of(stack, skip_encrypted=True):
            check_warm_pools(settings, warm_image, namespace_of(stack))
    except SettingsRefused as error:
        yield Check("warm pools", Status.FAILED, str(error))


def _check_branch(trusted: str, default: str) -> Iterator[Check]:
    """`quorate init` works offline, and may have taken the branch that was checked out."""
    if trusted != default:
        message = f"pushes to {trusted} deploy, but the default branch is {default}"
        fix = "GitHub schedules patching only there. Correct github.branch and quorate-deploy.yml"
        yield Check("github", Status.WARNING, message, fix)


def _check_expiry(region: str, stack: Stack) -> Iterator[Check]:
    expiries = [expiry for profile in {None, stack.profile} if (expiry := final_expiry(region, profile))]
    if expiries and (left := min(expiries) - datetime.now(UTC)) <= timedelta(hours=1):
        minutes = counted(left // timedelta(minutes=1), "minute")
        message = f"the AWS credentials expire in {minutes}. Pulumi then fails, and cannot save state to S3"
        fix = (
            "Export new keys. For MFA, raise the role's maximum session duration and the profile's "
            f"duration_seconds, and empty {ROLE_CACHE}"
        )
        yield Check("expiry", Status.WARNING, message, fix)


def _check_passphrase(stack: Stack, pulumi: PulumiStack) -> Iterator[Check]:
    if {"PULUMI_CONFIG_PASSPHRASE", "PULUMI_CONFIG_PASSPHRASE_FILE"} & os.environ.keys():
        return
    with suppress(Failed):  # The login has its own check.
        text = read_limited(stack.file)
        if b"encryptionsalt:" in text or not (
            b"secretsprovider:" in text or pulumi.backend().startswith("http")
        ):
            fix = "Set PULUMI_CONFIG_PASSPHRASE or PULUMI_CONFIG_PASSPHRASE_FILE"
            yield Check("pulumi passphrase", Status.FAILED, "not set; this state backend needs one", fix)


def _require(checks: Iterable[Check], console: Console) -> None:
    shown = [check for check in checks if check.status not in (Status.OK, Status.SKIPPED)]
    for check in shown:
        console.show_check(check)
    if blocking := [check.status for check in shown if check.status is not Status.WARNING]:
        error = Failed if Status.FAILED in blocking else Unknown
        raise error(
            f"{counted(len(blocking), 'check')} did not pass. Nothing was changed. Apply the fixes above"
        )
