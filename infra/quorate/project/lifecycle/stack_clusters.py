"""The clusters that `quorate up` manages: that of the stack file, and each that the program declares."""

from __future__ import annotations

from contextlib import suppress

from quorate.client.stack_state import accounts_of
from quorate.errors import Failed
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.interfaces import Console
from quorate.project.lifecycle.open_project import with_cluster_of
from quorate.project.lifecycle.pulumi_stack import PulumiStack, StackState
from quorate.project.lifecycle.stack_account import record_account
from quorate.project.lifecycle.taken_name import require_free_name
from quorate.pulumi_project import Stack


def with_program_cluster(stack: Stack, pulumi: PulumiStack) -> Stack:
    if stack.has_settings:
        return stack
    state = StackState({"deployment": {}})
    with suppress(Failed):  # The checks explain a missing CLI or login, and the state is read again later.
        state = pulumi.state()
    return with_cluster_of(stack, state)


def managed_accounts(stack: Stack, account: Account, state: StackState) -> list[Account]:
    """Return an account for each cluster. Raises Failed if one of them does not match the state."""
    accounts = []
    if stack.has_settings:
        account.require_managed_by(state)
        require_free_name(account, state)
        accounts.append(account)
    for cluster in state.clusters:
        if (owner := account.of(cluster)) not in accounts:
            owner.require_own_table(state)
            accounts.append(owner)
    return accounts


def updated_accounts(stack: Stack, account: Account, state: StackState, console: Console) -> list[Account]:
    """A program's providers can select any account, so it is recorded only once the state confirms it."""
    if not stack.has_settings and accounts_of(state.document) == {account.id}:
        record_account(stack, account.id, console)
    return distinct([*([account] if stack.has_settings else []), *map(account.of, state.clusters)])


def distinct(accounts: list[Account]) -> list[Account]:
    return list({account.cluster: account for account in accounts}.values())
