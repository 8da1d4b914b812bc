"""`quorate down`: remove a project's cluster, and on request its data."""

from __future__ import annotations

import argparse
import os
import re
import shlex
from collections.abc import Callable, Sequence
from dataclasses import asdict
from functools import partial
from typing import TYPE_CHECKING

from quorate.cli.command import Parser, new_parser
from quorate.cli.confirmation import confirm
from quorate.cli.lifecycle import common
from quorate.contract.name_preview import NAME_PREVIEW_VARIABLE
from quorate.errors import Failed, Unknown, UsageError
from quorate.pulumi_project import Project, Stack

if TYPE_CHECKING:
    from quorate.project.lifecycle.account import Account
    from quorate.project.lifecycle.preview import Preview
    from quorate.project.lifecycle.pulumi_stack import StackState
    from quorate.project.lifecycle.retained import Retained

_DESCRIPTION = """\
Remove the project's cluster, and list what is left and billed. It first names
the data that is destroyed with the cluster, and asks. It refuses a stack with
`protect: true`, and is safe to interrupt and repeat.

If the stack also has another cluster or resources of your own, it changes
nothing, and prints the steps for `pulumi destroy`."""
_EXAMPLES = """\
quorate down
quorate down --delete-data --check
quorate down --delete-data
quorate down --delete-data --cluster shop --region eu-central-1 \\
  --account 123456789012"""
_SHARED = "Kept, because others may use it:"


def parser() -> Parser:
    command = new_parser("quorate down", _DESCRIPTION, _EXAMPLES)
    command.allow_abbrev = False
    command.add_argument(
        "--delete-data",
        action="store_true",
        help="Also delete the cluster's durable volumes, snapshots, backups, container images and variables",
    )
    command.add_argument(
        "--cluster", metavar="NAME", help="A cluster that Pulumi has already destroyed. Needs no project"
    )
    command.add_argument("--region", metavar="NAME", help="The region of --cluster")
    command.add_argument(
        "--account", metavar="ID", help="The AWS account of --cluster, which --delete-data needs"
    )
    return common.add_options(command)


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    if arguments.cluster is None and arguments.region is None:
        if arguments.account is not None:
            raise UsageError(
                "--account needs --cluster and --region. A stack has aws:allowedAccountIds instead"
            )
        return common.run_on_stack(arguments, _down)
    # A default for either could select the data of another cluster.
    if not arguments.cluster or not arguments.region or arguments.stack is not None:
        raise UsageError("pass either --stack, or both --cluster and --region")
    if arguments.account is None and arguments.delete_data:
        raise UsageError(
            "--delete-data with --cluster needs --account ID, because another AWS account may have a cluster "
            "of the same name. Pass the ID of the account that had the cluster"
        )
    if arguments.account is not None and not re.fullmatch("[0-9]{12}", arguments.account):
        raise UsageError(
            f"invalid --account {arguments.account!r:.80}: expected an AWS account ID of 12 digits"
        )
    return common.run_on_cluster(arguments, arguments.cluster, partial(_down_destroyed, arguments))


def _down_destroyed(arguments: argparse.Namespace) -> common.Result:
    """Handle the data of a cluster that Pulumi has destroyed. This needs neither a project nor a state."""
    from quorate.client.find_cluster import find_target
    from quorate.client.request_table import RequestTable
    from quorate.project.lifecycle.account import Account

    account = Account(RequestTable(*find_target(arguments.cluster, arguments.region)))
    if arguments.account not in (None, account.id):
        raise Failed(
            f"--account is {arguments.account}, but your credentials are for account {account.id}. Nothing "
            f"was changed. Use credentials for account {arguments.account}"
        )
    if account.has_table():
        raise Failed(
            f"cluster {account.cluster} still exists in {account.region}, and --cluster only handles what a "
            "destroyed cluster has left. Nothing was changed. First follow its stack's `destroy` output, or "
            "run `quorate down` in its project"
        )
    return _remove(arguments, None, account, None, [])


