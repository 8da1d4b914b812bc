"""Data on one disk is refused until the file says that this is intended."""

import re
import shlex
import sys
from types import SimpleNamespace

import botocore.session
import pytest
import yaml

from quorate.client.request_table import RequestTable
from quorate.contract.inventory import LocalMount, MountKind
from quorate.contract.plan import PlannedPool, PoolVolumes
from quorate.deploy.read import pin_setting
from quorate.errors import Unknown
from quorate.swarm.rules.service_mounts import ServiceSpecs
from quorate.swarm.state.pins import pin_of
from quorate.swarm.state.services import SwarmService
from quorate.swarm.volume_copy import PYTHON

from ...memory_swarm.cluster import service
from .plans import write_plan

PINNED = "quorate.volumes.pinned"
DISPOSABLE = "quorate.volumes.disposable"
REPLICATED = "quorate.volumes.replicated"
VOLUMES = {
    "rows": {},
    "slots": {"name": "db-{{.Task.Slot}}"},
    "files": {"driver_opts": {"type": "nfs", "device": ":/", "o": "addr=127.0.0.1"}},
}
ON_ONE_NODE = {"constraints": ["node.hostname == ip-10-0-0-2"]}


def database(cluster, mounts=("rows:/rows",), labels=None, **deploy):
    db = service(volumes=list(mounts), deploy={"labels": labels or {}, **deploy})
    return cluster.file({"db": db}, volumes=VOLUMES)


def hazards(cluster, file):
    result = cluster.deploy(file, "--check", "--json")
    found = [finding for finding in result.document["findings"] if finding["code"] == "local-data"]
    assert result.code == bool(found), result.output
    return found


@pytest.mark.parametrize("mount", ["rows:/rows", "slots:/rows", "/srv/logs:/logs", "/scratch"])
def test_an_unmarked_mount_is_refused_until_it_has_the_printed_label(cluster, mount):
    refused = cluster.deploy(database(cluster, [mount]))
    assert (refused.code, cluster.names("service")) == (1, [])
    assert "pass --allow local-data" in refused.stderr

    label = yaml.safe_load(re.search(r"set `(.*?)`", refused.stderr)[1])

    assert cluster.deploy(database(cluster, [mount], label), "--strict").code == 0


def test_the_printed_label_keeps_the_mounts_that_are_already_marked(cluster):
    (finding,) = hazards(cluster, database(cluster, ["rows:/rows", "/srv:/srv"], {PINNED: "rows"}))
    assert "(bind mount /srv)" in finding["cause"] and f'{PINNED}: "rows,/srv"' in finding["remedy"]


def test_sockets_system_files_and_read_only_or_shared_mounts_need_no_mark(cluster):
    mounts = [
        "/var/run/docker.sock:/docker",
        "/etc/hostname:/etc/nodename",
        "/etc/localtime:/etc/localtime",
        "/srv/site:/site:ro",
        "rows:/rows:ro",
        "files:/files",
        {"type": "tmpfs", "target": "/ram"},
    ]
    assert hazards(cluster, database(cluster, mounts)) == []
    assert hazards(cluster, database(cluster, ["/etc/letsencrypt:/certificates"]))


def test_read_only_and_pinned_volumes_stay_data_on_their_node_but_a_system_file_does_not():
    mounts = [
        {"Type": "volume", "Source": "seed", "Target": "/seed", "ReadOnly": True},
        {"Type": "volume", "Source": "rows", "Target": "/rows"},
    ]
    spec = {"Name": "db", "Labels": {PINNED: "rows"}, "TaskTemplate": {"ContainerSpec": {"Mounts": mounts}}}
    reported = [
        LocalMount(MountKind.VOLUME, "seed", ()),
        LocalMount(MountKind.VOLUME, "rows", ("db",)),
        LocalMount(MountKind.BIND, "/etc/hostname", ("db",)),
    ]

    inventory = ServiceSpecs([SwarmService("id", 1, spec)], ()).classify(reported)

    assert sorted(mount.name for mount in inventory.data) == ["rows", "seed"]


@pytest.mark.parametrize(
    ("labels", "deploy", "cause"),
    [
        ({DISPOSABLE: "true"}, {}, None),
        ({DISPOSABLE: "false"}, {}, "(volume shop_rows)"),
        ({REPLICATED: "rows"}, {"replicas": 3}, None),
        ({REPLICATED: "rows"}, {}, "has only one replica"),
        ({REPLICATED: "rows", PINNED: "rows"}, {}, None),
        ({REPLICATED: "rows", PINNED: "rows"}, {"replicas": 3}, None),
        ({PINNED: "true"}, {"mode": "global"}, None),
        ({PINNED: "true"}, {"replicas": 2}, "because it has 2 replicas"),
        ({PINNED: "true"}, {"mode": "replicated-job"}, "because it is a job"),
        ({PINNED: "true"}, {"mode": "replicated-job", "placement": ON_ONE_NODE}, None),
        ({REPLICATED: "a b", DISPOSABLE: "true"}, {"replicas": 3}, "(volume shop_rows)"),
        ({"quorate.volumes.replicted": "rows", PINNED: "true"}, {}, "(volume shop_rows)"),
    ],
)
def test_a_mark_counts_only_if_it_is_valid_and_can_be_kept(cluster, labels, deploy, cause):
    found = hazards(cluster, database(cluster, labels=labels, **deploy))
    assert [cause in finding["cause"] for finding in found] == ([True] if cause else [])


