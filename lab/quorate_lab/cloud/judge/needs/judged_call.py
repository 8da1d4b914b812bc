"""A call to authorize, with its parameters and regional ARNs."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Any

from quorate_lab.cloud.calls import Call
from quorate_lab.cloud.judge.access_request import AccessRequest, context
from quorate_lab.cloud.judge.account_state import AccountState

GLOBAL_ABSENT = frozenset({"aws:username", "aws:sourceaccount", "aws:sourcearn"})
"""Global condition keys that are always absent from a role session's requests."""
ENDPOINT_KEYS = frozenset({"aws:sourcevpc", "aws:sourcevpce"})
"""Condition keys that a request has only if it comes through a VPC endpoint."""
VIA_SERVICE = "aws:viaawsservice"
RESOURCE_ACCOUNT = "aws:resourceaccount"


@dataclass(frozen=True)
class JudgedCall:
    """A call to authorize, with its account and the condition keys common to all of its caller's requests."""

    call: Call
    account: AccountState
    common_keys: Mapping[str, tuple[str, ...]]

    @property
    def name(self) -> str:
        """Service and action, which is also the name of the permission in most cases."""
        return self.call.name

    @property
    def action(self) -> str:
        """The action without its service."""
        return self.call.action

    @property
    def region(self) -> str:
        """The region that the call is made to."""
        return self.call.region

    @property
    def parameters(self) -> Mapping[str, Any]:
        """The parameters of the call."""
        return self.call.parameters

    def needs(
        self,
        action: str,
        resource: str | None,
        pairs: Iterable[tuple[str, str | Iterable[str]]] = (),
        known: Iterable[str] = (),
    ) -> AccessRequest:
        """Builds one permission that the call needs.

        `pairs` are condition keys with their values. `known` lists additional keys that the lab supports,
        even though this request may lack them.
        """
        # AWS guarantees this key only for most actions. Be strict: omit it unless the ARN has an account.
        owner = [account for account in (resource or "").split(":")[4:5] if account]
        return AccessRequest(
            action,
            resource,
            {**self.common_keys, **context([(RESOURCE_ACCOUNT, owner), *pairs])},
            GLOBAL_ABSENT | ENDPOINT_KEYS | {RESOURCE_ACCOUNT} | {key.lower() for key in known},
        )

    def via_service(self) -> JudgedCall:
        """Return the call as an AWS service makes it on the caller's behalf, without a VPC endpoint."""
        keys = {key: values for key, values in self.common_keys.items() if key not in ENDPOINT_KEYS}
        return replace(self, common_keys={**keys, VIA_SERVICE: ("true",)})

    def arn(self, service: str, resource: str) -> str:
        """Builds the ARN of a resource in the call's region."""
        scope = f"{self.region}:{self.account.id}"
        return f"arn:{self.account.partition}:{service}:{scope}:{resource}"

    def text(self, name: str) -> str | None:
        """Return a string parameter of the call, or None if it is missing, empty or not a string."""
        value = self.parameters.get(name)
        return value if isinstance(value, str) and value else None

    def texts(self, name: str) -> list[str]:
        """Returns a list parameter: `Name` in JSON, `Name.1` or `Name.member.1` in the query protocols."""
        value: Any = self.parameters.get(name)
        if isinstance(value, list):
            return [item for item in value if isinstance(item, str)]
        flat = (f"{name}.", f"{name}.member.")
        return [
            str(item)
            for key, item in self.parameters.items()
            if key.startswith(flat) and key.rpartition(".")[2].isdigit()
        ]
