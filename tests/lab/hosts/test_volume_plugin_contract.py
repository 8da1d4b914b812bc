"""The volume plugin's engine contract, with the product's protocol server in front of a recording driver."""

import socket
import subprocess
import threading
from pathlib import Path

import pytest

from quorate.agent.volumes.plugin_server import PluginServer
from quorate_lab.hosts.registry import busybox_rootfs

from ...engine_contract import VolumePluginContract
from ..waiting import eventually
from .conftest import BareHosts

pytestmark = [pytest.mark.part("data"), pytest.mark.every_engine]
IMAGE = "busybox:test"


class RecordedNode:
    wait = staticmethod(eventually)

    def __init__(self, ground):
        self._ground, self._host = ground, ground.host(1)
        self.calls, self.on_mount, self._names = [], None, set()
        (self._engine,) = ground.engines(self._host)
        plugins = Path(f"/proc/{self._host.pid}/root/run/docker/plugins")
        plugins.mkdir(parents=True, exist_ok=True)
        listener = socket.socket(socket.AF_UNIX)
        listener.bind(str(plugins / "probe.sock"))
        listener.listen()
        self.server = PluginServer(listener, self)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()
        load = ["docker", "-H", f"unix://{self._host.socket}", "import", "-", IMAGE]
        subprocess.run(load, input=busybox_rootfs(), capture_output=True, check=True)
        self.docker("swarm", "init", "--advertise-addr", self._host.spec.plug.address)

    def docker(self, *arguments):
        return self._ground.docker(self._host, *arguments)

    def run(self, name):
        return self.docker("run", "--detach", "--network", "none", *self._task(name))

    def serve(self, name):
        options = ("--detach", "--no-resolve-image", "--restart-condition", "none", "--name", name)
        self.docker("service", "create", *options, *self._task(name))

    def crash_engine(self):
        self._ground.inside(self._host, "kill -9 $(cat /run/docker.pid)")
        eventually(lambda: self._engine.starts == 2 and self._engine.up.is_set())

    def _task(self, name):
        return "--mount", f"source={name},target=/var/www,volume-driver=probe", IMAGE, "sleep", "999"

    # The driver's side

    def names(self):
        return sorted(self._names)

    def create(self, name):
        self._names.add(name)
        self.calls.append(("Create", name, ""))

    def forget(self, name):
        self._names.discard(name)
        self.calls.append(("Remove", name, ""))

    def mount(self, name, caller, is_abandoned):
        self.calls.append(("Mount", name, caller))
        if self.on_mount:
            self.on_mount(is_abandoned)
        path = Path("/var/lib/probe", caller)
        outside = self._host.disk / path.relative_to("/")
        outside.mkdir(parents=True, exist_ok=True)
        (outside / "caller").write_text(caller)
        return path

    def unmount(self, name, caller):
        self.calls.append(("Unmount", name, caller))


@pytest.fixture(scope="module")
def recorded_node(tmp_path_factory):
    ground = BareHosts(tmp_path_factory.mktemp("lab"))
    try:
        node = RecordedNode(ground)
        with node.server:
            yield node
            node.server.shutdown()
    finally:
        ground.close()


@pytest.fixture
def node(recorded_node):
    recorded_node.calls.clear()
    recorded_node.on_mount = None
    return recorded_node


class TestRealEngine(VolumePluginContract):
    pass
