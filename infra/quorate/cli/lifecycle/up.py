"""`quorate up`: create a project's cluster and deploy its application."""

from __future__ import annotations

import argparse
import json
import sys
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import asdict
from functools import partial
from typing import TYPE_CHECKING

from quorate.cli.command import Parser, nearest, new_parser
from quorate.cli.lifecycle import common
from quorate.cli.lifecycle.timings import Timings
from quorate.cli.options import duration
from quorate.cli.output import print_event
from quorate.cli.progress import live_steps
from quorate.cli.terminal import GREEN, is_interactive, paint
from quorate.deploy.codes import ALLOWABLE, HAZARDS
from quorate.errors import Failed, QuorateError, Unknown, UsageError
from quorate.project.lifecycle.data_kinds import CODES
from quorate.pulumi_project import Project, Stack

if TYPE_CHECKING:
    from quorate.client.request_table import RequestTable
    from quorate.project.lifecycle.account import Account

_DESCRIPTION = """\
Create or update the project's cluster, and deploy its application.

This checks your tools and your account, shows the cost, and asks once. It then
builds the application's images for a new cluster, and node images if none are
published. It runs `pulumi up`, waits for the nodes, and deploys the ingress and
the application. It is safe to interrupt and repeat.
After `quorate down`, it restores each database from its final snapshot.
Deleting data needs --allow; --yes is not enough.
If your own program calls Cluster, it guards each cluster of the stack.
In a lab project, it starts the lab."""
_EXAMPLES = """\
quorate up
quorate up --check
quorate up --yes --no-deploy
quorate up --allow delete-logs"""


def parser() -> Parser:
    command = common.add_options(new_parser("quorate up", _DESCRIPTION, _EXAMPLES))
    add = command.add_argument
    add("--no-deploy", action="store_true", help="Stop when the cluster is ready")
    allow = add(
        "--allow",
        action="append",
        type=_code,
        default=[],
        metavar="CODE",
        help="Accept a reported deletion of data, or a hazard of `quorate deploy` (repeatable)",
    )
    vars(allow)["suggestions"] = sorted({*CODES, *HAZARDS})
    add(
        "--timeout",
        type=duration(),
        default=1200.0,
        metavar="DURATION",
        help="Time to wait for a certificate, and for the nodes (default: 20m)",
    )
    return command


def _code(code: str) -> str:
    if code not in (known := {*CODES, *ALLOWABLE}):
        raise UsageError(
            f"invalid --allow {code!r:.80}{nearest(code, sorted(known))}: expected the code of a deletion "
            "or a hazard, which `quorate up --check` or `quorate deploy --check` prints in brackets"
        )
    return code


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    timings = Timings()
    try:
        return common.run_on_stack(arguments, partial(_up, timings))
    except (QuorateError, KeyboardInterrupt) as error:
        if len(timings) > 1 and not arguments.check:  # More than the checks has run.
            _print_timings(timings)
            if arguments.json:
                print(json.dumps({"schema": 1, "error": str(error), "timings": timings}))
        raise


def _up(timings: Timings, arguments: argparse.Namespace, project: Project, stack: Stack) -> common.Result:
    from quorate.cli.lifecycle.external_dns import show_site_records
    from quorate.cli.lifecycle.provision import provision
    from quorate.cli.lifecycle.provision_lab import provision_lab

    # The names of a program's clusters are certain only after the update.
    described = [(stack.cluster, stack.region)] if stack.has_settings else None
    deploys = not arguments.no_deploy and _has_application(described)
    if deploys:
        _require_rules()
    if stack.is_lab:
        with timings.step("start or update the lab"):
            result, accounts = provision_lab(arguments, project, stack, deploys=deploys)
    else:
        result, accounts = provision(arguments, project, stack, deploys=deploys, timings=timings)
    result["timings"] = timings
    if not arguments.check:
        result["clusters"] = [account.cluster for account in accounts]
    if not stack.has_settings and len(result["clusters"]) == 1:
        (result["cluster"],) = result["clusters"]
    if arguments.check:
        if deploys:
            print("The application would then be deployed.")
        print("Nothing was changed.")
        return result | {"deployment": None}

    if not accounts:
        print(f"Stack {stack.name} has no cluster any more.")
        return result | {"deployment": None}
    for account in accounts:
        result["warnings"] += _await_cluster(arguments, account, timings)
    running = [(account.cluster, account.region) for account in accounts]
    deploys = deploys and (stack.has_settings or _has_application(running))
    target = _application_account(accounts) if deploys else accounts[0]
    result["deployment"] = _deploy(arguments, target.table, timings) if deploys else None
    for account in accounts:
        _warn_of_unheard_alarms(account.table)
    records = show_site_records(stack, accounts[0])
    _print_timings(timings)
    if is_interactive(as_json=arguments.json):
        _print_summary(target.cluster, deployed=deploys, needs_records=bool(records))
    return result | {"records": list(map(asdict, records))}


