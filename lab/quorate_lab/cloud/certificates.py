"""ACM with DNS validation. moto would issue every certificate after a minute."""

from __future__ import annotations

from typing import Any

import moto.acm.models as moto_acm
from moto.acm import urls
from moto.acm.exceptions import ACMException, AWSValidationException
from moto.elbv2.models import elbv2_backends

from quorate.domains import DOMAIN, MAX_CERTIFICATE_DOMAIN, canonical_name, enclosing_names
from quorate_lab.cloud.hosted_zones import public_dns


class CertificateInUse(ACMException):
    """The ACM error for deleting a certificate that a load balancer listener still uses."""

    code = "ResourceInUseException"


class ValidatedCertificate(moto_acm.CertBundle):
    """An ACM certificate that is issued only once public DNS has all of its validation records."""

    def check(self) -> None:
        if self.status != "PENDING_VALIDATION":
            super().check()
            return
        options = self.describe()["Certificate"]["DomainValidationOptions"]
        required = [option["ResourceRecord"] for option in options]
        published = public_dns()
        if all(
            published.get((canonical_name(record["Name"]), "CNAME")) == [canonical_name(record["Value"])]
            for record in required
        ):
            allowed = all(_allows_amazon(option["DomainName"], published) for option in options)
            self.status = "ISSUED" if allowed else "FAILED"

    def describe(self) -> dict[str, Any]:
        described = super().describe()
        if self.status == "FAILED":
            described["Certificate"]["FailureReason"] = "CAA_ERROR"
        return described


def _allows_amazon(domain: str, published: dict[tuple[str, str], list[str]]) -> bool:
    """Apply the closest CAA record, in which `issuewild` overrides `issue` for a wildcard (RFC 8659)."""
    values: list[str] = next(
        filter(None, (published.get((name, "CAA")) for name in enclosing_names(domain))), []
    )
    for tag in ("issuewild", "issue") if domain.startswith("*.") else ("issue",):
        if issuers := [value for value in values if value.split()[1] == tag]:
            return any("amazon" in value or "awstrust" in value for value in issuers)
    return True


class CertificateBackend(moto_acm.AWSCertificateManagerBackend):
    """moto's ACM backend, extended to reject invalid domains and the deletion of a certificate in use."""

    @property
    def _url_module(self) -> Any:
        return urls

    def request_certificate(self, domain_name: str, *args: Any, **kwargs: Any) -> str:
        if len(domain_name) > MAX_CERTIFICATE_DOMAIN or not DOMAIN.fullmatch(domain_name.lower()):
            raise AWSValidationException(f"Value '{domain_name}' at 'domainName' is not valid")
        return super().request_certificate(domain_name.lower(), *args, **kwargs)

    def delete_certificate(self, arn: str) -> None:
        balancers = elbv2_backends[self.account_id][self.region_name].load_balancers.values()
        if any(
            listener.certificate == arn for balancer in balancers for listener in balancer.listeners.values()
        ):
            raise CertificateInUse(f"Certificate {arn} in account {self.account_id} is in use.")
        super().delete_certificate(arn)


def install() -> None:
    """Replace moto's ACM backend and certificate class with the lab's, which require DNS validation."""
    moto_acm.CertBundle = ValidatedCertificate  # type: ignore[misc]
    moto_acm.acm_backends.backend = CertificateBackend
