"""Keys for load balancers and their listeners."""

from __future__ import annotations

from collections.abc import Mapping
from enum import StrEnum
from ipaddress import IPv4Network, ip_network
from typing import Annotated, Any, Literal

from pydantic import AfterValidator, BaseModel, BeforeValidator, Field, PrivateAttr, StringConstraints

from quorate.domains import parse_domain, parse_hosted_zone
from quorate.settings.schema.egress import A_PORT, LAST_PORT
from quorate.settings.schema.fields import KEY_MODEL, Bound, Count, Derived, Text, check_unique
from quorate.settings.schema.pools import POOL_NAME

MAX_LISTENERS = 20
MAX_DOMAINS = 10
MAX_TRUSTED_PROXIES = 500
LONGEST_DELAY = 3600  # seconds
TLS_POLICY = "ELBSecurityPolicy-TLS13-1-2-Res-2021-06"
"""TLS 1.2 and 1.3 only, without CBC ciphers. The API's default policy also allows TLS 1.0."""
FROM_INTERNET = "internet"
FROM_VPC = "vpc"
CERTIFICATE = (
    r"^(arn:aws[a-z-]*:acm:[a-z0-9-]+:[0-9]{12}:certificate/[0-9a-f-]{36}"
    r"|arn:aws[a-z-]*:iam::[0-9]{12}:server-certificate/[!-~]{1,640})?$"
)

PortNumber = Annotated[Count, Field(ge=1, le=LAST_PORT)]


class ClientAddress(StrEnum):
    """How the client's IP address is passed to a service."""

    PRESERVE = "preserve"
    PROXY_PROTOCOL = "proxy-protocol"
    NONE = "none"


def _as_list(value: Any) -> Any:
    return [value] if isinstance(value, str) else value


def _check_source(source: str) -> str:
    # EC2 would rewrite or reject forms such as 10.0.0.7 and 10.0.0.0/255.0.0.0.
    if source not in (FROM_INTERNET, FROM_VPC) and str(IPv4Network(source)) != source:
        raise ValueError("not a canonical CIDR block")
    return source


def _check_proxy(block: str) -> str:
    network = ip_network(block)
    if not block.endswith(f"/{network.prefixlen}") or not network.prefixlen or "%" in block:
        raise ValueError("not a CIDR block")
    return str(network)


class HealthKeys(BaseModel):
    """A custom health check."""

    model_config = KEY_MODEL

    path: Annotated[
        Text,
        StringConstraints(pattern=r"^(/[!-~]{0,1023})?$"),
        Field(
            description="The path for an HTTP check, which passes on status 200 to 399. If omitted, a "
            "TCP check is used."
        ),
        Bound(
            "must start with / and have at most 1,024 characters and no spaces",
            "target groups require this format",
        ),
    ] = ""
    port: Annotated[
        PortNumber | None, Field(description="The TCP port to check. Defaults to target."), A_PORT
    ] = None


