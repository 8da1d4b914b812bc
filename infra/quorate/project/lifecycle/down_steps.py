"""`quorate down`: name what is destroyed, ask, remove the cluster, and on request delete its data."""

from __future__ import annotations

import os
import shlex
from collections.abc import Callable, Sequence
from dataclasses import asdict, dataclass
from functools import partial

from quorate.client.find_cluster import find_target
from quorate.client.request_table import RequestTable
from quorate.client.stack_clusters import clusters_in
from quorate.client.stack_state import accounts_of, require_account
from quorate.contract.name_preview import NAME_PREVIEW_VARIABLE
from quorate.errors import Failed, Unknown, UsageError
from quorate.image.amis import ImageRegion
from quorate.project.doctor.project_files import namespace_of, own_config
from quorate.project.lifecycle import certificates, teardown
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.data_records import forget_destroyed
from quorate.project.lifecycle.delete_data import delete_data
from quorate.project.lifecycle.interfaces import Commands, Console
from quorate.project.lifecycle.lab_preview import preview_lab
from quorate.project.lifecycle.lab_state import lab_state, lab_state_file
from quorate.project.lifecycle.managed_data import DATABASE_SNAPSHOT
from quorate.project.lifecycle.node_images import image_parameters
from quorate.project.lifecycle.open_project import open_account, open_pulumi, with_cluster_of
from quorate.project.lifecycle.preview import Preview
from quorate.project.lifecycle.pulumi_stack import StackState
from quorate.project.lifecycle.retained import Retained, find_account_wide, find_retained, retained_lines
from quorate.project.lifecycle.shared_stack import no_cluster, require_only_cluster
from quorate.project.lifecycle.stack_account import record_account, require_recorded_account
from quorate.project.lifecycle.stack_settings import settings_of
from quorate.project.lifecycle.steps import Result
from quorate.pulumi_project import Project, Stack
from quorate.suggestions import suggest

_SHARED = "Kept, because others may use it:"


@dataclass(frozen=True)
class DownOptions:
    """What the user has asked of `quorate down`."""

    check: bool
    delete_data: bool
    stack: str | None = None
    """The stack, if the user has named one."""


def take_down_destroyed(
    cluster: str, region: str, account_id: str | None, options: DownOptions, console: Console
) -> Result:
    """Handle the data of a cluster that Pulumi has destroyed. This needs neither a project nor a state."""
    account = Account(RequestTable(*find_target(cluster, region)))
    if account_id not in (None, account.id):
        raise Failed(
            f"--account is {account_id}, but your credentials are for account {account.id}. Nothing "
            f"was changed. Use credentials for account {account_id}"
        )
    if account.has_table():
        raise Failed(
            f"cluster {account.cluster} still exists in {account.region}, and --cluster only handles what a "
            "destroyed cluster has left. Nothing was changed. First follow its stack's `destroy` output, or "
            f"run {suggest('down')} in its project"
        )
    return _remove(None, account, None, options, console)


def take_down(
    project: Project, stack: Stack, options: DownOptions, console: Console, commands: Commands
) -> Result:
    """Remove the only cluster of a stack, and list what is left."""
    if stack.is_lab:
        return _take_down_lab(stack, options, console, commands)
    account = open_account(stack) if stack.has_settings else None
    with open_pulumi(project, stack, options.stack, console.say) as pulumi:
        state = pulumi.state()
        if account:
            account.require_managed_by(state)
        if not state.exists:
            # Retained data of this name may be another project's.
            raise Failed(
                f"stack {stack.name} does not exist in {pulumi.backend()}, so nothing was removed. Run "
                "`pulumi login` for the backend that has it, or `pulumi stack init` if you have deleted it"
            )
        require_only_cluster(stack, state, console)
        if account is None:
            stack = _with_program_cluster(stack, state, pulumi.preview)
            account = open_account(stack)
            require_account(state.document, account.id)
            account.require_own_table(state)
        _require_unprotected(stack, state)
        is_own_account = account.id in accounts_of(state.document)
        if options.delete_data and not is_own_account:
            require_recorded_account(stack, account.id)

        def destroy() -> None:
            if is_own_account:
                record_account(stack, account.id, console)
            teardown.destroy(account, pulumi)

        stack_data = teardown.stack_data(state)
        return _remove(
            stack, account, destroy if state.resources else None, options, console, stack_data=stack_data
        )


def _with_program_cluster(stack: Stack, state: StackState, preview: Callable[[], Preview]) -> Stack:
    """Select the cluster of a user's program. After a destroy, only a preview still has its name."""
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


