"""Override the Elastic Load Balancing API actions that moto handles differently from AWS."""

from __future__ import annotations

from moto.core.responses import ActionResult
from moto.elbv2.exceptions import ELBClientError
from moto.elbv2.responses import ELBV2Response
from moto.elbv2.ssl_policies import SSL_POLICIES

from quorate_lab.cloud.elb.balancer_backend import BalancerBackend


class BalancerApi(ELBV2Response):
    """moto's Elastic Load Balancing actions, with the lab's overrides."""

    def modify_listener(self) -> ActionResult:
        """Modify a listener, including the ALPN policy that moto ignores."""
        ssl_policy = self._get_param("SslPolicy")
        if ssl_policy is not None and ssl_policy not in SSL_POLICIES:
            raise ELBClientError("SSLPolicyNotFound", f"Policy {ssl_policy} not found")
        backend = self.elbv2_backend
        assert isinstance(backend, BalancerBackend)
        listener = backend.modify_listener(
            self._get_param("ListenerArn"),
            port=self._get_param("Port"),
            protocol=self._get_param("Protocol"),
            ssl_policy=ssl_policy,
            certificates=self._get_param("Certificates"),
            actions=self._get_param("DefaultActions"),
            alpn_policy=self._get_param("AlpnPolicy"),
        )
        return ActionResult({"Listeners": [listener]})

    def modify_target_group(self) -> ActionResult:
        """Modify a health check, keeping the HTTP status codes that moto drops for non-HTTP target groups."""
        result = super().modify_target_group()
        group = self.elbv2_backend.target_groups[self._get_param("TargetGroupArn")]
        codes = self._get_param("Matcher.HttpCode")
        if codes and group.health_check_protocol != "TCP":
            group.matcher = {"HttpCode": codes}
        return result
