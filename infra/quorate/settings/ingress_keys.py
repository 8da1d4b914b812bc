"""The keys of the way in: the listeners of `ingress`, and what holds for all of them."""

from __future__ import annotations

from enum import StrEnum
from ipaddress import IPv4Network
from typing import Annotated, Any, Literal

from pydantic import AfterValidator, BaseModel, BeforeValidator, Field, StringConstraints

from quorate.settings.egress_keys import A_PORT, LAST_PORT
from quorate.settings.key_types import KEY_MODEL, Bound, Count, Text, check_unique
from quorate.settings.pool_keys import POOL_NAME

MOST_LISTENERS = 20
LONGEST_DELAY = 3600  # seconds
FROM_INTERNET, FROM_VPC = "internet", "vpc"
CERTIFICATE = (
    r"^(arn:aws[a-z-]*:acm:[a-z0-9-]+:[0-9]{12}:certificate/[0-9a-f-]{36}"
    r"|arn:aws[a-z-]*:iam::[0-9]{12}:server-certificate/[!-~]{1,640})?$"
)

PortNumber = Annotated[Count, Field(ge=1, le=LAST_PORT)]


class ClientAddress(StrEnum):
    """The way in which a service learns the address of its client."""

    PRESERVE = "preserve"
    PROXY_PROTOCOL = "proxy-protocol"
    NONE = "none"


def _as_list(value: Any) -> Any:
    return [value] if isinstance(value, str) else value


def _check_source(source: str) -> str:
    # EC2 would store 10.0.0.7 or 10.0.0.0/255.0.0.0 in another form, or not at all.
    if source not in (FROM_INTERNET, FROM_VPC) and str(IPv4Network(source)) != source:
        raise ValueError("not a network as EC2 writes it")
    return source


class HealthKeys(BaseModel):
    """A health check of the operator's own."""

    model_config = KEY_MODEL

    path: Annotated[
        Text,
        StringConstraints(pattern=r"^(/[!-~]{0,1023})?$"),
        Field(
            description="The path of an HTTP GET that 200 to 399 passes. Without it the check only connects."
        ),
        Bound(
            "must begin with / and be at most 1,024 letters without spaces, or be left out",
            "a target group takes no other path",
        ),
    ] = ""
    port: Annotated[
        PortNumber | None, Field(description="The TCP port that is checked, target if left out."), A_PORT
    ] = None


class ListenerKeys(BaseModel):
    """One port of a load balancer, and the port on the nodes that it leads to."""

    model_config = KEY_MODEL

    name: Annotated[
        Text,
        StringConstraints(pattern=POOL_NAME),
        Field(description="The listener's name, by which outputs and commands speak of it."),
        Bound(
            "must be 1 to 32 of a-z, 0-9 and -, a letter first and no - last",
            "it becomes part of its target group's name",
        ),
    ]
    port: Annotated[PortNumber, Field(description="The port that clients connect to."), A_PORT]
    protocol: Annotated[
        Literal["tcp", "tls", "udp"],
        Field(description="The protocol. With tls the load balancer ends TLS, and the nodes get plain TCP."),
        Bound("must be tcp, tls or udp", "a Network Load Balancer knows nothing of HTTP; take tcp for it"),
    ] = "tcp"
    target: Annotated[
        PortNumber | None,
        Field(description="The port that a service publishes on the nodes, port if left out."),
        A_PORT,
    ] = None
    pools: Annotated[
        tuple[Text, ...],
        Field(
            description="The pools whose workers are targets, all if left out. With managersSchedulable the "
            "managers are targets as well."
        ),
        AfterValidator(check_unique),
        Bound("must be a list of different names of pools", "their groups are attached to the target group"),
    ] = ()
    sources: Annotated[
        tuple[Annotated[Text, AfterValidator(_check_source)], ...],
        Field(
            alias="from",
            min_length=1,
            description="The clients that may connect. A listener that takes private addresses alone stands "
            "on an internal load balancer, any other on an internet-facing one.",
        ),
        BeforeValidator(_as_list),
        AfterValidator(check_unique),
        Bound(
            f"must be {FROM_INTERNET}, {FROM_VPC}, an IPv4 network such as 203.0.113.0/24 with no host bits "
            "set, or a list of different ones",
            "each is a rule of the load balancer's security group; for one address write it with /32",
        ),
    ] = (FROM_INTERNET,)
    health: Annotated[
        HealthKeys | None,
        Field(
            description="A health check of your own. Left out, the load balancer asks the health service of "
            "the ingress stack, which says no before a node is drained."
        ),
        Bound("must be an object {path, port}, or be left out", "it says what the load balancer asks a node"),
    ] = None
    certificate: Annotated[
        Text,
        StringConstraints(pattern=CERTIFICATE),
        Field(description="The certificate of a tls listener."),
        Bound(
            "must be the ARN of a certificate in ACM or IAM, or be left out",
            "`aws acm list-certificates` shows them",
        ),
    ] = ""
    client_address: Annotated[
        ClientAddress,
        Field(
            description="Whether packets come with the client's address (preserve), each connection begins "
            "with a header of PROXY protocol v2 that names it (proxy-protocol), or neither (none)."
        ),
        Bound(f"must be one of {', '.join(ClientAddress)}", "a load balancer has no other way to pass it on"),
    ] = ClientAddress.PRESERVE

    @property
    def target_port(self) -> int:
        """The port on the nodes."""
        return self.target or self.port

    @property
    def transport(self) -> str:
        """The protocol of its packets, tcp or udp."""
        return "udp" if self.protocol == "udp" else "tcp"


IngressSetting = Annotated[
    tuple[ListenerKeys, ...],
    Field(
        max_length=MOST_LISTENERS,
        description="The ports that a Network Load Balancer opens in front of the nodes. Without any there "
        "is no way in; docs/ingress.md has the whole.",
    ),
    Bound(
        f"must be a list of at most {MOST_LISTENERS} listeners {{name, port, protocol, target, pools, from, "
        "health, certificate, clientAddress}",
        "each may take two of the 60 inbound rules of the nodes' security group",
    ),
]
DeregistrationDelaySetting = Annotated[
    Count,
    Field(
        le=LONGEST_DELAY,
        description="The seconds for which a node that leaves a load balancer goes on serving. AWS sends it "
        "new connections for about 120 of them, so less than the default loses requests.",
    ),
    Bound(f"must be a whole number from 0 to {LONGEST_DELAY}", "a target group takes no other"),
]
CrossZoneSetting = Annotated[
    bool,
    Field(
        description="Whether a load balancer sends to the nodes of all zones. Then load is even however "
        "nodes are spread; but the loss of a zone touches every client, and traffic between zones is paid "
        "for."
    ),
    Bound("must be true or false", "it holds for all listeners"),
]
