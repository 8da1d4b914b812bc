"""The list of checks. Each is a pure function that takes the context and yields findings."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import replace

from quorate.deploy.check import (
    addresses,
    anonymous_volumes,
    dropped_settings,
    host_needs,
    labels,
    local_data,
    moved_stacks,
    ports,
    retyped_values,
    service_roles,
    updates,
    validation,
    volumes,
)
from quorate.deploy.check.context import Context
from quorate.deploy.findings import Finding, Level
from quorate.deploy.read.compose_document import locate


def _check_scheduling(context: Context) -> Iterable[Finding]:
    """Report unschedulable tasks, unless a problem with the service's pin or volume already explains them."""
    problems = (finding for finding in context.plan.findings if finding.level is Level.PROBLEM)
    explained = {problem.subject for problem in problems if problem.code.startswith(("pin-", "volume"))}
    return (finding for finding in context.capacity.findings if finding.subject not in explained)


CHECKS: tuple[Callable[[Context], Iterable[Finding]], ...] = (
    # Settings that the engine or the nodes would reject
    validation.check_objects,
    ports.check_ports,
    host_needs.check_sysctls,
    volumes.check_unusable_mounts,
    service_roles.check_service_roles,
    # Insufficient capacity
    _check_scheduling,
    host_needs.check_generic_resources,
    addresses.check_network_sizes,
    # Risks to data
    anonymous_volumes.check_anonymous_volumes,
    volumes.check_replaced_mounts,
    volumes.check_split_volumes,
    volumes.check_one_off_volumes,
    local_data.check_local_data,
    # Dropped protections
    host_needs.check_host_network,
    labels.check_logins,
    # Settings that would not run as written
    dropped_settings.check_bind_sources,
    dropped_settings.check_passed_variables,
    dropped_settings.check_port_addresses,
    dropped_settings.check_restart,
    dropped_settings.check_subpaths,
    retyped_values.check_retyped_values,
    addresses.check_bridge_overlaps,
    updates.check_aliases,
    updates.check_only_tasks,
    labels.check_secret_labels,
    labels.check_service_labels,
    validation.check_network_changes,
    # Differences from the swarm that a stack was written for
    moved_stacks.check_listeners,
    moved_stacks.check_skipped_managers,
    moved_stacks.check_cronjob_labels,
)


def run_checks(context: Context) -> tuple[Finding, ...]:
    """Return the findings of all steps, each once. One without a line gets that of its service."""
    findings = [*context.plan.findings, *context.skipped]
    findings += (finding for check in CHECKS for finding in check(context))
    return tuple(dict.fromkeys(_located(finding, context) for finding in findings))


def _located(finding: Finding, context: Context) -> Finding:
    if finding.file or finding.subject not in context.specs.services:
        return finding
    file, line = locate(context.documents, "services", finding.subject.removeprefix(f"{context.stack}_"))
    return replace(finding, file=file, line=line)
