"""Ensure that the lab's Pulumi provider connects only to this lab's simulated AWS.

The provider has the same name as the official one, so it first verifies that every endpoint is a loopback
address and that the cloud's nonce matches.
"""

from __future__ import annotations

import http.client
import ipaddress
import json
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any, Final
from urllib.parse import urlsplit

from quorate.errors import Refused, UsageError
from quorate_lab.aws_services import AWS_SERVICES, OPTIONAL_ENDPOINTS

NONCE_PATH: Final = "/quorate-lab/nonce"
NONCE_VARIABLE: Final = "QUORATE_LAB_NONCE"
_ACCOUNT: Final = "123456789012"

IGNORED: Final = frozenset(
    {
        "accessKey",
        "secretKey",
        "token",
        "version",
        "pluginDownloadURL",
        "skipCredentialsValidation",
        "skipMetadataApiCheck",
        "skipRegionValidation",
        "skipRequestingAccountId",
        "s3UsePathStyle",
    }
)
"""Settings of the official provider that have no effect on a loopback endpoint."""


@dataclass(frozen=True)
class Configuration:
    """The Pulumi provider's AWS region, and its endpoint for each AWS service."""

    region: str
    endpoints: Mapping[str, str]

    @classmethod
    def everywhere(cls, endpoint: str, region: str) -> Configuration:
        """Return a Pulumi provider configuration that uses one endpoint for all AWS services."""
        return cls(region, dict.fromkeys(AWS_SERVICES, endpoint))

    @classmethod
    def parse(cls, given: Mapping[str, Any]) -> Configuration:
        """Parse the Pulumi provider's settings, whose values may be JSON text. Raises UsageError."""
        values = {name: _decoded(value) for name, value in given.items() if value is not None}
        unsupported = sorted(set(values) - IGNORED - {"region", "endpoints", "allowedAccountIds"})
        if unsupported:
            raise UsageError(
                f"aws:{unsupported[0]}: the lab's provider does not support this setting; remove it"
            )
        if (allowed := values.get("allowedAccountIds")) and _ACCOUNT not in allowed:
            raise UsageError(f"aws:allowedAccountIds does not list the lab's account, {_ACCOUNT}")
        region = values.get("region")
        if not isinstance(region, str) or not region:
            raise UsageError("aws:region is not set; set it to the stack's region, such as us-east-1")
        endpoints: dict[str, str] = {}
        for block in values.get("endpoints") or []:
            endpoints |= {service: url for service, url in block.items() if url}
        if "sts" in endpoints:
            endpoints = dict.fromkeys(OPTIONAL_ENDPOINTS, endpoints["sts"]) | endpoints
        return cls(region, endpoints)


def _decoded(value: Any) -> Any:
    if isinstance(value, str) and value[:1] in ("[", "{"):
        try:
            return json.loads(value)
        except ValueError:
            return value
    return value


def verify(configuration: Configuration, nonce: str) -> None:
    """Raise Refused unless every AWS endpoint is on loopback and identifies itself as this lab."""
    missing = sorted(set(AWS_SERVICES) - set(configuration.endpoints))
    if missing:
        raise Refused(
            f"aws:endpoints without {', '.join(missing)}",
            "every service needs an endpoint on this machine",
            "otherwise its calls would reach the real AWS",
            'Use the stack "lab", or run real stacks in a shell without `quorate lab env`',
        )
    if not nonce:
        raise Refused(
            f"{NONCE_VARIABLE} is not set",
            "it must contain the running lab's nonce",
            "the provider uses it to verify the cloud's identity",
            'Run eval "$(quorate lab env)" first',
        )
    for endpoint in sorted(set(configuration.endpoints.values())):
        _require_loopback(endpoint)
        _require_nonce(endpoint, nonce)


def _require_loopback(endpoint: str) -> None:
    parts = urlsplit(endpoint)
    try:
        local = ipaddress.ip_address(parts.hostname or "").is_loopback
    except ValueError:
        local = False
    if not local or parts.scheme != "http":
        raise Refused(
            f"aws:endpoints {endpoint}",
            "only http:// on 127.0.0.0/8 or ::1 is allowed",
            "the lab's provider never connects to another machine",
            "Set it to the address that quorate lab env shows",
        )


def _require_nonce(endpoint: str, nonce: str) -> None:
    actual = ask_nonce(endpoint)
    if actual != nonce:
        raise Refused(
            f"the cloud at {endpoint}",
            "its nonce is not this lab's",
            "it belongs to another lab, or this lab was restarted",
            'Run eval "$(quorate lab env)" again',
        )


def ask_nonce(endpoint: str) -> str | None:
    """Ask the simulated AWS at an endpoint for its nonce, the random value that identifies its lab.

    Returns None if the server is not a lab cloud. Raises Refused if nothing responds.
    """
    parts = urlsplit(endpoint)
    connection = http.client.HTTPConnection(parts.hostname or "", parts.port or 80, timeout=10)
    try:
        connection.request("GET", NONCE_PATH)
        response = connection.getresponse()
        body = response.read(4096)
    except (OSError, http.client.HTTPException) as error:
        raise Refused(
            f"the lab's cloud at {endpoint}",
            f"it does not respond ({error})",
            "it is not running",
            "Start it with quorate lab start; the state is kept",
        ) from None
    finally:
        connection.close()
    try:
        return str(json.loads(body)["nonce"]) if response.status == 200 else None
    except (ValueError, KeyError, TypeError):
        return None
