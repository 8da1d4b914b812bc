"""The decisions of `quorate init`: its default name and region, its databases, and the next commands."""

from __future__ import annotations

import os
import re
import shlex
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

import boto3

from quorate.app.init.decisions import Target
from quorate.errors import UsageError
from quorate.project.init.blueprint import (
    Blueprint,
)

if TYPE_CHECKING:
    from quorate.app.init.file import Overlay


def target_of(blueprint: Blueprint, database: str | None) -> Target:
    """Describe what the new cluster will offer to its application."""
    without_rds = ""
    if database == "container":
        without_rds = "you passed --database container"
    elif blueprint.size.zone_count == 1:
        without_rds = "RDS needs two zones, as with --size small"
    return Target(
        blueprint.cluster,
        blueprint.region,
        blueprint.size.zone_count,
        efs=True,
        routes=bool(blueprint.domain),
        without_rds=without_rds,
        efs_backups=True,
        domain=blueprint.domain,
    )


def project_name(directory: str) -> str:
    name = re.sub(r"[^\w-]+", "-", directory, flags=re.ASCII).lstrip("-_") or directory
    return f"app-{name}" if name[:1].isdigit() else name


def configured_region() -> str:
    if region := os.environ.get("AWS_REGION") or boto3.Session().region_name:
        return region
    raise UsageError("no AWS region is configured: pass --region, or --lab for a cluster on this machine")


def with_databases(blueprint: Blueprint, overlay: Overlay | None, choice: str | None) -> Blueprint:
    databases = overlay.databases() if overlay else {}
    if choice and bool(databases) != (choice == "managed"):
        reason = "the application has no PostgreSQL service"
        if overlay and overlay.decisions:
            kept = ((name, own.stays_container) for name, own in overlay.decisions.services.items())
            reason = "; ".join(f"{name} cannot use RDS: {why}" for name, why in kept if why) or reason
        elif overlay:
            reason = "compose.quorate.yaml exists and decides otherwise"
        raise UsageError(f"invalid --database {choice}: {reason}. Change that, or omit the option")
    return replace(blueprint, databases=tuple(sorted(databases.items())))


def next_commands(blueprint: Blueprint, directory: Path) -> list[str]:
    enter = [] if directory.resolve() == Path.cwd() else [f"cd {shlex.quote(str(directory))}"]
    if blueprint.for_application:
        return [*enter, "quorate up"]
    deploy = blueprint.deploy_command
    url = f"https://{blueprint.domain.replace('*', 'www')}/"
    curl = f"curl --fail --retry 30 --retry-delay 10 --retry-all-errors {url}"
    if blueprint.dns == "external" and not blueprint.is_lab:
        return [*enter, "pulumi login", "quorate up", deploy, curl]
    if blueprint.is_lab:
        start = "quorate up" if blueprint.dns == "external" else "quorate lab up"
        https = ["quorate lab image web", deploy, f"quorate lab outside -- {curl} --insecure"]
        serve = https if blueprint.domain else [deploy]
        return [*enter, start, "quorate lab image busybox", *serve, "quorate lab down"]
    serve = [deploy, curl] if blueprint.domain else []
    up = f"pulumi up --stack {blueprint.stack}"
    return [*enter, "pulumi login", "quorate doctor --fix", "quorate image build", up, *serve]
