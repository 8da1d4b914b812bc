"""The steps of `quorate up` in a lab project. It asks no question, but deleting data needs `--allow`."""

from __future__ import annotations

import argparse
import os
import subprocess
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import asdict
from typing import Any

from quorate.cli.cost import print_costs
from quorate.cli.lifecycle import common
from quorate.cli.lifecycle.consent import Review
from quorate.cli.lifecycle.external_dns import CertificateSteps
from quorate.cli.lifecycle.prerequisites import check_lab, check_lab_domains
from quorate.cli.lifecycle.snapshot_restores import offered_restores, restore_steps, with_restores
from quorate.client.find_cluster import QUORATE
from quorate.client.peers import refuse_older_cluster
from quorate.contract.cost_report import REPORT_VARIABLE
from quorate.errors import EXIT_USAGE, Failed, Unknown, UsageError
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.lab_state import lab_state
from quorate.project.lifecycle.preview import Preview, parse_preview
from quorate.pulumi_project import Project, Stack


def provision_lab(
    arguments: argparse.Namespace, project: Project, stack: Stack, *, deploys: bool
) -> tuple[common.Result, list[Account]]:
    """Return the result, and the accounts of the clusters that then run. A check returns none."""
    check_lab(project, stack)
    state = lab_state(stack)
    review = Review(arguments)
    steps = ["start or update the lab"]
    records = []
    restores: list[common.Step] = []
    settings = common.settings_of(stack)
    if not arguments.check and settings and any(entry.has_external_certificate for entry in settings.ingress):
        common.quorate("lab", "start", "--no-hints")
    if account := _running_account(project, common.with_cluster_of(stack, state)):
        if deploys:  # The preview refuses any other change of an older cluster.
            refuse_older_cluster(account.table)
        check_lab_domains(stack, account.region)
        certificates = CertificateSteps(stack, account, arguments.timeout)
        for name, step in (*certificates.requests(), *certificates.waits()):
            steps.insert(-1, name)
            if not arguments.check:
                step()
        certificates.show(records := certificates.records)
        is_new = stack.has_settings and not account.has_table()
        if is_new:
            snapshots = offered_restores(account, stack, settings)
            review.add_retained(account, with_restores(settings, snapshots))
            restores += restore_steps(stack, snapshots)
            steps[-1:-1] = [name for name, _ in restores]
        if (stack.calls_cluster or not is_new) and not certificates.missing and not restores:
            preview = preview_lab(lambda refused: _show_costs(arguments, refused.costs, account.region))
            review.add_preview(stack, account, preview, state)
        _show_costs(arguments, review.costs, account.region)
    review.show()
    accounts = []
    if arguments.check:
        common.print_list("Steps:", steps)
    else:
        review.require_allowed()
        review.record_consent()
        for name, step in restores:
            print(name)
            step()
        common.quorate("lab", "up", "--timeout", f"{arguments.timeout:g}", "--no-hints")
        accounts = _accounts(stack)
    result = {"steps": steps, "cost": None, "records": list(map(asdict, records)), **review.to_json()}
    return result | {"clusters": review.cluster_names(stack)}, accounts


def _show_costs(arguments: argparse.Namespace, costs: Mapping[str, Mapping[str, Any]], region: str) -> None:
    if arguments.check and costs:
        print("The lab costs nothing. This estimate is for the same cluster on AWS.")
        print_costs(costs, region)


def _accounts(stack: Stack) -> list[Account]:
    state = lab_state(stack)
    account = common.open_account(common.with_cluster_of(stack, state))
    return [account.of(cluster) for cluster in state.clusters] if stack.calls_cluster else [account]


def _running_account(project: Project, stack: Stack) -> Account | None:
    with suppress(UsageError):
        if (project.root / ".lab").exists():
            return common.open_account(stack)
    return None


def preview_lab(if_refused: Callable[[Preview], None] = lambda _: None) -> Preview:
    common.say("$ quorate lab deploy --check")
    argv = [*QUORATE, "lab", "deploy", "--check", "--json"]
    environment = os.environ | {REPORT_VARIABLE: "1"}
    result = subprocess.run(
        argv, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    if result.returncode:
        with suppress(Unknown):
            if_refused(parse_preview(result.stdout))
        error = UsageError if result.returncode == EXIT_USAGE else Failed
        raise error(result.stderr.strip().removeprefix("quorate lab: "))
    return parse_preview(result.stdout)