def _take_down_lab(stack: Stack, options: DownOptions, console: Console, commands: Commands) -> Result:
    state = lab_state(stack)
    try:
        account = open_account(with_cluster_of(stack, state))
    except UsageError:
        if lab_state_file(stack).exists():
            raise Failed("the lab does not respond. `quorate lab down` deletes it and its data") from None
        console.show("The lab is not running.")
        return {"destroyed": [], "deleted": [], "left": []}
    require_only_cluster(stack, state, console)
    if not stack.has_settings:
        stack = _with_program_cluster(stack, state, partial(preview_lab, console))
        account = open_account(stack)
    _require_unprotected(stack, state)
    # The lab's state lacks a cluster that the Pulumi CLI has provisioned.
    exists = state.resources or state.pending_creates or account.has_table()
    destroy = partial(commands.lab, "deploy", "--destroy") if exists else None
    result = _remove(stack, account, destroy, options, console)
    if options.check:
        return result
    if options.delete_data:
        commands.lab("down")
    else:
        console.show("The lab's simulated account runs until `quorate lab down`, and costs nothing.")
    return result


def _remove(
    stack: Stack | None,
    account: Account,
    destroy: Callable[[], None] | None,
    options: DownOptions,
    console: Console,
    *,
    stack_data: Sequence[str] = (),
) -> Result:
    settings = settings_of(stack, skip_encrypted=True) if stack else None
    changes = destroy or options.delete_data
    if stack and stack.has_settings and changes and _is_protected(stack):
        raise _protected(stack)
    destroyed = [*teardown.local_data(account), *stack_data]
    found = find_retained(account)
    account_wide = list(find_account_wide(account, settings, found))
    requested = list(certificates.own_certificates(account, tolerated=["AccessDeniedException"]))
    console.show(f"Cluster {account.cluster}: account {account.id}, region {account.region}")
    if stack is None and not destroyed and not requested and all(item.shared for item in found):
        console.show_list(_SHARED, retained_lines([*found, *account_wide]))
        raise _nothing_found(account)
    if destroy:
        console.show_list("Removing it destroys:", ["all of its services, secrets and configs", *destroyed])
    console.show_list(f"It deletes the certificates that {suggest('up')} has requested:", requested)
    if options.delete_data:
        unshared = (item for item in found if not item.shared)
        console.show_list("--delete-data permanently deletes:", retained_lines(unshared))

    if not options.check:
        if options.delete_data:
            console.confirm("Type the cluster's name to delete it and its data:", account.cluster)
        elif destroy or requested:
            console.confirm(f"Remove cluster {account.cluster}?")
        if destroy:
            destroy()
        if options.delete_data:
            found = delete_data(account, found, console.say)
            for parameter in image_parameters(stack) if stack else ():
                ImageRegion.of(account.region).remove_labels(parameter, account.cluster)
        else:
            teardown.require_removed(account)
            found = _update_records(account, found, console)
        account_wide += _delete_certificates(account, requested, console)
        console.show(f"Cluster {account.cluster} is removed.")

    own = [item for item in found if not item.shared]
    shared = [item for item in (*found, *account_wide) if item.shared]
    console.show_list(_SHARED, retained_lines(shared))
    deleted, left = (own, []) if options.delete_data else ([], own)
    console.show_list(
        f"Kept until you run `{_delete_command(stack, account, options)}`:", retained_lines(left)
    )
    if any(item.kind == DATABASE_SNAPSHOT for item in left):
        console.show(f"The next {suggest('up')} offers to restore the databases from their snapshots.")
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


def _delete_command(stack: Stack | None, account: Account, options: DownOptions) -> str:
    command = ["quorate", "down", "--delete-data"]
    if stack is None:
        command += ["--cluster", account.cluster, "--region", account.region, "--account", account.id]
    elif options.stack:
        command += ["--stack", options.stack]
    return shlex.join(command)


def _update_records(account: Account, found: list[Retained], console: Console) -> list[Retained]:
    """Return what is still retained. An outdated record loses nothing, so a failure is only a warning."""
    try:
        return forget_destroyed(account, found)
    except Unknown as error:
        console.say(f"warning: the data records may still list destroyed volumes: {error}")
        return found


def _delete_certificates(account: Account, arns: list[str], console: Console) -> list[Retained]:
    """Return the certificates that stay."""
    kept = [arn for arn in arns if not certificates.delete(account, arn)]
    if arns:
        console.show("Remove the records that point to the load balancer at your DNS host.")
    return [Retained("certificate", arn, shared="ACM reports it in use", billed=False) for arn in kept]


def _is_protected(stack: Stack) -> bool:
    """Read only this key, so that a mistake in another one cannot turn the protection off."""
    return str(own_config(stack).get(f"{namespace_of(stack)}:protect")).lower() != "false"


def _protected(stack: Stack) -> Failed:
    if not stack.has_settings:
        return Failed(
            f"cluster {stack.cluster} is protected. Nothing was changed. To remove it, pass `protect=False` "
            f"to Cluster, and apply that with {suggest('up --no-deploy')}"
        )
    return Failed(
        f"cluster {stack.cluster} is protected. Nothing was changed. To remove it, set `quorate:protect: "
        f"false` in {stack.file}, and apply that with {suggest('up --no-deploy')} if the cluster exists"
    )
