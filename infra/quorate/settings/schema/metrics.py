"""The key that allows Prometheus to scrape node metrics."""

from __future__ import annotations

import re
from ipaddress import IPv4Network
from typing import Annotated

from pydantic import AfterValidator, Field

from quorate.contract.port_numbers import SAMPLES_PORT
from quorate.settings.schema.fields import Bound, Text, check_unique

MAX_READERS = 10
SECURITY_GROUP = re.compile(r"sg-([0-9a-f]{8}|[0-9a-f]{17})")


def _check_reader(reader: str) -> str:
    if SECURITY_GROUP.fullmatch(reader):
        return reader
    network = IPv4Network(reader)
    if str(network) != reader or network.prefixlen == 0:
        raise ValueError("not a canonical CIDR block, or 0.0.0.0/0")
    return reader


MetricsFromSetting = Annotated[
    tuple[Annotated[Text, AfterValidator(_check_reader)], ...],
    Field(
        max_length=MAX_READERS,
        description=f"Networks and security groups that can scrape node metrics on port {SAMPLES_PORT}, "
        "for example from Prometheus. By default, only managers can. The port has no authentication.",
    ),
    AfterValidator(check_unique),
    Bound(
        f"must be a list of at most {MAX_READERS} unique security groups (sg-…) or IPv4 networks such as "
        "10.30.0.0/24, with no host bits set and not 0.0.0.0/0",
        "each becomes a security group rule, and the port has no authentication",
    ),
]
