"""Authorize calls from instances, role sessions and IAM users against their current policies."""

from __future__ import annotations

from quorate_lab.cloud.calls import Call
from quorate_lab.cloud.denials import CallDenial
from quorate_lab.cloud.judge import statements
from quorate_lab.cloud.judge.access_request import AccessRequest
from quorate_lab.cloud.judge.account_state import AccountState, StoredRole
from quorate_lab.cloud.judge.evaluation import (
    IDENTITY_POLICY,
    CallerIdentity,
    EvalDecision,
    EvaluationResult,
    decide,
    decide_boundary,
    decide_bucket,
    decide_endpoint,
    decide_key,
    decide_trust,
)
from quorate_lab.cloud.judge.needs import access_requests, named_as_called
from quorate_lab.cloud.judge.needs.judged_call import VIA_SERVICE
from quorate_lab.cloud.judge.needs.s3 import bucket_policy
from quorate_lab.cloud.judge.statements import Statement
from quorate_lab.cloud.judge.vpc_endpoints import StoredEndpoint, endpoint_of
from quorate_lab.cloud.principals import Principal


class RolePolicyJudge:
    """Authorizes the calls of instances, role sessions and IAM users against their policies.

    Any other access key belongs to the lab's operator, who is allowed everything.
    """

    def __init__(self, stored: AccountState | None = None) -> None:
        self._account = stored or AccountState()

    def __call__(self, principal: Principal, call: Call) -> CallDenial | None:
        if principal.role_name is None or not principal.is_role:
            return self._judge_user(principal, call)
        role = self._account.role(principal.role_name)
        if role is None:
            return _denial(
                f"role {principal.role_name}",
                self._account.role_session_arn(principal),
                call,
                AccessRequest(call.name, None),
                EvaluationResult(EvalDecision.IMPLICIT, "no such role"),
            )
        scope = f"{self._account.partition}:ec2:{call.region}:{self._account.id}"
        instance = f"arn:{scope}:instance/{principal.instance_id}" if principal.is_instance else None
        caller = CallerIdentity(
            role.arn, self._account.role_session_arn(principal), self._account.id, instance
        )
        # A session's calls from the hosts' network are routed like those of the instance that requested it.
        origin = principal.instance_id or principal.assumed_on
        endpoint = endpoint_of(call, origin) if origin else None
        return self._judge(
            role, caller, f"role {principal.role_name}", "AssumedRole", call, endpoint=endpoint
        )

    def _judge_user(self, principal: Principal, call: Call) -> CallDenial | None:
        user = self._account.user(principal.access_key_id)
        if user is None:
            return None
        caller = CallerIdentity(user.arn, user.arn, self._account.id)
        return self._judge(user, caller, f"user {user.arn.rpartition('/')[2]}", "User", call)

    def _judge(
        self,
        role: StoredRole,
        caller: CallerIdentity,
        name: str,
        kind: str,
        call: Call,
        *,
        endpoint: StoredEndpoint | None = None,
    ) -> CallDenial | None:
        """Evaluate an AWS call against a role's or user's policies. `kind` is its aws:PrincipalType."""
        common_keys = {
            "aws:principalarn": (caller.role_arn,),
            "aws:principalaccount": (caller.account,),
            "aws:principaltype": (kind,),
            "aws:userid": (caller.session_arn,),
            "aws:requestedregion": (call.region,),
            # The lab uses plain HTTP, but AWS uses TLS, which a policy may require.
            "aws:securetransport": ("true",),
            VIA_SERVICE: ("false",),
        }
        if caller.instance_arn:
            common_keys["ec2:sourceinstancearn"] = (caller.instance_arn,)
        if endpoint is not None:
            common_keys |= {"aws:sourcevpc": (endpoint.vpc_id,), "aws:sourcevpce": (endpoint.id,)}
        for request in access_requests(call, self._account, common_keys):
            result = self._evaluate(role, caller, call, request)
            if request.granted and result.kind is not EvalDecision.EXPLICIT:
                continue
            if result.allowed:
                result = _within_limits(role, endpoint, caller, request)
            if not result.allowed:
                return _denial(name, caller.session_arn, call, request, result)
        return None

    def _evaluate(
        self, role: StoredRole, caller: CallerIdentity, call: Call, request: AccessRequest
    ) -> EvaluationResult:
        try:
            identity_statements = _statements(role.documents)
            key = self._account.key(call.region, request.resource or "") if _is_key(request) else None
            if key is None and request.resource is None and not named_as_called(call):
                return EvaluationResult(
                    EvalDecision.UNJUDGED, f"the lab cannot evaluate permissions for {call.name}"
                )
            if policy := bucket_policy(request):
                return decide_bucket(statements.read(policy), identity_statements, request, caller)
            if call.service == "sts" and request.resource is not None:
                target = self._account.role_by_arn(request.resource)
                trust = statements.read(target.trust) if target else ()
                return decide_trust(trust, identity_statements, request, caller)
            if key is None:
                return decide(identity_statements, request)
            return decide_key(statements.read(key.policy), identity_statements, request, caller)
        except (ValueError, TypeError, AttributeError) as failure:
            return EvaluationResult(
                EvalDecision.UNJUDGED, f"the lab cannot read a policy of the role: {failure}"
            )


