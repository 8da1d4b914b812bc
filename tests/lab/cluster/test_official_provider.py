"""Nodes that the official provider launches form a swarm."""

import json

import pytest

from ...unit.lab.official_provider.compare import official_provider
from ...unit.lab.official_provider.configurations import SMALL


@pytest.mark.part("components")
def test_with_the_official_aws_provider_a_swarm_forms_without_drift_and_is_destroyed(empty):
    config = {
        f"quorate:{key}": value if isinstance(value, str) else json.dumps(value)
        for key, value in SMALL.items()
    }
    empty.start()
    with official_provider(empty.endpoint) as provider:
        assert empty.up(config).healthy

        assert empty.refresh(config) == []
        assert [change for change in empty.preview(config) if change.action != "same"] == []

        empty.destroy()

    assert provider.problems == set()
    assert empty.aws.client("autoscaling").describe_auto_scaling_groups()["AutoScalingGroups"] == []
