"""Which of a cluster's direct children are Quorate's, and which are the user's."""

import pytest

from quorate.client.stack_clusters import other_resources
from quorate.contract.cluster_names import TAG_CLUSTER

from ... import recorded_stacks
from ..components.conftest import run, stack_file
from ..project.lifecycle.program_state import cluster_entries, declared

TAGGED = {"tags": {TAG_CLUSTER: "blue"}}
ALARM = "aws:cloudwatch/metricAlarm:MetricAlarm"
BUCKET = "aws:s3/bucket:Bucket"
LOG_GROUP = "aws:cloudwatch/logGroup:LogGroup"
ROLE = "aws:iam/role:Role"


@pytest.mark.parametrize(
    ("kind", "name", "inputs"),
    [
        (BUCKET, "uploads", TAGGED),
        (LOG_GROUP, "audit", TAGGED),
        (ALARM, "monitoring-queue-depth", TAGGED),
        (ALARM, "databases-replica-lag", TAGGED),
        ("aws:lb/targetGroup:TargetGroup", "ingress-admin", TAGGED),
        (LOG_GROUP, "logs-audit", {}),
        (BUCKET, "transfers", {}),
        (BUCKET, "logs-containers", {}),
        ("aws:iam/rolePolicyAttachment:RolePolicyAttachment", "github-deploy", {}),
    ],
)
def test_a_tag_or_a_name_alone_does_not_make_a_child_the_clusters(kind, name, inputs):
    component, *members = cluster_entries("blue")
    members.append(declared(LOG_GROUP, "logs-containers", component, inputs=TAGGED))
    members.append(declared(ROLE, "github-deploy", component, inputs=TAGGED))
    own = declared(kind, name, component, inputs=inputs)

    assert other_resources([component, *members, own]) == [own]


@pytest.mark.parametrize("prefix", ["", "blue/"])
def test_the_metric_filter_is_the_clusters_after_a_destroy_has_deleted_its_alarm(prefix):
    component, *members = cluster_entries("blue")
    kind = "aws:cloudwatch/logMetricFilter:LogMetricFilter"
    remaining = declared(kind, f"{prefix}monitoring-site-errors", component)

    assert other_resources([component, *members, remaining]) == []


def test_a_cluster_with_every_feature_has_no_other_resource():
    config = recorded_stacks.read("0.8.0")["config"]
    # The mocks issue no certificate.
    stack, error = run(stack_file("lab") | config | {"quorate:ingress": '[{"name": "web", "port": 80}]'})
    assert error is None, error
    fields = ("urn", "type", "parent", "inputs", "custom")
    resources = [
        {name: getattr(resource, name) for name in fields} | {"retainOnDelete": resource.retained}
        for resource in stack.resources
    ]

    assert other_resources(resources) == []