def _within_limits(
    role: StoredRole, endpoint: StoredEndpoint | None, caller: CallerIdentity, request: AccessRequest
) -> EvaluationResult:
    """Check a request that the role allows against its permissions boundary and VPC endpoint policy."""
    result = EvaluationResult(EvalDecision.ALLOWED)
    try:
        if role.boundary is not None:
            result = decide_boundary(statements.read(role.boundary) if role.boundary else (), request)
        # Requests that a service makes on the caller's behalf do not use the caller's endpoints.
        if result.allowed and endpoint is not None and request.values("aws:SourceVpce"):
            result = decide_endpoint(statements.read(endpoint.policy), request, caller)
    except (ValueError, TypeError, AttributeError) as failure:
        return EvaluationResult(EvalDecision.UNJUDGED, f"the lab cannot read a policy: {failure}")
    return result


def _denial(name: str, arn: str, call: Call, request: AccessRequest, result: EvaluationResult) -> CallDenial:
    resource = f" on resource: {request.resource}" if request.resource not in (None, "*") else ""
    why = f"{_in_aws_words(request.action, result)}{f' ({result.near})' if result.near else ''}"
    return CallDenial(
        action=request.action,
        resource=request.resource,
        kind=result.kind,
        reason=_reason(name, call, request, result),
        message=f"User: {arn} is not authorized to perform: {request.action}{resource} {why}",
    )


def _is_key(request: AccessRequest) -> bool:
    return request.action.startswith("kms:") and request.resource not in (None, "*")


def _statements(documents: tuple[str, ...]) -> list[Statement]:
    return [statement for text in documents for statement in statements.read(text)]


def _in_aws_words(action: str, result: EvaluationResult) -> str:
    """Describe a denial in AWS's wording (IAM, "Troubleshoot access denied error messages")."""
    if result.kind is EvalDecision.EXPLICIT:
        return "with an explicit deny in a policy"
    if result.kind is EvalDecision.UNJUDGED:
        return "because the lab cannot tell what AWS would decide"
    return f"because no {result.policy_type} allows the {action} action"


def _reason(name: str, call: Call, request: AccessRequest, result: EvaluationResult) -> str:
    """Explain which IAM permission is missing, and which statement comes closest to allowing it."""
    permission = request.action if request.action == call.name else f"{request.action} (for {call.name})"
    if request.resource is not None:
        permission += f" on {request.resource}"
    if result.policy_type != IDENTITY_POLICY:
        name = f"the {result.policy_type} of {name}"
    if result.kind is not EvalDecision.IMPLICIT:
        return f"{name}: {permission}: {result.near}"
    missing = f"{name} lacks a statement that allows {permission}"
    return f"{missing}; {result.near}" if result.near else missing
