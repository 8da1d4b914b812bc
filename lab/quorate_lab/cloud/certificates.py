"""ACM with DNS validation. moto would issue every certificate after a minute."""

from __future__ import annotations

from typing import Any

import moto.acm.models as moto_acm
from moto.acm import urls
from moto.acm.exceptions import AWSValidationException
from moto.core.exceptions import AWSError
from moto.elbv2.models import elbv2_backends

from quorate.domains import DOMAIN, MAX_CERTIFICATE_DOMAIN, canonical_name
from quorate_lab.cloud.hosted_zones import public_records


class CertificateInUse(AWSError):
    """The ACM error for deleting a certificate that a load balancer listener still uses."""

    TYPE = "ResourceInUseException"


class ValidatedCertificate(moto_acm.CertBundle):
    """An ACM certificate that is issued only once public DNS has all of its validation records."""

    def check(self) -> None:
        if self.status != "PENDING_VALIDATION":
            super().check()
            return
        options = self.describe()["Certificate"]["DomainValidationOptions"]
        required = [option["ResourceRecord"] for option in options]
        published = {
            (record.name, canonical_name(record.records[0]))
            for record in public_records()
            if record.type == "CNAME" and record.records
        }
        if all((record["Name"], canonical_name(record["Value"])) in published for record in required):
            self.status = "ISSUED"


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
