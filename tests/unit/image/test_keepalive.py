"""A node's idle connections survive NAT gateways and load balancers."""

import re

from quorate.resources import resource_path


def test_the_node_image_sends_tcp_keepalives_before_aws_drops_an_idle_connection():
    settings = resource_path("images/packer") / "rootfs/engine/etc/sysctl.d/60-quorate-engine.conf"
    assert int(re.search(r"tcp_keepalive_time = (\d+)", settings.read_text())[1]) < 350
