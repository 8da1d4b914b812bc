"""A value that is removed from the configuration is removed from AWS, although providers tend to keep it."""

from unittest.mock import patch

import boto3
import pytest

from quorate.cluster.pools.group import PoolGroup
from quorate.cluster.pools.outdated import outdated
from quorate_lab.cloud import Cloud
from quorate_lab.provider.rows.autoscaling import Group

from ....provisioning.stack import ProvisionedStack
from .instance_account import POOL, ROOT, SLOT, InstanceAccount, config, until

FAST = {"gib": 100, "iops": 6000, "throughput": 500}


@pytest.fixture
def small(tmp_path):
    with Cloud() as cloud:
        yield ProvisionedStack(ROOT, tmp_path / "state.json", cloud)


@pytest.fixture
def session(small, monkeypatch):
    monkeypatch.setenv("AWS_ENDPOINT_URL", small.cloud.endpoint)
    return boto3.Session("test", "test", region_name=small.cloud.region)


def test_new_nodes_do_not_inherit_iops_and_throughput_from_an_earlier_disk_setting(small, session):
    account = InstanceAccount(session.client)
    small.up(**config(disk=FAST))
    worker = account.instance("worker-plain")["InstanceId"]

    small.up(**config(disk={"type": "gp2"}))

    # The old and the new template are both at version 1.
    assert [instance.id for instance in outdated(PoolGroup("quorate-lab", session, "plain"))] == [worker]
    account.instance(SLOT, besides=account.end_instance(SLOT))
    assert account.disk(SLOT)[:2] == (30, "gp2")
    assert small.preview(**config(disk={"type": "gp2"})) == {}


def test_removing_a_warm_pool_does_not_wait_for_its_termination_hooks(small, session):
    account, pool = InstanceAccount(session.client), {"name": "plain", **POOL, "max": 2}
    small.up(**config(workers=[pool | {"warm": 1}]))
    until(
        lambda: [
            instance for instance in small.cloud.instances() if "Warmed" in (instance.lifecycle_state or "")
        ]
    )

    with patch.object(Group, "update_seconds", 5):
        small.up(**config(workers=[pool]))

    assert "WarmPoolConfiguration" not in account.group("worker-plain")


@pytest.mark.part("components")
@pytest.mark.parametrize("added", [["use1-az4"], ["use1-az4", "use1-az5"]])
def test_a_load_balancer_that_loses_a_zone_is_replaced_in_preview_and_update(small, added):
    keys = {"ingress": [{"name": "web", "port": 80}], "workers": [{"name": "plain", **POOL, "min": 0}]}
    small.up(**config(**keys, zones=["use1-az1", "use1-az2"]))
    moved = config(**keys, zones=["use1-az1", *added])

    assert "ingress-internet-facing" in small.preview(**moved).get("replace", ())
    assert "ingress-internet-facing" in small.up(**moved)["replace"]
