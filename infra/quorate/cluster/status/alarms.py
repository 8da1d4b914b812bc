"""Read the state of a cluster's CloudWatch alarms, and check that they notify someone."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from boto3.session import Session

from quorate.aws_pages import all_pages
from quorate.client.aws.errors import translate_aws_errors
from quorate.cluster.status.stopped_voters import SHORT_CALLS
from quorate.contract.databases import database_name
from quorate.contract.metrics import namespace
from quorate.contract.reports import ReportedWarning
from quorate.errors import Explanation
from quorate.suggestions import suggest

ALARM_FIRING = "alarm-firing"
NO_SUBSCRIBER = "alarm-topic-unsubscribed"
_SNS_ARN = re.compile(r"arn:[^:]*:sns:")


@dataclass(frozen=True)
class AlarmState:
    """An alarm, named without its cluster. `state` is OK, ALARM or INSUFFICIENT_DATA, since a Unix time."""

    name: str
    state: str
    since: float
    description: str = ""
    topics: tuple[str, ...] = ()

    @property
    def firing(self) -> bool:
        return self.state == "ALARM"


def read_alarms(session: Session, cluster: str) -> tuple[AlarmState, ...]:
    """Return the cluster's alarms by name. Raises Unknown if an AWS call fails."""
    prefix = f"{cluster}-"
    with translate_aws_errors("cloudwatch DescribeAlarms"):
        client = all_pages(session.client("cloudwatch", config=SHORT_CALLS))
        alarms = client.describe_alarms(AlarmNamePrefix=prefix).get("MetricAlarms", [])
    by_name = sorted(alarms, key=lambda raw: raw["AlarmName"])
    return tuple(_read_alarm(raw, prefix) for raw in by_name if _belongs_to(raw, cluster))


def _belongs_to(raw: Any, cluster: str) -> bool:
    # The name's prefix also matches the alarms of a cluster whose name continues with a hyphen.
    return (
        raw.get("Namespace") == namespace(cluster)
        or f" --cluster {cluster} " in raw.get("AlarmDescription", "")
        or any(database_name(cluster, dimension["Value"]) for dimension in raw.get("Dimensions", ()))
    )


def _read_alarm(raw: Any, prefix: str) -> AlarmState:
    changed_at = raw.get("StateTransitionedTimestamp") or raw["StateUpdatedTimestamp"]
    return AlarmState(
        name=raw["AlarmName"].removeprefix(prefix),
        state=raw["StateValue"],
        since=changed_at.timestamp(),
        description=raw.get("AlarmDescription", ""),
        topics=tuple(arn for arn in raw.get("AlarmActions", ()) if _SNS_ARN.match(arn)),
    )


def firing_warning(alarm: AlarmState) -> ReportedWarning:
    """Describe an alarm. Its description, which is also the notification's text, names the next step."""
    details = f": {alarm.description}" if alarm.description else ""
    return ReportedWarning(ALARM_FIRING, alarm.name, f"alarm {alarm.name} is firing{details}")


def subscriber_warnings(session: Session, alarms: Iterable[AlarmState]) -> list[ReportedWarning]:
    """Return a warning for each topic of these alarms that has no confirmed subscriber.

    Raises Unknown if an AWS call fails, as it does for a topic in another account.
    """
    topics = sorted({topic for alarm in alarms for topic in alarm.topics})
    warnings = []
    for topic in topics:
        if problem := _subscriber_problem(session, topic):
            warnings.append(ReportedWarning(NO_SUBSCRIBER, topic, problem))
    return warnings


def _subscriber_problem(session: Session, topic: str) -> Explanation | None:
    topic_name = topic.rpartition(":")[2]
    subject = f"alarms notify nobody: topic {topic_name}"
    with translate_aws_errors("sns ListSubscriptionsByTopic"):
        client = all_pages(session.client("sns", config=SHORT_CALLS))
        try:
            subscriptions = client.list_subscriptions_by_topic(TopicArn=topic).get("Subscriptions", [])
        except client.exceptions.NotFoundException:
            return Explanation(
                f"{subject} does not exist",
                f"Correct `quorate:monitoring` if it names it, and run {suggest('up')}. Otherwise, see "
                "`quorate docs monitoring`",
            )
    # In place of its ARN, a subscription that gets no messages has PendingConfirmation or Deleted.
    states = {subscription["SubscriptionArn"] for subscription in subscriptions}
    if any(state.startswith("arn:") for state in states):
        return None
    cause = f"{subject} has no confirmed subscriber"
    if "PendingConfirmation" in states:
        return Explanation(cause, "Follow the link in the message from SNS within 48 hours")
    return Explanation(
        cause,
        f"Subscribe to it, or add an address to `quorate:monitoring` and run {suggest('up')}. If a "
        "confirmation has expired, see `quorate docs monitoring`",
    )
