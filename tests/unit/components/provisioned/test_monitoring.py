"""The alarms as the program creates them, and who can publish their metrics."""

import json
import re
from importlib import import_module

import pytest

from quorate.cli.manual import topics

from ....provisioning.node_calls import NodeCalls
from ....provisioning.stack import ProvisionedStack
from .small_stack import ROOT, WEB_POOL

CONFIG = {
    "quorate__cluster": "shop",
    "quorate__managers": "3",
    "quorate__workers": json.dumps([WEB_POOL]),
    "quorate__egress": "endpoints",
    "quorate__monitoring": "ops@example.com",
}


@pytest.fixture(scope="module")
def outputs(tmp_path_factory, cloud):
    return (
        ProvisionedStack(ROOT, tmp_path_factory.mktemp("alarms") / "state.json", cloud)
        .run(**CONFIG)
        .up()["monitoring"]
    )


def test_every_alarm_notifies_the_configured_address_and_names_a_command_and_runbook(outputs, boto):
    (subscription,) = boto("sns").list_subscriptions_by_topic(TopicArn=outputs["topic"])["Subscriptions"]
    assert subscription["Endpoint"] == "ops@example.com"
    alarms = boto("cloudwatch").describe_alarms()["MetricAlarms"]
    dashboard = boto("cloudwatch").get_dashboard(DashboardName=outputs["dashboard"])["DashboardBody"]
    assert len(alarms) == 19
    for alarm in alarms:
        assert alarm["AlarmActions"] == alarm["OKActions"] == [outputs["topic"]]
        assert alarm["StateValue"] == "INSUFFICIENT_DATA" and alarm["WarmUpConfiguration"]
        assert alarm["AlarmArn"] in dashboard and alarm["MetricName"] in dashboard
        pattern = r"`quorate cluster (\w+) (.*?)`.* `quorate docs (\S+) (\S+)`"
        command, options, page, anchor = re.search(pattern, alarm["AlarmDescription"]).groups()
        assert (
            import_module(f"quorate.cli.cluster.{command}").parser().parse_args(options.split()).cluster
            == "shop"
        )
        assert anchor in topics()[page].sections()


def test_only_managers_may_publish_metrics_to_their_namespace_and_from_the_vpc(outputs, cloud):
    nodes = NodeCalls(cloud)
    (manager,), (worker,) = nodes.waiting("shop-manager-use1-az1-1"), nodes.waiting("shop-worker-web")

    def denial(instance, namespace=outputs["namespace"], inside=True):
        data = [{"MetricName": "LeaderPresent", "Value": 1}]
        return nodes.denial(
            instance, "cloudwatch.put_metric_data", inside=inside, Namespace=namespace, MetricData=data
        )

    assert not denial(manager)
    assert denial(worker)
    assert denial(manager, "Quorate/other")
    assert denial(manager, inside=False)
