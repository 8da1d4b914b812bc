"""The autoscaler expects new nodes to have the architecture of the pool's instance types."""

from types import SimpleNamespace

import pytest

from quorate.contract.pool_scaling import NodeType
from quorate.placement.filters import suits
from quorate.placement.inputs import Service
from quorate.swarm.rules.node_template import node_template


@pytest.mark.parametrize(("instance_type", "fits"), [("m7g.large", True), ("m7i.large", False)])
def test_an_empty_pool_can_scale_out_only_for_images_of_its_architecture(instance_type, fits):
    pool = SimpleNamespace(name="general", labels={}, smallest=NodeType(instance_type, 2, 2**33, 0.1))
    service = Service("s", "web", 1, platforms=(("linux", "arm64"),))
    assert suits(node_template(pool, pool, "use1-az1", []), service) == fits
