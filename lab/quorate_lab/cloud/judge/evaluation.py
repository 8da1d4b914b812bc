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
    """The kinds of decision, as IAM's policy simulator has them, and one for what the lab cannot tell."""

    ALLOWED = "allowed"
    EXPLICIT = "explicit"
    """A Deny statement applies."""
    IMPLICIT = "implicit"
    """No Allow statement applies."""
    UNJUDGED = "unjudged"
    """The lab cannot tell whether one does."""


@dataclass(frozen=True)
class EvaluationResult:
    """A decision. `near` is the statement that denies the request or comes nearest to allowing it, if any.

    `policy_type` is the kind of policy that decided, in AWS's words.
    """

    kind: EvalDecision
    near: str = ""
    policy_type: str = IDENTITY_POLICY

    @property
    def allowed(self) -> bool:
        """Whether the request is allowed."""
        return self.kind is EvalDecision.ALLOWED


@dataclass(frozen=True)
class CallerIdentity:
    """The caller in the forms in which a policy may name it. An instance has an `instance_arn`."""

    role_arn: str
    session_arn: str
    account: str
    instance_arn: str | None = None

    @property
    def account_root(self) -> str:
        """The ARN by which a key policy names the whole account."""
        return f"{':'.join(self.role_arn.split(':')[:5])}:root"


def decide(statements: Sequence[Statement], request: AccessRequest) -> EvaluationResult:
    """Decides by the role's own policies, with the statements of all of them together."""
    named = [statement for statement in statements if statement.names_action(request.action)]
    fits = [(statement, statement.fits(request)) for statement in named]
    for outcome, kind in ((Tristate.YES, EvalDecision.EXPLICIT), (Tristate.UNKNOWN, EvalDecision.UNJUDGED)):
        for statement, held in fits:
            if statement.denies and held.outcome is outcome:
                return EvaluationResult(kind, held.why or f"statement {statement.name} denies it")
    allows = [held for statement, held in fits if not statement.denies]
    if any(held.outcome is Tristate.YES for held in allows):
        return EvaluationResult(EvalDecision.ALLOWED)
    for held in allows:
        if held.outcome is Tristate.UNKNOWN:
            return EvaluationResult(EvalDecision.UNJUDGED, held.why)
    return EvaluationResult(EvalDecision.IMPLICIT, "; ".join(held.why for held in allows))


def decide_key(
    key_policy: Sequence[Statement], own: Sequence[Statement], request: AccessRequest, caller: CallerIdentity
) -> EvaluationResult:
    """Decides about a KMS key: by the key's own policy, which can leave the decision to the role's."""
    for_caller, for_account = _split(key_policy, caller)
    by_key = decide([*for_caller, *(s for s in for_account if s.denies)], request)
    by_role = decide(own, request)
    for result in (by_key, by_role):
        if result.kind is EvalDecision.EXPLICIT:
            return result
    if by_key.allowed:
        return by_role if by_role.kind is EvalDecision.UNJUDGED and _denies(own, request) else by_key
    if by_key.kind is EvalDecision.UNJUDGED:
        return by_key
    delegated = decide(for_account, request)
    if delegated.allowed:
        return by_role
    near = delegated.near or "the key's policy does not delegate to the account's policies"
    return EvaluationResult(delegated.kind, f"the key's policy: {near}")


def decide_boundary(boundary: Sequence[Statement], request: AccessRequest) -> EvaluationResult:
    """Decides by a permissions boundary, which grants nothing and has to allow what a policy grants."""
    return replace(decide(boundary, request), policy_type=BOUNDARY)


def decide_endpoint(
    policy: Sequence[Statement], request: AccessRequest, caller: CallerIdentity
) -> EvaluationResult:
    """Decides by the policy of a VPC endpoint, which grants nothing and has to allow all that passes."""
    for_caller, for_account = _split(policy, caller)
    return replace(decide([*for_caller, *for_account], request), policy_type=ENDPOINT_POLICY)


def _denies(statements: Sequence[Statement], request: AccessRequest) -> bool:
    return any(statement.denies and statement.names_action(request.action) for statement in statements)


def _split(policy: Iterable[Statement], caller: CallerIdentity) -> tuple[list[Statement], list[Statement]]:
    """Splits a resource's policy into the statements that name the caller and those that name its account."""
    for_caller, for_account = [], []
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
