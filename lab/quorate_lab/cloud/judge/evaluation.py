"""Evaluate IAM policies: a call needs an Allow and no explicit Deny. Unsupported cases are denied.

Sources: "Policy evaluation logic" and "Permissions boundaries for IAM entities" (IAM), "Key policies in AWS
KMS" and "Default key policy" (KMS).
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Any

from quorate_lab.cloud.judge.access_request import AccessRequest
from quorate_lab.cloud.judge.conditions import Tristate
from quorate_lab.cloud.judge.statements import Statement

IDENTITY_POLICY = "identity-based policy"
BOUNDARY = "permissions boundary"
ENDPOINT_POLICY = "VPC endpoint policy"


class EvalDecision(StrEnum):
    """The decisions of IAM's policy simulator, plus one for requests that the lab cannot evaluate."""

    ALLOWED = "allowed"
    EXPLICIT = "explicit"
    """A Deny statement applies."""
    IMPLICIT = "implicit"
    """No Allow statement applies."""
    UNJUDGED = "unjudged"
    """The lab cannot determine whether a statement applies."""


@dataclass(frozen=True)
class EvaluationResult:
    """An IAM decision. `near` describes the statement that denies the request or nearly allows it.

    `policy_type` is AWS's name for the type of policy that decided.
    """

    kind: EvalDecision
    near: str = ""
    policy_type: str = IDENTITY_POLICY

    @property
    def allowed(self) -> bool:
        """Whether the IAM policies allow the request."""
        return self.kind is EvalDecision.ALLOWED


@dataclass(frozen=True)
class CallerIdentity:
    """The ARNs and account ID by which a policy can refer to the caller. Instances have an `instance_arn`."""

    role_arn: str
    session_arn: str
    account: str
    instance_arn: str | None = None

    @property
    def account_root(self) -> str:
        """The ARN by which a KMS key policy refers to the caller's whole AWS account."""
        return f"{':'.join(self.role_arn.split(':')[:5])}:root"


def decide(statements: Sequence[Statement], request: AccessRequest) -> EvaluationResult:
    """Evaluate a request against the combined statements of a role's identity-based policies."""
    named = [statement for statement in statements if statement.names_action(request.action)]
    matches = [(statement, statement.fits(request)) for statement in named]
    for outcome, kind in ((Tristate.YES, EvalDecision.EXPLICIT), (Tristate.UNKNOWN, EvalDecision.UNJUDGED)):
        for statement, match in matches:
            if statement.denies and match.outcome is outcome:
                return EvaluationResult(kind, match.why or f"statement {statement.name} denies it")
    allows = [match for statement, match in matches if not statement.denies]
    if any(match.outcome is Tristate.YES for match in allows):
        return EvaluationResult(EvalDecision.ALLOWED)
    for match in allows:
        if match.outcome is Tristate.UNKNOWN:
            return EvaluationResult(EvalDecision.UNJUDGED, match.why)
    return EvaluationResult(EvalDecision.IMPLICIT, "; ".join(match.why for match in allows))


def decide_key(
    key_policy: Sequence[Statement], own: Sequence[Statement], request: AccessRequest, caller: CallerIdentity
) -> EvaluationResult:
    """Evaluate a KMS request against the key policy, which can delegate to the role's policies (`own`)."""
    return _decide_by_resource("the key's policy", key_policy, own, request, caller)


def decide_trust(
    trust: Sequence[Statement], own: Sequence[Statement], request: AccessRequest, caller: CallerIdentity
) -> EvaluationResult:
    """Evaluate an STS request against a trust policy, which can delegate to the caller's policies (`own`)."""
    on_role = [replace(statement, resources=("*",)) for statement in trust]  # They have no Resource.
    return _decide_by_resource("the role's trust policy", on_role, own, request, caller)


def decide_bucket(
    policy: Sequence[Statement], own: Sequence[Statement], request: AccessRequest, caller: CallerIdentity
) -> EvaluationResult:
    """Evaluate an S3 request. Within one account, the bucket policy or the caller's policies can allow it."""
    for_caller, for_account = _split(policy, caller)
    by_bucket = decide([*for_caller, *(statement for statement in for_account if statement.denies)], request)
    if by_bucket.kind in (EvalDecision.EXPLICIT, EvalDecision.UNJUDGED):
        return replace(by_bucket, policy_type="resource-based policy")
    return decide([*own, *for_caller] if by_bucket.allowed else own, request)


def _decide_by_resource(
    name: str,
    policy: Sequence[Statement],
    own: Sequence[Statement],
    request: AccessRequest,
    caller: CallerIdentity,
) -> EvaluationResult:
    """Evaluate a resource policy that must allow the request, either directly or by delegating to `own`."""
    for_caller, for_account = _split(policy, caller)
    by_resource = decide([*for_caller, *(s for s in for_account if s.denies)], request)
    by_role = decide(own, request)
    for result in (by_resource, by_role):
        if result.kind is EvalDecision.EXPLICIT:
            return result
    if by_resource.allowed:
        return by_role if by_role.kind is EvalDecision.UNJUDGED and _denies(own, request) else by_resource
    if by_resource.kind is EvalDecision.UNJUDGED:
        return by_resource
    delegated = decide(for_account, request)
    if delegated.allowed:
        return by_role
    near = delegated.near or f"{name} does not delegate to the account's policies"
    return EvaluationResult(delegated.kind, f"{name}: {near}")


def decide_boundary(boundary: Sequence[Statement], request: AccessRequest) -> EvaluationResult:
    """Evaluate a permissions boundary. It grants nothing itself, but must also allow the request."""
    return replace(decide(boundary, request), policy_type=BOUNDARY)


def decide_endpoint(
    policy: Sequence[Statement], request: AccessRequest, caller: CallerIdentity
) -> EvaluationResult:
    """Evaluate a VPC endpoint policy. It grants nothing itself, but must also allow the request."""
    for_caller, for_account = _split(policy, caller)
    return replace(decide([*for_caller, *for_account], request), policy_type=ENDPOINT_POLICY)


def _denies(statements: Sequence[Statement], request: AccessRequest) -> bool:
    return any(statement.denies and statement.names_action(request.action) for statement in statements)


def _split(policy: Iterable[Statement], caller: CallerIdentity) -> tuple[list[Statement], list[Statement]]:
    """Split a resource policy into the statements that name the caller and those that name its account."""
    for_caller = []
    for_account = []
    for statement in policy:
        principals = _aws_principals(statement.principal)
        if {"*", caller.role_arn, caller.session_arn} & principals:
            for_caller.append(statement)
        elif {caller.account, caller.account_root} & principals or statement.unknown_part:
            for_account.append(statement)
    return for_caller, for_account


def _aws_principals(principal: Any) -> set[str]:
    if principal == "*":
        return {"*"}
    named = principal.get("AWS", []) if isinstance(principal, dict) else []
    return set(named) if isinstance(named, list) else {named}
