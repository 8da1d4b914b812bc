"""Select and run the checks for the working directory, or for one stack."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import nullcontext, suppress
from dataclasses import replace

import boto3
from botocore.exceptions import BotoCoreError

from quorate._version import __version__
from quorate.app.application import find_root
from quorate.client.program_clusters import with_deployed_cluster
from quorate.errors import Explanation, Failed, QuorateError, Unknown, UsageError
from quorate.image.packer import Packer
from quorate.image.platforms import read_platform
from quorate.image.variables import own_variables
from quorate.image.workspace import find_workspace, use_account_of
from quorate.project.doctor import account, project_files, tools
from quorate.project.doctor.account_facts import AwsReader
from quorate.project.doctor.build_tools import check_build_tools
from quorate.project.doctor.check import Check, Status
from quorate.project.doctor.free_plan import FREE_TIER_REGION, check_free_plan
from quorate.project.doctor.image_build import check_image_tasks, check_patch_key
from quorate.project.doctor.lab_host import diagnose_lab
from quorate.project.lab_install import docker_plugins
from quorate.pulumi_project import Project, Stack, find_project

PROVIDER_ONLY_KEYS = {"aws:assumeRole", "aws:assumeRoles", "aws:assumeRoleWithWebIdentity", "aws:accessKey"}
"""With these, Pulumi may use another account than boto3 does."""


def diagnose(stack_name: str | None, region: str | None, *, fix: bool) -> Iterator[Check]:
    """Run the checks that apply to the working directory."""
    yield Check("quorate", Status.OK, __version__)
    try:
        project = find_project()
        if project is None and stack_name:
            yield Check(
                "project", Status.FAILED, "no Pulumi.yaml was found", "Run this in the project directory"
            )
        elif project is None:
            yield from diagnose_machine(region)
            yield from diagnose_application(check_builder=True)
        else:
            stack = project.stack(stack_name)
            if not (stack.has_settings or stack.is_lab or stack.region or region):
                with suppress(UsageError):  # The program's own provider may set the region.
                    stack = with_deployed_cluster(stack)
            yield from stack_checks(project, stack, region, fix=fix)
    except UsageError as error:
        yield Check("project", Status.FAILED, str(error), "Correct this, then run `quorate doctor` again")


def stack_checks(
    project: Project, stack: Stack, region: str | None = None, *, fix: bool = False
) -> Iterator[Check]:
    """Run every check for a stack, and for the application around the working directory."""
    with docker_plugins() if stack.is_lab and find_root() else nullcontext():
        if stack.is_lab:
            yield from diagnose_lab()
            yield from project_files.check_configuration(stack)
        else:
            yield from diagnose_stack(project, stack, region, fix=fix)
        yield from diagnose_application(check_builder=not stack.is_lab)


def diagnose_machine(region: str | None) -> Iterator[Check]:
    """Run the checks that need no project."""
    yield from _check_tools(region)
    yield from account.check_credentials(region or _configured_region() or "us-east-1")
    fix = "Run `quorate init DIR`, then run this again in DIR"
    yield Check("preflight", Status.SKIPPED, "not in a project", fix)


def diagnose_stack(project: Project, stack: Stack, region: str | None, *, fix: bool) -> Iterator[Check]:
    """Run every check for a stack. `fix` creates Auto Scaling's service-linked role if it is missing."""
    try:
        use_account_of(stack)
        conflict = None
    except (Failed, Unknown) as error:
        reason = Explanation.of(error.args[0])
        status = Status.FAILED if isinstance(error, Failed) else Status.UNKNOWN
        conflict = Check("credentials", status, reason.cause, reason.remedy or account.RETRY)
    region = region or stack.region or _configured_region()
    source = find_workspace().variables
    yield from _check_tools(region)
    yield from project_files.check_environment(project.root)
    settings = yield from project_files.check_configuration(stack)
    yield (variables := project_files.check_image_variables(source, region))
    yield from check_image_tasks(find_workspace().root)
    if not region:
        yield Check("region", Status.FAILED, "no region is set", f"Set aws:region in {stack.file.name}")
        return
    if conflict:
        yield conflict
        return
    if keys := PROVIDER_ONLY_KEYS & {*stack.config, *stack.defaults}:
        message = f"not run, because {min(keys)} applies only to Pulumi"
        yield Check("preflight", Status.WARNING, message, "Run `pulumi preview`, or use aws:profile instead")
        return
    caller = yield from account.check_credentials(region)
    if caller and not stack.has_settings:
        yield from account.check_scaling_role(aws := AwsReader(region), fix=fix)
        yield from account.report_errors(aws)
        return
    if caller is None or settings is None:
        message = "needs credentials and a valid configuration"
        yield Check("preflight", Status.SKIPPED, message, "Fix the problems above")
        return

    aws = AwsReader(region)
    yield from account.check_preflight(aws, caller, stack, settings, fix=fix)
    if settings.monitoring:
        yield from account.check_subscribers(region, stack.cluster)
    plans = AwsReader(FREE_TIER_REGION)
    if caller.startswith("arn:aws:"):
        yield from check_free_plan(aws, plans, settings, project_files.namespace_of(stack))
    aws.errors |= plans.errors
    yield from account.report_errors(aws)
    if variables.status is not Status.FAILED:
        builder = AwsReader(own_variables("region", source).get("region", region))
        yield from account.check_build_network(
            builder, Packer(vars_folder=source).given("region"), settings.network
        )
        if builder.region == region:
            yield from check_patch_key(builder, source, settings)
        yield from account.report_errors(builder)


def diagnose_application(*, check_builder: bool) -> Iterator[Check]:
    """Check the build tools, if there is an application. The lab has a builder of its own."""
    if root := find_root():
        architecture = None
        with suppress(QuorateError):  # The image variables have their own check.
            architecture = read_platform(find_workspace().variables).architecture
        yield from check_build_tools(
            root, architecture if check_builder and "QUORATE_BUILD_HOST" not in os.environ else None
        )


def _check_tools(region: str | None) -> Iterator[Check]:
    for tool in tools.TOOLS:
        check = tools.check_tool(tool)
        if tool is tools.PULUMI and check.status is Status.OK:
            yield tools.check_tool(tools.PULUMI_INSTALL)
            yield tools.check_pulumi_login(region)
        elif tool.name == tools.CURRENT_PLUGIN.name and check.status is Status.OK:
            yield check
            if (current := tools.check_tool(tools.CURRENT_PLUGIN)).status is not Status.OK:
                # `quorate up` stops at a warning that has the plugin's own name.
                yield replace(current, name=f"{tool.name} version")
        else:
            yield check
    yield tools.check_ansible()


def _configured_region() -> str | None:
    with suppress(BotoCoreError):  # The credentials check reports an invalid profile.
        return os.environ.get("AWS_REGION") or boto3.Session().region_name
    return None
