"""`quorate up`: provision the clusters of a stack, wait for their nodes, and release the application."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import closing
from dataclasses import asdict, dataclass, replace
from functools import partial

from quorate.app.application import describe_missing_rules, find_application, find_root
from quorate.app.routes.publishing import ensure_ingress
from quorate.client.access.early_login import take_login
from quorate.client.access.leader_calls import LeaderCalls
from quorate.client.request_table import RequestTable
from quorate.cluster.status.alarms import read_alarms, subscriber_warnings
from quorate.errors import Failed, Unknown
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.data_kinds import CODES
from quorate.project.lifecycle.external_dns import show_site_records
from quorate.project.lifecycle.interfaces import Commands, Console
from quorate.project.lifecycle.provision import provision
from quorate.project.lifecycle.provision_databases import database_warnings
from quorate.project.lifecycle.provision_lab import provision_lab
from quorate.project.lifecycle.steps import Result, UpOptions
from quorate.project.lifecycle.timings import Timings
from quorate.pulumi_project import Project, Stack
from quorate.suggestions import suggest


@dataclass(frozen=True)
class UpOutcome:
    """The result as JSON, and the application's cluster, or else the first. It is "" unless one is ready."""

    result: Result
    cluster: str = ""


def bring_up(
    project: Project,
    stack: Stack,
    options: UpOptions,
    console: Console,
    commands: Commands,
    *,
    timings: Timings,
) -> UpOutcome:
    """Run every step that is not complete. Each is added to `timings`, even if it fails."""
    # The names of a program's clusters are certain only after the update.
    described = [(stack.cluster, stack.region)] if stack.has_settings else None
    options = replace(options, deploys=options.deploys and _has_application(described, console))
    if options.deploys:
        _require_rules()

    if stack.is_lab:
        with timings.step("start or update the lab"):
            result, accounts = provision_lab(project, stack, options, console, commands)
    else:
        result, accounts = provision(project, stack, options, console, commands, timings=timings)
    result |= {"timings": timings, "deployment": None}
    if not options.check:
        result["clusters"] = [account.cluster for account in accounts]
    if not stack.has_settings and len(result["clusters"]) == 1:
        (result["cluster"],) = result["clusters"]
    if options.check:
        if options.deploys:
            console.show("The application would then be deployed.")
        console.show("Nothing was changed.")
        return UpOutcome(result)
    if not accounts:
        console.show(f"Stack {stack.name} has no cluster any more.")
        return UpOutcome(result)

    for account in accounts:
        result["warnings"] += _await_cluster(account, options.timeout, console, commands, timings)

    target = accounts[0]
    running = [(account.cluster, account.region) for account in accounts]
    if options.deploys and (stack.has_settings or _has_application(running, console)):
        target = _application_account(accounts)
        _check_ingress(target.table, console, timings)
        result["deployment"] = _release(options.allowed, options.timeout, commands, timings)

    for account in accounts:
        _warn_of_unheard_alarms(account.table, console)
    result["records"] = list(map(asdict, show_site_records(stack, accounts[0], console)))
    return UpOutcome(result, target.cluster)


def _await_cluster(
    account: Account, timeout: float, console: Console, commands: Commands, timings: Timings
) -> list[str]:
    """Wait until the cluster is ready. Report and return the warnings about its databases."""
    with timings.step("wait for the nodes"), console.waiting("wait for the nodes"):
        commands.wait_for_nodes(account.table, timeout)
    console.show_success(f"Cluster {account.cluster} is ready.")
    warnings = list(database_warnings(account.table))
    for warning in warnings:
        console.say(f"warning: {warning}")
    return warnings


def _check_ingress(table: RequestTable, console: Console, timings: Timings) -> None:
    if (plan := table.plan()) and plan.listeners:
        leader = LeaderCalls(partial(take_login, table), partial(console.event, table.cluster))
        with timings.step("check the ingress"), console.waiting("check the ingress"), closing(leader):
            ensure_ingress(leader, plan, console.event)


def _release(allowed: Sequence[str], timeout: float, commands: Commands, timings: Timings) -> Result:
    with timings.step("release the application"):
        return commands.deploy([code for code in allowed if code not in CODES], timeout)


def _application_account(accounts: list[Account]) -> Account:
    cluster = find_application().cluster
    return next((account for account in accounts if account.cluster == cluster), accounts[0])


def _warn_of_unheard_alarms(table: RequestTable, console: Console) -> None:
    try:
        if (plan := table.plan()) and plan.monitoring:
            for warning in subscriber_warnings(table.session, read_alarms(table.session, table.cluster)):
                console.say(f"warning: {warning.message}")
    except Unknown as error:
        console.say(f"warning: cannot check that the alarms have a subscriber: {error}")


def _has_application(clusters: Sequence[tuple[str, str | None]] | None, console: Console) -> bool:
    """Return whether an application selects one of these names and regions, or any if they are unknown."""
    if find_root() is None:
        return False
    application = find_application()
    if clusters is None or any(
        application.cluster == name and (not region or application.region in ("", region))
        for name, region in clusters
    ):
        return True
    console.say(
        f"note: {application.name} is not deployed, because compose.quorate.yaml selects another cluster"
    )
    return False


def _require_rules() -> None:
    """Refuse before the cluster changes, instead of when the release starts."""
    application = find_application()
    if not application.has_rules:
        refusal = describe_missing_rules(application.root)
        raise Failed(f"{refusal}. To update only the cluster, run {suggest('up --no-deploy')}")