def _down(arguments: argparse.Namespace, project: Project, stack: Stack) -> common.Result:
    from quorate.cli.lifecycle.shared_stack import require_only_cluster
    from quorate.cli.lifecycle.stack_account import record_account, require_recorded_account
    from quorate.client.stack_state import accounts_of, require_account
    from quorate.project.lifecycle import teardown

    if stack.is_lab:
        return _down_lab(arguments, stack)
    account = common.open_account(stack) if stack.has_settings else None
    with common.open_pulumi(arguments, project, stack) as pulumi:
        state = pulumi.state()
        if account:
            account.require_managed_by(state)
        if not state.exists:
            # Retained data of this name may be another project's.
            raise Failed(
                f"stack {stack.name} does not exist in {pulumi.backend()}, so nothing was removed. Run "
                "`pulumi login` for the backend that has it, or `pulumi stack init` if you have deleted it"
            )
        require_only_cluster(stack, state)
        if account is None:
            stack = _with_program_cluster(stack, state, pulumi.preview)
            account = common.open_account(stack)
            require_account(state.document, account.id)
            account.require_own_table(state)
        _require_unprotected(stack, state)
        is_own_account = account.id in accounts_of(state.document)
        if arguments.delete_data and not is_own_account:
            require_recorded_account(stack, account.id)

        def destroy() -> None:
            if is_own_account:
                record_account(stack, account.id)
            teardown.destroy(account, pulumi)

        stack_data = teardown.stack_data(state)
        return _remove(arguments, stack, account, destroy if state.resources else None, stack_data)


def _with_program_cluster(stack: Stack, state: StackState, preview: Callable[[], Preview]) -> Stack:
    """Select the cluster of a user's program. After a destroy, only a preview still has its name."""
    from quorate.cli.lifecycle.shared_stack import no_cluster
    from quorate.client.stack_clusters import clusters_in

    clusters = state.clusters
    if not clusters:
        os.environ[NAME_PREVIEW_VARIABLE] = "1"
        try:
            changes = preview().changes
        finally:
            del os.environ[NAME_PREVIEW_VARIABLE]
        clusters = clusters_in([*state.entries, *(change.new for change in changes if change.new)])
    if len(clusters) != 1:
        raise no_cluster(stack)
    return stack.with_cluster(clusters[0].name, clusters[0].region)


def _require_unprotected(stack: Stack, state: StackState) -> None:
    if any(resource.get("protect") for resource in state.resources):
        raise _protected(stack)


def _down_lab(arguments: argparse.Namespace, stack: Stack) -> common.Result:
    from quorate.cli.lifecycle.provision_lab import preview_lab
    from quorate.cli.lifecycle.shared_stack import require_only_cluster
    from quorate.project.lifecycle.lab_state import lab_state, lab_state_file

    state = lab_state(stack)
    try:
        account = common.open_account(common.with_cluster_of(stack, state))
    except UsageError:
        if lab_state_file(stack).exists():
            raise Failed("the lab does not respond. `quorate lab down` deletes it and its data") from None
        print("The lab is not running.")
        return {"destroyed": [], "deleted": [], "left": []}
    require_only_cluster(stack, state)
    if not stack.has_settings:
        stack = _with_program_cluster(stack, state, preview_lab)
        account = common.open_account(stack)
    _require_unprotected(stack, state)
    # The lab's state lacks a cluster that the Pulumi CLI has provisioned.
    exists = state.resources or state.pending_creates or account.has_table()
    destroy = partial(common.quorate, "lab", "deploy", "--destroy") if exists else None
    result = _remove(arguments, stack, account, destroy, [])
    if arguments.check:
        return result
    if arguments.delete_data:
        common.quorate("lab", "down")
    else:
        print("The lab's simulated account runs until `quorate lab down`, and costs nothing.")
    return result


