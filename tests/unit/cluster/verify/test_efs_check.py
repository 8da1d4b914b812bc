"""The EFS check reports a failed command as a problem of its node."""

from types import SimpleNamespace

from quorate.client.access.engine_tunnel import EngineTunnel
from quorate.cluster.verify.efs_check import NOT_WRITTEN, check_efs
from quorate.cluster.verify.probe_nodes import NodeLogin


def test_a_failed_mount_fails_the_check_with_its_reason():
    node = SimpleNamespace(id="n1", name="worker-1")
    failing_ssh = ("sh", "-c", "echo 'mount: timed out' >&2; exit 1")
    tunnel = EngineTunnel(node, "", (), SimpleNamespace(poll=lambda: None), failing_ssh)

    result = check_efs([NodeLogin(node, tunnel, None)], {"n1": "probe"}, {}, "run", 5)

    assert result.code == NOT_WRITTEN
    assert "mount: timed out" in result.message and "a command on" not in result.message
