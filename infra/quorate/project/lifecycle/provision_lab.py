"""The steps of `quorate up` in a lab project. It asks no question, but deleting data needs `--allow`."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from dataclasses import asdict
from functools import partial
from typing import Any

from quorate.client.peers import refuse_older_cluster
from quorate.errors import UsageError
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.consent import Review
from quorate.project.lifecycle.external_dns import CertificateSteps
from quorate.project.lifecycle.interfaces import Commands, Console
from quorate.project.lifecycle.lab_preview import preview_lab
from quorate.project.lifecycle.lab_state import lab_state
from quorate.project.lifecycle.open_project import open_account, with_cluster_of
from quorate.project.lifecycle.prerequisites import check_lab, check_lab_domains
from quorate.project.lifecycle.snapshot_restores import offered_restores, restore_steps, with_restores
from quorate.project.lifecycle.stack_settings import settings_of
from quorate.project.lifecycle.steps import Result, Step, UpOptions
from quorate.pulumi_project import Project, Stack


def provision_lab(
    project: Project, stack: Stack, options: UpOptions, console: Console, commands: Commands
) -> tuple[Result, list[Account]]:
    """Return the result, and the accounts of the clusters that then run. A check returns none."""
    check_lab(project, stack, console, commands)
    state = lab_state(stack)
    review = Review(console, options.allowed)
    steps = ["start or update the lab"]
    records = []
    restores: list[Step] = []
    settings = settings_of(stack)
    if not options.check and settings and any(entry.has_external_certificate for entry in settings.ingress):
        commands.lab("start", "--no-hints")
    if account := _running_account(project, with_cluster_of(stack, state)):
        if options.deploys:  # The preview refuses any other change of an older cluster.
            refuse_older_cluster(account.table)
        check_lab_domains(stack, account.region, console)
        certificates = CertificateSteps(stack, account, options.timeout, console)
        for name, step in (*certificates.requests(), *certificates.waits()):
            steps.insert(-1, name)
            if not options.check:
                step()
        certificates.show(records := certificates.records)
        is_new = stack.has_settings and not account.has_table()
        if is_new:
            snapshots = offered_restores(account, stack, settings)
            review.add_retained(account, with_restores(settings, snapshots))
            restores += restore_steps(stack, snapshots)
            steps[-1:-1] = [name for name, _ in restores]
        show_costs = partial(_show_costs, options, console, account.region)
        if (stack.calls_cluster or not is_new) and not certificates.missing and not restores:
            preview = preview_lab(console, lambda refused: show_costs(refused.costs))
            review.add_preview(stack, account, preview, state)
        show_costs(review.costs)
    review.show(check=options.check)
    accounts = []
    if options.check:
        console.show_list("Steps:", steps)
    else:
        review.require_allowed()
        review.record_consent()
        for name, step in restores:
            console.show(name)
            step()
        commands.lab("up", "--timeout", f"{options.timeout:g}", "--no-hints")
        accounts = _accounts(stack)
    result = {"steps": steps, "cost": None, "records": list(map(asdict, records)), **review.to_json()}
    return result | {"clusters": review.cluster_names(stack)}, accounts


def _show_costs(
    options: UpOptions, console: Console, region: str, costs: Mapping[str, Mapping[str, Any]]
) -> None:
    if options.check and costs:
        console.show("The lab costs nothing. This estimate is for the same cluster on AWS.")
        console.show_costs(costs, region)


def _accounts(stack: Stack) -> list[Account]:
    state = lab_state(stack)
    account = open_account(with_cluster_of(stack, state))
    return [account.of(cluster) for cluster in state.clusters] if stack.calls_cluster else [account]


def _running_account(project: Project, stack: Stack) -> Account | None:
    with suppress(UsageError):
        if (project.root / ".lab").exists():
            return open_account(stack)
    return None