def _remove(
    arguments: argparse.Namespace,
    stack: Stack | None,
    account: Account,
    destroy: Callable[[], None] | None,
    stack_data: list[str],
) -> common.Result:
    from quorate.image.amis import ImageRegion
    from quorate.project.lifecycle import certificates, teardown
    from quorate.project.lifecycle.delete_data import delete_data
    from quorate.project.lifecycle.managed_data import DATABASE_SNAPSHOT
    from quorate.project.lifecycle.node_images import image_parameters
    from quorate.project.lifecycle.retained import find_account_wide, find_retained

    settings = common.settings_of(stack, skip_encrypted=True) if stack else None
    changes = destroy or arguments.delete_data
    if stack and stack.has_settings and changes and _is_protected(stack):
        raise _protected(stack)
    destroyed = [*teardown.local_data(account), *stack_data]
    found = find_retained(account)
    account_wide = list(find_account_wide(account, settings, found))
    requested = list(certificates.own_certificates(account, tolerated=["AccessDeniedException"]))
    print(f"Cluster {account.cluster}: account {account.id}, region {account.region}")
    if stack is None and not destroyed and not requested and all(item.shared for item in found):
        common.print_list(_SHARED, common.retained_lines([*found, *account_wide]))
        raise _nothing_found(account)
    if destroy:
        common.print_list("Removing it destroys:", ["all of its services, secrets and configs", *destroyed])
    common.print_list("It deletes the certificates that `quorate up` has requested:", requested)
    if arguments.delete_data:
        unshared = (item for item in found if not item.shared)
        common.print_list("--delete-data permanently deletes:", common.retained_lines(unshared))

    if not arguments.check:
        if arguments.delete_data:
            confirm(arguments, "Type the cluster's name to delete it and its data:", account.cluster)
        elif destroy or requested:
            confirm(arguments, f"Remove cluster {account.cluster}?")
        if destroy:
            destroy()
        if arguments.delete_data:
            found = delete_data(account, found, common.say)
            for parameter in image_parameters(stack) if stack else ():
                ImageRegion.of(account.region).remove_labels(parameter, account.cluster)
        else:
            teardown.require_removed(account)
            found = _update_records(account, found)
        account_wide += _delete_certificates(account, requested)
        print(f"Cluster {account.cluster} is removed.")

    own = [item for item in found if not item.shared]
    shared = [item for item in (*found, *account_wide) if item.shared]
    common.print_list(_SHARED, common.retained_lines(shared))
    deleted, left = (own, []) if arguments.delete_data else ([], own)
    common.print_list(
        f"Kept until you run `{_delete_command(arguments, account)}`:", common.retained_lines(left)
    )
    if any(item.kind == DATABASE_SNAPSHOT for item in left):
        print("The next `quorate up` offers to restore the databases from their snapshots.")
    return {
        "cluster": account.cluster,
        "destroyed": destroyed,
        "deleted": [*map(asdict, deleted)],
        "left": [*map(asdict, left + shared)],
    }


def _nothing_found(account: Account) -> Failed:
    """A mistyped name looks the same as a completed deletion, so neither counts as a success."""
    return Failed(
        f"found nothing to delete for cluster {account.cluster} in account {account.id}, region "
        f"{account.region}. Nothing was changed. This is expected if you have already deleted its data. "
        "Otherwise, check the name, the region and your credentials"
    )


def _delete_command(arguments: argparse.Namespace, account: Account) -> str:
    command = ["quorate", "down", "--delete-data"]
    for option in ("stack", "cluster", "region"):
        if value := getattr(arguments, option):
            command += [f"--{option}", value]
    if arguments.cluster:
        command += ["--account", account.id]
    return shlex.join(command)


def _update_records(account: Account, found: list[Retained]) -> list[Retained]:
    """Return what is still retained. An outdated record loses nothing, so a failure is only a warning."""
    from quorate.project.lifecycle.data_records import forget_destroyed

    try:
        return forget_destroyed(account, found)
    except Unknown as error:
        common.say(f"warning: the data records may still list destroyed volumes: {error}")
        return found


def _delete_certificates(account: Account, arns: list[str]) -> list[Retained]:
    """Return the certificates that stay."""
    from quorate.project.lifecycle import certificates
    from quorate.project.lifecycle.retained import Retained

    kept = [arn for arn in arns if not certificates.delete(account, arn)]
    if arns:
        print("Remove the records that point to the load balancer at your DNS host.")
    return [Retained("certificate", arn, shared="ACM reports it in use", billed=False) for arn in kept]


def _is_protected(stack: Stack) -> bool:
    """Read only this key, so that a mistake in another one cannot turn the protection off."""
    from quorate.project.doctor.project_files import namespace_of, own_config

    return str(own_config(stack).get(f"{namespace_of(stack)}:protect")).lower() != "false"


def _protected(stack: Stack) -> Failed:
    if not stack.has_settings:
        return Failed(
            f"cluster {stack.cluster} is protected. Nothing was changed. To remove it, pass `protect=False` "
            "to Cluster, and apply that with `quorate up --no-deploy`"
        )
    return Failed(
        f"cluster {stack.cluster} is protected. Nothing was changed. To remove it, set `quorate:protect: "
        f"false` in {stack.file}, and apply that with `quorate up --no-deploy` if the cluster exists"
    )
