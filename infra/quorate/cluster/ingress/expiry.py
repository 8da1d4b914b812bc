"""Find the listeners' ACM certificates that have expired or soon will, and why ACM has not renewed them."""

from __future__ import annotations

import time
from typing import Any

from quorate.client.aws.errors import needs_policy
from quorate.client.request_table import RequestTable
from quorate.cluster.ingress.certificates import listener_certificate
from quorate.cluster.status.stopped_voters import SHORT_CALLS
from quorate.contract.listeners import CERTIFICATE_DAYS
from quorate.contract.reports import ReportedWarning
from quorate.errors import QuorateError, Unknown
from quorate.timestamps import format_timestamp

EXPIRED = "certificate-expired"
UNKNOWN = "certificate-unknown"
_RUNBOOK = "See `quorate docs troubleshooting a-certificate-expires`"


def certificate_problems(table: RequestTable) -> list[ReportedWarning]:
    """Return at most one problem for each certificate. A failed read is a problem too."""
    problems = []
    try:
        plan = table.plan()
        for listener in plan.listeners if plan else ():
            certificate = listener_certificate(table.session, listener, SHORT_CALLS)
            if certificate and (problem := _expiry_problem(certificate)) and problem not in problems:
                problems.append(problem)
    except QuorateError as error:
        step = "Run `pulumi up`, and attach the current `operatorPolicy`" if needs_policy(error) else _RUNBOOK
        found = f"cannot check the certificates: {str(error).rstrip('. ')}"
        problems.append(ReportedWarning(UNKNOWN, table.cluster, f"{found}. {step}"))
    return problems


def _expiry_problem(certificate: Any) -> ReportedWarning | None:
    arn = certificate["CertificateArn"]
    if "NotAfter" not in certificate:
        raise Unknown(f"ACM reports no expiry date for {arn}")
    expiry = certificate["NotAfter"].timestamp()
    days = (expiry - time.time()) / 86400
    if days >= CERTIFICATE_DAYS:
        return None
    code, verb = ("certificate-expiring", "expires") if days > 0 else (EXPIRED, "expired")
    found = f"the certificate of {certificate.get('DomainName', arn)} {verb} at {format_timestamp(expiry)}"
    return ReportedWarning(code, arn, f"{found}: {_reason(certificate)}. {_RUNBOOK}")


def _reason(certificate: Any) -> str:
    if certificate.get("Type") == "IMPORTED":
        return "ACM does not renew an imported certificate"
    reason = "ACM has not renewed it"
    renewal = certificate.get("RenewalSummary", {})
    if cause := renewal.get("RenewalStatusReason") or renewal.get("RenewalStatus"):
        reason += f" ({cause})"
    records = [option.get("ResourceRecord") for option in certificate.get("DomainValidationOptions", ())]
    if lines := {f"{record['Name']} CNAME {record['Value'].rstrip('.')}" for record in records if record}:
        reason += f". Its validation needs {' and '.join(sorted(lines))}"
    return reason
