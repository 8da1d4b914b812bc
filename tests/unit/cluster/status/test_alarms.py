"""Firing alarms and their subscribers. Stubber checks each request and response against AWS's models."""

from argparse import Namespace
from contextlib import ExitStack
from datetime import UTC, datetime
from functools import cache
from types import SimpleNamespace

import boto3
import pytest
from botocore.stub import Stubber

from quorate.cli.cluster.render.status import ClusterState, shown
from quorate.cli.lifecycle.console import TerminalConsole
from quorate.cluster import read_status
from quorate.components.monitoring import alarm_description
from quorate.project.lifecycle import up_steps

TOPIC = "arn:aws:sns:us-east-1:123456789012:shop-alarms"
CONFIRMED = f"{TOPIC}:6b0e71bd-7e97-4d97-80ce-4a0994e55286"


@cache
def client(service):
    return boto3.Session("key", "secret", region_name="us-east-1").client(service)


@pytest.fixture
def aws():
    with ExitStack() as stack:
        stubs = {service: stack.enter_context(Stubber(client(service))) for service in ("cloudwatch", "sns")}
        yield SimpleNamespace(**stubs)
        for stub in stubs.values():
            stub.assert_no_pending_responses()


def alarm(name, state="OK", cluster="shop"):
    arns = SimpleNamespace(naming=SimpleNamespace(cluster=cluster), region=SimpleNamespace(name="us-east-1"))
    return {
        "AlarmName": f"{cluster}-{name}",
        "Namespace": f"Quorate/{cluster}",
        "StateValue": state,
        "StateUpdatedTimestamp": datetime.now(UTC),
        "AlarmDescription": alarm_description(arns, "A disk is full", "status", "monitoring disk"),
        "AlarmActions": [TOPIC, "arn:aws:lambda:us-east-1:123456789012:function:page"],
    }


def pages(stub, operation, key, contents):
    for number, content in enumerate(contents, 1):
        stub.add_response(
            operation, {key: content} | ({"NextToken": f"t{number}"} if contents[number:] else {})
        )


def subscribe(aws, *arns):
    pages(
        aws.sns,
        "list_subscriptions_by_topic",
        "Subscriptions",
        [[], *([{"SubscriptionArn": a}] for a in arns)],
    )


def table_of(monitoring=True):
    session = SimpleNamespace(client=lambda service, config: client(service))
    return SimpleNamespace(
        cluster="shop", session=session, plan=lambda: SimpleNamespace(monitoring=monitoring)
    )


def read(monitoring=True):
    return read_status._with_alarms(table_of(monitoring), ClusterState("shop", 0, None, ()))


def test_status_names_the_firing_alarms_of_its_own_cluster_with_their_runbooks(aws):
    listed = [[alarm("no-leader"), alarm("no-leader", "ALARM", "shop-eu")], [alarm("worker-disk", "ALARM")]]
    pages(aws.cloudwatch, "describe_alarms", "MetricAlarms", listed)
    subscribe(aws, CONFIRMED)
    state = read()
    assert [warning.message for warning in state.warnings] == [
        "alarm worker-disk is firing: A disk is full. First run `quorate cluster status --cluster shop "
        "--region us-east-1`. Quorate runbook: `quorate docs monitoring disk`"
    ]
    assert "Alarms    1 of 2 firing: worker-disk" in shown(state)


@pytest.mark.parametrize(
    ("arns", "step"),
    [
        ((), "Subscribe"),
        (("Deleted",), "quorate docs monitoring"),
        (("PendingConfirmation",), "within 48 hours"),
        (("PendingConfirmation", CONFIRMED), None),
    ],
)
def test_status_warns_unless_the_alarm_topic_has_a_confirmed_subscriber(aws, arns, step):
    pages(aws.cloudwatch, "describe_alarms", "MetricAlarms", [[alarm("no-leader"), alarm("crash-loop")]])
    subscribe(aws, *arns)
    assert [(w.subject, step in w.message) for w in read().warnings] == [(TOPIC, True)] * bool(step)


def test_status_warns_if_the_alarm_topic_does_not_exist(aws):
    pages(aws.cloudwatch, "describe_alarms", "MetricAlarms", [[alarm("no-leader")]])
    aws.sns.add_client_error("list_subscriptions_by_topic", "NotFound", http_status_code=404)
    assert "topic shop-alarms does not exist" in shown(read())


def test_status_shows_alarms_as_unknown_without_the_permission_to_read_them(aws):
    aws.cloudwatch.add_client_error("describe_alarms", "AccessDenied", http_status_code=403)
    state = read()
    assert not state.warnings and state.to_json()["alarms"] is None
    assert "Alarms    unknown: cloudwatch DescribeAlarms: AWS returned AccessDenied" in shown(state)


def test_status_shows_alarms_without_the_permission_to_list_subscribers(aws):
    pages(aws.cloudwatch, "describe_alarms", "MetricAlarms", [[alarm("no-leader", "INSUFFICIENT_DATA")]])
    aws.sns.add_client_error("list_subscriptions_by_topic", "AuthorizationError", http_status_code=403)
    state = read()
    assert not state.warnings and "none of 1 firing; 1 without data" in shown(state)
    assert "cannot check that the alarms have a subscriber" in shown(state)


def test_status_reads_no_alarms_without_monitoring(aws):
    assert read(monitoring=False).alarms == ()


def test_up_says_that_nobody_hears_a_load_balancers_alarm(aws, capsys):
    listed = [[alarm("no-targets-https") | {"Namespace": "AWS/NetworkELB"}]]
    pages(aws.cloudwatch, "describe_alarms", "MetricAlarms", listed)
    subscribe(aws)
    up_steps._warn_of_unheard_alarms(table_of(), TerminalConsole(Namespace()))
    assert "alarms notify nobody" in "".join(capsys.readouterr())