def test_a_pin_does_not_cover_an_anonymous_volume(cluster):
    assert hazards(cluster, database(cluster, ["/scratch"], {PINNED: "true"}))
    assert not hazards(cluster, database(cluster, ["/scratch"], {PINNED: "true", DISPOSABLE: "/scratch"}))


def test_a_marked_service_is_pinned_even_if_its_other_mounts_are_disposable(cluster):
    write_plan(cluster, pin_volumes=True)
    file = database(cluster, ["rows:/rows", "/srv:/srv"], {PINNED: "rows", DISPOSABLE: "true"})

    assert cluster.deploy(file, "--strict").code == 0

    assert pin_of(cluster.swarm.service("shop_db").spec)


def test_without_pin_volumes_a_marked_service_must_be_constrained_to_one_node(cluster):
    write_plan(cluster, pin_volumes=False)
    (finding,) = hazards(cluster, database(cluster, labels={PINNED: "rows"}))
    assert "`pinVolumes` is off" in finding["cause"] and "constrain it to one node" in finding["remedy"]
    assert not hazards(cluster, database(cluster, labels={PINNED: "rows"}, placement=ON_ONE_NODE))


@pytest.mark.parametrize(("pin_volumes", "replicas"), [(False, 1), (True, 2)])
def test_only_a_constraint_keeps_a_service_on_one_node_whichever_are_drained(cluster, pin_volumes, replicas):
    write_plan(cluster, pin_volumes=pin_volumes)
    nodes = cluster.swarm.nodes
    workers = [key for key, node in nodes.items() if node["Spec"]["Role"] == "worker"]
    for key in workers[1:]:
        cluster.swarm.update_node(key, Availability="drain")
    keys = {"labels": {PINNED: "rows"}, "replicas": replicas}
    on_drained_node = database(cluster, placement={"constraints": [f"node.id == {workers[1]}"]}, **keys)

    assert hazards(cluster, database(cluster, **keys))
    assert cluster.deploy(on_drained_node, "--check", "--force").code == 0


@pytest.mark.parametrize(
    ("pin_volumes", "cause"), [(True, None), (False, "is off"), (None, "cannot be read")]
)
def test_a_pipeline_asks_the_leader_whether_it_pins(cluster, monkeypatch, pin_volumes, cause):
    def denied(_table):
        raise Unknown("dynamodb GetItem: AWS returned AccessDeniedException")

    def get_item(**call):
        return {"Item": cluster.table.aws.get_item(call["TableName"], call["Key"]["id"]["S"])}

    def run_on_leader(command, _input):
        words = shlex.split(command)
        assert words[:4] == ["sudo", "-n", PYTHON, "-c"], "the lab's sudo finds the agent's Python only there"
        script, *arguments = words[4:]
        printed = []
        with monkeypatch.context() as patch:
            patch.setattr(sys, "argv", ["-c", *arguments])
            client = SimpleNamespace(get_item=get_item)
            patch.setattr(botocore.session.Session, "create_client", lambda *_, **__: client)
            exec(script, {"print": printed.append})
        return f"{printed[0]}\n".encode()

    write_plan(cluster, pin_volumes=bool(pin_volumes))
    monkeypatch.setattr(RequestTable, "plan", denied)
    monkeypatch.setattr(pin_setting, "EngineTunnel", type(cluster.tunnel))
    if pin_volumes is not None:
        cluster.tunnel.run = run_on_leader

    found = hazards(cluster, database(cluster, labels={PINNED: "rows"}))

    assert [cause in finding["cause"] for finding in found] == ([True] if cause else [])


def test_a_mount_that_its_pool_marks_needs_no_label(cluster):
    write_plan(cluster, pool_volumes=(PoolVolumes("general", disposable=("/srv/*",)),))
    assert not hazards(cluster, database(cluster, ["/srv/cache:/cache"]))


@pytest.mark.parametrize("has_drained_node", [True, False])
def test_a_pool_without_an_active_node_must_mark_the_mount_too(cluster, has_drained_node):
    pools = () if has_drained_node else (PlannedPool("batch", "shop-batch"),)
    write_plan(cluster, pools=pools, pool_volumes=(PoolVolumes("general", disposable=("/srv/*",)),))
    if has_drained_node:
        node = cluster.swarm.add_node("use1-az1", labels={"quorate.pool": "batch"})
        cluster.swarm.update_node(node["ID"], Availability="drain")
    in_general = {"constraints": ["node.labels.quorate.pool == general"]}

    assert hazards(cluster, database(cluster, ["/srv/cache:/cache"]))
    assert not hazards(cluster, database(cluster, ["/srv/cache:/cache"], placement=in_general))
