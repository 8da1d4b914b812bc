"""Request, await and delete the certificates of listeners with `dns: external`.

Validation waits for a person, so it happens outside Pulumi, whose program finds the issued certificate by its
tags. Nothing is stored. An interruption can at worst leave a duplicate, which has the same validation record.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass

from quorate.client.waiting import polls
from quorate.contract.cluster_names import TAG_CLUSTER
from quorate.domains import TAG_CERTIFICATE, canonical_name, certificate_digest
from quorate.errors import Failed, Unknown
from quorate.project.lifecycle.account import Account
from quorate.settings import Settings
from quorate.suggestions import suggest

_ISSUED = "ISSUED"
_PENDING = "PENDING_VALIDATION"
_ABSENT = ("ResourceNotFoundException",)
_POLL_SECONDS = 5.0
_CONSISTENCY_SECONDS = 120.0
_REMEDIES = {
    "CAA_ERROR": 'A CAA record excludes Amazon. Add 0 issue "amazon.com" and 0 issuewild "amazon.com"',
    "VALIDATION_TIMED_OUT": "Its records were not found within 72 hours. Create them",
    "ADDITIONAL_VERIFICATION_REQUIRED": "Ask AWS Support to allow this domain",
}


@dataclass(frozen=True, order=True)
class Record:
    """A DNS record for the user to create."""

    name: str
    value: str
    type: str = "CNAME"


@dataclass(frozen=True)
class Certificate:
    arn: str
    status: str
    records: tuple[Record, ...] = ()
    """Empty until ACM has generated all of them."""
    failure: str = ""


def unissued(account: Account, settings: Settings | None) -> dict[tuple[str, ...], Certificate | None]:
    """Return the names of each certificate that the stack lacks, with the pending request if there is one."""
    wanted = [
        entry.all_domains
        for entry in (settings.ingress if settings else ())
        if entry.has_external_certificate
    ]
    owned = own_certificates(account) if wanted else {}
    missing = {}
    for names in wanted:
        found = [
            _describe(account, arn) for arn, digest in owned.items() if digest == certificate_digest(names)
        ]
        if not any(certificate.status == _ISSUED for certificate in found):
            missing[names] = next((entry for entry in found if entry.status == _PENDING), None)
    return missing


def own_certificates(account: Account, tolerated: Sequence[str] = ()) -> dict[str, str]:
    """Return the digest of each certificate that `quorate up` has requested for the cluster, by ARN."""
    owned = {}
    for arn in account.call("acm.list_certificates", "CertificateSummaryList[].CertificateArn", tolerated):
        tags = dict(
            account.call(
                "acm.list_tags_for_certificate",
                "Tags[].[Key, Value]",
                [*_ABSENT, *tolerated],
                CertificateArn=arn,
            )
        )
        if tags.get(TAG_CLUSTER) == account.cluster and TAG_CERTIFICATE in tags:
            owned[arn] = tags[TAG_CERTIFICATE]
    return owned


def request(account: Account, settings: Settings, names: Sequence[str]) -> str:
    """Request a certificate and return its ARN. An idempotency token could return a failed one."""
    tags = {**settings.tags, TAG_CLUSTER: account.cluster, TAG_CERTIFICATE: certificate_digest(names)}
    arn: str = account.call(
        "acm.request_certificate",
        "CertificateArn",
        DomainName=names[0],
        SubjectAlternativeNames=list(names),
        ValidationMethod="DNS",
        Tags=[{"Key": key, "Value": value} for key, value in tags.items()],
    )
    return arn


def await_records(account: Account, arn: str) -> Certificate:
    for certificate in _watch(account, arn, _CONSISTENCY_SECONDS):
        if certificate.records:
            return certificate
    raise Unknown(f"ACM has not generated the validation records of {arn}. Run this command again")


def await_issue(account: Account, arn: str, timeout: float, meanwhile: Callable[[], None]) -> None:
    """Raise Failed if ACM refuses the certificate, or has not issued it in time."""
    for certificate in _watch(account, arn, timeout):
        if certificate.status == _ISSUED:
            return
        meanwhile()
    raise Failed(
        f"the certificate is still pending after {timeout:.0f} s, so the cluster was not created or changed. "
        f"Create the records above, and run {suggest('up')} again. ACM can take 30 minutes to find them"
    )


def delete(account: Account, arn: str) -> bool:
    """Return False if the certificate stays in use. ACM notices a deleted listener only after a delay."""
    tolerated = (*_ABSENT, "ResourceInUseException")
    for _ in polls(_POLL_SECONDS, _CONSISTENCY_SECONDS):
        account.call("acm.delete_certificate", ignore=tolerated, CertificateArn=arn)
        if not _describe(account, arn).status:
            return True
    return False


def _watch(account: Account, arn: str, timeout: float) -> Iterator[Certificate]:
    for _ in polls(_POLL_SECONDS, timeout):
        certificate = _describe(account, arn)
        if certificate.status not in (_ISSUED, _PENDING, ""):  # A new one may not be visible yet.
            cause = certificate.failure or certificate.status
            remedy = _REMEDIES.get(cause, "Check the domain's spelling")
            raise Failed(f"ACM did not issue {arn}: {cause}. {remedy}, and run {suggest('up')} again")
        yield certificate


def _describe(account: Account, arn: str) -> Certificate:
    found = account.call("acm.describe_certificate", "Certificate", _ABSENT, CertificateArn=arn) or {}
    challenges = [option.get("ResourceRecord") for option in found.get("DomainValidationOptions", ())]
    records = {
        Record(canonical_name(challenge["Name"]), canonical_name(challenge["Value"]))
        for challenge in (challenges if all(challenges) else ())
    }
    return Certificate(arn, found.get("Status", ""), tuple(sorted(records)), found.get("FailureReason", ""))
