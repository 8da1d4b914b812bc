"""Override the Elastic Load Balancing API actions that moto handles differently from AWS."""

from __future__ import annotations

from moto.core.responses import ActionResult
from moto.elbv2.responses import ELBV2Response


class BalancerApi(ELBV2Response):
    """moto's Elastic Load Balancing actions, with the lab's overrides."""

    def modify_target_group(self) -> ActionResult:
        """Modify a health check, keeping the HTTP status codes that moto drops for non-HTTP target groups."""
        result = super().modify_target_group()
        group = self.elbv2_backend.target_groups[self._get_param("TargetGroupArn")]
        codes = self._get_param("Matcher.HttpCode")
        if codes and group.health_check_protocol != "TCP":
            group.matcher = {"HttpCode": codes}
        return result
