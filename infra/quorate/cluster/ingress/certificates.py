"""Read the domains that a listener's certificate covers, and the name that they must point to.

Domains come from ACM rather than from the plan, which works for a certificate that the user supplied.
"""

from __future__ import annotations

from typing import Any

from boto3.session import Session
from botocore.config import Config

from quorate.aws_pages import all_pages
from quorate.client.aws.errors import translate_aws_errors
from quorate.client.aws.session import CALLS
from quorate.contract.listeners import PlannedListener
from quorate.domains import canonical_name
from quorate.errors import Unknown


def certificate_domains(session: Session, listener: PlannedListener) -> tuple[str, ...] | None:
    """Return the names in the listener's default certificate, or None if it has no certificate in ACM.

    Raises Unknown if a call fails or the listener does not exist.
    """
    if (details := listener_certificate(session, listener, CALLS)) is None:
        return None
    domains = details.get("SubjectAlternativeNames") or [details["DomainName"]]
    return tuple(sorted(map(canonical_name, domains)))


def listener_certificate(session: Session, listener: PlannedListener, config: Config) -> Any:
    """Like `certificate_domains`, but return ACM's description of the certificate."""
    if listener.protocol != "tls":
        return None
    with translate_aws_errors("elbv2 DescribeLoadBalancers and DescribeListeners"):
        client = all_pages(session.client("elbv2", config=config))
        (balancer,) = client.describe_load_balancers(Names=[listener.balancer])["LoadBalancers"]
        listeners = client.describe_listeners(LoadBalancerArn=balancer["LoadBalancerArn"])["Listeners"]
    by_port = {entry["Port"]: entry.get("Certificates") for entry in listeners}
    certificates = by_port.get(listener.port)
    if not certificates:
        raise Unknown(
            f"{listener.balancer} has no TLS listener on port {listener.port}. Run `pulumi up --refresh`"
        )
    arn = certificates[0]["CertificateArn"]
    _arn, _partition, service, *_ = arn.split(":")
    if service != "acm":
        return None
    with translate_aws_errors("acm DescribeCertificate"):
        return session.client("acm", config=config).describe_certificate(CertificateArn=arn)["Certificate"]


def balancer_dns_name(session: Session, listener: PlannedListener) -> str:
    """Return the DNS name of the listener's load balancer. Raises Unknown if it cannot be read."""
    with translate_aws_errors("elbv2 DescribeLoadBalancers"):
        client = all_pages(session.client("elbv2", config=CALLS))
        balancers = client.describe_load_balancers(Names=[listener.balancer])["LoadBalancers"]
        return str(balancers[0]["DNSName"])
