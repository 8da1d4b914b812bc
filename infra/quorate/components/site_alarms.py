"""Alarms on what visitors see. AWS measures it, so these work without a leader."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

import pulumi
from pulumi_aws import cloudwatch

from quorate.components.iam.arns import Arns
from quorate.components.monitoring import WARM_UP_MINUTES, alarm_description
from quorate.components.naming import named_child
from quorate.contract.cluster_names import CONTAINER_LOGS
from quorate.contract.listeners import CERTIFICATE_DAYS
from quorate.contract.metrics import namespace
from quorate.contract.request_log import ERROR_PATTERN
from quorate.settings import Settings
from quorate.settings.alarms import certificate_listeners, site_error_limit
from quorate.settings.network.load_balancers import scheme_of

_ERRORS = "SiteErrors"


def declare_site_alarms(
    parent: pulumi.Resource,
    settings: Settings,
    arns: Arns,
    topic: pulumi.Input[str],
    ingress: Mapping[str, Any],
    *,
    after: Sequence[pulumi.Resource],
) -> None:
    """Declare the alarms. `ingress` is the stack output of that name.

    `after` has the nodes, which follow the log groups and outlast alarms.
    """
    naming = arns.naming
    options = named_child(parent).merge(pulumi.ResourceOptions(depends_on=list(after)))

    def alarm(name: str, period: int = 60, periods: int = 3, **arguments: Any) -> None:
        full = f"{naming.cluster}-{name}"
        cloudwatch.MetricAlarm(
            naming.logical(f"monitoring-{name}"),
            name=full,
            period=period,
            evaluation_periods=periods,
            alarm_actions=[topic],
            ok_actions=[topic],
            tags=naming.tags(full),
            opts=options,
            **arguments,
        )

    if limit := site_error_limit(settings):
        cloudwatch.LogMetricFilter(
            naming.logical("monitoring-site-errors"),
            name="site-errors",
            log_group_name=naming.log_group(CONTAINER_LOGS),
            pattern=ERROR_PATTERN,
            # Without zeros, CloudWatch would join minutes with errors across the quiet ones between them.
            metric_transformation={
                "name": _ERRORS,
                "namespace": namespace(naming.cluster),
                "value": "1",
                "default_value": "0",
            },
            opts=options,
        )
        summary = "A site keeps responding with 5xx"
        alarm(
            "site-errors",
            alarm_description=alarm_description(
                arns, summary, "services", "troubleshooting a-site-returns-errors"
            ),
            namespace=namespace(naming.cluster),
            metric_name=_ERRORS,
            statistic="Sum",
            comparison_operator="GreaterThanOrEqualToThreshold",
            threshold=limit,
            treat_missing_data="notBreaching",
        )
    for listener in settings.ingress:
        balancer = ingress["loadBalancers"][scheme_of(listener).value]["arn"]
        group = ingress["targetGroups"][listener.name]
        summary = f"No node is a healthy target of port {listener.port}"
        alarm(
            f"no-targets-{listener.name}",
            alarm_description=alarm_description(
                arns, summary, "ingress", "troubleshooting a-listener-has-no-targets"
            ),
            namespace="AWS/NetworkELB",
            metric_name="HealthyHostCount",
            dimensions={"LoadBalancer": balancer.apply(_dimension), "TargetGroup": group.apply(_dimension)},
            statistic="Maximum",
            comparison_operator="LessThanThreshold",
            threshold=1,
            # AWS reports nothing for a group without targets.
            treat_missing_data="breaching",
            # A new cluster has no healthy target until its first deployment.
            warm_up_configuration={
                "warm_up_period_duration_in_minutes": WARM_UP_MINUTES,
                "only_start_evaluating_after_warm_up_period_ends": True,
            },
        )
    for name in certificate_listeners(settings):
        summary = f"The certificate of listener {name} expires within {CERTIFICATE_DAYS} days"
        alarm(
            f"certificate-{name}",
            period=86400,
            periods=1,
            alarm_description=alarm_description(
                arns, summary, "status", "troubleshooting a-certificate-expires"
            ),
            namespace="AWS/CertificateManager",
            metric_name="DaysToExpiry",
            dimensions={"CertificateArn": ingress["certificates"][name]},
            statistic="Maximum",
            comparison_operator="LessThanThreshold",
            threshold=CERTIFICATE_DAYS,
            # The metric arrives twice a day, and ends at the expiry.
            treat_missing_data="ignore",
        )


def _dimension(arn: str) -> str:
    """Return net/NAME/ID for a load balancer, and targetgroup/NAME/ID for a target group."""
    return arn.rpartition(":")[2].removeprefix("loadbalancer/")
