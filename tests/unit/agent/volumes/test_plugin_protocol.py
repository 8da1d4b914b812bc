"""The plugin's socket, its grants cache and its units. tests/lab/volume_plugin uses real devices."""

import json
import os
import socket
import subprocess
import sys
import threading
from dataclasses import replace
from itertools import count
from pathlib import Path
from unittest.mock import Mock

import pytest

from quorate.agent.environment import read_environment
from quorate.agent.journal import Journal
from quorate.agent.volumes import local_volumes
from quorate.agent.volumes.disks import Disks
from quorate.agent.volumes.driver import Driver
from quorate.agent.volumes.grants import GrantStore, NodeItems, read_cached_grants
from quorate.agent.volumes.plugin_server import PluginServer
from quorate.agent.volumes.volume import Node
from quorate.contract.volume_grants import Grant, Grants, GrantState, Mounts, MountStatus
from quorate.errors import Failed, Unknown
from quorate.swarm.docker.local_socket import UnixHTTPConnection
from quorate.swarm.volume_copy import tree_digest

from ....loopback import serving
from ...full_disk import full_disk

VOLUME = "vol-0123456789abcdef0"
USE = Grants(1, (Grant("db", VOLUME, GrantState.USE, 1),))
UNITS = Path(__file__).parents[4] / "images/packer/rootfs/agent/usr/lib/systemd/system"
JOURNAL = Journal("test", quiet=True)


@pytest.fixture
def items():
    return Mock(NodeItems, **{"read_grants.return_value": None})


@pytest.fixture
def server(tmp_path, items):
    for name in ("names", "mounts", "block"):
        (tmp_path / name).mkdir()
    disks, grants = Disks(tmp_path / "block", tmp_path), GrantStore(items, tmp_path, JOURNAL)
    node = Node(disks, grants, tmp_path / "mounts", {}.get, JOURNAL, count(step=10).__next__)
    listener = socket.socket(socket.AF_UNIX)
    listener.bind("")
    listener.listen()
    with serving(PluginServer(listener, Driver(node, tmp_path / "names"))) as server:
        yield server


def send(server, call, body):
    connection = UnixHTTPConnection(server.socket.getsockname(), 10)
    connection.request("POST", f"/VolumeDriver.{call}", body if isinstance(body, bytes) else json.dumps(body))
    return connection


def ask(server, call, body=b""):
    response = send(server, call, body).getresponse()
    document = json.load(response)
    assert (response.status == 200) == ("Err" not in document)
    return document


def test_the_volume_plugin_serves_create_get_list_and_remove_without_aws(server, items):
    assert ask(server, "Get", {"Name": "db"}) == {"Err": "no such volume"}
    assert ask(server, "Create", {"Name": "db", "Opts": {"size": "20"}}) == {}
    assert ask(server, "Get", {"Name": "db"}) == {"Volume": {"Name": "db"}}
    assert ask(server, "List") == {"Volumes": [{"Name": "db"}]}
    assert ask(server, "Remove", {"Name": "db"}) == {}
    assert ask(server, "List") == {"Volumes": []}
    assert not items.mock_calls


@pytest.mark.parametrize("body", [b"", b"[", b"\xff", b"null", {}, {"Name": 1}, {"Name": "../grants.json"}])
def test_the_volume_plugin_returns_an_error_for_an_empty_or_invalid_request(server, body):
    assert all(ask(server, call, body)["Err"] for call in ("Create", "Remove", "Mount"))


def test_a_volume_plugin_mount_without_a_grant_blocks_until_the_engine_disconnects(server, monkeypatch):
    ended, mount = threading.Event(), server.driver.mount

    def watched(*arguments):
        try:
            return mount(*arguments)
        finally:
            ended.set()

    monkeypatch.setattr(server.driver, "mount", watched)
    connection = send(server, "Mount", {"Name": "db", "ID": "a"})
    assert ask(server, "List") == {"Volumes": []} and not ended.wait(0.1)
    connection.close()
    assert ended.wait(10)


def test_a_volume_plugin_mount_that_the_leader_refuses_fails_with_its_reason(server, items):
    items.read_grants.return_value = Grants(1, refusals={"db": "it is in use1-az2"})
    assert ask(server, "Mount", {"Name": "db", "ID": "a"}) == {"Err": "it is in use1-az2"}