class ListenerKeys(BaseModel):
    """A load balancer port and the node port that it forwards to."""

    model_config = KEY_MODEL

    name: Annotated[
        Text,
        StringConstraints(pattern=POOL_NAME),
        Field(description="The listener name, used in outputs and commands."),
        Bound(
            "must be 1 to 32 lowercase letters, digits and hyphens, start with a letter, and not end with "
            "a hyphen",
            "it becomes part of its target group's name",
        ),
    ]
    port: Annotated[PortNumber, Field(description="The port that clients connect to."), A_PORT]
    protocol: Annotated[
        Literal["tcp", "tls", "udp"],
        Field(description="The protocol. With tls, the load balancer terminates TLS and forwards plain TCP."),
        Bound(
            "must be tcp, tls or udp",
            "a Network Load Balancer works at layer 4; use tls for HTTPS and tcp for HTTP",
        ),
    ] = "tcp"
    target: Annotated[
        PortNumber | None,
        Field(description="The port that the service publishes on the nodes. Defaults to port."),
        A_PORT,
    ] = None
    pools: Annotated[
        tuple[Text, ...],
        Field(
            description="The pools to forward to. Defaults to all pools. With managersSchedulable, "
            "managers are also targets."
        ),
        AfterValidator(check_unique),
        Bound("must be a list of unique pool names", "their groups are attached to the target group"),
    ] = ()
    sources: Annotated[
        tuple[Annotated[Text, AfterValidator(_check_source)], ...],
        Field(
            alias="from",
            min_length=1,
            description="The allowed client addresses. If all are private, the listener uses an "
            "internal load balancer; otherwise it uses an internet-facing one.",
        ),
        BeforeValidator(_as_list),
        AfterValidator(check_unique),
        Bound(
            f"must be {FROM_INTERNET}, {FROM_VPC}, an IPv4 network such as 203.0.113.0/24 with no host bits "
            "set, or a list of these without duplicates",
            "each becomes a security group rule; use /32 for a single address",
        ),
    ] = (FROM_INTERNET,)
    health: Annotated[
        HealthKeys | None,
        Field(
            description="A custom health check. By default, the load balancer checks the ingress "
            "stack's health service, which reports unhealthy before a node is drained."
        ),
        Bound("must be an object {path, port}", "omit it to use the default health check"),
    ] = None
    certificate: Annotated[
        Text,
        StringConstraints(pattern=CERTIFICATE),
        Field(description="The certificate of a tls listener. If omitted, one is requested for domain."),
        Bound(
            "must be the ARN of a certificate in ACM or IAM",
            "`aws acm list-certificates` shows them",
        ),
    ] = ""
    client_address: Annotated[
        ClientAddress,
        Field(
            description="How to pass on the client's IP address: as the source address (preserve), in "
            "a PROXY protocol v2 header (proxy-protocol), or not at all (none)."
        ),
        Bound(
            f"must be one of {', '.join(ClientAddress)}", "Network Load Balancers only support these modes"
        ),
    ] = ClientAddress.PRESERVE
    domain: Annotated[
        Text,
        AfterValidator(parse_domain),
        Field(description="A DNS name to point to the load balancer. See dns."),
        Bound(
            "must be a DNS name such as app.example.com or *.example.com",
            "omit the scheme, port and path, and write international names in Punycode",
        ),
    ] = ""
    domains: Annotated[
        tuple[Annotated[Text, StringConstraints(min_length=1), AfterValidator(parse_domain)], ...],
        Field(
            max_length=MAX_DOMAINS,
            description="Several DNS names that share one certificate, instead of domain.",
        ),
        AfterValidator(check_unique),
        Bound(
            f'must be a list of at most {MAX_DOMAINS} unique DNS names, such as "*.example.com"',
            "each is a name in one ACM certificate; omit the scheme, port and path",
        ),
    ] = ()
    hosted_zone: Annotated[
        Text,
        AfterValidator(parse_hosted_zone),
        Field(description="The Route 53 zone of domain. Defaults to the closest public hosted zone."),
        Bound("must be a hosted zone's ID or name", "`aws route53 list-hosted-zones` shows them"),
    ] = ""
    dns: Annotated[
        Literal["route53", "external"],
        Field(
            description="Where the domains' records are. With external, `quorate up` requests the "
            "certificate and prints the records for you to create."
        ),
        Bound("must be route53 or external", "use external for any DNS host outside this account"),
    ] = "route53"
    trusted_proxies: Annotated[
        tuple[Annotated[Text, AfterValidator(_check_proxy)], ...],
        Field(
            max_length=MAX_TRUSTED_PROXIES,
            description="The networks of a CDN. For their requests, Quorate's proxy takes the visitor's "
            "address from X-Forwarded-For.",
        ),
        BeforeValidator(_as_list),
        Bound(
            f"must be a list of at most {MAX_TRUSTED_PROXIES} networks such as 203.0.113.0/24, with no host "
            "bits set, and not /0",
            "any client in them can claim another address; use /32 for a single proxy",
        ),
    ] = ()
    http2: Annotated[
        bool,
        Field(
            description="Offers HTTP/2 to the clients of a tls listener. The target must accept cleartext "
            "HTTP/2 and HTTP/1.1 on one port, as Quorate's proxy does."
        ),
        Bound("must be true or false", "it selects the listener's ALPN policy"),
    ] = False
    strict_checks: Annotated[
        bool,
        Field(
            description="Makes Quorate's proxy and router avoid frozen tasks and nodes that lose packets. "
            "It needs an HAProxy with Lua, such as the default image."
        ),
        Derived("`true` for tls on port 443, except with proxy-protocol"),
        Bound("must be true or false", "it selects the health checks of Quorate's proxy"),
    ] = False
    zonal_shift: Annotated[
        bool,
        Field(
            description="Lets you shift traffic away from a zone, with AWS's zonal shift. It applies to "
            "all listeners of the same load balancer, so its default does not apply if any of them sets it."
        ),
        Derived("`true` with several zones, except for udp with crossZone"),
        Bound("must be true or false", "it sets an attribute of the load balancer"),
    ] = False
    _zone_ids: Mapping[str, str] = PrivateAttr(default_factory=dict)

    @property
    def all_domains(self) -> tuple[str, ...]:
        """The listener's DNS names. The shortest comes first, because ACM limits the first name's length."""
        return tuple(sorted({self.domain, *self.domains} - {""}, key=lambda name: (len(name), name)))

    @property
    def domain_key(self) -> str:
        """The key that names the domains, for error messages."""
        return "domains" if self.domains else "domain"

    def per_domain(self) -> list[ListenerKeys]:
        """Return a copy for each name in Route 53, with it in `domain` and its zone in `hosted_zone`."""
        return [
            self.model_copy(
                update={"domain": name, "hosted_zone": self._zone_ids.get(name, self.hosted_zone)}
            )
            for name in self.all_domains
            if self.dns == "route53"
        ]

    def with_zone_ids(self, zone_ids: Mapping[str, str]) -> ListenerKeys:
        """Return a copy that knows the hosted zone of each DNS name."""
        copy = self.model_copy()
        copy._zone_ids = zone_ids
        return copy

    @property
    def requests_certificate(self) -> bool:
        """Whether the stack requests this listener's certificate from ACM."""
        return self.protocol == "tls" and bool(self.all_domains) and not self.certificate

    @property
    def has_external_certificate(self) -> bool:
        """Whether `quorate up` requests the certificate, because a person must create its DNS record."""
        return self.requests_certificate and self.dns == "external"

    @property
    def suits_packaged_proxy(self) -> bool:
        """Whether Quorate's proxy can serve this listener as its HTTPS listener."""
        is_https = (self.protocol, self.port) == ("tls", 443)
        return is_https and self.client_address is not ClientAddress.PROXY_PROTOCOL

    @property
    def target_port(self) -> int:
        """The port on the nodes."""
        return self.target or self.port

    @property
    def transport(self) -> str:
        """The transport protocol, tcp or udp."""
        return "udp" if self.protocol == "udp" else "tcp"


