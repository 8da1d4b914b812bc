"""The steps of `quorate up` that create a cluster on AWS. Each one is planned only if it is not complete."""

from __future__ import annotations

import argparse
import sys
import time
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import asdict
from functools import partial
from pathlib import Path

from quorate.app.application import find_application
from quorate.app.build.without_cluster import fill_cache, planned_build
from quorate.app.checks.before_cluster import require_safe_values
from quorate.app.variables.resolve import RefusedByCompose
from quorate.atomic_write import write_atomically
from quorate.cli.cluster.render.cluster_state import ClusterState
from quorate.cli.command import printable
from quorate.cli.confirmation import confirm
from quorate.cli.cost import cost_document, print_costs
from quorate.cli.lifecycle import common, stack_clusters
from quorate.cli.lifecycle.consent import Review
from quorate.cli.lifecycle.external_dns import CertificateSteps
from quorate.cli.lifecycle.prerequisites import Missing, check_aws
from quorate.cli.lifecycle.program import ProgramUpdate, update_steps
from quorate.cli.lifecycle.provision_databases import (
    check_offers,
    explain_capacity_errors,
    service_role_steps,
)
from quorate.cli.lifecycle.snapshot_restores import offered_restores, restore_steps, with_restores
from quorate.cli.lifecycle.stack_account import record_account
from quorate.cli.lifecycle.timings import Timings
from quorate.cli.output import print_event
from quorate.cli.terminal import BOLD, is_interactive, paint
from quorate.client.peers import refuse_older_cluster
from quorate.client.request_table import RequestTable
from quorate.client.waiting import polls
from quorate.cluster.pools.group_states import IN_SERVICE, group_states
from quorate.contract.architectures import architecture_of
from quorate.errors import Failed, QuorateError, Unknown, UsageError
from quorate.image.amis import TAG_BUILD, ImageRegion
from quorate.image.platforms import ARCHITECTURES
from quorate.project.github.repository import Repository
from quorate.project.github.workflows import ACCOUNT_VARIABLE
from quorate.project.init.repository import git_root
from quorate.project.lifecycle import teardown
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.data_records import read_records
from quorate.project.lifecycle.node_images import follow_published, image_warnings
from quorate.project.lifecycle.preview import Preview
from quorate.project.lifecycle.pulumi_stack import PulumiStack, StackState
from quorate.pulumi_project import Project, Stack
from quorate.settings import Settings
from quorate.settings.changes.database_inheritance import expected_settings
from quorate.settings.changes.database_recovery import restores_or_unprotects_database


def provision(
    arguments: argparse.Namespace,
    project: Project,
    stack: Stack,
    *,
    deploys: bool,
    timings: Timings | None = None,
) -> tuple[common.Result, list[Account]]:
    """Check, show the steps and the cost, ask once, and run the steps. Also return the stack's clusters."""
    timings = Timings() if timings is None else timings
    with common.open_pulumi(arguments, project, stack) as pulumi:
        with timings.step("check the prerequisites"):
            stack = stack_clusters.with_program_cluster(stack, pulumi)
            missing = check_aws(project, stack, pulumi, deploys=deploys)
        account = common.open_account(stack)
        state = pulumi.state()
        accounts = stack_clusters.managed_accounts(stack, account, state)
        settings = common.settings_of(stack, skip_encrypted=True)
        if stack.has_settings or deploys:  # Only a program's preview can tell that it lifts a protection.
            _require_supported(account, settings, state, deploys=deploys)
        certificates = CertificateSteps(stack, account, arguments.timeout)
        program = ProgramUpdate(missing.vendored, missing.packages)
        steps = [
            *_workflow_steps(project, account),  # An image may contain the files that these edit.
            *(
                _first_release_steps(account, settings, arguments.allow)
                if deploys and stack.has_settings and not state.outputs
                else ()
            ),
            *([] if state.exists else [(f"create stack {stack.name}", partial(pulumi.run, "stack", "init"))]),
            *update_steps(program, project.root, pulumi),
            *certificates.requests(),
            *_preparations(missing, stack, account, pulumi),
            *service_role_steps(account, settings),
            *certificates.waits(),
        ]
        review = Review(arguments, warnings=image_warnings(stack, ImageRegion.of(account.region)))
        review.warnings += check_offers(account, settings)
        snapshots = _review_retained(review, stack, account, settings, state) if stack.has_settings else {}
        steps += restore_steps(stack, snapshots)
        is_unprepared = missing.images or certificates.missing or snapshots or not state.exists
        if _needs_preview(stack, state) and (is_unprepared or program.precedes_preview(project.root)):
            review.warnings.append("the update can be previewed only after the steps before it")
        elif _needs_preview(stack, state):
            with timings.step("preview the update"):
                review.add_preview(stack, account, _priced_preview(pulumi, account.region), state)
        if steps or review.changes or not state.outputs or state.pending_creates or pulumi.was_interrupted:
            verb = "update" if (state.outputs if stack.has_settings else state.clusters) else "create"
            # Other steps change the update, and so can an edit while the question is open.
            is_final = arguments.yes and not steps and not state.pending_creates
            update = partial(_update, stack, account, pulumi, review, is_final=is_final)
            steps.append((f"{verb} the cluster", update))

        _print_steps(
            stack, stack_clusters.distinct([*accounts, *review.declared.values()]), pulumi.backend(), steps
        )
        if steps or arguments.check:
            _show_costs(review, stack, state, account.region)
        review.show()
        if not steps:
            print("The cluster's resources are up to date in Pulumi's state.")
        elif not arguments.check:
            review.require_allowed()
            confirm(arguments, "Continue?")
        if arguments.check:
            certificates.show(certificates.records)
        else:
            if stack.has_settings:
                record_account(stack, account.id)
            review.record_consent()
            for managed in accounts:
                teardown.cancel(managed)  # `quorate down` may have been killed.
            _run_steps(steps, timings, as_json=arguments.json)
            if stack.calls_cluster or review.declared or review.removed:
                accounts = stack_clusters.updated_accounts(stack, account, pulumi.state())
    review.warnings[:0] = missing.warnings  # The checks have printed these.
    return {
        "steps": [name for name, _ in steps],
        "clusters": review.cluster_names(stack),
        "cost": review.costs.get(stack.cluster) or next(iter(review.costs.values()), None),
        "records": list(map(asdict, certificates.records)),
        **review.to_json(),
    }, accounts


