"""CloudWatch alarms, their SNS topic and the dashboard."""

from __future__ import annotations

import json
from collections.abc import Sequence
from typing import Any

import pulumi
from pulumi_aws import cloudwatch, sns

from quorate.components.iam.arns import Arns
from quorate.components.naming import Naming, named_child
from quorate.contract.metrics import DESCRIPTIONS, Metric, namespace
from quorate.settings import Settings
from quorate.settings.alarms import Alarm, alarms_of
from quorate.settings.schema.monitoring import MonitoringKeys

WARM_UP_MINUTES = 30
"""How long a new alarm waits for its first data. `pulumi up` does not wait for the managers to boot."""


class Monitoring(pulumi.ComponentResource):
    """The alarms and the dashboard. `exports` is the `monitoring` stack output.

    Alarms are created after `groups` and deleted before them, so that `pulumi destroy` raises none.
    """

    exports: dict[str, Any]

    def __init__(
        self,
        name: str,
        *,
        settings: Settings,
        arns: Arns,
        groups: Sequence[pulumi.Resource],
        opts: pulumi.ResourceOptions | None = None,
    ) -> None:
        super().__init__("quorate:components:Monitoring", name, None, opts)
        naming = arns.naming
        alarms = alarms_of(settings)
        topic = self._topic(name, naming, settings.monitoring or MonitoringKeys())
        for alarm in alarms:
            full = f"{naming.cluster}-{alarm.name}"
            cloudwatch.MetricAlarm(
                f"{name}-{alarm.name}",
                name=full,
                alarm_description=alarm_description(arns, alarm.summary, alarm.command, alarm.runbook),
                namespace=namespace(naming.cluster),
                metric_name=alarm.metric.value,
                statistic=alarm.statistic,
                comparison_operator="LessThanThreshold" if alarm.below else "GreaterThanThreshold",
                threshold=alarm.threshold,
                period=alarm.period_seconds,
                evaluation_periods=alarm.periods,
                # Without a leader all metrics stop. That raises one alarm, and the others keep their state.
                treat_missing_data="breaching" if alarm.metric is Metric.LEADER_PRESENT else "ignore",
                warm_up_configuration={"warm_up_period_duration_in_minutes": WARM_UP_MINUTES},
                alarm_actions=[topic],
                ok_actions=[topic],
                tags=naming.tags(full),
                opts=named_child(self).merge(pulumi.ResourceOptions(depends_on=list(groups))),
            )
        dashboard = cloudwatch.Dashboard(
            name,
            dashboard_name=naming.cluster,
            dashboard_body=_dashboard(alarms, arns),
            opts=named_child(self),
        )
        self.exports = {
            "topic": topic,
            "dashboard": dashboard.dashboard_name,
            "namespace": namespace(naming.cluster),
        }
        self.register_outputs({})

    def _topic(self, name: str, naming: Naming, keys: MonitoringKeys) -> pulumi.Input[str]:
        if keys.topic:
            return naming.input(keys.topic)
        full = f"{naming.cluster}-alarms"
        # It is not encrypted: alarms contain no secrets, and CloudWatch cannot use the AWS managed key.
        topic = sns.Topic(name, name=full, tags=naming.tags(full), opts=named_child(self))
        for email in keys.emails:
            sns.TopicSubscription(
                f"{name}-{email}", topic=topic.arn, protocol="email", endpoint=email, opts=named_child(self)
            )
        return topic.arn


def alarm_description(arns: Arns, summary: str, subcommand: str, runbook: str) -> str:
    command = f"quorate cluster {subcommand} --cluster {arns.naming.cluster} --region {arns.region.name}"
    return f"{summary}. First run `{command}`. Quorate runbook: `quorate docs {runbook}`"


def _dashboard(alarms: Sequence[Alarm], arns: Arns) -> str:
    cluster = arns.naming.cluster
    states = [f"{arns.regional('cloudwatch')}:alarm:{cluster}-{alarm.name}" for alarm in alarms]
    widgets = [
        {"type": "alarm", "width": 24, "height": 3, "properties": {"title": "Alarms", "alarms": states}}
    ]
    for alarm in alarms:
        graph = {
            "title": DESCRIPTIONS[alarm.metric],
            "region": arns.region.name,
            "metrics": [[namespace(cluster), alarm.metric.value]],
            "stat": alarm.statistic,
            "period": 60,
            "annotations": {"horizontal": [{"label": "Threshold", "value": alarm.threshold}]},
        }
        widgets.append({"type": "metric", "width": 8, "height": 6, "properties": graph})
    return json.dumps({"widgets": widgets})
