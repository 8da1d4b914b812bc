"""Find the monitoring resources that an interrupted update created."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

Inputs = Mapping[str, Any]


def alarm_finders(client: Callable[[str], Any]) -> dict[str, Callable[[Inputs], list[str]]]:
    """Return a lookup for each type. `client` returns clients that read all pages."""

    def alarm(inputs: Inputs) -> list[str]:
        found = client("cloudwatch").describe_alarms(AlarmNames=[inputs["name"]])
        return [alarm["AlarmName"] for alarm in found["MetricAlarms"]]

    def dashboard(inputs: Inputs) -> list[str]:
        return [client("cloudwatch").get_dashboard(DashboardName=inputs["dashboardName"])["DashboardName"]]

    def topic(inputs: Inputs) -> list[str]:
        arns = [topic["TopicArn"] for topic in client("sns").list_topics()["Topics"]]
        return [arn for arn in arns if arn.endswith(f":{inputs['name']}")]

    def subscription(inputs: Inputs) -> list[str]:
        found = client("sns").list_subscriptions_by_topic(TopicArn=inputs["topic"])["Subscriptions"]
        arns = [topic["SubscriptionArn"] for topic in found if topic["Endpoint"] == inputs["endpoint"]]
        # An unconfirmed subscription is listed without its ARN. Subscribing again is harmless.
        return [arn for arn in arns if arn.startswith("arn:")]

    return {
        "aws:cloudwatch/metricAlarm:MetricAlarm": alarm,
        "aws:cloudwatch/dashboard:Dashboard": dashboard,
        "aws:cloudwatch/logMetricFilter:LogMetricFilter": lambda _: [],  # Writing one again is harmless.
        "aws:sns/topic:Topic": topic,
        "aws:sns/topicSubscription:TopicSubscription": subscription,
    }
