"""Name the account and the region that a command is about to change."""

from __future__ import annotations

import sys
from contextlib import suppress

from quorate.client.aws.credentials import caller_account


def announce_account(subject: str, region: str | None) -> None:
    """Print them to standard error. If AWS does not respond, the command's own first call reports why."""
    with suppress(Exception):
        account, region = caller_account(region)
        if region:
            print(f"{subject}: account {account}, region {region}", file=sys.stderr, flush=True)
