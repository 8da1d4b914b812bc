"""`down --delete-data` does not take a response without its list for an empty list."""

import pytest

from quorate.cli.lifecycle import down
from quorate.errors import Unknown
from quorate_lab.cloud.faults import Fault

from .account_resources import CLUSTER, create_data, tags


@pytest.mark.parametrize(
    ("kind", "action"), [("volume", "DescribeVolumes"), ("snapshot", "DescribeSnapshots")]
)
def test_the_key_of_another_clusters_data_stays(operator, kind, action):
    operator.set_state(cluster=CLUSTER, region="us-east-1")
    data = create_data(operator, CLUSTER)
    operator.client("ec2").create_tags(Resources=[data[kind]], Tags=tags(data_of="successor"))
    operator.cloud.faults.add(Fault("empty", f"ec2:{action}"))

    with pytest.raises(Unknown, match="lacks"):
        down.run(["--delete-data", "--yes"])

    key = operator.client("kms").describe_key(KeyId=data["key"])["KeyMetadata"]
    assert key["KeyState"] == "Enabled"