def test_the_volume_plugin_deletes_its_stale_grant_cache_if_it_cannot_update_it(tmp_path, items):
    store = GrantStore(items, tmp_path, JOURNAL)
    items.read_grants.return_value = USE
    assert store.refresh() and read_cached_grants(tmp_path) == USE
    items.read_grants.return_value = Grants(2)

    with full_disk():
        assert store.refresh() and store.current == Grants(2)
    assert read_cached_grants(tmp_path) is None


def test_the_volume_plugin_rewrites_an_unchanged_mount_status_only_after_a_failure(tmp_path, items):
    store, status = GrantStore(items, tmp_path, JOURNAL), MountStatus(VOLUME, 1, size_bytes=9)
    store.report(Mounts())
    items.write_mounts.side_effect = [Unknown("timed out"), None]
    for used in range(4):
        store.report(Mounts((replace(status, used_bytes=used),)))
    assert items.write_mounts.call_count == 2


@pytest.mark.parametrize(
    ("volume", "states", "expected"),
    [
        ({}, ["exited", "created"], Path("/v")),
        ({}, ["exited", "paused"], None),
        ({"Options": {"device": ":/export"}}, [], Failed),
        ({"Driver": "quorate-ebs"}, [], Failed),
        ({"Mountpoint": ""}, [], Failed),
        ({"Driver": None}, [], Unknown),
    ],
)
def test_volume_import_accepts_only_an_unused_volume_on_the_nodes_own_disk(
    monkeypatch, volume, states, expected
):
    volume = {"Driver": "local", "Mountpoint": "/v", "Options": None, **volume}
    responses = [(200, volume), (200, [{"State": state} for state in states])]
    monkeypatch.setattr(local_volumes, "ask", Mock(side_effect=responses))
    if isinstance(expected, type):
        with pytest.raises(expected):
            local_volumes.unused_local_volume("unix:///none", "db")
    else:
        assert local_volumes.unused_local_volume("unix:///none", "db") == expected


@pytest.mark.parametrize(
    "change",
    [
        lambda root: (root / "a").write_text("y"),
        lambda root: (root / "a").chmod(0o400),
        lambda root: (root / "a").rename(root / "c"),
        lambda root: ((root / "b").unlink(), os.link(root / "a", root / "b")),
        lambda root: (root / "empty").mkdir(),
    ],
)
def test_the_checksum_of_a_volume_import_changes_when_the_files_change(tmp_path, change):
    def digest():
        for path in (tmp_path, *tmp_path.iterdir()):
            os.utime(path, (0, 0))
        return tree_digest(tmp_path)

    for name in "ab":
        (tmp_path / name).write_text("x")
    before = digest()
    assert digest() == before
    change(tmp_path)
    assert digest() != before


@pytest.mark.parametrize("kind", ["service", "socket"])
def test_the_volume_plugin_units_are_opt_in_start_before_docker_and_share_its_mounts(kind):
    lines = (UNITS / f"quorate-volumes.{kind}").read_text().splitlines()
    assert f"ConditionPathExists={read_environment({}).volumes_marker}" in lines
    assert any(line.startswith("Before=docker.service") for line in lines)
    keys = {line.partition("=")[0] for line in lines if not line.startswith("#")}
    assert not [
        key for key in keys if key.startswith(("Protect", "Private", "Proc")) or key.endswith("Paths")
    ]


@pytest.mark.slow
def test_the_volume_plugin_answers_a_call_that_systemd_queued_before_it_started(tmp_path):
    with socket.socket(socket.AF_UNIX) as listener, socket.create_server(("127.0.0.1", 0)) as silent_metadata:
        listener.bind("")
        listener.listen()
        connection = send(Mock(socket=listener), "List", b"")
        variables = {
            "PYTHONPATH": str(Path(local_volumes.__file__).parents[3]),
            "QUORATE_STATE": str(tmp_path),
            "QUORATE_METADATA": f"http://127.0.0.1:{silent_metadata.getsockname()[1]}",
        }
        script = 'LISTEN_PID=$$ LISTEN_FDS=1 exec "$0" -m quorate.agent.volumes 3<&0'
        with subprocess.Popen(
            ["/bin/sh", "-c", script, sys.executable], stdin=listener, env=variables
        ) as plugin:
            try:
                connection.sock.settimeout(60)
                assert json.load(connection.getresponse()) == {"Volumes": []}
            finally:
                plugin.kill()