IngressSetting = Annotated[
    tuple[ListenerKeys, ...],
    Field(
        max_length=MAX_LISTENERS,
        description="Network Load Balancer listeners that forward to the nodes. Without listeners, "
        "services are not reachable from outside the cluster. See `quorate docs networking load-balancers`.",
    ),
    Bound(
        f"must be a list of at most {MAX_LISTENERS} listeners {{name, port, protocol, target, pools, from, "
        "health, certificate, clientAddress, domain, domains, hostedZone, dns, trustedProxies, http2, "
        "strictChecks, zonalShift}",
        "each uses up to two of the 60 inbound rules in the nodes' security group",
    ),
]
DeregistrationDelaySetting = Annotated[
    Count,
    Field(
        le=LONGEST_DELAY,
        description="How long a node keeps serving after it is deregistered, in seconds. AWS sends it "
        "new connections for about 120 seconds, so values below the default drop requests.",
    ),
    Bound(f"must be an integer from 0 to {LONGEST_DELAY}", "target groups only support this range"),
]
AttachManagersSetting = Annotated[
    bool,
    Field(
        description="Attaches the managers' Auto Scaling groups to the target groups. If false, only the "
        "steward registers managers, and each serves until its successor does, which keeps a single node's "
        "site online. Turning it off on a running cluster deregisters them once, for about three minutes."
    ),
    Derived("`false` for a single node; a cluster that has listeners keeps its value"),
    Bound("must be true or false", "it applies to all listeners"),
]
CrossZoneSetting = Annotated[
    bool,
    Field(
        description="Enables cross-zone load balancing. Load is spread evenly across nodes, but a zone "
        "outage affects every client and AWS charges for traffic between zones."
    ),
    Derived("`true` with several zones and no pool, and once it is on"),
    Bound("must be true or false", "it applies to all listeners"),
]
TlsPolicySetting = Annotated[
    Text,
    StringConstraints(pattern=r"^ELBSecurityPolicy-[A-Za-z0-9-]{1,64}$"),
    Field(description="The security policy of all tls listeners, which selects TLS versions and ciphers."),
    Derived(f"`{TLS_POLICY}`"),
    Bound(
        "must be a policy name such as ELBSecurityPolicy-TLS13-1-2-Res-2021-06",
        "`aws elbv2 describe-ssl-policies --load-balancer-type network` lists them",
    ),
]
