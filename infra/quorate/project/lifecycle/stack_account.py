"""Keep a stack's AWS account in its file, because Pulumi's state forgets it when the cluster is removed.

Every command, and Pulumi's provider, then refuses the credentials of another account.
"""

from __future__ import annotations

import json

from quorate.client.aws.credentials import ALLOWED_ACCOUNTS, declared_accounts
from quorate.errors import Failed
from quorate.project.lifecycle.file_edits import edit_file
from quorate.project.lifecycle.interfaces import Console
from quorate.pulumi_project import Stack

_ACCOUNT_KEYS = frozenset({ALLOWED_ACCOUNTS, "aws:forbiddenAccountIds"})
"""The provider accepts only one of these."""


def record_account(stack: Stack, account: str, console: Console) -> None:
    """Write the account to the stack file, unless the stack already restricts its accounts."""
    if stack.is_lab or declared_accounts(stack) or _ACCOUNT_KEYS & {*stack.config, *stack.defaults}:
        return
    # PyYAML leaves some IDs with a leading 0 unquoted, and Pulumi would read those as numbers.
    value = json.dumps([account]) if account.startswith("0") else [account]
    edit_file(stack.file, ("config", ALLOWED_ACCOUNTS), value)
    console.say(f"Set {ALLOWED_ACCOUNTS} to account {account} in {stack.file.name}. Commit that file.")


def require_recorded_account(stack: Stack, account: str) -> None:
    """Raise Failed unless the stack names exactly one account, which `open_account` has enforced."""
    _, accounts = declared_accounts(stack) or ("", [])
    if len(set(accounts)) != 1:
        raise Failed(
            f"neither the state nor the file of stack {stack.name} says which AWS account had its cluster. "
            f"Your credentials are for account {account}, where the name {stack.cluster} could belong to "
            f'another cluster. Nothing was changed. Set `{ALLOWED_ACCOUNTS}: ["ID"]` under `config` in '
            f"{stack.file}, with the ID of the account that had the cluster, and run this command again"
        )
