"""Which instances block a restore, which manager runs it, and where stateful tasks return to."""

import time
from dataclasses import replace
from unittest.mock import Mock

import pytest

from quorate.agent import rejoin
from quorate.agent.restore import claim
from quorate.agent.restore.hold import choose_nodes
from quorate.cluster.restore.check import RestoreOptions, check_restore
from quorate.contract.restore import CLAIM_SECONDS, Phase, RestoreFailed, RestoreProgress, RestoreRequest
from quorate.errors import Unknown
from quorate.swarm.state.fencing import Survivors, find_survivors, require_same_swarm
from quorate.swarm.state.services import SwarmService
from quorate.swarm.state.snapshot import Claim, Group, GroupInstance, Instance


@pytest.mark.parametrize(
    ("lifecycle", "state", "known", "blocks_as"),
    [
        ("InService", "running", False, "running"),
        ("InService", "stopped", False, "stopped"),
        ("Standby", "running", False, "running"),
        ("Terminating:Retained", "running", False, "retained"),
        ("Terminating", "shutting-down", False, "shutting-down"),
        ("Pending:Wait", "running", True, "running"),
        (None, "stopped", True, "stopped"),
        ("Pending:Wait", "running", False, None),
        ("Terminating:Retained", "terminated", True, None),
        ("InService", None, True, None),
    ],
)
def test_an_old_manager_blocks_a_restore_until_it_is_terminated(lifecycle, state, known, blocks_as):
    group = Group("prod-manager-use1-az1-1", 1, (GroupInstance("i-1", lifecycle),) if lifecycle else ())
    instances = {"i-1": Instance("i-1", state, None)} if state else {}

    survivors = find_survivors("prod", [group], instances, {"i-1": "manager"} if known else {})

    assert survivors.managers.get("i-1") == blocks_as


@pytest.mark.parametrize("other", [Claim("READY", cluster_id="other"), Claim("CREATING", owner="i-1")])
def test_a_restore_never_overwrites_a_different_swarm(other):
    with pytest.raises(RestoreFailed) as raised:
        require_same_swarm(Mock(cluster_id="ours"), other)
    assert raised.value.code == "other-swarm"


@pytest.mark.parametrize(
    ("source", "code"),
    [
        (Survivors({"i-1": "stopped"}, {}, ()), "managers-remain"),
        (Survivors({}, {"i-1": "running"}, ()), "workers-remain"),
    ],
)
def test_the_source_is_down_option_is_refused_if_the_backed_up_cluster_is_running(source, code):
    client = Mock(claim=lambda: None, survivors=Mock(side_effect=[source]))
    client.plan().restore_from, client.store().manifest().nodes = "bucket", ()

    with pytest.raises(RestoreFailed) as raised:
        check_restore(client, RestoreOptions("latest", "bucket", source_is_down=True))
    assert raised.value.code == code


@pytest.mark.parametrize(
    ("volume", "replicas", "reported", "backed_up", "nodes"),
    [
        ("db", 1, {1: "new"}, {1: "old"}, ["new"]),
        ("db", 1, {2: "new"}, {1: "old"}, ["new"]),
        ("db", 2, {2: "b"}, {1: "rebooted", 2: "b"}, ["rebooted", "b"]),
        ("db", 3, {3: "c", 2: "b"}, {}, ["b", "c"]),
        ("db{{.Task.Slot}}", 3, {2: "b"}, {}, [None, "b"]),
        ("db{{.Task.Slot}}", 2, {2: "b", 5: "e"}, {}, ["e", "b"]),
        ("db{{.Task.Slot}}", 3, {1: "a", 2: "b", 3: "a"}, {}, ["a", "b", "a"]),
    ],
)
def test_after_a_restore_a_task_returns_to_the_node_that_last_ran_it(
    volume, replicas, reported, backed_up, nodes
):
    template = {"ContainerSpec": {"Mounts": [{"Type": "volume", "Source": volume}]}}
    service = SwarmService("s", 1, {"Mode": {"Replicated": {"Replicas": replicas}}, "TaskTemplate": template})
    assert choose_nodes(service, reported, backed_up) == nodes


@pytest.fixture
def node(tmp_path, monkeypatch):
    """A waiting manager with an unclaimed request."""
    node = Mock(swarm=tmp_path / "swarm")
    node.identity.instance = "i-me"
    node.environment.state, node.environment.certificate = tmp_path, tmp_path / "certificate"
    node.metadata.must_terminate.return_value = False
    node.items.request.return_value = RestoreRequest("r", time.time())
    node.items.progress.return_value = None
    monkeypatch.setattr(claim, "Attempt", node.attempt)
    node.step = claim.ManagerRestore(node, lambda: None).step
    return node


@pytest.mark.parametrize("state", ["running", "stopped", "shutting-down", "terminated"])
def test_a_restore_is_taken_over_only_if_the_manager_running_it_is_terminated(node, state):
    node.items.progress.return_value = RestoreProgress("r", "a", "i-owner")
    node.aws.instances.return_value = {"i-owner": Instance("i-owner", state, None)}
    assert node.step()
    assert node.attempt.called == (state == "terminated")


def test_an_unexpected_restore_error_discards_the_swarm_before_releasing_the_lock(node):
    node.attempt().run.side_effect = KeyError("PASSWORD=hunter2")
    node.attempt().finish.side_effect = lambda *_: node.engine.leave_if_member.assert_called_once()
    node.step()
    phase, code, message = node.attempt().finish.call_args.args
    assert (phase, code) == (Phase.FAILED, "step-failed")
    assert "hunter2" not in message


def test_an_expired_restore_request_is_ignored(node):
    node.items.request.return_value = replace(node.items.request(), at=time.time() - CLAIM_SECONDS - 1)
    assert not node.step()


@pytest.mark.parametrize("claimed", ["r", "withdrawn"])
def test_an_expired_restore_request_is_taken_over_only_if_a_manager_had_started_it(node, claimed):
    node.items.request.return_value = RestoreRequest("r", time.time() - CLAIM_SECONDS - 1)
    node.items.progress.return_value = RestoreProgress(claimed, "a", "i-owner")
    node.aws.instances.return_value = {}
    node.step()
    assert node.attempt.called == (claimed == "r")


def test_a_node_with_swarm_state_never_claims_a_restore_request(node):
    node.environment.certificate.touch()
    assert not node.step()


@pytest.mark.parametrize("phase", Phase)
def test_a_manager_that_restarts_mid_restore_discards_its_unfinished_swarm(node, tmp_path, phase):
    (tmp_path / "restoring").touch()
    node.items.progress.side_effect = [Unknown("no response"), RestoreProgress("r", "a", "i-me", phase)]
    with pytest.raises(Unknown):
        node.step()
    node.step()
    assert node.engine.leave_if_member.call_count == (phase is not Phase.DONE)


@pytest.mark.parametrize(
    ("sockets", "connected"),
    [
        ("0500140A:C350 0400140A:0949 01", True),
        ("0500140A:C350 0400140A:0949 02", False),
        ("0500140A:0949 0400140A:C350 01", False),
    ],
)
def test_only_an_established_outgoing_tcp_connection_counts_as_reaching_a_manager(
    tmp_path, monkeypatch, sockets, connected
):
    monkeypatch.setattr(rejoin, "CONNECTIONS", tmp_path / "tcp")
    rejoin.CONNECTIONS.write_text(f"   0: {sockets} 00000000:00000000 00:00000000\n")
    assert rejoin.is_connected() == connected