def _priced_preview(pulumi: PulumiStack, region: str) -> Preview:
    """Preview the update. If the program refuses it, itemize its cost first."""
    return pulumi.preview(lambda refused: print_costs(refused.costs, region))


def _needs_preview(stack: Stack, state: StackState) -> bool:
    """An empty stack has nothing to lose, but only a preview names the clusters of a user's program."""
    return bool(state.resources) or stack.calls_cluster


def _review_retained(
    review: Review, stack: Stack, account: Account, settings: Settings | None, state: StackState
) -> dict[str, str]:
    """Add the data that an earlier cluster has left. Return the snapshots to restore, by database."""
    snapshots = {}
    if not state.outputs and not account.has_table():
        snapshots = offered_restores(account, stack, settings)
        review.add_retained(account, with_restores(settings, snapshots))
    elif databases := state.outputs.get("databases"):
        # An interrupted `down` deletes instances, and leaves the outputs.
        snapshots = offered_restores(account, stack, settings, databases)
        review.require_restores(account, with_restores(settings, snapshots), databases)
    return snapshots


def _first_release_steps(
    account: Account, settings: Settings | None, allowed: list[str]
) -> list[common.Step]:
    """Return the steps that build the application. Raises Failed if its release would be refused."""
    with suppress(RefusedByCompose, Unknown):  # Planning the build reports these.
        application = find_application()
        listeners = settings.ingress if settings else ()
        domains = [name for listener in listeners for name in listener.all_domains]
        has_data = _has_data(account, settings, application.stack)
        require_safe_values(application, account.table, allowed, domains=domains, has_data=has_data)
    return list(_build_steps(account, settings))


def _has_data(account: Account, settings: Settings | None, stack: str) -> bool:
    """Return whether the new cluster restores a backup, or takes over data that `down` has kept."""
    if settings and settings.backup and settings.backup.restore_from:
        return True
    record = read_records(account).get(stack)
    return bool(record and record.data)


def _require_supported(
    account: Account, settings: Settings | None, state: StackState, *, deploys: bool
) -> None:
    """Refuse an older cluster, except for an update that restores a database or lifts a protection."""
    if settings is not None and not deploys:
        if restores_or_unprotects_database(settings, state.outputs.get("databases", {})):
            return
        if not settings.protect and any(resource.get("protect") for resource in state.resources):
            return
    refuse_older_cluster(account.table)


def _run_steps(steps: list[common.Step], timings: Timings, *, as_json: bool) -> None:
    """Pulumi writes to the terminal itself and a step may ask a question, so there is no live display."""
    for number, (name, step) in enumerate(steps, 1):
        if is_interactive(as_json=as_json):
            print(paint(printable(f"[{number}/{len(steps)}] {name}"), BOLD, sys.stdout), flush=True)
        with timings.step(name):
            step()


def wait_for_nodes(table: RequestTable, timeout: float) -> None:
    """Return once the managers are healthy and every group has its instances."""
    last = ""
    for _ in polls(3, timeout):
        try:
            obstacle = _obstacle(table)
        except Unknown as error:
            obstacle = str(error)
        if not obstacle:
            return
        if obstacle != last:
            print_event(table.cluster, f"waiting for the nodes: {(last := obstacle)}")
    raise Failed(
        f"the nodes are not ready after {timeout:.0f} s: {last}. The cluster exists and is billed. Run "
        "`quorate cluster status` for the cause, and `quorate up` to continue"
    )