def _await_cluster(arguments: argparse.Namespace, account: Account, timings: Timings) -> list[str]:
    """Wait until the cluster is ready. Print and return the warnings about its databases."""
    from quorate.cli.lifecycle.provision import wait_for_nodes
    from quorate.cli.lifecycle.provision_databases import database_warnings

    with timings.step("wait for the nodes"), live_steps("wait for the nodes", as_json=arguments.json):
        wait_for_nodes(account.table, arguments.timeout)
    print(paint(f"Cluster {account.cluster} is ready.", GREEN, sys.stdout))
    warnings = list(database_warnings(account.table))
    for warning in warnings:
        common.say(f"warning: {warning}")
    return warnings


def _application_account(accounts: list[Account]) -> Account:
    from quorate.app.application import find_application

    cluster = find_application().cluster
    return next((account for account in accounts if account.cluster == cluster), accounts[0])


def _print_timings(timings: Timings) -> None:
    with suppress(OSError):  # A closed terminal must not hide the error.
        for line in timings.lines():
            common.say(line)


def _print_summary(cluster: str, *, deployed: bool, needs_records: bool) -> None:
    if deployed:
        outcome = "the application is released"
        step = "run `quorate status` to check its health"
    else:
        outcome = "no application was deployed"
        step = "run `quorate deploy` in the application's repository"
    if needs_records:
        step = f"create the DNS records above, and {step}"
    print(f"\nCluster {cluster} is running, and {outcome}.\nNext: {step}.")


def _warn_of_unheard_alarms(table: RequestTable) -> None:
    from quorate.cluster.status.alarms import read_alarms, subscriber_warnings

    try:
        if (plan := table.plan()) and plan.monitoring:
            for warning in subscriber_warnings(table.session, read_alarms(table.session, table.cluster)):
                common.say(f"warning: {warning.message}")
    except Unknown as error:
        common.say(f"warning: cannot check that the alarms have a subscriber: {error}")


def _has_application(clusters: Sequence[tuple[str, str | None]] | None) -> bool:
    """Return whether an application selects one of these names and regions, or any if they are unknown."""
    from quorate.app.application import find_application, find_root

    if find_root() is None:
        return False
    application = find_application()
    if clusters is None or any(
        application.cluster == name and (not region or application.region in ("", region))
        for name, region in clusters
    ):
        return True
    common.say(
        f"note: {application.name} is not deployed, because compose.quorate.yaml selects another cluster"
    )
    return False


def _require_rules() -> None:
    """Refuse before the cluster changes, instead of when the release starts."""
    from quorate.app.application import describe_missing_rules, find_application

    application = find_application()
    if not application.has_rules:
        refusal = describe_missing_rules(application.root)
        raise Failed(f"{refusal}. To update only the cluster, run `quorate up --no-deploy`")


def _deploy(arguments: argparse.Namespace, table: RequestTable, timings: Timings) -> common.Result:
    from quorate.app.routes import ensure_ingress
    from quorate.cli.app import deploy
    from quorate.cli.app.common import open_leader
    from quorate.cli.app.release_report import release_command

    if (plan := table.plan()) and plan.listeners:
        name = "check the ingress"
        with timings.step(name), live_steps(name, as_json=arguments.json), open_leader(table) as leader:
            ensure_ingress(leader, plan, print_event)
    options = [f"--allow={code}" for code in arguments.allow if code not in CODES]
    common.say(" ".join(["$ quorate deploy", *options]))
    document: common.Result = {}
    command = release_command(deploy.parser().parse_args(options), document, live=not arguments.json)
    with timings.step("release the application"), command as release:
        release.deploy(rerun=(), roll_back=True, with_registry_auth=False)
    return document
