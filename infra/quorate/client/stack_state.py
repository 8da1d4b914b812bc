"""Read the state of a Pulumi stack."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from quorate.errors import Failed

CREATING = "creating"

State = Mapping[str, Any]
"""The output of `pulumi stack export`."""


def accounts_of(state: State) -> set[str]:
    """Return the accounts in the state's ARNs. It has none early in a create, or late in a destroy."""
    resources = state["deployment"].get("resources") or ()
    managed = (resource for resource in resources if not resource.get("external"))  # Others may be shared.
    arns = (str((resource.get("outputs") or {}).get("arn")) for resource in managed)
    return {found[1] for arn in arns if (found := re.match(r"arn:(?:[^:]*:){3}(\d{12}):", arn))}


def require_account(state: State, account: str) -> None:
    """Raise Failed if the stack's resources are in another account, where all of them would seem absent."""
    owners = accounts_of(state)
    if owners and account not in owners:
        raise Failed(
            f"the stack's resources are in AWS account {', '.join(sorted(owners))}, but your credentials are "
            f"for account {account}. Use the credentials that ran `pulumi up`"
        )


def name_of(urn: str) -> str:
    """Return the type and the name of a resource, as Pulumi shows them."""
    _, _, type_, name = urn.split("::", 3)
    return f"{type_.rpartition('$')[2]} {name}"
