"""Support security group rules for protocols without ports, and descriptions on all source types."""

from __future__ import annotations

import re
from typing import Any

from moto.ec2.exceptions import InvalidParameterValue
from moto.ec2.models.security_groups import SecurityGroupRule

_WITH_PORTS = frozenset({"tcp", "udp", "6", "17"})
_ALL_PORTS = "-1"
_DESCRIPTION = re.compile(r"[A-Za-z0-9 ._:/()#,@\[\]+=&;{}!$*-]{0,255}")


def check_description(description: str | None) -> None:
    """Reject a rule description that EC2 rejects (API Reference, "IpRange")."""
    if not _DESCRIPTION.fullmatch(description or ""):
        raise InvalidParameterValue(f"Invalid rule description. It must match {_DESCRIPTION.pattern}")


class SecurityRule(SecurityGroupRule):
    """A security group rule. As on AWS, only TCP and UDP need ports; protocols such as ESP do not."""

    def __init__(  # noqa: PLR0917 (moto's signature)
        self,
        ec2_backend: Any,
        ip_protocol: str,
        group_id: str,
        from_port: str | None,
        to_port: str | None,
        ip_range: dict[str, str] | None,
        source_group: dict[str, str] | None = None,
        prefix_list_id: dict[str, str] | None = None,
        **more: Any,
    ) -> None:
        if str(ip_protocol).lower() in _WITH_PORTS and None in (from_port, to_port):
            raise InvalidParameterValue(
                "Invalid value for portRange. Must specify both from and to ports with TCP/UDP."
            )
        for source in (ip_range, source_group, prefix_list_id):
            check_description((source or {}).get("Description"))
        super().__init__(
            ec2_backend,
            ip_protocol,
            group_id,
            _ALL_PORTS if from_port is None else from_port,
            _ALL_PORTS if to_port is None else to_port,
            ip_range,
            source_group,
            prefix_list_id,
            **more,
        )
        self._prefix_list_description = (prefix_list_id or {}).get("Description")

    @property
    def description(self) -> str | None:
        return super().description or self.source_group.get("Description") or self._prefix_list_description
