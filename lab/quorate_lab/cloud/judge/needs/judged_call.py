"""Wrap an AWS call with helpers that read its parameters and build the IAM permissions it needs."""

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
    """An AWS call to authorize, with its account and the IAM condition keys that describe its caller."""

    call: Call
    account: AccountState
    common_keys: Mapping[str, tuple[str, ...]]

    @property
    def name(self) -> str:
        """The AWS call's name as `service:Action`, which is usually also the IAM permission that it needs."""
        return self.call.name

    @property
    def action(self) -> str:
        """The AWS call's action name without the service prefix, such as `GetParameter`."""
        return self.call.action

    @property
    def region(self) -> str:
        """The AWS region that this API call is sent to."""
        return self.call.region

    @property
    def parameters(self) -> Mapping[str, Any]:
        """The request parameters of this AWS API call."""
        return self.call.parameters

    def needs(
        self,
        action: str,
        resource: str | None,
        pairs: Iterable[tuple[str, str | Iterable[str]]] = (),
        known: Iterable[str] = (),
    ) -> AccessRequest:
        """Build one IAM permission, an action on a resource, that this AWS call needs.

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
        """Return this call as an AWS service would make it for the caller, so without a VPC endpoint."""
        keys = {key: values for key, values in self.common_keys.items() if key not in ENDPOINT_KEYS}
        return replace(self, common_keys={**keys, VIA_SERVICE: ("true",)})

    def arn(self, service: str, resource: str) -> str:
        """Builds the ARN of a resource in this AWS call's region."""
        scope = f"{self.region}:{self.account.id}"
        return f"arn:{self.account.partition}:{service}:{scope}:{resource}"

    def text(self, name: str) -> str | None:
        """Return a string parameter of the AWS call, or None if it is missing, empty or not a string."""
        value = self.parameters.get(name)
        return value if isinstance(value, str) and value else None

    def texts(self, name: str) -> list[str]:
        """Return the values of one of the AWS call's list parameters.

        The list is `Name` in JSON, and `Name.1` or `Name.member.1` in the query protocols.
        """
        value: Any = self.parameters.get(name)
        if isinstance(value, list):
            return [item for item in value if isinstance(item, str)]
        flat = (f"{name}.", f"{name}.member.")
        return [
            str(item)
            for key, item in self.parameters.items()
            if key.startswith(flat) and key.rpartition(".")[2].isdigit()
        ]
