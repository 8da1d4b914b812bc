"""AWS's conditions for zonal shift ("Enable zonal shift for your Network Load Balancer").

AWS lists them for enabling the attribute. The lab also refuses any later change that breaks them.
"""

from __future__ import annotations

from collections.abc import Mapping

from moto.elbv2.exceptions import InvalidConfigurationRequest

from quorate_lab.cloud.elb.instance_targets import CROSS_ZONE, END_UNHEALTHY
from quorate_lab.cloud.elb.network_balancer import ZONAL_SHIFT


def check_zonal_shift(
    balancer: Mapping[str, str], protocol: str | None, target_group: Mapping[str, str]
) -> None:
    """Refuse a target group that cannot be shifted. The mappings are the two resources' attributes."""
    if (balancer[ZONAL_SHIFT], balancer[CROSS_ZONE]) != ("true", "true"):
        return
    needs = "With cross-zone load balancing, zonal shift requires target groups"
    if protocol not in ("TCP", "TLS"):
        raise InvalidConfigurationRequest(f"{needs} with the protocol TCP or TLS")
    if target_group[END_UNHEALTHY] == "true":
        raise InvalidConfigurationRequest(f"{needs} without connection termination for unhealthy targets")
    if target_group[CROSS_ZONE] == "false":
        raise InvalidConfigurationRequest(f"{needs} that do not turn it off")
