"""Fails a test whose hosts run another Docker Engine than the selected one."""

import re

from quorate_lab.hosts.engines import requested_engine
from quorate_lab.lab import Lab

PULL_FAILED = re.compile("could not pull|No such image|no basic auth credentials|manifest unknown|not found")
"""From Engine 29.7, a rejected task reports the pull's own error."""


def assert_selected_engine(versions):
    selected = requested_engine()
    others = sorted({version for version in versions if not version.startswith(f"{selected}.")})
    assert not (selected and others), f"Docker Engine {selected} is selected, but hosts run {others}"


def assert_nodes_run_selected_engine(lab, nodes):
    """Check a swarm's nodes, unless the test has published images with engines of its own choice."""
    base = lab.names.base_image
    own = [path for path in base.parent.glob("*/usr/local/sbin/dockerd") if not path.is_relative_to(base)]
    if not own:
        assert_selected_engine(node.engine for node in nodes if node.engine)


def check_healthy_labs(patch):
    """Check the nodes of every lab that this process starts, as soon as it is healthy."""
    wait_healthy = Lab.wait_healthy

    def checked(lab, *args, **kwargs):
        status = wait_healthy(lab, *args, **kwargs)
        assert_nodes_run_selected_engine(lab, status.nodes)
        return status

    patch.setattr(Lab, "wait_healthy", checked)