def _obstacle(table: RequestTable) -> str:
    groups = group_states(table.cluster, table.session)
    if short := [group for group in groups if group.instances.get(IN_SERVICE, 0) < group.desired]:
        count = sum(group.desired - group.instances.get(IN_SERVICE, 0) for group in short)
        return "; ".join([f"{count} not in service", *sorted({group.failure for group in short} - {""})])
    state = ClusterState(table.cluster, time.time(), table.report(), groups)
    if state.unknown:
        return "no recent report from a leader"
    if state.trouble and not state.stopped and state.tolerance and state.tolerance.unlabelled:
        return f"the leader has yet to report the zone of {', '.join(state.tolerance.unlabelled)}"
    return state.trouble


def _build_steps(account: Account, settings: Settings | None) -> Iterator[common.Step]:
    """Find a broken Dockerfile before anything is billed."""
    application = find_application()
    try:
        if settings is None:
            raise Failed("the nodes' architecture is unknown")
        with planned_build(application, account.table) as (_, targets):
            if not targets:
                return
    except RefusedByCompose as error:
        raise UsageError(f"{error}. Correct that, or create only the cluster with --no-deploy") from error
    except QuorateError as error:
        common.say(f"note: the application's images are built only after the cluster is created: {error}")
        return
    platform = f"linux/{ARCHITECTURES[architecture_of(settings.manager_types[0])]}"
    say = partial(print_event, application.stack)
    yield "build the application's images", partial(fill_cache, application, account.table, platform, say)


def _preparations(
    missing: Missing, stack: Stack, account: Account, pulumi: PulumiStack
) -> Iterator[common.Step]:
    if missing.scaling_role:
        yield "create Auto Scaling's service-linked role", partial(_create_scaling_role, account)
    if repository := missing.repository_ids:
        name = f"add the IDs of {repository.name} to {stack.file.name}"
        yield name, partial(_store_ids, repository, pulumi)
    for instance in account.instances(TAG_BUILD, "*") if missing.images else ():
        common.say(f"warning: build instance {instance} is billed. Terminate it if its build was killed")
    for parameter in missing.images:
        prefix, _, role = parameter.rpartition("/")
        selection = ("--stack", stack.name) if stack.has_settings else ("--cluster", stack.cluster)
        build = ("image", "build", role, *selection, "--prefix", prefix)
        yield f"build the {role} image", partial(common.quorate, *build)


def _create_scaling_role(account: Account) -> None:
    common.say("$ aws iam create-service-linked-role --aws-service-name autoscaling.amazonaws.com")
    account.call("iam.create_service_linked_role", AWSServiceName="autoscaling.amazonaws.com")


def _store_ids(repository: Repository, pulumi: PulumiStack) -> None:
    values = {
        "repository": repository.name,
        "ownerId": repository.owner_id,
        "repositoryId": repository.repository_id,
    }
    pulumi.run(
        "config",
        "set-all",
        "--path",
        *(f"--plaintext=quorate:github.{key}={value}" for key, value in values.items()),
    )


def _workflow_steps(project: Project, account: Account) -> Iterator[common.Step]:
    """`quorate init` works offline, so its workflows do not name the account."""

    def complete(file: Path) -> None:
        write_atomically(file, file.read_bytes().replace(unknown, known), mode=None)

    role = f"{account.cluster}-github-"[:50]  # A long role name ends in a hash.
    unknown, known = (f"{name}:role/{role}".encode() for name in (ACCOUNT_VARIABLE, account.id))
    for file in sorted(git_root(project.root.parent).glob(".github/workflows/quorate-*.yml")):
        if unknown in file.read_bytes():
            yield f"add the account ID to {file.name}, for you to commit", partial(complete, file)


def _update(stack: Stack, account: Account, pulumi: PulumiStack, review: Review, *, is_final: bool) -> None:
    if stack.has_settings:
        follow_published(stack, ImageRegion.of(account.region))
    pulumi.adopt_pending()
    if not is_final and _needs_preview(stack, state := pulumi.state()):
        review.revise(stack, account, pulumi.preview(), state)
    for declared in () if stack.has_settings else review.declared.values():
        follow_published(stack.with_cluster(declared.cluster), ImageRegion.of(declared.region))
    with explain_capacity_errors(account, common.settings_of(stack, skip_encrypted=True)):
        teardown.apply(pulumi, "up", review.removed)


def _print_steps(stack: Stack, accounts: list[Account], backend: str, steps: list[common.Step]) -> None:
    for account in accounts:
        print(f"Cluster {account.cluster}: account {account.id}, region {account.region}")
    if not accounts:
        print(f"Stack {stack.name}: its preview names the clusters")
    print(f"Pulumi state: {backend}")
    common.print_list("Steps:", (name for name, _ in steps))


def _show_costs(review: Review, stack: Stack, state: StackState, region: str) -> None:
    """Itemize the program's estimate, or that of the stack file if there has been no preview."""
    if not review.costs and stack.has_settings and (settings := common.settings_of(stack)):
        settings = expected_settings(settings, state.outputs.get("databases", {}))
        review.costs = {stack.cluster: cost_document(settings)}
    print_costs(review.costs, region)
    if not review.costs:
        print("Monthly cost: unknown until the update is previewed.")
